package io.matriarch.simulator.node;

import io.matriarch.agent.state.Input;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The control socket of one agent process, with a channel for each orchestrator. */
final class VirtualControlSocket {

    /** The orchestrator's end of a channel. */
    interface Peer {
        void said(FromAgent message);

        /** The agent has closed the channel or exited. */
        void hungUp();
    }

    /** One connection to the socket. */
    static final class Channel {
        private final long id;
        private final Peer peer;
        private Optional<String> orchestrator = Optional.empty();
        private boolean open = true;

        private Channel(long id, Peer peer) {
            this.id = id;
            this.peer = peer;
        }
    }

    private final VirtualAgent agent;
    private final FromAgent.Welcome welcome;
    private final List<Channel> channels = new ArrayList<>();
    private long lastChannel;

    VirtualControlSocket(VirtualAgent agent, FromAgent.Welcome welcome) {
        this.agent = agent;
        this.welcome = welcome;
    }

    boolean hasOrchestrator() {
        return channels.stream().anyMatch(channel -> channel.open);
    }

    /** Accepts a connection. The agent has to be listening. */
    Channel connect(Peer peer) {
        var channel = new Channel(++lastChannel, peer);
        channels.add(channel);
        return channel;
    }

    /** A message of the peer has reached the host. */
    void receive(Channel channel, ToAgent message) {
        agent.execute(() -> {
            if (message instanceof ToAgent.Hello(var _, var orchestrator, var _)) {
                greet(channel, orchestrator);
            } else if (channel.orchestrator.isPresent() && channels.contains(channel)) {
                agent.receive(channel.id, message);
            }
        });
    }

    private void greet(Channel channel, String orchestrator) {
        say(channel, welcome);
        if (channel.orchestrator.isEmpty()) {
            var before = channels.stream()
                    .filter(other ->
                            other.orchestrator.filter(orchestrator::equals).isPresent())
                    .toList();
            channel.orchestrator = Optional.of(orchestrator);
            before.forEach(this::hangUp);
            agent.put(new Input.ChannelOpened(channel.id));
        }
    }

    /** The agent closes a channel. */
    void hangUp(long id) {
        channels.stream().filter(open -> open.id == id).toList().forEach(this::hangUp);
    }

    /** The process has exited, and the kernel closes all its channels. */
    void close() {
        channels.forEach(channel -> channel.peer.hungUp());
        channels.clear();
    }

    private void hangUp(Channel channel) {
        channel.peer.hungUp();
        hungUp(channel);
    }

    /** The peer has closed the channel. */
    void hungUp(Channel channel) {
        channel.open = false;
        agent.execute(() -> {
            if (channels.remove(channel) && channel.orchestrator.isPresent()) {
                agent.put(new Input.ChannelClosed(channel.id));
            }
        });
    }

    private static void say(Channel channel, FromAgent message) {
        if (channel.open) {
            channel.peer.said(message);
        }
    }

    void send(long id, FromAgent message) {
        for (var i = 0; i < channels.size(); i++) {
            if (channels.get(i).id == id) {
                say(channels.get(i), message);
                return;
            }
        }
    }

    void broadcast(FromAgent message) {
        for (var i = 0; i < channels.size(); i++) {
            if (channels.get(i).orchestrator.isPresent()) {
                say(channels.get(i), message);
            }
        }
    }
}
