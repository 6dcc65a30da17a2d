package io.matriarch.simulator.check;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.CommandAnswered;
import io.matriarch.simulator.history.TraceEvent.CommandGiven;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.OrchestratorEnded;
import io.matriarch.simulator.history.TraceEvent.PersistFailed;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.FinalState;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * At the end of a trial no change of primary, suspicion, rollout or task has been open for longer than {@link
 * #TIMEOUT} since the faults ended. Every command was answered, unless its orchestrator died or its journal failed.
 * Tasks are tracked from the events, because a state that has lost one would not show it.
 */
final class NoOperationStuck implements Checker {

    /** Longer than any wait that the policy knows, and several attempts. */
    static final Duration TIMEOUT = Duration.ofSeconds(40);

    private final ObservedState observed;
    private final Findings findings;
    private final List<Open> commands = new ArrayList<>();
    private long changeSince;
    private long suspicionSince;
    private long rolloutSince;

    /** Tasks that the journal has started and not ended. */
    private final Map<OperationId, Task> tasks = new LinkedHashMap<>();

    private record Open(ClusterCommand command, long sinceNanos) {}

    private record Task(InstanceId instance, TaskKind kind, long sinceNanos) {}

    NoOperationStuck(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof EventPersisted persisted) {
            onPersisted(atNanos);
            followTasks(atNanos, persisted.event());
        } else if (traceEvent instanceof CommandGiven(var command)) {
            commands.add(new Open(command, atNanos));
        } else if (traceEvent instanceof CommandAnswered(var command, var _, var _)) {
            for (var i = 0; i < commands.size(); i++) {
                if (commands.get(i).command().equals(command)) {
                    commands.remove(i);
                    break;
                }
            }
        } else if (traceEvent instanceof OrchestratorEnded || traceEvent instanceof PersistFailed) {
            commands.clear();
        }
    }

    /** The observed state precedes the event, so anything that is not open in it opens now at the earliest. */
    private void onPersisted(long atNanos) {
        var state = observed.journal();
        if (state.flatMap(s -> s.change()).isEmpty()) {
            changeSince = atNanos;
        }
        if (state.flatMap(s -> s.suspicion()).isEmpty()) {
            suspicionSince = atNanos;
        }
        if (state.flatMap(s -> s.rollout()).isEmpty()) {
            rolloutSince = atNanos;
        }
    }

    private void followTasks(long atNanos, ClusterEvent event) {
        switch (event) {
            case InstanceTaskStarted e -> tasks.put(e.operation(), new Task(e.instance(), e.kind(), atNanos));
            case LeaderRestartOrdered e -> tasks.put(e.operation(), new Task(e.leader(), TaskKind.RESTART, atNanos));
            case InstanceTaskCompleted e -> tasks.remove(e.operation());
            case InstanceTaskFailed e -> tasks.remove(e.operation());
            // The promotion of restored data continues the same operation.
            case FailoverStarted e -> tasks.remove(e.operation());
            case InstanceRemoved e ->
                tasks.values().removeIf(task -> task.instance().equals(e.instance()));
            case ClusterRemoved _ -> tasks.clear();
            default -> {}
        }
    }

    @Override
    public void end(long atNanos, FinalState finalState) {
        if (observed.healedNanos() == ObservedState.NEVER) {
            return;
        }
        var state = observed.journal();
        state.flatMap(s -> s.change())
                .map(LeadershipChange::subject)
                .filter(_ -> isTooLong(atNanos, changeSince))
                .ifPresent(to -> violated(atNanos, "the leader change to %s has not finished".formatted(to)));
        state.flatMap(s -> s.suspicion())
                .filter(_ -> isTooLong(atNanos, suspicionSince))
                .ifPresent(_ -> violated(atNanos, "the leader is still suspected"));
        state.flatMap(s -> s.rollout())
                .filter(_ -> isTooLong(atNanos, rolloutSince))
                .ifPresent(_ -> violated(atNanos, "the parameter rollout has not finished"));
        tasks.values().stream()
                .filter(task -> isTooLong(atNanos, task.sinceNanos()))
                .forEach(task -> violated(
                        atNanos,
                        "%s of %s has not finished".formatted(task.kind().word(), task.instance())));
        for (var open : commands) {
            if (isTooLong(atNanos, open.sinceNanos())) {
                violated(atNanos, "the command %s was never answered".formatted(open.command()));
            }
        }
    }

    private boolean isTooLong(long nowNanos, long sinceNanos) {
        return nowNanos - Math.max(sinceNanos, observed.healedNanos()) > TIMEOUT.toNanos();
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.NO_OPERATION_STUCK, atNanos, what);
    }
}
