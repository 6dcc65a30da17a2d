package io.matriarch.simulator.durability;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.OperatorCommand;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Declared;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The promises of ADR 66 for a cluster that is not strict, while only standbys fail, with or without an orchestrator or a pause:
 * <ul>
 *   <li>no commit waits for more than 5 s, or 10 s without an orchestrator;
 *   <li>commits do not wait for seconds again and again;
 *   <li>a primary that is alone does not wait again for a standby that is still slow, nor for one that flaps;
 *   <li>it does wait again for one that has returned for the first or second time and is well;
 *   <li>a failover stops depending on a dropped standby within 3 s.
 * </ul>
 */
public final class StandbysHoldNoCommits implements Checker {

    private static final long HELD_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long HELD_UNATTENDED_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long SHRINKS_NANOS = Duration.ofSeconds(3).toNanos();
    private static final long RETURNS_NANOS = Duration.ofSeconds(20).toNanos();
    private static final long FLAPS_NANOS = Duration.ofSeconds(60).toNanos();
    private static final int MOST_RETURNS = 2;
    private static final long SERIES_NANOS = Duration.ofSeconds(30).toNanos();
    private static final int MOST_STALLS = 6;
    private static final double SLOW_SECONDS = 2;

    /** For so long after its end a fault of anything but a standby may delay a decision. */
    private static final long AFTERMATH_NANOS = Duration.ofSeconds(20).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private final SortedMap<InstanceId, List<Long>> returns = new TreeMap<>();
    private final SortedMap<InstanceId, Long> streamingSince = new TreeMap<>();
    private final List<Long> stalls = new ArrayList<>();
    private @Nullable StandbyRecord record;
    private long recordedNanos;
    private long strictUntilNanos;
    private boolean isJudged;

    public StandbysHoldNoCommits(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public boolean needsWrites() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (observed.journal().filter(StandbysHoldNoCommits::applies).isEmpty()) {
            strictUntilNanos = atNanos;
        }
        if (record != null && !isJudged) {
            judgeRecord(atNanos, record);
        }
        if (traceEvent instanceof TraceEvent.CommitHeld(var primary, var waited)) {
            judgeWait(atNanos, primary, waited);
        } else if (traceEvent instanceof TraceEvent.StandbysRecorded(var next, var _)) {
            if (record == null || !record.epoch().equals(next.epoch())) {
                returns.clear();
            } else if (record.current().isEmpty() && observed.isBuilt()) {
                next.current().standbys().forEach(standby -> judgeReturn(atNanos, standby));
            }
            record = next;
            recordedNanos = atNanos;
            isJudged = false;
        } else if (traceEvent instanceof TraceEvent.StreamingBegan began) {
            streamingSince.put(began.instance(), atNanos);
        } else if (traceEvent instanceof TraceEvent.StreamingEnded(var instance, var _)) {
            streamingSince.remove(instance);
        }
    }

    private void judgeWait(long atNanos, InstanceId primary, Duration waited) {
        var isUnattended = felt(atNanos, waited.toNanos()).stream()
                .anyMatch(injected -> injected.fault() instanceof Fault.Unattended);
        if (waited.toNanos() > (isUnattended ? HELD_UNATTENDED_NANOS : HELD_NANOS)
                && onlyStandbysFail(atNanos, waited.toNanos(), primary)) {
            findings.violated(
                    Invariant.OUTAGE_WITHIN_RTO,
                    atNanos,
                    "a commit on %s has waited %d ms for standbys although the cluster is not strict"
                            .formatted(primary, waited.toMillis()));
        }
        stalls.removeIf(time -> atNanos - time > SERIES_NANOS);
        if (stalls.isEmpty() || atNanos - waited.toNanos() > stalls.getLast()) {
            stalls.add(atNanos);
        }
        if (stalls.size() > MOST_STALLS && onlyStandbysFail(atNanos, SERIES_NANOS, primary)) {
            stalls.clear();
            findings.violated(
                    Invariant.NO_FLAPPING, atNanos, "commits on %s have stalled 7 times in 30 s".formatted(primary));
        }
    }

    private void judgeReturn(long atNanos, InstanceId standby) {
        var times = returns.computeIfAbsent(standby, _ -> new ArrayList<>());
        times.add(atNanos);
        if (primary(atNanos, FLAPS_NANOS).isEmpty()) {
            return;
        }
        var lately = times.stream().filter(time -> atNanos - time < FLAPS_NANOS).count();
        var isSlow = observed.faults().active(atNanos, 0).stream()
                .anyMatch(injected -> injected.hits(standby)
                        && injected.fault() instanceof Fault.ReplicationSlow(var _, var seconds)
                        && seconds >= SLOW_SECONDS
                        && atNanos - injected.beganNanos() > HELD_NANOS);
        if (isSlow || lately > MOST_RETURNS) {
            findings.violated(
                    Invariant.NO_FLAPPING,
                    atNanos,
                    "commits wait for %s again although it %s"
                            .formatted(
                                    standby,
                                    isSlow ? "is slow" : "was dropped %d times in a minute".formatted(lately)));
        }
    }

    private void judgeRecord(long atNanos, StandbyRecord record) {
        if (record.current().isEmpty()) {
            judgeBeingAlone(atNanos);
        } else if (atNanos - recordedNanos > SHRINKS_NANOS) {
            isJudged = true;
            if (hasShrunk(record)
                    && primary(atNanos, SHRINKS_NANOS).isPresent()
                    && record.current().standbys().stream().allMatch(id -> isHealthy(atNanos, id, HELD_NANOS * 2))) {
                findings.violated(
                        Invariant.NO_OPERATION_STUCK,
                        atNanos,
                        "3 s after the set has shrunk to %s, a failover still depends on %s"
                                .formatted(record.current(), record.former()));
            }
        }
    }

    private static boolean hasShrunk(StandbyRecord record) {
        var current = record.current();
        return !record.isSettled()
                && record.former().stream()
                        .allMatch(set -> set.standbys().containsAll(current.standbys())
                                && set.acknowledgements() >= current.acknowledgements());
    }

    private void judgeBeingAlone(long atNanos) {
        if (atNanos - recordedNanos < RETURNS_NANOS) {
            return;
        }
        for (var standby : streamingSince.keySet()) {
            var faults = observed.faults().all().stream()
                    .filter(injected -> injected.hits(standby))
                    .count();
            var nanos = RETURNS_NANOS * Math.max(1, faults);
            if (faults <= MOST_RETURNS
                    && isHealthy(atNanos, standby, nanos)
                    && observed.journal()
                            .flatMap(state -> state.instance(standby))
                            .filter(member ->
                                    Declared.mayBePromoted(member.spec()) && Declared.mayBeSynchronous(member.spec()))
                            .filter(member ->
                                    member.spec().patroni().replicatefrom().isEmpty())
                            .isPresent()
                    && primary(atNanos, atNanos - recordedNanos).isPresent()) {
                isJudged = true;
                findings.violated(
                        Invariant.NO_OPERATION_STUCK,
                        atNanos,
                        "%s has streamed for %d s, but the primary still commits alone"
                                .formatted(standby, nanos / 1_000_000_000));
                return;
            }
        }
    }

    private boolean isHealthy(long atNanos, InstanceId standby, long forNanos) {
        return atNanos - streamingSince.getOrDefault(standby, atNanos) >= forNanos
                && observed.faults().active(atNanos, forNanos).stream().noneMatch(injected -> injected.hits(standby));
    }

    /** The primary, if only standbys have failed for that long. */
    private Optional<InstanceId> primary(long atNanos, long forNanos) {
        return observed.holder()
                .filter(observed::isWritable)
                .filter(primary -> onlyStandbysFail(atNanos, forNanos, primary));
    }

    private boolean onlyStandbysFail(long atNanos, long forNanos, InstanceId primary) {
        return observed.isBuilt()
                && Math.max(atNanos - forNanos, observed.builtNanos()) > strictUntilNanos
                && observed.externalUpstream().isEmpty()
                && felt(atNanos, forNanos).stream().allMatch(injected -> spares(injected, primary));
    }

    private static boolean applies(ClusterState state) {
        return state.lifecycle() == Lifecycle.MANAGED
                && state.handover().isEmpty()
                && state.settings().rpoBytes() == 0
                && Declared.mayCommitAlone(state.settings());
    }

    private List<InjectedFault> felt(long atNanos, long forNanos) {
        return observed.faults().active(atNanos, forNanos + AFTERMATH_NANOS);
    }

    private static boolean spares(InjectedFault injected, InstanceId primary) {
        var fault = injected.fault();
        return fault instanceof Fault.Pause
                || fault instanceof Fault.OrchestratorsDown
                || fault instanceof Fault.Switchover
                || fault.equals(new Fault.Command(OperatorCommand.HANDS_OFF))
                || (fault instanceof Fault.OnNodes && !(fault instanceof Fault.Unattended) && !injected.hits(primary));
    }
}
