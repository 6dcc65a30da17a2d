package io.matriarch.simulator.invariant;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** When the last decision was made, and which reports it had certainly considered. */
public final class DecisionTiming {

    /** The policy waits this long for a reachable standby, so a more recent report was certainly considered. */
    private static final long FRESH_NANOS = Duration.ofMillis(1_500).toNanos();

    /** An instance that has reported and had no fault for this long is certainly connected. */
    private static final long CALM_NANOS = Duration.ofSeconds(15).toNanos();

    /** The shortest time for the journal's answer. */
    private static final long ANSWER_NANOS = Duration.ofMillis(5).toNanos();

    /** Longer than it takes to find out that a link is dead. */
    private static final long SEVERED_NANOS = Duration.ofSeconds(10).toNanos();

    /** A promotion fails with less free space than this. */
    private static final long WAL_SEGMENT_BYTES = 16L << 20;

    private final ObservedState observed;
    private Instant lastDecision = VirtualTime.START;
    private long lastPersistedNanos;
    private long certainNanos;

    public DecisionTiming(ObservedState observed) {
        this.observed = observed;
    }

    /** {@code event} is in the journal. */
    public void on(long atNanos, ClusterEvent event) {
        if (!event.at().equals(lastDecision)) {
            var previous = nanos(lastDecision);
            var decided = nanos(event.at());
            var answered = lastPersistedNanos + 2 * (lastPersistedNanos - previous) + ANSWER_NANOS;
            certainNanos = answered >= decided ? certainNanos : decided - 1;
            lastDecision = event.at();
        }
        lastPersistedNanos = atNanos;
    }

    /** Whether the reported free disk space is enough for a promotion. */
    public static boolean hasDiskSpace(PostgresReport report) {
        return report.supplies()
                .leastFreeBytes()
                .filter(left -> left < WAL_SEGMENT_BYTES)
                .isEmpty();
    }

    /** The time of a decision comes from the orchestrator's clock, so it is unusable once that was set. */
    public boolean isClockUnreliable(long atNanos) {
        return lastNanos() > atNanos
                || observed.faults().all().stream().anyMatch(t -> t.fault() instanceof Fault.ClockStepped);
    }

    /** When the last was made. */
    public long lastNanos() {
        return nanos(lastDecision);
    }

    /**
     * Reports received by then were certainly considered in the last decision. During a journal write the actor stashes
     * reports, then decides on the first; another write stashes the rest again. An event shows in the trace when it is
     * written, and the journal's answer takes about as long again.
     */
    public long certainNanos() {
        return certainNanos;
    }

    /** Whether {@code id}, whose last report is given, was certainly connected. */
    public boolean wasSurelyConnected(InstanceId id, ReceivedReports.Received word, long nowNanos) {
        return nowNanos - word.atNanos() < FRESH_NANOS
                && observed.agentSinceNanos(id).isPresent()
                && observed.faults().all().stream()
                        .noneMatch(injected -> disturbs(injected, id) && injected.wasActive(nowNanos, CALM_NANOS));
    }

    /** An agent that gets other settings from one orchestrator disconnects the other. */
    private static boolean disturbs(InjectedFault injected, InstanceId id) {
        return injected.hits(id)
                || injected.fault() instanceof Fault.TwoOrchestrators
                || injected.fault() instanceof Fault.NetworkLossy
                || injected.fault() instanceof Fault.NetworkSlow;
    }

    /** Whether {@code id} has been unreachable for so long that every decider has noticed. */
    public boolean wasSurelyUnreachable(InstanceId id, long nowNanos) {
        return observed.faults().all().stream()
                .filter(injected -> severs(injected.fault()) && injected.hits(id))
                .anyMatch(injected ->
                        nowNanos - injected.beganNanos() > SEVERED_NANOS && injected.endedNanos() > nowNanos);
    }

    private boolean severs(Fault fault) {
        return fault instanceof Fault.HostCrashed
                || fault instanceof Fault.PowerLost
                || fault instanceof Fault.DataLost
                || (fault instanceof Fault.OnStorage && !(fault instanceof Fault.WalDamaged))
                || fault instanceof Fault.NodeCutOff
                || (observed.forks().isByAgent()
                        ? fault instanceof Fault.CutFromEtcd
                        : fault instanceof Fault.CutFromOrchestrators);
    }

    /** The facts on which {@code event} says that it rests. */
    public static List<Evidence> evidence(ClusterEvent event) {
        var given = switch (event) {
            case LeaderSuspected e -> e.evidence();
            case LeaderRestartOrdered e -> e.evidence();
            case RevocationStarted e -> e.evidence();
            case FailoverStarted e -> e.evidence();
            case FailoverDeferred e -> e.evidence();
            case FailoverRefused e -> e.evidence();
            default -> List.<Evidence>of();
        };
        return given.stream().map(Evidence::fact).toList();
    }

    public static long nanos(Instant moment) {
        return Duration.between(VirtualTime.START, moment).toNanos();
    }
}
