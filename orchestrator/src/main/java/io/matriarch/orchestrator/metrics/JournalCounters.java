package io.matriarch.orchestrator.metrics;

import io.matriarch.orchestrator.event.Reconfirmation;
import io.matriarch.orchestrator.event.SiteTransition;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.LifecycleEvents.CommandRefused;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.evidence.PhaseDuration;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Counters derived from a cluster's journal. Each server counts from the first event, so a restart does not reset them.
 *
 * @param sequence the last event that was counted
 * @param lastOutage the write outage of the last failover or switchover, as the sum of its phases without writes
 */
public record JournalCounters(
        long sequence,
        long failovers,
        long switchovers,
        long failoverRefusals,
        long commandRefusals,
        Optional<Duration> lastOutage,
        SiteTransition transition,
        Reconfirmation reconfirmation) {

    public static final JournalCounters NONE =
            new JournalCounters(0, 0, 0, 0, 0, Optional.empty(), SiteTransition.NONE, Reconfirmation.NONE);

    private static final int BATCH = 1_000;

    /** These counters, updated with all newer events. Blocks. */
    public JournalCounters upToDate(EventLog log, ClusterName cluster) {
        var counters = this;
        List<EventLog.Entry> entries;
        do {
            entries = log.read(cluster, counters.sequence() + 1, BATCH);
            for (var entry : entries) {
                counters = counters.after(entry.sequence(), entry.event());
            }
        } while (entries.size() == BATCH);
        return counters;
    }

    JournalCounters after(long number, ClusterEvent event) {
        var isFailover = event instanceof FailoverCompleted completed
                && !transition.includes(event)
                && !reconfirmation.isEndedBy(completed);
        return new JournalCounters(
                number,
                failovers + (isFailover ? 1 : 0),
                switchovers + (event instanceof SwitchoverCompleted ? 1 : 0),
                failoverRefusals + (event instanceof FailoverRefused ? 1 : 0),
                commandRefusals + (event instanceof CommandRefused ? 1 : 0),
                event instanceof FailoverCompleted completed && isFailover
                        ? Optional.of(sum(completed.phases()))
                        : event instanceof SwitchoverCompleted completed
                                ? Optional.of(sum(completed.phases()))
                                : lastOutage,
                transition.after(event),
                reconfirmation.after(event));
    }

    /** The primary accepts writes during the checkpoint and the drain. */
    private static Duration sum(List<PhaseDuration> phases) {
        return phases.stream()
                .filter(one -> one.phase() != PhaseDuration.Phase.CHECKPOINT)
                .map(PhaseDuration::duration)
                .reduce(Duration.ZERO, Duration::plus);
    }
}
