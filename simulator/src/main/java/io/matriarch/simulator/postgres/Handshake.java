package io.matriarch.simulator.postgres;

import io.matriarch.protocol.report.HostProbe.Result;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** The production's {@code TcpProbe}: a machine that is up and not paused answers, whatever its processes and its disk do. */
public final class Handshake {

    private static final int ATTEMPTS = 3;

    private final Network network;
    private final NetworkHost from;
    private final Consumer<Result> done;
    private boolean ended;

    private Handshake(Network network, NetworkHost from, Consumer<Result> done) {

        this.network = network;
        this.from = from;
        this.done = done;
    }

    /** @param target absent when no machine has the address */
    public static void attempt(
            VirtualTime time,
            Network network,
            NetworkHost from,
            Optional<VirtualPostgres> target,
            Duration timeout,
            Consumer<Result> done) {
        var handshake = new Handshake(network, from, done);
        target.ifPresent(server -> {
            for (var attempt = 0; attempt < ATTEMPTS; attempt++) {
                time.afterNanos(attempt * timeout.toNanos() / ATTEMPTS, () -> handshake.send(server.server()));
            }
        });
        time.after(timeout, () -> handshake.end(Result.NO_ANSWER));
    }

    private void send(VirtualServer server) {
        if (ended) {
            return;
        }
        var machine = server.machine;
        network.send(from, machine.place, () -> {
            if (machine.isUp() && !machine.isStalled()) {
                var result = server.isRunning() ? Result.ACCEPTED : Result.REFUSED;
                network.send(machine.place, from, () -> end(result));
            }
        });
    }

    private void end(Result result) {
        if (!ended) {
            ended = true;
            done.accept(result);
        }
    }
}
