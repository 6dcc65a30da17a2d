package io.matriarch.simulator.node;

import io.matriarch.agent.rules.AgentState;
import io.matriarch.agent.state.Input;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.site.PeerServer;
import io.matriarch.protocol.state.SitePair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The logins of one agent process to each host of the other site. */
final class VirtualSiteProbes {
    private static final long EVERY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long URGENT_EVERY_NANOS = Duration.ofMillis(50).toNanos();
    private static final long URGENT_FOR_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

    private final AgentEnvironment host;
    private final VirtualAgent agent;
    private final Consumer<Input> inputs;
    private final List<Probe> probes = new ArrayList<>();
    private boolean urgent;
    private long urgentSinceNanos;

    VirtualSiteProbes(AgentEnvironment host, VirtualAgent agent, Consumer<Input> inputs) {
        this.host = host;
        this.agent = agent;
        this.inputs = inputs;
    }

    /** After each step of the agent. The hosts of a pair do not change in a trial. */
    void pursue(AgentState state) {
        if (probes.isEmpty()) {
            SitePair.of(state.config().settings())
                    .ifPresent(pair -> pair.hosts().forEach(address -> probes.add(new Probe(address))));
            return;
        }
        var before = urgent;
        urgent = state.persisted().assignment().orElse(null) instanceof Assignment.Lead lead
                && lead.upstream().isPresent()
                && probes.stream().noneMatch(probe -> probe.primary);
        if (urgent && !before) {
            urgentSinceNanos = host.clock().nanos();
            probes.stream().filter(probe -> !probe.waiting).forEach(Probe::pause);
        }
    }

    private final class Probe {
        private final NodeAddress address;
        private final NodeClock.Timer timer;
        private int login;
        private boolean waiting;
        private boolean primary;

        Probe(NodeAddress address) {
            this.address = address;
            timer = host.clock().timer(() -> agent.execute(this::due));
            timer.set(host.clock().nanos());
        }

        private void due() {
            if (waiting) {
                ended(Optional.empty(), "timed out");
                return;
            }
            var mine = ++login;
            waiting = true;
            timer.set(host.clock().nanos() + TIMEOUT_NANOS);
            host.postgres()
                    .askPeer(
                            address,
                            server -> agent.execute(() -> {
                                if (waiting && mine == login) {
                                    ended(server, "connection refused");
                                }
                            }));
        }

        private void ended(Optional<PeerServer> server, String problem) {
            waiting = false;
            primary = server.filter(PeerServer::primary).isPresent();
            inputs.accept(new Input.PeerSeen(address, server, problem));
            pause();
        }

        private void pause() {
            var now = host.clock().nanos();
            timer.set(now + (urgent && now - urgentSinceNanos < URGENT_FOR_NANOS ? URGENT_EVERY_NANOS : EVERY_NANOS));
        }
    }
}
