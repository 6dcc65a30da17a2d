package io.matriarch.orchestrator.risk;

import static io.matriarch.core.testing.ModelLinks.FOLLOWING;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.testing.ModelLinks;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.logical.LinkReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class LinkRiskTest {

    private final ModelCluster cluster = ModelCluster.managed(true);

    /** From a view, as the API has it. */
    private List<String> findings() {
        var view = new ClusterView(
                cluster.state(),
                cluster.journal().size(),
                List.of(),
                new TreeMap<>(),
                new TreeMap<>(),
                Optional.of(cluster.live()));
        return LinkRisk.of(view.context(cluster.context().now())).stream()
                .map(one -> one.code() + ": " + one.message())
                .toList();
    }

    private List<String> findingsWith(LinkReport.Status status) {
        cluster.linking(ModelLinks.showing(status)).runFor(Duration.ofSeconds(2));
        return findings();
    }

    @Test
    void anImportWarnsForAsLongAsItsSlotMayExist() {
        cluster.commanded(ModelLinks.START);
        assertThat(findings()).isEmpty();

        cluster.runFor(Duration.ofSeconds(10)).commanded(ModelLinks.SWITCH).runFor(Duration.ofSeconds(10));
        assertThat(findings())
                .singleElement()
                .asString()
                .contains("import-retains-wal", "the import of shop retains 16", "of WAL on db.test:5432");

        cluster.commanded(ModelLinks.FINISH).runFor(Duration.ofSeconds(10));
        assertThat(findings()).isEmpty();
    }

    @Test
    void whatBlocksAnImportGoesBeforeWhatMayPass() {
        cluster.commanded(ModelLinks.START).runFor(Duration.ofSeconds(10));
        var troubled = FOLLOWING.withTrouble(Optional.of("no route"));

        assertThat(findingsWith(troubled)).contains("import-blocked: the import of shop: no route");
        assertThat(findingsWith(troubled.withBroken(Optional.of("a new table"))))
                .contains("import-blocked: the import of shop: a new table");
    }

    @Test
    void theFiguresOfASilentAgentExpire() {
        cluster.commanded(ModelLinks.START).runFor(Duration.ofSeconds(10));
        cluster.commanded(new ClusterCommand.Pause()).lose(1).runFor(Duration.ofSeconds(16));

        assertThat(findings()).singleElement().asString().contains("retains WAL on");
    }

    @Test
    void aReversibleUpgradeWarnsOnceItsWayBackIsClosed() {
        cluster.commanded(ModelLinks.REVERSIBLE_UPGRADE).runFor(Duration.ofMinutes(1));
        assertThat(findings()).isEmpty();

        assertThat(findingsWith(FOLLOWING.withBroken(Optional.of("a new table"))))
                .singleElement()
                .asString()
                .contains("way-back-closed", "a new table");
    }
}
