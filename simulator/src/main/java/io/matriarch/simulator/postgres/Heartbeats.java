package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.state.Action;
import io.matriarch.simulator.history.TraceEvent;
import java.util.Optional;
import java.util.function.Consumer;

/** The agent's heartbeat writes, which are committed like any other transaction. */
final class Heartbeats {

    static final int BYTES = 96;
    private static final long REFUSAL_NANOS = 1_000_000L;

    private Heartbeats() {}

    static void write(AgentSide agent, Optional<Action.SyncStandbys> count, Consumer<Outcome> done) {
        var rule = count.map(counted -> SyncRule.waitingFor(counted.epoch(), counted.standbys()));
        var server = agent.server;
        if (server.phase() == VirtualServer.Phase.DOWN) {
            agent.after(REFUSAL_NANOS, () -> done.accept(new Outcome.TimedOut("connection refused")));
        } else if (rule.isPresent() && !server.commits.follows(rule.get())) {
            agent.after(
                    REFUSAL_NANOS,
                    () -> done.accept(new Outcome.Failed("synchronous_standby_names differs from the expected value")));
        } else {
            var sent = agent.machine.time.nowNanos();
            server.commits.submit(BYTES, rule.isPresent(), answer -> {
                if (answer instanceof WriteAnswer.Committed) {
                    count.ifPresent(counted -> agent.machine.history.note(
                            new TraceEvent.CanaryAcknowledged(agent.machine.self, counted.epoch(), sent)));
                }
                agent.after(1, () -> done.accept(outcome(answer)));
            });
        }
    }

    private static Outcome outcome(WriteAnswer answer) {
        return switch (answer) {
            case WriteAnswer.Committed _ -> new Outcome.Done();
            case WriteAnswer.Refused(var why) -> new Outcome.Failed(why);
            case WriteAnswer.Broken(var why) -> new Outcome.TimedOut(why);
        };
    }
}
