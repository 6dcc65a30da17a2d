package io.matriarch.simulator.node;

import io.matriarch.core.observation.Timings;
import io.matriarch.orchestrator.node.NodeConnector;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.report.HostProbe;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.postgres.Handshake;
import io.matriarch.simulator.time.RandomSource;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One orchestrator's SSH access to the nodes. As in {@code SshConnector}, each link and each fencing has its own
 * connection. The agent's jar is assumed to be installed everywhere.
 */
public final class VirtualConnector implements NodeConnector {

    private static final Duration KEEPALIVE = Duration.ofSeconds(1);

    final IssuedConfigs.Guard guard;

    private final OrchestratorPath way;
    private final Function<NodeAddress, Optional<Node>> nodes;
    private final ToAgent.Hello hello;
    private final List<VirtualLink> links = new ArrayList<>();
    private final List<VirtualSshSession> sessions = new ArrayList<>();
    private boolean keepingAlive;
    private boolean gone;
    private Executor threads = Runnable::run;

    /** {@code guard} protects hosts whose configuration is newer than the orchestrator's journal. */
    public VirtualConnector(
            NetworkHost orchestrator,
            Function<NodeAddress, Optional<Node>> nodes,
            VirtualTime time,
            RandomSource randomSource,
            Calibration calibration,
            Network network,
            History history,
            IssuedConfigs.Guard guard) {
        this.guard = guard;
        way = new OrchestratorPath(
                orchestrator, time, randomSource.of("connector " + orchestrator), calibration, network, history);
        this.nodes = nodes;
        hello = new ToAgent.Hello(ToAgent.PROTOCOL_VERSION, "%s, %d".formatted(orchestrator, time.nowNanos()));
    }

    @Override
    public Link open(NodeProfile profile, Consumer<LinkEvent> listener) {
        return reopen(profile, Timings.of(profile.settings()).tolerance(), listener);
    }

    @Override
    public void probe(NodeProfile profile, Duration timeout, Consumer<Boolean> listener) {
        var server = nodes.apply(profile.address()).map(Node::postgres);
        Handshake.attempt(way.time(), way.network(), way.orchestrator(), server, timeout, result -> {
            if (!gone) {
                listener.accept(result != HostProbe.Result.NO_ANSWER);
            }
        });
    }

    @Override
    public Link reopen(NodeProfile profile, Duration timeout, Consumer<LinkEvent> listener) {
        var link = new VirtualLink(
                this,
                way,
                profile,
                way.time().nowNanos() + timeout.toNanos(),
                event -> threads.execute(() -> listener.accept(event)));
        if (!gone) {
            way.history().note(new TraceEvent.LinkSought(way.orchestrator().name(), profile.instance()));
            links.removeIf(VirtualLink::isOver);
            links.add(link);
            link.connect();
        }
        return link;
    }

    @Override
    public void fence(NodeProfile profile, Consumer<FenceOutcome> listener) {
        if (gone) {
            return;
        }
        way.history().note(new TraceEvent.FenceBegun(way.orchestrator().name(), profile.instance()));
        new VirtualFence(this, way, outcome -> {
                    way.history()
                            .note(new TraceEvent.FenceEnded(way.orchestrator().name(), profile.instance(), outcome));
                    listener.accept(outcome);
                })
                .start(profile);
    }

    /**
     * The orchestrator has died: its listeners are no longer called, and the nodes see the connections close once the
     * network allows.
     */
    public void gone() {
        gone = true;
        links.forEach(VirtualLink::close);
        links.clear();
        List.copyOf(sessions).forEach(session -> close(session, () -> {}));
    }

    /** The greeting, which is unique to this process. */
    ToAgent.Hello hello() {
        return hello;
    }

    boolean isGone() {
        return gone;
    }

    // Connections

    /** Connects and logs in. */
    void dial(NodeAddress address, Duration timeout, SshConnect.Caller caller) {
        new SshConnect(this, way, address, nodes.apply(address), timeout, caller).attempt();
    }

    /** The connection is established. */
    void connected(Node node, SshConnect.Caller caller) {
        var session = new VirtualSshSession(way, node, caller::broken);
        sessions.add(session);
        if (!keepingAlive) {
            keepingAlive = true;
            way.time().after(KEEPALIVE, this::keepAlive);
        }
        caller.connected(session);
    }

    /** Closes a connection, and runs the callback when the node notices. */
    void close(VirtualSshSession session, Runnable onClosedAtNode) {
        session.close(onClosedAtNode);
        sessions.remove(session);
    }

    private void keepAlive() {
        for (var session : List.copyOf(sessions)) {
            if (!session.isClosed()) {
                session.keepAlive();
            }
        }
        keepingAlive = !sessions.isEmpty();
        if (keepingAlive) {
            way.time().after(KEEPALIVE, this::keepAlive);
        }
    }

    /** Runs the listeners of links on {@code executor}, so that they pause with their orchestrator. */
    public VirtualConnector listeningOn(Executor executor) {
        threads = executor;
        return this;
    }

    @Override
    public void prefer(ClusterName cluster, boolean preferred) {}
}
