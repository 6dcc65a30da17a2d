package io.matriarch.simulator.failover;

import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.leadership.LeadershipChange.Switchover;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.Heard;
import io.matriarch.simulator.history.TraceEvent.JournalRead;
import io.matriarch.simulator.history.TraceEvent.StreamingBegan;
import io.matriarch.simulator.history.TraceEvent.StreamingEnded;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.ExpectedTimings;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A switchover that cannot succeed is aborted, so that the primary continues or a failover can begin: <ul>
 * <li>if the primary stops accepting writes before it is told to stop;
 * <li>if by then the successor does not stream, or the primary has lost the leader key;
 * <li>if afterwards the primary does not stop in time, or no instance holds the leader key.
 * </ul>
 * It proceeds as soon as the primary reports that it has stopped, whatever the clocks say.
 */
public final class StuckSwitchoversAbort implements Checker {

    /** The time that an orchestrator needs to notice a loss. */
    private static final long NOTICED_NANOS = Duration.ofSeconds(5).toNanos();

    /** A primary that has exited may restart at once. */
    private static final long WITHOUT_WRITES_NANOS = Duration.ofSeconds(15).toNanos();

    /** The time within which a received report is acted on. */
    private static final long TAKEN_IN_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long TAKEOVER_NANOS = Duration.ofSeconds(30).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private final long demotionNanos;
    private final long withoutKeyNanos;
    private final SortedMap<InstanceId, Long> lastStreamed = new TreeMap<>();
    private Optional<Switchover> underWay = Optional.empty();
    private long stepNanos;
    private long writtenNanos;

    /** When the old primary first reported that it has stopped; {@link ObservedState#NEVER} before. */
    private long saidNanos = ObservedState.NEVER;

    public StuckSwitchoversAbort(ObservedState observed, Findings findings, Duration rto) {
        this.observed = observed;
        this.findings = findings;
        this.withoutKeyNanos = Math.max(
                NOTICED_NANOS,
                ExpectedTimings.of(rto).silence().multipliedBy(2).plusSeconds(1).toNanos());
        this.demotionNanos = ExpectedTimings.of(rto).demotion().toNanos() + NOTICED_NANOS;
    }

    @Override
    public boolean needsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        underWay.ifPresent(switchover -> judge(atNanos, switchover));
        underWay.ifPresent(switchover -> listen(atNanos, switchover, traceEvent));
        if (traceEvent instanceof StreamingBegan began) {
            lastStreamed.put(began.instance(), Long.MAX_VALUE);
        } else if (traceEvent instanceof StreamingEnded ended) {
            lastStreamed.put(ended.instance(), atNanos);
        } else if (traceEvent instanceof EventPersisted persisted) {
            if (persisted.event() instanceof SwitchoverPrepared) {
                underWay.ifPresent(switchover -> judgeSuccessor(atNanos, switchover));
                underWay.ifPresent(switchover -> judgeLease(atNanos, switchover));
            }
            stepNanos = atNanos;
            writtenNanos = atNanos;
            saidNanos = ObservedState.NEVER;
            underWay = observed.journal()
                    .map(state -> state.evolve(persisted.event()))
                    .flatMap(ClusterState::change)
                    .flatMap(StuckSwitchoversAbort::untilItHasStopped);
        }
    }

    private static Optional<Switchover> untilItHasStopped(LeadershipChange change) {
        return change instanceof Switchover switchover && switchover.stoppedAt().isEmpty()
                ? Optional.of(switchover)
                : Optional.empty();
    }

    private void judgeSuccessor(long atNanos, Switchover switchover) {
        if (atNanos - lastStreamed.getOrDefault(switchover.to(), 0L) > NOTICED_NANOS) {
            violated(
                    atNanos,
                    "%s is demoted for a switchover to %s, which is not streaming"
                            .formatted(switchover.from(), switchover.to()));
        }
    }

    private void judgeLease(long atNanos, Switchover switchover) {
        if (observed.holder().isEmpty()
                && atNanos - observed.keyChangedNanos() > NOTICED_NANOS
                && observed.faults().active(atNanos, TAKEOVER_NANOS).stream()
                        .noneMatch(StuckSwitchoversAbort::keepsSilent)) {
            violated(atNanos, "%s is demoted for a switchover without a lease".formatted(switchover.from()));
        }
    }

    private void listen(long atNanos, Switchover switchover, TraceEvent traceEvent) {
        if (traceEvent instanceof JournalRead) {
            saidNanos = ObservedState.NEVER;
        } else if (traceEvent instanceof Heard(var _, var report)
                && report.instance().equals(switchover.from())
                && !switchover.isBeingPrepared()
                && !report.accepted().isBefore(switchover.epoch())
                && report.postgres().isStopped()
                && report.postgres().position().isPresent()) {
            saidNanos = Math.min(saidNanos, atNanos);
        }
        if (saidNanos != ObservedState.NEVER && atNanos - saidNanos > TAKEN_IN_NANOS) {
            saidNanos = ObservedState.NEVER;
            if (observed.faults().active(atNanos, TAKEN_IN_NANOS).stream()
                    .noneMatch(StuckSwitchoversAbort::keepsSilent)) {
                violated(
                        atNanos,
                        "%s has reported that it stopped for %s, but the switchover still waits for it"
                                .formatted(switchover.from(), switchover.to()));
            }
        }
    }

    /** Whether the fault may keep a decision out of the journal. */
    private static boolean keepsSilent(InjectedFault injected) {
        return injected.fault() instanceof Fault.JournalDown
                || injected.fault() instanceof Fault.JournalSlow
                || injected.fault() instanceof Fault.JournalAmbiguous
                || injected.fault() instanceof Fault.OrchestratorsFrozen
                || injected.fault() instanceof Fault.OrchestratorsWithoutJournal
                || injected.fault() instanceof Fault.TwoOrchestrators;
    }

    private void judge(long atNanos, Switchover switchover) {
        if (observed.isWritable(switchover.from())) {
            writtenNanos = atNanos;
        }
        var complaint = switchover.isBeingPrepared()
                ? atNanos - writtenNanos > WITHOUT_WRITES_NANOS
                : atNanos - stepNanos > demotionNanos || isKeyLost(atNanos);
        if (complaint) {
            underWay = Optional.empty();
            if (observed.faults().active(atNanos, TAKEOVER_NANOS).stream()
                    .noneMatch(injected -> StuckFailoversAbort.disturbs(injected))) {
                violated(
                        atNanos,
                        "%s can no longer complete the switchover to %s, but it was not aborted"
                                .formatted(switchover.from(), switchover.to()));
            }
        }
    }

    private boolean isKeyLost(long atNanos) {
        return observed.holder().isEmpty()
                && atNanos - Math.max(stepNanos, observed.keyChangedNanos()) > withoutKeyNanos;
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.NO_OPERATION_STUCK, atNanos, what);
    }
}
