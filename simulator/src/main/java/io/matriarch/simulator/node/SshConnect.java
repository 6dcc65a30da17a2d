package io.matriarch.simulator.node;

import io.matriarch.protocol.id.NodeAddress;
import java.time.Duration;
import java.util.Optional;

/** One attempt to connect to a node and log in, with the production timeout. */
final class SshConnect {

    static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** TCP, key exchange, login, survey. */
    private static final int ROUND_TRIPS = 8;

    /** Between TCP's attempts. */
    private static final Duration[] PAUSES = {Duration.ofSeconds(1), Duration.ofSeconds(2)};

    /** Receives the result. */
    interface Caller {
        void connected(VirtualSshSession session);

        /** The host cannot be reached. */
        void unreachable(String why);

        /** An established connection is lost. */
        void broken(String why);
    }

    private final VirtualConnector connector;
    private final OrchestratorPath way;
    private final NodeAddress address;
    private final Optional<Node> node;
    private final Duration timeout;
    private final Caller caller;
    private final long limitNanos;
    private int attempts;

    /** @param node the node with that address, if there is one */
    SshConnect(
            VirtualConnector connector,
            OrchestratorPath way,
            NodeAddress address,
            Optional<Node> node,
            Duration timeout,
            Caller caller) {
        this.timeout = timeout;
        this.connector = connector;
        this.way = way;
        this.address = address;
        this.node = node;
        this.caller = caller;
        limitNanos = way.time().nowNanos() + timeout.toNanos();
    }

    void attempt() {
        if (connector.isGone()) {
            return;
        }
        var there = node.filter(way::reaches);
        if (there.isPresent()) {
            handshake(there.get());
        } else if (attempts < PAUSES.length && way.time().nowNanos() + PAUSES[attempts].toNanos() < limitNanos) {
            way.time().after(PAUSES[attempts++], this::attempt);
        } else {
            timeOut();
        }
    }

    private void handshake(Node there) {
        var boot = there.boots();
        var takes = way.calibration().sshConnect().drawNanos(way.random());
        for (var trip = 0; trip < ROUND_TRIPS; trip++) {
            takes += way.network().drawNanos(way.orchestrator(), there.place());
            takes += way.network().drawNanos(there.place(), way.orchestrator());
        }
        var end = way.time().nowNanos() + takes;
        if (end >= limitNanos) {
            timeOut();
            return;
        }
        way.time().at(end, () -> {
            if (connector.isGone()) {
                return;
            }
            if (there.answers(boot) && way.reaches(there)) {
                connector.connected(there, caller);
            } else {
                timeOut();
            }
        });
    }

    private void timeOut() {
        way.time().at(limitNanos, () -> {
            if (!connector.isGone()) {
                caller.unreachable("connecting to %s took longer than %d ms".formatted(address, timeout.toMillis()));
            }
        });
    }
}
