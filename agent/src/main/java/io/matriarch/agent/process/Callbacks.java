package io.matriarch.agent.process;

import io.matriarch.agent.callback.Callback;
import io.matriarch.agent.callback.CallbackTrigger;
import io.matriarch.agent.rules.AgentState;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Reads the agent's state for {@link CallbackTrigger}. A state that is neither serving nor stopped causes no callback. */
final class Callbacks {

    private final CallbackTrigger trigger = new CallbackTrigger();
    private final BiConsumer<Callback, ClusterSettings> runner;

    /** @param runner must not block */
    Callbacks(BiConsumer<Callback, ClusterSettings> runner) {
        this.runner = runner;
    }

    /** Called after each step of the agent. */
    void consider(AgentState state) {
        var server = state.server();
        var due = server.isDown()
                ? trigger.stopped(isRestarting(state))
                : role(state)
                        .flatMap(role -> trigger.running(
                                role, server.lastPoll().parameters().flatMap(ParameterReport::declared)));
        due.ifPresent(callback -> runner.accept(callback, state.config().settings()));
    }

    /** Only the holder of the leader key is announced as primary; a server that was promoted by hand is not. */
    private static Optional<Callback.Role> role(AgentState state) {
        var seen = state.server().lastPoll();
        if (seen.state() != PostgresReport.ServerState.RUNNING) {
            return Optional.empty();
        }
        var isStandby = seen.role().equals(Optional.of(PostgresReport.ServerRole.STANDBY));
        if (!state.persisted().isToLead()) {
            return isStandby ? Optional.of(Callback.Role.REPLICA) : Optional.empty();
        }
        return state.leader().map(_ -> isStandby ? Callback.Role.STANDBY_LEADER : Callback.Role.PRIMARY);
    }

    private static boolean isRestarting(AgentState state) {
        return state.tasks().stream().anyMatch(task -> task.work() == ToAgent.Work.RESTART && task.begun());
    }
}
