package io.matriarch.simulator.failover;

import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.JournalRead;
import io.matriarch.simulator.history.TraceEvent.KeyGone;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DecisionTiming;
import io.matriarch.simulator.invariant.Disks;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A candidate gets time for its promotion: <ul>
 * <li>the change is not aborted while the candidate is primary and can report that;
 * <li>nor by an orchestrator that has only just started, unless another instance is or recently was primary, or has
 *     more WAL.
 * </ul>
 */
public final class CandidatesHaveTime implements Checker {

    /** The longest time until a new primary has reported. */
    private static final long SAID_NANOS = Duration.ofSeconds(1).toNanos();

    /** The shortest time that a candidate has. */
    private static final long LEAST_NANOS = Duration.ofMillis(2_500).toNanos();

    private static final long A_MOMENT_AGO_NANOS = Duration.ofSeconds(10).toNanos();

    private final ObservedState observed;
    private final Disks disks;
    private final Findings findings;
    private final DecisionTiming decisions;

    /** When each orchestrator's actor last started, without any reports. */
    private final Map<String, Long> begun = new HashMap<>();

    private final Map<InstanceId, Long> writableSince = new HashMap<>();
    private final Map<String, Long> ledUntil = new HashMap<>();
    private Optional<FailoverStarted> startedByAgent = Optional.empty();

    public CandidatesHaveTime(ObservedState observed, Disks disks, Findings findings) {
        this.observed = observed;
        this.disks = disks;
        this.findings = findings;
        this.decisions = new DecisionTiming(observed);
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        switch (traceEvent) {
            case JournalRead(var orchestrator) -> begun.put(orchestrator, atNanos);
            case BecameWritable became -> writableSince.put(became.instance(), atNanos);
            case KeyGone(var holder, var _, var _) -> ledUntil.put(holder, atNanos);
            case TraceEvent.CeasedToBeWritable(var leader, var _) -> ledUntil.put(leader.value(), atNanos);
            case EventPersisted persisted -> {
                decisions.on(atNanos, persisted.event());
                if (persisted.event() instanceof FailoverStarted started
                        && persisted.persistenceId().equals(TraceEvent.AGENTS)) {
                    startedByAgent = Optional.of(started);
                } else if ((persisted.event() instanceof FailoverAbandoned aborted && !isDuplicate(aborted))
                        || persisted.event() instanceof SwitchoverAbandoned) {
                    observed.journal().ifPresent(state -> judge(atNanos, persisted.writer(), state));
                }
            }
            default -> {}
        }
    }

    /** An orchestrator without etcd can record the same decision as an agent. It aborts its own operation, and the agent's goes on. */
    private boolean isDuplicate(FailoverAbandoned aborted) {
        return startedByAgent
                .filter(started -> !started.operation().equals(aborted.operation())
                        && started.epoch().equals(aborted.epoch())
                        && started.to().equals(aborted.candidate()))
                .isPresent();
    }

    private void judge(long atNanos, String writer, ClusterState state) {
        var candidate = state.change().flatMap(CandidatesHaveTime::awaited);
        if (candidate.isEmpty() || decisions.isClockUnreliable(atNanos)) {
            return;
        }
        if (leadsSince(state, candidate.get()) < decisions.lastNanos() - SAID_NANOS
                && canSay(atNanos, candidate.get())) {
            violated(
                    atNanos,
                    "the failover to %s was aborted although it is already the leader".formatted(candidate.get()));
        } else if (hasJustBegun(writer) && !state.isQuorum() && isAlone(state, candidate.get())) {
            violated(
                    atNanos,
                    "the failover to %s was aborted by %s, which had just started, although there was no competing candidate"
                            .formatted(candidate.get(), writer));
        }
    }

    /** The candidate that is waited for; in a switchover only once the old primary has stopped. */
    private static Optional<InstanceId> awaited(LeadershipChange change) {
        return switch (change) {
            case LeadershipChange.Failover failover -> Optional.of(failover.to());
            case LeadershipChange.Switchover switchover ->
                switchover.stoppedAt().map(_ -> switchover.to());
            case LeadershipChange.Bootstrap _, LeadershipChange.Revocation _ -> Optional.empty();
        };
    }

    private long leadsSince(ClusterState state, InstanceId candidate) {
        return observed.isHolder(candidate)
                        && observed.keyEpoch().equals(state.epoch())
                        && observed.writable().contains(candidate)
                ? writableSince.getOrDefault(candidate, Long.MAX_VALUE)
                : Long.MAX_VALUE;
    }

    /** Its agent may not reach its server, or repeated packet loss may delay its report by seconds. */
    private boolean canSay(long atNanos, InstanceId candidate) {
        return observed.faults().active(atNanos, SAID_NANOS).stream()
                .noneMatch(injected -> injected.hits(candidate) || injected.fault() instanceof Fault.NetworkLossy);
    }

    private boolean hasJustBegun(String writer) {
        return observed.receivedReports().orchestratorsOf(writer).stream()
                .allMatch(by -> decisions.lastNanos() - begun.getOrDefault(by, 0L) < LEAST_NANOS);
    }

    private boolean isAlone(ClusterState state, InstanceId candidate) {
        return state.instances().keySet().stream()
                .filter(id -> !id.equals(candidate))
                .noneMatch(id -> observed.isHolder(id)
                        || observed.writable().contains(id)
                        || decisions.lastNanos() - ledUntil.getOrDefault(id.value(), -A_MOMENT_AGO_NANOS)
                                < A_MOMENT_AGO_NANOS
                        || !disks.end(candidate).isAtLeast(disks.end(id)));
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.NO_FLAPPING, atNanos, what);
    }
}
