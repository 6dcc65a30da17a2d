package io.matriarch.simulator.check;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.event.RolloutEvents.RolloutAbandoned;
import io.matriarch.protocol.event.RolloutEvents.RolloutCompleted;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.StreamingBegan;
import io.matriarch.simulator.history.TraceEvent.StreamingEnded;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DecisionTiming;
import io.matriarch.simulator.invariant.FinalState;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An operator's command is carried out when nothing else disturbs the cluster; only a reinit of the primary is refused.
 * It is not recorded as completed early, nor after an agent has reported its failure, and a rollout is not completed
 * while a restart has failed or is pending. Whatever the faults, a rollout restarts no standby while no other one
 * streams, and no instance before all have reloaded the parameters.
 */
final class CommandsAreCarriedOut implements Checker {

    /** By then the orchestrator knows that a standby has stopped streaming. */
    private static final long NOTICED_NANOS = Duration.ofSeconds(5).toNanos();

    /** A report this old is known to the decider. */
    private static final long HEARD_NANOS = Duration.ofMillis(500).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private final DecisionTiming decisions;
    private final List<ClusterEvent> since = new ArrayList<>();
    private final SortedMap<InstanceId, Long> lastStreamed = new TreeMap<>();
    private final Set<OperationId> rolloutRestarts = new HashSet<>();

    /** The instance whose restart failed in the current rollout. */
    private @Nullable InstanceId left;

    private boolean impossible;

    /**
     * Whether this is a standby cluster, where a switchover is recorded as a failover because no writes have to stop.
     */
    private boolean writesNothing;

    CommandsAreCarriedOut(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
        this.decisions = new DecisionTiming(observed);
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.FaultBegan(var planned, var on)) {
            writesNothing = observed.externalUpstream().isPresent();
            impossible = observed.journal()
                    .filter(state -> isPossible(state, planned.fault(), on))
                    .isEmpty();
        } else if (traceEvent instanceof StreamingBegan began) {
            lastStreamed.put(began.instance(), Long.MAX_VALUE);
        } else if (traceEvent instanceof StreamingEnded ended) {
            lastStreamed.put(ended.instance(), atNanos);
        } else if (traceEvent instanceof EventPersisted persisted
                && !observed.faults().all().isEmpty()) {
            decisions.on(atNanos, persisted.event());
            since.add(persisted.event());
            followTurns(atNanos, persisted.event());
            if (persisted.event() instanceof RolloutCompleted) {
                judgeWaiting(atNanos, persisted.writer());
                judgeReloaded(atNanos, persisted, "the parameter rollout is recorded as completed");
            }
            if (persisted.event() instanceof InstanceTaskCompleted done) {
                judge(atNanos, done);
            } else if (persisted.event() instanceof InstanceTaskStarted started
                    && started.reason().isPresent()) {
                judge(atNanos, started);
                judgeReloaded(atNanos, persisted, started.instance() + " is restarted for a parameter change");
            }
        }
    }

    /** A failover takes a standby that has joined by then. */
    private static boolean isPossible(ClusterState state, Fault fault, String on) {
        if (state.leader().isEmpty()) {
            return false;
        }
        var leader = state.leader().get().instance();
        return switch (fault) {
            case Fault.Reinit _ -> !leader.value().equals(on);
            case Fault.ForcedFailover _, Fault.Switchover _ ->
                state.instances().values().stream()
                        .anyMatch(instance ->
                                !instance.id().equals(leader) && instance.membership() == Membership.JOINED);
            default -> true;
        };
    }

    private void followTurns(long atNanos, ClusterEvent event) {
        if (event instanceof InstanceTaskStarted started
                && started.reason().isPresent()
                && !started.kind().isBackup()) {
            rolloutRestarts.add(started.operation());
        } else if (event instanceof InstanceTaskFailed failed && rolloutRestarts.contains(failed.operation())) {
            left = failed.instance();
        } else if (event instanceof RolloutStarted || event instanceof RolloutAbandoned) {
            // A restart that is still running belongs to the rollout that began it.
            rolloutRestarts.clear();
            left = null;
        } else if (event instanceof RolloutCompleted completed
                && left != null
                && (completed.restarted().contains(left)
                        || observed.journal().orElseThrow().instance(left).isPresent())) {
            findings.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "the parameter rollout is recorded as completed, but the restart of %s failed".formatted(left));
        }
    }

    private void judgeWaiting(long atNanos, String writer) {
        var state = observed.journal().orElseThrow();
        for (var instance : state.instances().values()) {
            if (instance.membership() == Membership.JOINED
                    && observed.receivedReports().orchestratorsOf(writer).stream()
                            .allMatch(by -> hasWaited(by, instance.id(), atNanos))) {
                findings.violated(
                        Invariant.NO_OPERATION_STUCK,
                        atNanos,
                        "the parameter rollout is recorded as completed, but %s has a pending restart"
                                .formatted(instance.id()));
            }
        }
    }

    private boolean hasWaited(String orchestrator, InstanceId instance, long atNanos) {
        return observed.receivedReports()
                        .lastReport(orchestrator, instance, atNanos)
                        .isPresent()
                && !observed.receivedReports()
                        .hasReported(orchestrator, instance, report -> !waits(report), atNanos - HEARD_NANOS, atNanos);
    }

    /** A parameter that PostgreSQL rejects must be found before any restart. */
    private void judgeReloaded(long atNanos, EventPersisted persisted, String what) {
        var state = observed.journal().orElseThrow();
        if (decisions.isClockUnreliable(atNanos)) {
            return;
        }
        for (var instance : state.instances().values()) {
            var declared = state.settingsOf(instance.id());
            if (instance.membership() == Membership.JOINED
                    && observed.receivedReports().orchestratorsOf(persisted.writer()).stream()
                            .allMatch(by -> observed.receivedReports()
                                    .lastReport(by, instance.id(), decisions.lastNanos())
                                    .filter(word -> hasOthers(word.report(), declared))
                                    .isPresent())) {
                findings.violated(
                        Invariant.NO_OPERATION_STUCK,
                        atNanos,
                        "%s, but %s has not reloaded the parameters".formatted(what, instance.id()));
            }
        }
    }

    private static boolean hasOthers(AgentReport report, ClusterSettings declared) {
        return report.postgres()
                .parameters()
                .filter(parameters -> !parameters.isOf(declared))
                .isPresent();
    }

    private static boolean waits(AgentReport report) {
        return report.postgres()
                .parameters()
                .filter(ParameterReport::awaitsRestart)
                .isPresent();
    }

    /** Only a rollout's restart has a recorded reason. */
    private void judge(long atNanos, InstanceTaskStarted taken) {
        var state = observed.journal().orElseThrow();
        var others = state.instances().keySet().stream()
                .filter(id -> !id.equals(taken.instance()) && !state.isLedBy(id))
                .toList();
        if (!state.isLedBy(taken.instance())
                && !others.isEmpty()
                && others.stream().allMatch(id -> atNanos - lastStreamed.getOrDefault(id, 0L) > NOTICED_NANOS)) {
            findings.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "%s is restarted for a parameter change while none of %s is streaming"
                            .formatted(taken.instance(), others));
        }
    }

    /** A primary's restart is complete only when it accepts writes again. */
    private void judge(long atNanos, InstanceTaskCompleted done) {
        failure(atNanos, done)
                .ifPresent(why -> findings.violated(
                        Invariant.NO_OPERATION_STUCK,
                        atNanos,
                        "%s of %s is recorded as completed, but its agent reported a failure: %s"
                                .formatted(done.operation(), done.instance(), why)));
        var faultLog = observed.faults().all();
        var leads = observed.journal()
                .filter(state -> state.isLedBy(done.instance()))
                .isPresent();
        if (faultLog.size() == 1
                && faultLog.getFirst().fault() instanceof Fault.Restart
                && leads
                && !writesNothing
                && !observed.isWritable(done.instance())) {
            findings.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "the restart of %s is recorded as completed, but it does not accept writes yet"
                            .formatted(done.instance()));
        }
    }

    private Optional<String> failure(long atNanos, InstanceTaskCompleted done) {
        return observed.receivedReports().orchestratorsOf("").stream()
                .flatMap(orchestrator -> Optional.ofNullable(
                        observed.receivedReports().known(orchestrator, atNanos).get(done.instance()))
                        .flatMap(word -> word.report().outcomeOf(done.operation()))
                        .flatMap(outcome -> outcome.failure())
                        .stream())
                .findFirst();
    }

    @Override
    public void end(long atNanos, FinalState finalState) {
        if (observed.faults().all().size() != 1 || impossible) {
            return;
        }
        var fault = observed.faults().all().getFirst().fault();
        if (!wanted(fault).stream().allMatch(event -> since.stream().anyMatch(event))) {
            findings.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "the %s that an operator requested did not happen although nothing prevented it"
                            .formatted(fault.word()));
        }
    }

    private List<Predicate<ClusterEvent>> wanted(Fault fault) {
        if (fault instanceof Fault.Switchover) {
            return List.of(
                    event -> writesNothing ? event instanceof FailoverCompleted : event instanceof SwitchoverCompleted);
        }
        if (fault instanceof Fault.ForcedFailover) {
            return List.of(event -> event instanceof FailoverCompleted);
        }
        if (fault instanceof Fault.Restart || fault instanceof Fault.Reinit) {
            return List.of(event -> event instanceof InstanceTaskCompleted);
        }
        if (fault instanceof Fault.ParametersChanged) {
            return List.of(event -> event instanceof RolloutCompleted);
        }
        if (fault instanceof Fault.DurabilityChanged) {
            return List.of(
                    CommandsAreCarriedOut::declaresQuorum,
                    event -> !declaresQuorum(event) && event instanceof ClusterReconfigured);
        }
        if (fault instanceof Fault.Pause) {
            return List.of(event -> event instanceof ClusterPaused, event -> event instanceof ClusterResumed);
        }
        return List.of();
    }

    private static boolean declaresQuorum(ClusterEvent event) {
        return event instanceof ClusterReconfigured changed
                && changed.settings().rpoBytes() == 0;
    }
}
