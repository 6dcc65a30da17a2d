package io.matriarch.agent;

import io.matriarch.agent.login.internal.LoginProbe;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.internal.condition.Condition;
import io.matriarch.protocol.internal.report.FrozenPrimary;
import io.matriarch.runtime.Pause;
import io.matriarch.runtime.Ticker;
import java.util.function.Consumer;

/** Connects the {@link LoginProbe} to the agent's loop. */
final class LoginWatch implements AutoCloseable {

    private final LoginProbe probe;
    private final Thread thread;

    LoginWatch(Home home, Ticker ticker, SideFeatures sideFeatures, Consumer<Input> inputs) {
        probe = new LoginProbe(
                home, ticker, sideFeatures.sidecars().access(), sideFeatures.conditions().of(Condition.Code.LOGIN_FAILING));
        thread = Thread.ofVirtual()
                .name("login probe")
                .start(() -> probe.run(
                        Pause.real(),
                        (server, cause) -> inputs.accept(new Input.LoginsFail(server.sinceNanos(), cause))));
    }

    /** Called after each step of the agent. */
    void consider(AgentState state) {
        var server = state.server();
        if (server.shouldAcceptLogins(state.work()) && !state.config().keepsHandsOff()) {
            var applied = server.lastPoll().isWritable()
                    && server.converged()
                    && state.work().isIdle()
                    && !state.work().reconfigure();
            probe.watch(new LoginProbe.Server(
                    state.config(), server.sinceNanos(), server.lastPoll().state() == ServerState.RUNNING, applied));
        } else {
            probe.suspend();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
