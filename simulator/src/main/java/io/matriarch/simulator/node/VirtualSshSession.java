package io.matriarch.simulator.node;

import java.util.function.Consumer;

/** One SSH connection of an orchestrator to a node, logged in. */
final class VirtualSshSession {

    private static final int UNANSWERED_KEEPALIVES = 6;
    private static final long KEEPALIVE_NANOS = 1_000_000_000;

    private final Node node;
    private final long boot;
    private final OrchestratorPath way;
    private final TcpStream toNode;
    private final TcpStream toOrchestrator;
    private final Consumer<String> broken;
    private int unanswered;
    private boolean closed;

    /** @param broken called once with the reason when the connection is lost */
    VirtualSshSession(OrchestratorPath way, Node node, Consumer<String> broken) {
        this.way = way;
        this.node = node;
        this.broken = broken;
        boot = node.boots();
        toNode = new TcpStream(way.time(), way.network(), way.orchestrator(), node.place(), node);
        toOrchestrator = new TcpStream(way.time(), way.network(), node.place(), way.orchestrator(), node);
    }

    Node node() {
        return node;
    }

    /** Sends a message to the node, in order. */
    void atNode(Runnable arrival) {
        if (!closed) {
            toNode.send(arrival);
        }
    }

    /** Sends a message to the orchestrator, in order. It is dropped if the session closes first. */
    void atOrchestrator(Runnable arrival) {
        toOrchestrator.send(arrival);
    }

    /** Runs a script on the node, after the round trip that opens its channel. */
    void script(Runnable script) {
        atNode(() -> atOrchestrator(() -> atNode(script)));
    }

    /**
     * Closes it from the orchestrator's side. Earlier messages still reach the node, followed by the close, however
     * long that takes.
     */
    void close(Runnable onClosedAtNode) {
        if (!closed) {
            toNode.send(onClosedAtNode);
            closed = true;
            toOrchestrator.end();
        }
    }

    boolean isClosed() {
        return closed;
    }

    /** Called once a second. A keepalive and its reply queue behind the connection's other messages. */
    void keepAlive() {
        if (way.reaches(node) && !toNode.isHeldUpFor(KEEPALIVE_NANOS) && !toOrchestrator.isHeldUpFor(KEEPALIVE_NANOS)) {
            unanswered = 0;
            if (node.boots() != boot) {
                broken.accept("connection reset");
            }
        } else if (unanswered >= UNANSWERED_KEEPALIVES) {
            broken.accept("connection lost: %d keepalives were not answered".formatted(unanswered));
        } else {
            unanswered++;
        }
    }
}
