package io.matriarch.explain.internal;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.matriarch.cluster.internal.site.SiteStatus;
import java.util.Optional;

/**
 * A cluster's own view of its pair, for {@code risk}.
 *
 * @param refusal why it would not take part in a planned switch now
 */
@JsonNaming(SnakeCaseStrategy.class)
public record SiteSummary(
        String role,
        long generation,
        String peer,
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
