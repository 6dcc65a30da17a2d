package io.matriarch.orchestrator.risk;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.matriarch.core.site.SiteStatus;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/**
 * A cluster's own view of its pair of sites.
 *
 * @param lagBytes WAL that the standby site has not replayed
 * @param lagSeconds age of the last commit that it has replayed
 * @param refusal why this cluster would refuse a planned switch now
 */
@Schema("SiteSummary")
@JsonNaming(SnakeCaseStrategy.class)
public record SiteSummary(
        @OneOf(constantsOf = SiteRole.class) String role,
        long generation,
        @Is(ClusterName.class) String peer,
        boolean streaming,
        Optional<Long> lagBytes,
        Optional<Double> lagSeconds,
        Optional<String> refusal) {

    public static SiteSummary of(SiteStatus site) {
        return new SiteSummary(
                site.record().role().word(),
                site.record().generation(),
                site.peer().value(),
                site.streaming(),
                site.lagBytes(),
                site.lag().map(lag -> lag.toMillis() / 1e3),
                site.refusal());
    }
}
