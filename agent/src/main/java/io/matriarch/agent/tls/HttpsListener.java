package io.matriarch.agent.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves HTTPS and HTTP on one port, told apart by their first byte, and passes both to an HTTP server on the loopback address. The JDK's
 * servers speak only one of them, and load balancers do not all change over in the same moment.
 */
public final class HttpsListener implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HttpsListener.class);

    /** The type of a TLS record that begins a handshake (RFC 8446, section 5.1). */
    private static final int HANDSHAKE = 22;

    /** Members are not counted, so others cannot crowd out their health checks. */
    private static final int MOST_CLIENTS = 128;

    private static final int BACKLOG = 256;
    private static final int IDLE_MILLIS = 30_000;
    private static final Duration AFTER_FAILED_ACCEPT = Duration.ofMillis(50);
    private static final byte[] USE_HTTPS =
            "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Length: 23\r\n\r\nthis port serves HTTPS\n"
                    .getBytes(StandardCharsets.US_ASCII);

    private volatile Https https;
    private final InetSocketAddress http;
    private final ServerSocket listener;
    private final Map<SocketAddress, InetAddress> relayed = new ConcurrentHashMap<>();
    private final Semaphore clients = new Semaphore(MOST_CLIENTS);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private HttpsListener(Https https, InetSocketAddress http, ServerSocket listener) {
        this.https = https;
        this.http = http;
        this.listener = listener;
    }

    /** @throws IOException when the port is taken */
    public static HttpsListener open(InetSocketAddress address, Https https, InetSocketAddress http)
            throws IOException {
        var socket = new ServerSocket();
        try {
            socket.bind(address, BACKLOG);
        } catch (IOException taken) {
            socket.close();
            throw taken;
        }
        var opened = new HttpsListener(https, http, socket);
        opened.threads.execute(opened::accept);
        return opened;
    }

    /** Makes one handshake with itself. The first takes a JVM longer than HAProxy waits for a connection. */
    public static void warmUp(Https https) {
        var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        // It sends no request, so it needs no HTTP server.
        try (var trial = open(anyPort, https, anyPort)) {
            Handshake.with(trial.address());
        } catch (IOException failed) {
            LOG.warn("a trial of HTTPS failed: {}", failed.getMessage());
        }
    }

    /** For the agent that takes this listener over from its own start-up. */
    public void continueWith(Https other) {
        https = other;
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listener.getLocalSocketAddress();
    }

    /** The client whose connection the HTTP server sees as coming from {@code peer}. */
    public Optional<InetAddress> clientBehind(InetSocketAddress peer) {
        return Optional.ofNullable(relayed.get(peer));
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                var client = listener.accept();
                threads.execute(() -> admit(client));
            } catch (IOException | RejectedExecutionException failed) {
                LOG.debug("cannot accept a REST client: {}", failed.toString());
                LockSupport.parkNanos(AFTER_FAILED_ACCEPT.toNanos());
            }
        }
    }

    private void admit(Socket client) {
        var isCounted = !https.isMember(client.getInetAddress());
        var isAdmitted = !isCounted || clients.tryAcquire();
        try (client) {
            if (isAdmitted) {
                serve(client);
            }
        } catch (IOException | RejectedExecutionException gone) {
            LOG.debug("a REST client disconnected: {}", gone.getMessage());
        } finally {
            if (isCounted && isAdmitted) {
                clients.release();
            }
        }
    }

    private void serve(Socket client) throws IOException {
        client.setSoTimeout(IDLE_MILLIS);
        client.setTcpNoDelay(true);
        var first = client.getInputStream().readNBytes(1);
        if (first.length == 0) {
            return;
        }
        if (first[0] == HANDSHAKE) {
            try (var tls = https.sockets().createSocket(client, new ByteArrayInputStream(first), true)) {
                relay(tls, tls.getInputStream().readNBytes(1));
            }
        } else if (https.allowsPlain(client.getInetAddress())) {
            relay(client, first);
        } else {
            client.getOutputStream().write(USE_HTTPS);
            client.shutdownOutput();
            // A close with the request unread would reset the connection before the client has the answer.
            client.getInputStream().readNBytes(1 << 16);
        }
    }

    private void relay(Socket client, byte[] first) throws IOException {
        if (first.length == 0) {
            return;
        }
        try (var server = new Socket(http.getAddress(), http.getPort())) {
            server.setTcpNoDelay(true);
            var local = server.getLocalSocketAddress();
            relayed.put(local, client.getInetAddress());
            try {
                server.getOutputStream().write(first);
                threads.execute(() -> forwardRequests(client, server));
                server.getInputStream().transferTo(client.getOutputStream());
            } finally {
                relayed.remove(local);
            }
        }
    }

    private static void forwardRequests(Socket client, Socket server) {
        try {
            try {
                client.getInputStream().transferTo(server.getOutputStream());
            } finally {
                server.shutdownOutput();
            }
        } catch (IOException gone) {
            LOG.trace("a REST connection has ended: {}", gone.getMessage());
        }
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException failed) {
            LOG.debug("cannot close the REST port: {}", failed.getMessage());
        }
        threads.shutdownNow();
    }
}
