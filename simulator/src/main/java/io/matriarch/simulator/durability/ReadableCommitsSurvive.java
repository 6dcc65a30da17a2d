package io.matriarch.simulator.durability;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Disks;
import io.matriarch.simulator.invariant.Exemption;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import io.matriarch.simulator.invariant.Rpo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Where disks lie. In both modes no timeline begins before the position on which its decision relied. In quorum mode no primary acknowledges a
 * write while it lacks an acknowledged commit that a member can read, and no such member is rewound or cloned, unless an operator forced that.
 */
public final class ReadableCommitsSurvive implements Checker {
    /** From the return of a host until its standby answers, and the primary's crash recovery after it has asked. */
    private static final Duration BOOT = Duration.ofSeconds(15);

    private final ObservedState observed;
    private final Disks disks;
    private final Rpo rpo;
    private final Findings findings;
    private final List<Commit> acknowledged = new ArrayList<>();

    /** Those that the primary lacks. */
    private final List<Commit> stranded = new ArrayList<>();

    private final List<TraceEvent.WalLost> untraced = new ArrayList<>();
    private final Map<InstanceId, Lsn> reported = new TreeMap<>();
    private final Map<InstanceId, Lsn> reliedOn = new TreeMap<>();
    private final Set<InstanceId> forced = new TreeSet<>();
    private boolean enabled;
    private boolean exempted;

    private record Commit(TraceEvent.WriteAcknowledged write, Predicate<InstanceId> readers) {}

    public ReadableCommitsSurvive(ObservedState observed, Disks disks, Rpo rpo, Findings findings) {
        this.observed = observed;
        this.disks = disks;
        this.rpo = rpo;
        this.findings = findings;
    }

    public void enable() {
        enabled = true;
    }

    @Override
    public boolean needsWrites() {
        return true;
    }

    @Override
    public boolean needsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (!enabled) {
            return;
        }
        switch (traceEvent) {
            case TraceEvent.WriteAcknowledged write when rpo.isAlwaysQuorum() -> onWrite(atNanos, write);
            case TraceEvent.Heard(var _, var report) ->
                report.postgres().position().ifPresent(end -> reported.merge(report.instance(), end, Lsn::max));
            case TraceEvent.WalLost lost when lost.traceless() -> untraced.add(lost);
            case TraceEvent.EventPersisted persisted -> onEvent(persisted.event());
            case TraceEvent.BecameWritable became -> onWritable(atNanos, became);
            case TraceEvent.WorkBegun(var instance, ServerWork.Rewind _, var _) -> onRebuild(atNanos, instance);
            case TraceEvent.WorkBegun(var instance, ServerWork.Clone _, var _) -> onRebuild(atNanos, instance);
            default -> {}
        }
    }

    private void onEvent(ClusterEvent event) {
        var state = observed.journal().orElse(null);
        if (event instanceof FailoverStarted started && state != null) {
            reliedOn.remove(started.to());
            started.candidates().stream()
                    .filter(verdict -> verdict.instance().equals(started.to())
                            && !state.isLedBy(started.to())
                            && verdict.timeline().equals(state.leader().map(Leadership::timeline)))
                    .forEach(verdict -> verdict.received().ifPresent(end -> reliedOn.put(started.to(), end)));
            if (started.evidence().stream()
                    .anyMatch(fact -> fact instanceof Evidence.OrderedByOperator order && order.forced())) {
                forced.add(started.to());
                findings.exempted(Invariant.CONVERGES_AFTER_HEALING, Exemption.OPERATOR_CHOSE_A_COPY.reason());
            }
        } else if (event instanceof SwitchoverLeaderStopped stopped && state != null) {
            state.change().ifPresent(change -> reliedOn.put(change.subject(), stopped.endOfWal()));
        }
    }

    private void onWritable(long atNanos, TraceEvent.BecameWritable became) {
        var primary = became.instance();
        var required = reliedOn.remove(primary);
        if (required != null && !became.forkedAt().isAtLeast(required)) {
            violated(
                    atNanos,
                    "%s is promoted at %s, but the decision relied on %s"
                            .formatted(primary, became.forkedAt(), required));
        }
        stranded.clear();
        acknowledged.stream().filter(commit -> !commit.readers().test(primary)).forEach(stranded::add);
        if (stranded.isEmpty()) {
            forced.remove(primary);
            return;
        }
        var first = stranded.getFirst();
        var losses = untraced.stream()
                .filter(lost -> !lost.from().isAtLeast(first.write().end())
                        && lost.to().isAtLeast(first.write().end()))
                .toList();
        var isRestart = first.write().timeline().equals(became.timeline());
        exempted = losses.stream()
                .anyMatch(lost -> isRestart
                        ? lost.instance().equals(primary) && readers(first).allMatch(id -> isOutOfReach(id, atNanos))
                        : isUnreported(lost));
        if (exempted) {
            findings.exempted(Invariant.READABLE_COMMITS_SURVIVE, Exemption.WAL_LOST_WITHOUT_TRACE.reason());
        }
        // After a restart the standbys can still tell that they have more.
        if (forced.remove(primary) || (exempted && !isRestart)) {
            acknowledged.removeAll(stranded);
            stranded.clear();
        }
    }

    /** A decider that has just taken over knows no earlier report. */
    private boolean isUnreported(TraceEvent.WalLost lost) {
        return lost.from().isAtLeast(reported.getOrDefault(lost.instance(), Lsn.ZERO))
                || observed.faults().all().stream().anyMatch(injected -> injected.fault() instanceof Fault.Unattended);
    }

    private boolean isOutOfReach(InstanceId member, long atNanos) {
        return observed.faults().all().stream()
                .anyMatch(injected -> injected.hits(member)
                        && injected.wasActive(atNanos, BOOT.toNanos())
                        && (injected.fault() instanceof Fault.HostCrashed
                                || injected.fault() instanceof Fault.PowerLost));
    }

    private void onWrite(long atNanos, TraceEvent.WriteAcknowledged write) {
        if (!exempted && !stranded.isEmpty()) {
            var lost = stranded.getFirst();
            readers(lost)
                    .filter(_ -> !lost.readers().test(write.by()))
                    .findFirst()
                    .ifPresent(reader -> violated(
                            atNanos,
                            "%s acknowledges writes without write %d, which was acknowledged and which %s can read"
                                    .formatted(write.by(), lost.write().write(), reader)));
        }
        acknowledged.add(new Commit(write, disks.readers(write.by(), write.timeline(), write.end())));
    }

    private void onRebuild(long atNanos, InstanceId member) {
        var isOrdered = observed.journal()
                .flatMap(state -> state.instance(member))
                .flatMap(InstanceState::task)
                .filter(task -> task.kind() == TaskKind.REINIT)
                .isPresent();
        stranded.stream()
                .filter(commit -> !isOrdered && commit.readers().test(member))
                .findFirst()
                .ifPresent(lost -> violated(
                        atNanos,
                        "%s is rewound or cloned although it can read write %d, which was acknowledged and which the primary lacks"
                                .formatted(member, lost.write().write())));
    }

    private Stream<InstanceId> readers(Commit commit) {
        return observed.journal().stream()
                .flatMap(state -> state.instances().keySet().stream())
                .filter(commit.readers());
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.READABLE_COMMITS_SURVIVE, atNanos, what);
    }
}
