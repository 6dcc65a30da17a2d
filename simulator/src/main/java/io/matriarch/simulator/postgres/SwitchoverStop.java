package io.matriarch.simulator.postgres;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.util.function.Consumer;

/**
 * Stops a primary in a switchover: kills it once the successor has all its WAL, or shuts it down if that takes too
 * long.
 */
final class SwitchoverStop {

    private static final long SHIPPING_NANOS = 1_000_000_000L;

    private final AgentSide agent;
    private final ServerWork.Stop stop;
    private final Consumer<WorkResult> done;
    private boolean decided;

    private SwitchoverStop(AgentSide agent, ServerWork.Stop stop, Consumer<WorkResult> done) {
        this.agent = agent;
        this.stop = stop;
        this.done = done;
    }

    static void begin(AgentSide agent, ServerWork.Stop stop, Consumer<WorkResult> done) {
        var successor = stop.successor()
                .flatMap(next -> agent.server.senders.to(next))
                .filter(_ -> agent.server.isWritable() && agent.server.getsCpu());
        if (successor.isEmpty()) {
            EscalatingStop.begin(agent, stop.patience(), done);
            return;
        }
        agent.endedOnPurpose = true;
        agent.activity = ServerState.STOPPING;
        var self = new SwitchoverStop(agent, stop, done);
        agent.after(SHIPPING_NANOS, self::shutDown);
        agent.server.shutdown.sendClientsAway(
                agent.guarded(() -> successor.get().expectAcknowledgement(agent.guarded(self::kill))));
    }

    private void kill() {
        if (!decided) {
            decided = true;
            Killing.begin(agent, result -> {
                agent.activity = null;
                done.accept(result);
            });
        }
    }

    private void shutDown() {
        if (!decided) {
            decided = true;
            EscalatingStop.begin(agent, stop.patience().minusNanos(SHIPPING_NANOS), done);
        }
    }
}
