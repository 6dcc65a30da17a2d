package io.matriarch.simulator.postgres;

import io.matriarch.simulator.postgres.VirtualServer.Phase;

/** A fast shutdown: clients are disconnected, a checkpoint ends the WAL, and every standby receives all of it. */
final class FastShutdown {

    private static final long MESSAGE_BYTES = 72;

    private final VirtualServer server;
    private final Machine machine;
    private boolean clientsAreAway;

    FastShutdown(VirtualServer server) {
        this.server = server;
        this.machine = server.machine;
    }

    void serverEnded() {
        clientsAreAway = false;
    }

    void request() {
        server.whenActing(this::beginShutdown);
    }

    /** Disconnects the clients and flushes what they have committed, then calls {@code then}. */
    void sendClientsAway(Runnable then) {
        clientsAreAway = true;
        endClients("demoted in a switchover");
        server.after(machine.draw(machine.calibration.fastShutdown()) / 2, () -> {
            if (!machine.fsyncIsStalled()) {
                server.commits.flushAllAnd(MESSAGE_BYTES);
                then.run();
            }
        });
    }

    private void endClients(String why) {
        server.fastPath.fallBack();
        server.ceaseToBeWritable(why);
        server.enter(Phase.STOPPING);
        server.startup.abortPromotion();
        server.commits.breakAll("terminating connection due to administrator command");
    }

    private void beginShutdown() {
        if (server.phase() == Phase.DOWN || (server.phase() == Phase.STOPPING && !clientsAreAway)) {
            return;
        }
        clientsAreAway = false;
        var recovering = server.phase() == Phase.STARTING;
        endClients("shutdown");
        server.receiver.stop("shutdown");
        server.after(machine.draw(machine.calibration.fastShutdown()), () -> {
            if (recovering) {
                server.end("shut down during recovery");
            } else {
                finishShutdown();
            }
        });
    }

    private void finishShutdown() {
        if (machine.fsyncIsStalled()) {
            server.after(VirtualServer.DISK_POLL_NANOS, this::finishShutdown);
            return;
        }
        if (server.isPrimary() && machine.cannotCreateFiles()) {
            server.panic();
            return;
        }
        if (server.isPrimary()) {
            server.commits.flushAllAnd(VirtualServer.CHECKPOINT_BYTES);
        }
        server.data().checkpointed(server.parameters(), server.isPrimary() ? server.data().flushed : server.replayed());
        server.data().cleanlyShutDown = true;
        server.senders.drain(() -> server.end("shut down"));
    }
}
