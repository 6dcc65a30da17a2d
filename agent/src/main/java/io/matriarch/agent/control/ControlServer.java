package io.matriarch.agent.control;

import io.matriarch.agent.state.Input;
import io.matriarch.protocol.agent.FromAgent;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's end of the control channel: a unix socket that only the database's OS user can open. Several
 * orchestrators may be connected, such as an old one and its replacement, and all get every report. Each has one
 * channel: a message that was delayed on an earlier one could be outdated.
 */
public final class ControlServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ControlServer.class);

    private final ServerSocketChannel listener;
    private final FromAgent.Welcome welcome;
    private final Consumer<Input> inputs;
    private final AtomicLong lastChannel = new AtomicLong();
    private final ConcurrentSkipListMap<Long, ControlChannel> open = new ConcurrentSkipListMap<>();
    private final Map<String, Long> latest = new ConcurrentHashMap<>();

    private ControlServer(ServerSocketChannel listener, FromAgent.Welcome welcome, Consumer<Input> inputs) {
        this.listener = listener;
        this.welcome = welcome;
        this.inputs = inputs;
    }

    /**
     * Binds and listens.
     *
     * @param inputs gets the channels' events and messages, from any thread
     */
    public static ControlServer start(Path socket, FromAgent.Welcome welcome, Consumer<Input> inputs)
            throws IOException {
        var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        var bound = false;
        try {
            listener.bind(UnixDomainSocketAddress.of(socket));
            bound = true;
        } finally {
            if (!bound) {
                listener.close();
            }
        }
        var server = new ControlServer(listener, welcome, inputs);
        Thread.ofVirtual().name("control").start(server::acceptAll);
        return server;
    }

    /** Does nothing if the channel is closed. */
    public void send(long channel, FromAgent message) {
        var there = open.get(channel);
        if (there != null) {
            there.send(message);
        }
    }

    public void disconnect(long channel) {
        var there = open.get(channel);
        if (there != null) {
            there.close();
        }
    }

    /** Sends to the orchestrator that has connected last; false if none is connected. */
    public boolean sendToNewest(FromAgent message) {
        var newest = open.lastEntry();
        if (newest != null) {
            newest.getValue().send(message);
        }
        return newest != null;
    }

    public void broadcast(FromAgent message) {
        open.values().forEach(channel -> channel.send(message));
    }

    private void acceptAll() {
        while (listener.isOpen()) {
            try {
                serve(listener.accept());
            } catch (IOException closed) {
                if (listener.isOpen()) {
                    LOG.warn("cannot accept an orchestrator's connection: {}", closed.getMessage());
                }
            }
        }
    }

    private void serve(SocketChannel connection) {
        var id = lastChannel.incrementAndGet();
        var channel = new ControlChannel(connection, welcome);
        Thread.ofVirtual().name("control-" + id).start(() -> {
            try (channel) {
                channel.readAll(
                        orchestrator -> {
                            LOG.info("orchestrator {} connected (channel {})", orchestrator, id);
                            open.put(id, channel);
                            disconnectEarlier(orchestrator, id);
                            inputs.accept(new Input.ChannelOpened(id));
                        },
                        message -> inputs.accept(new Input.Received(id, message)));
            } catch (IOException broken) {
                LOG.debug("channel {} failed: {}", id, broken.getMessage());
            } finally {
                if (open.remove(id) != null) {
                    LOG.info("channel {} is closed", id);
                    inputs.accept(new Input.ChannelClosed(id));
                }
            }
        });
    }

    private void disconnectEarlier(String orchestrator, long id) {
        var before = latest.put(orchestrator, id);
        if (before != null) {
            disconnect(before);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        open.values().forEach(ControlChannel::close);
    }
}
