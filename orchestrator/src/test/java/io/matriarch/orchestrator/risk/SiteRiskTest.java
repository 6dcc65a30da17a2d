package io.matriarch.orchestrator.risk;

import static io.matriarch.orchestrator.testing.Sites.WEST;
import static io.matriarch.orchestrator.testing.Sites.role;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.site.SiteStatus;
import io.matriarch.orchestrator.explain.KeptDefaults;
import io.matriarch.orchestrator.testing.Sites;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRole;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SiteRiskTest {

    @ParameterizedTest
    @CsvSource({
        "WRITABLE,true,false,ok,''",
        "STANDBY,true,true,ok,''",
        "WRITABLE,false,false,warning,site-link-broken",
        "STANDBY,false,true,warning,site-link-broken",
        "WRITABLE,false,true,critical,two-writable-sites",
        "DEMOTED,false,false,critical,site-demoted",
        "FENCED,false,true,critical,site-fenced"
    })
    void findsWhatIsWrongWithThePair(SiteRole role, boolean streaming, boolean peerWrites, String level, String code) {
        var cluster = ModelCluster.managed(false);
        var status = new SiteStatus(
                WEST,
                SiteRecord.of(1, role),
                Optional.empty(),
                Optional.of(new NodeAddress("10.2.0.1")).filter(_ -> peerWrites),
                streaming,
                Optional.of(9L),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of());

        var risk = RiskAssessment.of(new ClusterView(
                KeptDefaults.in(cluster.state()),
                1,
                List.of(),
                new TreeMap<>(),
                new TreeMap<>(),
                Optional.of(Sites.with(cluster.live(), status))));

        assertThat(risk.findings().stream().map(Risk.Finding::code).collect(Collectors.joining()))
                .isEqualTo(code);
        assertThat(risk.level()).isEqualTo(level);
        assertThat(risk.site().orElseThrow().lagBytes()).contains(9L);
    }
}
