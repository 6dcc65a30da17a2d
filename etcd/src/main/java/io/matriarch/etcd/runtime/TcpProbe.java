package io.matriarch.etcd.runtime;

import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.report.HostProbe.Result;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Asks a host's kernel whether it is there, by TCP handshakes without data. The local kernel completes them and they are inspected once more
 * after the time is over, so a pause of this process cannot turn an answer into a time-out.
 */
public final class TcpProbe {

    private TcpProbe() {}

    /**
     * Blocks until the first answer, or for {@code patience}.
     *
     * @param ports one handshake each, spread over {@code patience} until one is answered: one lost packet is no verdict
     * @return empty when no socket could be opened on this host
     */
    public static Optional<Result> of(NodeAddress address, List<Integer> ports, Duration timeout) {
        var host = InetAddress.ofLiteral(address.value());
        var channels = new ArrayList<SocketChannel>();
        try (var selector = Selector.open()) {
            for (int port : ports) {
                var channel = SocketChannel.open();
                channels.add(channel);
                channel.configureBlocking(false);
                var answer = connect(channel, new InetSocketAddress(host, port), selector);
                if (answer.isEmpty()) {
                    answer = await(selector, timeout.dividedBy(ports.size()));
                }
                if (answer.isPresent()) {
                    return answer;
                }
            }
            return Optional.of(Result.NO_ANSWER);
        } catch (IOException local) {
            return Optional.empty();
        } finally {
            channels.forEach(TcpProbe::close);
        }
    }

    private static Optional<Result> connect(SocketChannel channel, InetSocketAddress target, Selector selector)
            throws IOException {
        try {
            if (channel.connect(target)) {
                return Optional.of(Result.ACCEPTED);
            }
            channel.register(selector, SelectionKey.OP_CONNECT);
            return Optional.empty();
        } catch (SocketException failure) {
            return answer(failure);
        }
    }

    private static Optional<Result> await(Selector selector, Duration time) throws IOException {
        var end = System.nanoTime() + time.toNanos();
        while (true) {
            var leftMillis = Duration.ofNanos(end - System.nanoTime()).toMillis();
            var _ = leftMillis > 0 ? selector.select(leftMillis) : selector.selectNow();
            for (var key : selector.selectedKeys()) {
                var answer = finish((SocketChannel) key.channel());
                if (answer.isPresent()) {
                    return answer;
                }
            }
            selector.selectedKeys().clear();
            if (leftMillis <= 0) {
                return Optional.empty();
            }
        }
    }

    private static Optional<Result> finish(SocketChannel channel) throws IOException {
        try {
            return channel.finishConnect() ? Optional.of(Result.ACCEPTED) : Optional.empty();
        } catch (SocketException failure) {
            return answer(failure);
        }
    }

    /** A reset comes from the host itself; "no route to host" and "network is unreachable" do not. */
    private static Optional<Result> answer(SocketException failure) {
        return failure instanceof ConnectException ? Optional.of(Result.REFUSED) : Optional.empty();
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException alreadyClosed) {
            // The descriptor is released either way.
        }
    }
}
