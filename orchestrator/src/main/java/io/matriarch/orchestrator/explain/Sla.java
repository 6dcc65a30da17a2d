package io.matriarch.orchestrator.explain;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Write availability in a period, and its incidents against {@code pg_rto} and {@code pg_rpo}.
 *
 * @param since not before the bootstrap
 * @param availabilityPercent counts confirmed outages, planned or not. Absent for an empty period
 * @param unconfirmedSeconds in which only the contact with the primary's agent was lost; not counted
 * @param rtoBreaches incidents with a confirmed outage above their {@code pg_rto}
 * @param rpoUnknown incidents, other than restores, of which the record cannot tell whether they kept their {@code pg_rpo}
 * @param incidents oldest first
 */
@Schema("Sla")
@JsonNaming(SnakeCaseStrategy.class)
public record Sla(
        @Is(ClusterName.class) String cluster,
        Instant since,
        Instant until,
        long rtoSeconds,
        long rpoBytes,
        Optional<Double> availabilityPercent,
        double unplannedSeconds,
        double plannedSeconds,
        double unconfirmedSeconds,
        long rtoBreaches,
        long rpoBreaches,
        long rpoUnknown,
        List<Incident> incidents) {

    static Sla of(ClusterState state, Instant since, Instant until, List<Incident> incidents) {
        var unplanned = Duration.ZERO;
        var planned = Duration.ZERO;
        var unconfirmed = Duration.ZERO;
        var counted = since;
        for (var incident : incidents) {
            var to = Collections.min(List.of(until, incident.endedAt().orElse(until)));
            // An outage counts from the last healthy report, which may precede the end of the one before.
            var from = Collections.max(
                    List.of(counted, incident.outage().startedAt().orElse(to)));
            if (from.isBefore(to)) {
                var length = Duration.between(from, to);
                counted = to;
                if (!incident.outage().confirmed()) {
                    unconfirmed = unconfirmed.plus(length);
                } else if (isPlanned(incident)) {
                    planned = planned.plus(length);
                } else {
                    unplanned = unplanned.plus(length);
                }
            }
        }
        var downMillis = planned.plus(unplanned).toMillis();
        return new Sla(
                state.name().value(),
                since,
                until,
                state.settings().rto().toSeconds(),
                state.settings().rpoBytes(),
                Optional.of(Duration.between(since, until).toMillis())
                        .filter(all -> all > 0)
                        .map(all -> 100.0 * (all - downMillis) / all),
                JsonValues.seconds(unplanned),
                JsonValues.seconds(planned),
                JsonValues.seconds(unconfirmed),
                incidents.stream()
                        .filter(one -> one.outage().confirmed() && !one.outage().withinRto())
                        .count(),
                incidents.stream()
                        .filter(one -> one.loss().withinRpo().equals(Optional.of(false)))
                        .count(),
                incidents.stream()
                        .filter(one ->
                                one.loss().withinRpo().isEmpty() && !one.kind().equals("restore"))
                        .count(),
                incidents);
    }

    private static boolean isPlanned(Incident incident) {
        return !incident.kind().equals("failure")
                && !incident.kind().equals("commit-wait")
                && !incident.kind().equals("writes-refused")
                && !incident.kind().equals("site-promotion")
                && !incident.kind().equals("site-fence")
                && !incident.outcome().equals("failed-over");
    }
}
