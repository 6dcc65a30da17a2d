package io.matriarch.simulator.postgres;

import java.util.Optional;
import java.util.function.Consumer;

/** A file transfer from another server, which needs both hosts to stay up and connected. */
final class Transfer {

    private static final long STEP_NANOS = 100_000_000L;
    /** TCP keepalives end a silent connection after this long. */
    private static final long KEEPALIVE_NANOS = 9_000_000_000L;

    private final AgentSide agent;
    private final PeerQueries peerQueries;
    private final VirtualServer from;
    private final int incarnation;
    private final boolean wasPrimary;
    private final long totalNanos;
    private final Consumer<Double> progress;
    private final Consumer<Optional<String>> ended;
    private long doneNanos;
    private long unheardNanos;

    /**
     * @param totalNanos its duration without a fault
     * @param progress receives the completed part, from 0 to 1
     * @param ended receives the reason of a failure; empty on success
     */
    Transfer(
            AgentSide agent,
            PeerQueries peerQueries,
            VirtualServer from,
            long totalNanos,
            Consumer<Double> progress,
            Consumer<Optional<String>> ended) {
        this.agent = agent;
        this.peerQueries = peerQueries;
        this.from = from;
        this.totalNanos = totalNanos;
        this.progress = progress;
        this.ended = ended;
        incarnation = from.incarnation();
        wasPrimary = from.isPrimary();
    }

    void begin() {
        var step = Math.min(STEP_NANOS, totalNanos - doneNanos);
        agent.after(step, () -> moved(step));
    }

    private void moved(long step) {
        if (agent.machine.diskIsFull()) {
            ended.accept(Optional.of("could not write to file: No space left on device"));
        } else if (!peerQueries.isReachable(from)) {
            unheardNanos += step;
            if (unheardNanos >= KEEPALIVE_NANOS) {
                ended.accept(Optional.of("could not receive data: Connection timed out"));
            } else {
                begin();
            }
        } else if (from.incarnation() != incarnation || from.phase() != VirtualServer.Phase.RUNNING) {
            ended.accept(Optional.of("server closed the connection unexpectedly"));
        } else if (from.isPrimary() != wasPrimary) {
            ended.accept(Optional.of("the standby was promoted during online backup"));
        } else {
            unheardNanos = 0;
            doneNanos += agent.machine.fsyncIsStalled() ? 0 : step;
            if (doneNanos >= totalNanos) {
                ended.accept(Optional.empty());
            } else {
                progress.accept((double) doneNanos / totalNanos);
                begin();
            }
        }
    }
}
