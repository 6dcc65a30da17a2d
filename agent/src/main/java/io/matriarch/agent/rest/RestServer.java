package io.matriarch.agent.rest;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.matriarch.runtime.Ticker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves answers over HTTP on the node's address, without credentials: nothing here is secret, nothing acts. */
public final class RestServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RestServer.class);
    private static final int NO_CONTENT_LENGTH = -1;
    private static final int BAD_METHOD = 405;
    private static final Answer NOT_READY = Answer.text(Answer.UNAVAILABLE, "");

    /** The server that {@link RestHandover} has bound for the agent of this process, until that agent has started. */
    private static final AtomicReference<RestServer> BOUND_AHEAD = new AtomicReference<>();

    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile BiFunction<String, SortedMap<String, String>, Answer> answers = (_, _) -> NOT_READY;
    private volatile PreviousAnswers previous = PreviousAnswers.NONE;

    private RestServer(HttpServer server) {
        this.server = server;
        server.setExecutor(threads);
        server.createContext("/", this::handle);
    }

    /**
     * Binds and serves {@link Answers}, or continues with the server that a {@link RestHandover} has bound to that port.
     *
     * @param port 0 for any free one
     * @param snapshots the newest; empty until the agent has looked
     * @throws IOException when the port cannot be had
     */
    public static RestServer start(
            InetAddress address, int port, Supplier<Optional<Snapshot>> snapshots, Inquiry inquiry, Ticker ticker)
            throws IOException {
        var wanted = new InetSocketAddress(address, port);
        var ahead = Optional.ofNullable(BOUND_AHEAD.get())
                .filter(rest -> rest.server.getAddress().equals(wanted));
        var rest = ahead.isPresent() ? ahead.get() : bound(wanted);
        rest.answers = (path, query) -> rest.answer(path, query, snapshots, inquiry, ticker);
        if (ahead.isPresent()) {
            BOUND_AHEAD.set(null);
        } else {
            rest.server.start();
        }
        return rest;
    }

    /**
     * Binds and serves {@code /metrics} alone.
     *
     * @param metrics in Prometheus' text format
     * @throws IOException when the port cannot be had
     */
    public static RestServer forMetrics(InetAddress address, int port, Supplier<String> metrics) throws IOException {
        var rest = bound(new InetSocketAddress(address, port));
        rest.answers = (path, _) ->
                path.equals("/metrics") ? Answer.text(Answer.OK, metrics.get()) : Answer.text(Answer.NOT_FOUND, "");
        rest.server.start();
        return rest;
    }

    private static RestServer bound(InetSocketAddress address) throws IOException {
        // HttpServer.create leaks its socket when the port is taken, and callers try again every second.
        try (var probe = ServerSocketChannel.open()) {
            probe.bind(address);
        }
        return new RestServer(HttpServer.create(address, 0));
    }

    /** One that serves {@code previous} after {@link #bindAhead}. */
    static RestServer unbound(PreviousAnswers previous, Ticker ticker) throws IOException {
        var rest = new RestServer(HttpServer.create());
        rest.previous = previous;
        rest.answers = (path, query) -> previous.to(path, query, ticker.nanos()).orElse(NOT_READY);
        return rest;
    }

    /** Whether the port was free. */
    boolean bindAhead(InetSocketAddress address) {
        try {
            server.bind(address, 0);
        } catch (IOException taken) {
            return false;
        }
        server.start();
        BOUND_AHEAD.set(this);
        return true;
    }

    private Answer answer(
            String path,
            SortedMap<String, String> query,
            Supplier<Optional<Snapshot>> snapshots,
            Inquiry inquiry,
            Ticker ticker) {
        // Read before the snapshot: if another request has dropped them, this one sees a snapshot at least as new.
        var before = previous;
        var seen = snapshots.get();
        if (seen.filter(before::areSupersededBy).isPresent()) {
            before = PreviousAnswers.NONE;
            previous = before;
        }
        return before.to(path, query, ticker.nanos())
                .or(() -> seen.map(snapshot -> Answers.of(path, query, snapshot, inquiry, ticker.nanos())))
                .orElse(NOT_READY);
    }

    public int port() {
        return server.getAddress().getPort();
    }

    private void handle(HttpExchange exchange) {
        try (exchange) {
            switch (exchange.getRequestMethod()) {
                case "GET" -> respond(exchange, true);
                case "HEAD", "OPTIONS" -> respond(exchange, false);
                default -> {
                    exchange.getResponseHeaders().set("Allow", "GET, HEAD, OPTIONS");
                    exchange.sendResponseHeaders(BAD_METHOD, NO_CONTENT_LENGTH);
                }
            }
        } catch (IOException gone) {
            LOG.debug("a REST client disconnected: {}", gone.getMessage());
        }
    }

    private void respond(HttpExchange exchange, boolean withBody) throws IOException {
        var uri = exchange.getRequestURI();
        var answer = answers.apply(uri.getPath() == null ? "/" : uri.getPath(), query(uri.getRawQuery()));
        var body = answer.body().getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", answer.contentType());
        if (!withBody || body.length == 0) {
            exchange.sendResponseHeaders(answer.status(), NO_CONTENT_LENGTH);
            return;
        }
        exchange.sendResponseHeaders(answer.status(), body.length);
        exchange.getResponseBody().write(body);
    }

    static SortedMap<String, String> query(@org.jspecify.annotations.Nullable String raw) {
        var query = new TreeMap<String, String>();
        if (raw == null) {
            return query;
        }
        for (var pair : raw.split("&", -1)) {
            var parts = pair.split("=", 2);
            query.putIfAbsent(decoded(parts[0]), parts.length == 2 ? decoded(parts[1]) : "");
        }
        return query;
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            return text;
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
