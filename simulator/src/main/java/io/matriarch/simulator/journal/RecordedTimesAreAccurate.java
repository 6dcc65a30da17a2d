package io.matriarch.simulator.journal;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRecovered;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.evidence.PhaseDuration;
import io.matriarch.protocol.evidence.PhaseDuration.Phase;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultArea;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DecisionTiming;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The times that the journal records for a change of primary are accurate, since operators check {@code pg_rto} by them: <ul>
 * <li>a suspected primary was last healthy when it last reported so;
 * <li>a server that is recorded as stopped did stop after that;
 * <li>a change repeats both times of its suspicion;
 * <li>each phase of a completed change lasts from one of its events to the next.
 * </ul>
 */
public final class RecordedTimesAreAccurate implements Checker {

    private static final List<Phase> OF_FAILOVER = List.of(Phase.DETECT, Phase.FENCE, Phase.PROMOTE);
    private static final List<Phase> OF_SWITCHOVER = List.of(Phase.CHECKPOINT, Phase.STOP, Phase.PROMOTE);

    /** The time within which a received report is processed. */
    private static final long COUNTED_NANOS = Duration.ofMillis(250).toNanos();

    /**
     * After a fault this recent, an orchestrator may have restarted or process reports late. A clock that was set
     * counts for the whole trial.
     */
    private static final long DISTURBED_NANOS = Duration.ofSeconds(20).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private Optional<LeaderSuspected> suspicion = Optional.empty();
    private Optional<OperationId> change = Optional.empty();

    /** When the parts of the change began so far. */
    private final List<Instant> begun = new ArrayList<>();

    /** Whether the remembered suspicion and change may come from the other side of a fork. */
    private boolean mayBeMixed;

    public RecordedTimesAreAccurate(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof EventPersisted persisted) {
            mayBeMixed |= observed.forks().isOpen();
            on(atNanos, persisted.writer(), persisted.event());
            if (!observed.forks().isOpen() && startsAfresh(persisted.event())) {
                mayBeMixed = false;
            }
        }
    }

    private static boolean startsAfresh(ClusterEvent event) {
        return event instanceof LeaderSuspected
                || event instanceof FailoverCompleted
                || event instanceof SwitchoverCompleted;
    }

    private void on(long atNanos, String writer, ClusterEvent event) {
        if (event instanceof LeaderSuspected suspected) {
            suspicion = Optional.of(suspected);
            judge(atNanos, writer, suspected);
        } else if (event instanceof LeaderRecovered || event instanceof LeaderPromoted) {
            suspicion = Optional.empty();
        } else if (event instanceof RevocationStarted e) {
            decided(atNanos, e.operation(), List.of(e.failedAt(), e.suspectedAt()), e.at());
        } else if (event instanceof LeaderRestartOrdered e) {
            judge(atNanos, e.evidence());
        } else if (event instanceof FailoverStarted e) {
            judge(atNanos, e.evidence());
            decided(atNanos, e.operation(), List.of(e.failedAt(), e.suspectedAt()), e.at());
        } else if (event instanceof SwitchoverStarted e) {
            begin(e.operation(), List.of(e.at()));
        } else if (event instanceof SwitchoverPrepared e) {
            begun.add(e.at());
        } else if (event instanceof SwitchoverLeaderStopped e) {
            begun.add(e.at());
        } else if (event instanceof FailoverCompleted e) {
            completed(atNanos, e.operation(), OF_FAILOVER, e.phases(), e.at());
        } else if (event instanceof SwitchoverCompleted e) {
            completed(atNanos, e.operation(), OF_SWITCHOVER, e.phases(), e.at());
        }
    }

    private void begin(OperationId operation, List<Instant> moments) {
        change = Optional.of(operation);
        begun.clear();
        begun.addAll(moments);
    }

    /** A failover after detaching the standbys is the same change. An operator's failover needs no suspicion. */
    private void decided(long atNanos, OperationId operation, List<Instant> named, Instant now) {
        var known = change.filter(operation::equals).isPresent()
                ? List.copyOf(begun.subList(0, 2))
                : suspicion.map(s -> List.of(s.lastWellAt(), s.at())).orElse(List.of(now, now));
        if (!mayBeMixed && !named.equals(known)) {
            violated(
                    atNanos,
                    "the leader was last healthy and then suspected at %s, but the failover records %s"
                            .formatted(known, named));
        }
        begin(operation, named);
        begun.add(now);
    }

    private void completed(
            long atNanos, OperationId operation, List<Phase> names, List<PhaseDuration> told, Instant now) {
        suspicion = Optional.empty();
        if (mayBeMixed || change.filter(operation::equals).isEmpty() || begun.size() != names.size()) {
            return;
        }
        begun.add(now);
        var lasted = new ArrayList<PhaseDuration>();
        for (var part = 0; part < names.size(); part++) {
            var duration = Duration.between(begun.get(part), begun.get(part + 1));
            lasted.add(new PhaseDuration(names.get(part), duration.isNegative() ? Duration.ZERO : duration));
        }
        if (!told.equals(lasted)) {
            violated(atNanos, "a leader change lasted %s, but its event records %s".formatted(lasted, told));
        }
    }

    private void judge(long atNanos, String writer, LeaderSuspected suspected) {
        var named = DecisionTiming.nanos(suspected.lastWellAt());
        var decided = DecisionTiming.nanos(suspected.at());
        var saidSo = observed.receivedReports().orchestratorsOf(writer).stream()
                .map(by -> observed.receivedReports().reportTimes(by, suspected.leader(), observed::isServing))
                .toList();
        // An orchestrator without any report records the current time.
        var isSo = saidSo.stream()
                .anyMatch(moments -> moments.isEmpty()
                        || (moments.stream().anyMatch(at -> at <= named && named - at <= COUNTED_NANOS)
                                && moments.stream()
                                        .noneMatch(at -> at > named + COUNTED_NANOS && at < decided - COUNTED_NANOS)));
        if (!isSo && !isDisturbed(atNanos)) {
            violated(
                    atNanos,
                    "%s is suspected, but it was not last healthy at the recorded time %s"
                            .formatted(suspected.leader(), suspected.lastWellAt()));
        }
    }

    private void judge(long atNanos, List<Evidence> evidence) {
        for (var given : evidence) {
            if (given.fact() instanceof Evidence.PostgresStopped(var instance, var _, var seenAt)
                    && !mayBeMixed
                    && suspicion.filter(s -> seenAt.isBefore(s.lastWellAt())).isPresent()
                    && !isDisturbed(atNanos)) {
                violated(
                        atNanos,
                        "PostgreSQL on %s is recorded as stopped at %s, but was healthy after that"
                                .formatted(instance, seenAt));
            }
        }
    }

    private boolean isDisturbed(long atNanos) {
        return observed.faults().all().stream()
                .filter(injected -> injected.fault().kind().area() == FaultArea.ORCHESTRATOR)
                .anyMatch(injected ->
                        injected.fault() instanceof Fault.ClockStepped || injected.wasActive(atNanos, DISTURBED_NANOS));
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.THE_JOURNAL_TELLS_THE_TIMES, atNanos, what);
    }
}
