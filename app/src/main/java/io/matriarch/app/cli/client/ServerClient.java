package io.matriarch.app.cli.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.matriarch.app.cli.client.ServerRotation.Attempt;
import io.matriarch.app.cli.client.ServerRotation.Reason;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.etcd.runtime.RandomIds;
import io.matriarch.orchestrator.wire.Problem;
import io.matriarch.orchestrator.wire.WireJson;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The HTTP client of the command line. Every error is thrown as a {@link CliFailure} with a message and an exit code.
 *
 * <p>It uses {@link HttpURLConnection}, because {@code HttpClient} takes a third of a second to start.
 */
public final class ServerClient {

    static final String URL = "MATRIARCH_URL";
    static final String TOKEN = "MATRIARCH_TOKEN";
    static final String DEFAULT_URL = "http://127.0.0.1:7400";

    private static final JsonMapper JSON = WireJson.lenient();
    private static final byte[] NOTHING = {};
    private static final Duration CONNECT = Duration.ofSeconds(5);
    private static final Duration ANSWER = Duration.ofSeconds(130);

    /** With several servers, trying the next one is better than waiting. */
    private static final Duration CONNECT_TO_ONE_OF_SEVERAL = Duration.ofMillis(900);
    /** A server sends a heartbeat every 2 s. */
    private static final Duration STREAM_OF_ONE_OF_SEVERAL = Duration.ofSeconds(6);

    private final List<URI> servers;
    private final ServerRotation rotation;
    private final Optional<String> token;
    private final ServerTrust trust;
    private Optional<String> reason = Optional.empty();
    private Optional<String> agreed = Optional.empty();

    private ServerClient(List<URI> servers, Shell shell) {
        this.servers = servers;
        this.rotation = new ServerRotation(servers, shell, this::isAlive);
        this.trust = ServerTrust.of(shell, servers);
        this.token = ClientToken.find(shell, servers).map(ServerClient::sendable);
    }

    /** The server that the environment names, or several orchestrators separated by commas. */
    public static ServerClient of(Shell shell) {
        var urls = shell.variable(URL).orElse(DEFAULT_URL).split("\\s*,\\s*(?=\\w+://)", -1);
        return new ServerClient(Stream.of(urls).map(ServerClient::base).toList(), shell);
    }

    private static URI base(String url) {
        try {
            var base = URI.create(url.endsWith("/") ? url.substring(0, url.length() - 1) : url);
            var scheme = base.getScheme();
            if (base.getHost() != null
                    && base.getPort() <= 65_535
                    && ("http".equals(scheme) || "https".equals(scheme))) {
                return base;
            }
        } catch (IllegalArgumentException malformed) {
            // Reported below, like any other invalid URL.
        }
        throw CliFailure.usage("%s='%s' is not a valid URL; expected e.g. %s".formatted(URL, url, DEFAULT_URL));
    }

    private static String sendable(String token) {
        if (!token.chars().allMatch(c -> c > ' ' && c < 127)) {
            throw CliFailure.usage(
                    "%s contains invalid characters; a token is printable ASCII without spaces or line breaks"
                            .formatted(TOKEN));
        }
        return token;
    }

    /** From now on every request that changes something is sent with {@code text} as its reason. */
    ServerClient withReason(String text) {
        reason = Optional.of(text);
        return this;
    }

    /** From now on the server refuses a command whose plan has any other harm. */
    void agree(Collection<String> harms) {
        agreed = Optional.of(harms.isEmpty() ? "none" : String.join(",", harms));
    }

    private String withReasonParameter(String path) {
        return reason.map(text -> path + (path.contains("?") ? "&" : "?") + "reason="
                        + URLEncoder.encode(text, StandardCharsets.UTF_8))
                .orElse(path);
    }

    public <T> T get(String path, Class<T> type) {
        return read(exchange("GET", path, NOTHING), type);
    }

    public <T> T post(String path, Object body, Class<T> type) {
        return read(exchange("POST", withReasonParameter(path), write(body)), type);
    }

    public <T> T delete(String path, Class<T> type) {
        return read(exchange("DELETE", withReasonParameter(path), NOTHING), type);
    }

    /** A stream of server-sent events; the caller closes it. */
    public InputStream stream(String path) {
        return send(
                base -> {
                    var connection = connection(base, "GET", path);
                    connection.setRequestProperty("Accept", "text/event-stream");
                    if (hasSeveralServers()) {
                        connection.setReadTimeout((int) STREAM_OF_ONE_OF_SEVERAL.toMillis());
                    }
                    return connection;
                },
                NOTHING,
                Answer::body);
    }

    /** A long response, which may wait for its turn; the caller closes it. */
    public InputStream download(String path) {
        return send(base -> connection(base, "GET", path), NOTHING, Answer::body);
    }

    /** @param body the reader closes it */
    private record Answer(int status, InputStream body) {
        byte[] all() throws IOException {
            try (var whole = body) {
                return whole.readAllBytes();
            }
        }
    }

    private boolean hasSeveralServers() {
        return servers.size() > 1;
    }

    private HttpURLConnection connection(URI base, String method, String path) throws IOException {
        var connection = (HttpURLConnection) URI.create(base + path).toURL().openConnection();
        trust.applyTo(connection);
        connection.setRequestMethod(method);
        connection.setConnectTimeout((int) (hasSeveralServers() ? CONNECT_TO_ONE_OF_SEVERAL : CONNECT).toMillis());
        connection.setReadTimeout((int) ANSWER.toMillis());
        connection.setInstanceFollowRedirects(false);
        token.ifPresent(secret -> connection.setRequestProperty("Authorization", "Bearer " + secret));
        return connection;
    }

    private static Answer answer(HttpURLConnection connection) throws IOException {
        var status = connection.getResponseCode();
        var body = status >= 400 ? connection.getErrorStream() : connection.getInputStream();
        return new Answer(status, body == null ? InputStream.nullInputStream() : body);
    }

    private byte[] exchange(String method, String path, byte[] body) {
        var key = hasSeveralServers() && !method.equals("GET")
                ? Optional.of(new RandomIds().next().value())
                : Optional.<String>empty();
        return send(
                base -> {
                    var connection = connection(base, method, path);
                    key.ifPresent(value -> connection.setRequestProperty("Idempotency-Key", value));
                    agreed.filter(_ -> !method.equals("GET"))
                            .ifPresent(ids -> connection.setRequestProperty("Agreed-Harms", ids));
                    if (body.length > 0) {
                        connection.setRequestProperty("Content-Type", "application/json");
                        connection.setDoOutput(true);
                        // Without a fixed length, Java would silently resend the command when the connection breaks.
                        connection.setFixedLengthStreamingMode(body.length);
                    }
                    return connection;
                },
                body,
                Answer::all);
    }

    private <T> T send(Step<URI, HttpURLConnection> request, byte[] body, Step<Answer, T> reading) {
        if (hasSeveralServers()) {
            return rotation.send(base -> attempt(base, request, body, reading));
        }
        return switch (attempt(servers.getFirst(), request, body, reading)) {
            case Attempt.Responded<T>(var value) -> value;
            case Attempt.Failed<T> failed -> throw failed.failure();
        };
    }

    /** @throws CliFailure for a response that every other orchestrator would give too */
    private static <T> Attempt<T> attempt(
            URI base, Step<URI, HttpURLConnection> request, byte[] body, Step<Answer, T> reading) {
        try {
            var connection = request.apply(base);
            var unconnected = connect(base, connection);
            if (unconnected.isPresent()) {
                return failed(Reason.NOT_CONNECTED, unconnected.get());
            }
            if (body.length > 0) {
                try (var out = connection.getOutputStream()) {
                    out.write(body);
                }
            }
            var answer = answer(connection);
            return answer.status() < 300
                    ? new Attempt.Responded<>(reading.apply(answer))
                    : rejected(connection.getRequestMethod(), answer.status(), answer.all());
        } catch (SocketTimeoutException late) {
            return failed(
                    Reason.OUTCOME_UNKNOWN,
                    "request to %s timed out; the outcome is unknown, check matriarch events before retrying"
                            .formatted(base));
        } catch (IOException broken) {
            return failed(
                    Reason.OUTCOME_UNKNOWN,
                    "connection to %s was lost; the outcome is unknown, check matriarch events before retrying%s"
                            .formatted(
                                    base,
                                    base.getScheme().equals("http")
                                            ? ". A server with matriarch.http.tls needs an https:// URL"
                                            : ""));
        }
    }

    /** Returns why that has failed; the server has then received nothing. */
    private static Optional<String> connect(URI base, HttpURLConnection connection) {
        try {
            connection.connect();
            return Optional.empty();
        } catch (IOException failure) {
            return ServerTrust.refusal(base, failure)
                    .or(() ->
                            Optional.of("cannot connect to the server at %s; start it with matriarch server, or set %s"
                                    .formatted(base, URL)));
        }
    }

    private static <T> Attempt<T> failed(Reason reason, String message) {
        return new Attempt.Failed<>(reason, CliFailure.unreachable(message));
    }

    private static <T> Attempt<T> rejected(String method, int status, byte[] body) {
        var failure = failure(status, body);
        if (failure.exitCode() == ExitCode.UNREACHABLE || (status == 504 && method.equals("GET"))) {
            return new Attempt.Failed<>(Reason.NOT_READY, failure);
        }
        // From a proxy, or from a server that is closing its connections.
        if (status >= 502 && status <= 504 && problem(body).isEmpty()) {
            return new Attempt.Failed<>(Reason.OUTCOME_UNKNOWN, failure);
        }
        throw failure;
    }

    private boolean isAlive(URI base, Duration timeout) {
        try {
            var connection = connection(base, "GET", "/healthz");
            connection.setReadTimeout((int) timeout.toMillis());
            var answer = answer(connection);
            answer.all();
            return answer.status() < 500;
        } catch (IOException silent) {
            return false;
        }
    }

    private static <T> T read(byte[] body, Class<T> type) {
        try {
            return JSON.readValue(body, type);
        } catch (IOException otherServer) {
            throw CliFailure.failed(
                    "cannot parse the response; check that MATRIARCH_URL points to a compatible Matriarch server");
        }
    }

    private static CliFailure failure(int status, byte[] body) {
        if (status == HttpURLConnection.HTTP_UNAUTHORIZED) {
            // After a streamed request body, Java may not expose the body of a 401.
            var why = problem(body)
                    .filter(problem -> !problem.code().equals("unauthorized"))
                    .map(problem -> " (" + problem.detail() + ")")
                    .orElse("");
            return CliFailure.failed("the server requires a valid API token%s; set %s, or save a token in ~/.config/%s"
                    .formatted(why, TOKEN, ClientToken.OWN_FILE));
        }
        return problem(body)
                .map(problem -> problem.code().equals("server-not-ready")
                        ? CliFailure.unreachable("the server is not ready: " + problem.detail())
                        : CliFailure.refused(problem.code(), problem.condition().orElse(""), sentence(problem)))
                .orElseGet(() -> CliFailure.failed(
                        "unexpected response with HTTP status %d; check that MATRIARCH_URL points to a compatible Matriarch server"
                                .formatted(status)));
    }

    /** Empty if the response is not Matriarch's. */
    private static Optional<Problem> problem(byte[] body) {
        try {
            return JSON.readTree(body).hasNonNull("code")
                    ? Optional.of(JSON.readValue(body, Problem.class))
                    : Optional.empty();
        } catch (IOException otherServer) {
            return Optional.empty();
        }
    }

    private static String sentence(Problem problem) {
        return problem.errors().isEmpty()
                ? problem.detail()
                : problem.detail()
                        + problem.errors().stream()
                                .map(ServerClient::line)
                                .collect(Collectors.joining("\n  ", "\n  ", ""));
    }

    private static String line(Problem.Violation violation) {
        var line = violation.line().map(number -> ":" + number).orElse("");
        var file = violation.file().map(name -> name + line + ": ").orElse("");
        var path = violation.path().isEmpty() ? "" : violation.path() + ": ";
        var value = violation.value().map("'%s': "::formatted).orElse("");
        return file + path + value + violation.rule();
    }

    private static byte[] write(Object body) {
        try {
            return JSON.writeValueAsBytes(body);
        } catch (JsonProcessingException ours) {
            throw new IllegalStateException("%s cannot be written as JSON".formatted(body.getClass()), ours);
        }
    }

    @FunctionalInterface
    private interface Step<A, B> {
        B apply(A value) throws IOException;
    }
}
