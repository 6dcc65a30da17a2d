package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.id.Lsn;
import java.util.Optional;
import java.util.function.Consumer;

/** Sets {@code synchronous_standby_names} in the configuration, and reloads a running server. */
final class SyncStandbyConfig {

    private static final long FILE_NANOS = 3_000_000;
    private static final long TIMEOUT_NANOS = 3_000_000_000L;
    private static final int HEARTBEAT_BYTES = 56;

    private final AgentSide agent;
    private final VirtualServer server;
    private final Lifecycle lifecycle;

    SyncStandbyConfig(AgentSide agent, Lifecycle lifecycle) {
        this.agent = agent;
        this.server = agent.server;
        this.lifecycle = lifecycle;
    }

    /** @param first whether commits may have been asynchronous until now */
    void configure(SyncRule rule, boolean first, Consumer<WorkResult> done) {
        agent.after(FILE_NANOS, () -> {
            if (agent.disk.data() == null || agent.machine.diskIsFull()) {
                done.accept(counted(new Outcome.Failed("cannot write the PostgreSQL configuration"), Optional.empty()));
                return;
            }
            var waited = !(agent.disk.waitsFor() instanceof SyncRule.Off);
            agent.disk.waitFor(rule);
            if (!server.isRunning()) {
                done.accept(counted(new Outcome.Done(), Optional.empty()));
                return;
            }
            server.whenActing(() -> server.commits.follow(rule));
            if (!first
                    && server.data().standby
                    && !(rule instanceof SyncRule.Off)
                    && server.commits.checkpointerIsLate()
                    && !server.commits.wouldWait()) {
                agent.after(
                        TIMEOUT_NANOS,
                        () -> done.accept(counted(
                                new Outcome.TimedOut(
                                        "waiting for a checkpoint, which turns synchronous replication on"),
                                Optional.empty())));
                return;
            }
            if (waited && agent.server.data().standby) {
                done.accept(counted(new Outcome.Done(), Optional.empty()));
                return;
            }
            lifecycle.ask(
                    TIMEOUT_NANOS,
                    "PostgreSQL has not applied the new synchronous_standby_names",
                    result -> done.accept(counted(((WorkResult.Plain) result).outcome(), Optional.empty())),
                    () -> answer(first, done));
        });
    }

    private void answer(boolean first, Consumer<WorkResult> done) {
        if (first && server.isWritable()) {
            lifecycle.checkpoint(result -> {
                if (result instanceof WorkResult.Plain(var outcome) && !(outcome instanceof Outcome.Done)) {
                    done.accept(counted(outcome, Optional.empty()));
                } else {
                    barrier(done);
                }
            });
        } else {
            barrier(done);
        }
    }

    private void barrier(Consumer<WorkResult> done) {
        if (!server.isRunning()) {
            done.accept(counted(new Outcome.Failed("This connection has been closed."), Optional.empty()));
        } else if (!server.isWritable()) {
            done.accept(counted(new Outcome.Done(), Optional.empty()));
        } else if (agent.machine.fsyncIsStalled()) {
            agent.after(
                    TIMEOUT_NANOS,
                    () -> done.accept(counted(
                            new Outcome.TimedOut("PostgreSQL has not reported its WAL position"), Optional.empty())));
        } else {
            server.commits.flushAllAnd(HEARTBEAT_BYTES);
            done.accept(counted(new Outcome.Done(), Optional.of(new Lsn(server.data().flushed))));
        }
    }

    private static WorkResult counted(Outcome outcome, Optional<Lsn> barrier) {
        return new WorkResult.Counted(outcome, barrier);
    }
}
