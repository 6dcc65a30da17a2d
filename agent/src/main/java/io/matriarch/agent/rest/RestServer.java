package io.matriarch.agent.rest;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.matriarch.agent.runtime.RoutineThreads;
import io.matriarch.agent.tls.Https;
import io.matriarch.agent.tls.HttpsListener;
import io.matriarch.core.service.ServiceMembers;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.spec.NamedSetting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves answers over HTTP or HTTPS on the node's address. Reading needs no credentials; other requests go to a {@link WriteApi}. */
public final class RestServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RestServer.class);
    private static final int NO_CONTENT_LENGTH = -1;

    /** For the answers of held checks to leave, also through the HTTPS relay. HAProxy counts a closed connection as a failure. */
    private static final Duration LAST_ANSWERS = Duration.ofMillis(50);

    private static final Answer DENIED = Answer.text(403, "Access is denied");
    private static final Answer NOT_READY = Answer.text(Answer.UNAVAILABLE, "");

    /** The server that {@link RestHandover} has bound for the agent of this process, until that agent has started. */
    private static final AtomicReference<RestServer> BOUND_AHEAD = new AtomicReference<>();

    /** Shared by all servers of the process. In a cluster of three, a standby holds up to twelve checks. */
    private static final Executor THREADS = RoutineThreads.start("rest", 14);

    private final HttpServer server;

    /** Where it is present, {@link #server} listens on the loopback address, behind {@link #listener}. */
    private final Optional<Https> https;

    private volatile Optional<HttpsListener> listener = Optional.empty();

    /** A socket reports the wildcard address in another form. */
    private volatile Optional<InetSocketAddress> requested = Optional.empty();

    private final RoleChanges roleChanges = new RoleChanges();
    private volatile Optional<HeldCheck> held = Optional.empty();
    private volatile Function<Question, Answer> answers = _ -> NOT_READY;
    private volatile PreviousAnswers previous = PreviousAnswers.NONE;
    private volatile Function<WriteApi.Call, Answer> writes = _ -> WriteApi.DISABLED;

    private volatile Function<Epoch, Optional<Boolean>> takesClients = _ -> Optional.empty();

    private volatile Function<Snapshot, String> moreMetrics = _ -> "";

    private volatile Supplier<Optional<Snapshot>> snapshots = Optional::empty;

    private record Question(
            String path, SortedMap<String, String> query, boolean withBody, Optional<String> primaries) {}

    private RestServer(HttpServer server, Optional<Https> https) {
        this.server = server;
        this.https = https;
        server.setExecutor(THREADS);
        server.createContext("/", this::handle);
    }

    /** Where the REST port listens. */
    public static InetSocketAddress addressOf(AgentConfig config) {
        var settings = config.settings();
        return new InetSocketAddress(
                InetAddress.ofLiteral(settings.value(NamedSetting.REST_LISTEN)
                        .orElse(config.address().value())),
                settings.restPort());
    }

    /**
     * Binds and serves {@link Answers}, with HTTPS if {@code tls} serves it now, or continues with the server that a
     * {@link RestHandover} has bound to that port.
     *
     * @param wanted with port 0 for any free one
     * @param snapshots the newest; empty before the agent's first report
     * @throws IOException when the port cannot be bound
     */
    public static RestServer start(
            InetSocketAddress wanted, Https tls, Supplier<Optional<Snapshot>> snapshots, Lookups lookups, Ticker ticker)
            throws IOException {
        var https = Optional.of(tls).filter(Https::isServed);
        var ahead = Optional.ofNullable(BOUND_AHEAD.get()).filter(rest -> rest.requested.equals(Optional.of(wanted)));
        var rest = ahead.isPresent() ? ahead.get() : bound(wanted, https);
        rest.snapshots = snapshots;
        rest.held = Optional.of(new HeldCheck(rest.roleChanges, new ServiceUse(ticker)));
        rest.answers = question -> rest.answer(question, snapshots, lookups, ticker);
        if (ahead.isPresent()) {
            https.ifPresent(own -> rest.listener.ifPresent(open -> open.continueWith(own)));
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
     * @throws IOException when the port cannot be bound
     */
    public static RestServer forMetrics(InetAddress address, int port, Supplier<String> metrics) throws IOException {
        var rest = bound(new InetSocketAddress(address, port), Optional.empty());
        rest.answers = question -> question.path().equals("/metrics")
                ? Answer.text(Answer.OK, metrics.get())
                : Answer.text(Answer.NOT_FOUND, "");
        rest.server.start();
        return rest;
    }

    private static RestServer bound(InetSocketAddress address, Optional<Https> https) throws IOException {
        // HttpServer.create leaks its socket when the port is taken, and callers try again every second.
        try (var probe = ServerSocketChannel.open()) {
            probe.bind(address);
        }
        var rest = create(https);
        try {
            rest.bind(address);
        } catch (IOException taken) {
            rest.close();
            throw taken;
        }
        return rest;
    }

    private static RestServer create(Optional<Https> https) throws IOException {
        var server = HttpServer.create();
        if (https.isPresent()) {
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        }
        return new RestServer(server, https);
    }

    private void bind(InetSocketAddress address) throws IOException {
        if (https.isPresent()) {
            listener = Optional.of(HttpsListener.open(address, https.get(), server.getAddress()));
        } else {
            server.bind(address, 0);
        }
    }

    private InetSocketAddress address() {
        return listener.map(HttpsListener::address).orElseGet(server::getAddress);
    }

    /** One that serves {@code previous} after {@link #bindAhead}. */
    public static RestServer unbound(PreviousAnswers previous, Https https, Ticker ticker) throws IOException {
        var rest = create(Optional.of(https).filter(Https::isServed));
        rest.previous = previous;
        rest.writes = _ -> WriteApi.STARTING;
        rest.answers = question ->
                previous.to(question.path(), question.query(), ticker.nanos()).orElse(NOT_READY);
        return rest;
    }

    /** Whether the port was free. */
    public boolean bindAhead(InetSocketAddress address) {
        try {
            bind(address);
        } catch (IOException taken) {
            return false;
        }
        server.start();
        requested = Optional.of(new InetSocketAddress(address.getAddress(), port()));
        BOUND_AHEAD.set(this);
        return true;
    }

    private Answer answer(Question question, Supplier<Optional<Snapshot>> snapshots, Lookups lookups, Ticker ticker) {
        if (question.path().equals(ServiceMembers.POOLED_SUCCESSOR_CHECK)) {
            return Optional.ofNullable(question.query().get("epoch"))
                    .filter(number -> number.matches("[1-9]\\d{0,17}"))
                    .flatMap(number -> takesClients.apply(new Epoch(Long.parseLong(number))))
                    .map(takes -> Answer.text(takes ? Answer.OK : Answer.NOT_FOUND, ""))
                    .orElse(NOT_READY);
        }
        // Read before the snapshot: if another request has dropped them, this one sees a snapshot at least as new.
        var before = previous;
        var seen = snapshots.get();
        if (seen.filter(before::areSupersededBy).isPresent()) {
            before = PreviousAnswers.NONE;
            previous = before;
        }
        return before.to(question.path(), question.query(), ticker.nanos())
                .or(() -> seen.map(snapshot -> Answers.of(
                        question.path(), question.query(), snapshot, lookups, ticker.nanos(), question.withBody())))
                .map(answer -> answer.status() == Answer.OK
                                && seen.flatMap(snapshot -> question.primaries()
                                                .filter(count ->
                                                        Answers.lagsBehindLivePrimary(snapshot, count, lookups)))
                                        .isPresent()
                        ? Answer.text(Answer.NOT_FOUND, "")
                        : answer)
                .map(answer -> question.path().equals("/metrics") && answer.status() == Answer.OK
                        ? Answer.text(
                                Answer.OK, answer.body() + seen.map(moreMetrics).orElse(""))
                        : answer)
                .orElse(NOT_READY);
    }

    /** Passes write requests to {@code api} from now on, and returns this server. */
    public RestServer accepting(WriteApi api) {
        writes = api::answer;
        return this;
    }

    /** Answers {@link ServiceMembers#POOLED_SUCCESSOR_CHECK} from now on, and returns this server. */
    public RestServer confirming(Function<Epoch, Optional<Boolean>> takesClientsIn) {
        takesClients = takesClientsIn;
        return this;
    }

    /** Appends that text, which has to come at once, to {@code /metrics} from now on, and returns this server. */
    public RestServer exporting(Function<Snapshot, String> metrics) {
        moreMetrics = metrics;
        return this;
    }

    /** Ends the {@link HeldCheck held checks} if the instance's role has changed. */
    void snapshotChanged() {
        snapshots.get().ifPresent(roleChanges::consider);
    }

    public int port() {
        return address().getPort();
    }

    private void handle(HttpExchange exchange) {
        try (exchange) {
            switch (exchange.getRequestMethod()) {
                case "GET" -> respond(exchange, true);
                case "HEAD", "OPTIONS" -> respond(exchange, false);
                default -> write(exchange);
            }
        } catch (IOException gone) {
            LOG.debug("a REST client disconnected: {}", gone.getMessage());
        }
    }

    private void respond(HttpExchange exchange, boolean withBody) throws IOException {
        var uri = exchange.getRequestURI();
        var primaries = Optional.ofNullable(exchange.getRequestHeaders().getFirst(ServiceMembers.PRIMARIES_UP));
        var question = new Question(Answers.path(uri), query(uri.getRawQuery()), withBody, primaries);
        Supplier<Answer> current = () -> answers.apply(question);
        // The answer of a lagging standby changes with the primary, so it is not held.
        var lags = primaries.isPresent()
                && snapshots.get().filter(Snapshot::exceedsMaxLag).isPresent();
        var answer = held.filter(_ -> !lags)
                .map(check -> check.answer(uri.toString(), exchange.getRequestHeaders(), current))
                .orElseGet(current);
        send(exchange, answer, withBody);
    }

    private void write(HttpExchange exchange) throws IOException {
        var headers = exchange.getRequestHeaders();
        var peer = exchange.getRemoteAddress();
        var client = listener.flatMap(relay -> relay.clientBehind(peer)).orElse(peer.getAddress());
        var allowlist = snapshots.get().flatMap(seen -> seen.config().settings().value(NamedSetting.REST_ALLOWLIST));
        if (allowlist.filter(allowed -> !allowed.contains(client.getAddress())).isPresent()) {
            send(exchange, DENIED, true);
            return;
        }
        var answer = writes.apply(new WriteApi.Call(
                exchange.getRequestMethod(),
                Answers.path(exchange.getRequestURI()),
                Optional.ofNullable(headers.getFirst("Authorization")),
                headers.containsKey("Origin"),
                // A character for each byte, so that the length can be checked. No valid request has others than ASCII.
                new String(
                        exchange.getRequestBody().readNBytes(WriteApi.LARGEST_BODY_BYTES + 1),
                        StandardCharsets.ISO_8859_1),
                Optional.of(client.getHostAddress())));
        if (answer.equals(WriteApi.DISABLED)) {
            exchange.getResponseHeaders().set("Allow", "GET, HEAD, OPTIONS");
        } else if (answer.status() == WriteApi.UNAUTHORIZED) {
            exchange.getResponseHeaders().set("WWW-Authenticate", "Basic realm=\"Matriarch\"");
        }
        send(exchange, answer, true);
    }

    private static void send(HttpExchange exchange, Answer answer, boolean withBody) throws IOException {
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
        roleChanges.close();
        if (held.isPresent()) {
            try {
                Pause.real().pause(LAST_ANSWERS);
            } catch (InterruptedException hurried) {
                Thread.currentThread().interrupt();
            }
        }
        listener.ifPresent(HttpsListener::close);
        server.stop(0);
    }
}
