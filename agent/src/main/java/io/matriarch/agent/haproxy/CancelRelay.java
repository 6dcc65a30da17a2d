package io.matriarch.agent.haproxy;

import io.matriarch.agent.pgbouncer.Pgbouncer;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.agent.system.OsAccount;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends each cancel request that HAProxy hands over to all members. HAProxy does not know which one has the session, and the others ignore
 * the request.
 */
public record CancelRelay(
        Path directory, OsAccount account, Supplier<SidecarFacts> situation, BooleanSupplier poolersArePeers) {

    /** In the directory of the instance. */
    static final String SOCKET = "cancel.sock";

    static final int REQUEST_CODE = 80_877_102;

    private static final Logger LOG = LoggerFactory.getLogger(CancelRelay.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int CONNECT_MILLIS = 1_000;
    private static final int LONGEST_PROXY_LINE = 107;
    private static final int PEER_ID_OFFSET = 9;
    private static final int SHORTEST_REQUEST_BYTES = 16;

    /** With the longest key of protocol 3.2. */
    private static final int LONGEST_REQUEST_BYTES = 268;

    /** Serves until the thread is interrupted. Without this socket HAProxy routes a cancel request like any connection. */
    public void run() {
        var path = directory.resolve(SOCKET);
        try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            Files.deleteIfExists(path);
            server.bind(UnixDomainSocketAddress.of(path));
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
            account.own(path);
            while (true) {
                var client = server.accept();
                Thread.startVirtualThread(() -> await(List.of(Thread.startVirtualThread(() -> serve(client)))));
            }
        } catch (IOException failure) {
            if (!Thread.currentThread().isInterrupted()) {
                LOG.warn("cannot relay cancel requests through {}: {}", path, failure.getMessage());
            }
        }
    }

    /** The client's connection is closed last, because drivers send their next statement then. */
    private void serve(SocketChannel client) {
        try (var in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(client)))) {
            var port = servicePort(in);
            var length = in.readInt();
            if (length >= SHORTEST_REQUEST_BYTES && length <= LONGEST_REQUEST_BYTES) {
                var request = ByteBuffer.allocate(length).putInt(length).array();
                in.readFully(request, Integer.BYTES, length - Integer.BYTES);
                await(recipients(request, port).stream()
                        .map(server -> Thread.startVirtualThread(() -> send(request, server)))
                        .toList());
            }
        } catch (IOException | NumberFormatException incomplete) {
            // HAProxy's health check sends no request.
        }
    }

    /** Peers would each pass their copy on, and a late one can cancel the next query. Their keys name the pooler that has the session. */
    private List<InetSocketAddress> recipients(byte[] request, int servicePort) {
        var now = situation.get();
        var peerId = ByteBuffer.wrap(request).order(ByteOrder.LITTLE_ENDIAN).getShort(PEER_ID_OFFSET);
        var owner = now.config().members().stream()
                .filter(member -> poolersArePeers.getAsBoolean() && Pgbouncer.peerId(member.instance()) == peerId)
                .map(member -> InetAddress.ofLiteral(member.address().value()))
                .findFirst();
        return Haproxy.serversBehind(now, servicePort).stream()
                .filter(server -> server.getPort() == now.config().settings().port()
                        || owner.map(server.getAddress()::equals).orElse(true))
                .toList();
    }

    /** Reads the line {@code PROXY TCP4 source destination source-port destination-port}. */
    private static int servicePort(DataInputStream in) throws IOException {
        var line = new StringBuilder();
        for (var next = in.readByte(); next != '\n' && line.length() < LONGEST_PROXY_LINE; next = in.readByte()) {
            line.append((char) next);
        }
        return Integer.parseInt(line.substring(line.lastIndexOf(" ") + 1).strip());
    }

    /** PgBouncer drops a request whose sender hangs up first. */
    private static void send(byte[] request, InetSocketAddress server) {
        try (var socket = new Socket()) {
            socket.connect(server, CONNECT_MILLIS);
            socket.getOutputStream().write(request);
            var _ = socket.getInputStream().read();
        } catch (IOException failure) {
            LOG.debug("cannot relay a cancel request to {}: {}", server, failure.getMessage());
        }
    }

    /** Interrupting a virtual thread closes the socket that it waits on. */
    private static void await(List<Thread> threads) {
        try {
            for (var thread : threads) {
                thread.join(TIMEOUT.toMillis());
            }
        } catch (InterruptedException late) {
            Thread.currentThread().interrupt();
        } finally {
            threads.forEach(Thread::interrupt);
        }
    }
}
