package io.matriarch.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.matriarch.http.wire.Problem;
import io.matriarch.http.wire.WireJson;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The server as a command sees it. Whatever goes wrong comes out as a {@link CliFailure}, in words and an exit code.
 *
 * <p>By the oldest client that Java has: the newer one takes a third of a second to come up, for what a command does once.
 */
final class ServerClient {

    static final String URL = "MATRIARCH_URL";
    static final String TOKEN = "MATRIARCH_TOKEN";
    static final String DEFAULT_URL = "http://127.0.0.1:7400";

    private static final JsonMapper JSON = WireJson.lenient();
    private static final byte[] NOTHING = {};
    private static final Duration CONNECT = Duration.ofSeconds(5);
    private static final Duration ANSWER = Duration.ofSeconds(130);

    private final URI base;
    private final Optional<String> token;

    private ServerClient(URI base, Shell shell) {
        this.base = base;
        this.token = shell.variable(TOKEN).map(ServerClient::sendable);
    }

    /** The server that the environment names. */
    static ServerClient of(Shell shell) {
        var url = shell.variable(URL).orElse(DEFAULT_URL);
        try {
            var base = URI.create(url.endsWith("/") ? url.substring(0, url.length() - 1) : url);
            var scheme = base.getScheme();
            if (base.getHost() != null
                    && base.getPort() <= 65_535
                    && ("http".equals(scheme) || "https".equals(scheme))) {
                return new ServerClient(base, shell);
            }
        } catch (IllegalArgumentException malformed) {
            // The sentence below is for both.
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

    <T> T get(String path, Class<T> type) {
        return read(exchange("GET", path, NOTHING), type);
    }

    <T> T post(String path, Object body, Class<T> type) {
        return read(exchange("POST", path, write(body)), type);
    }

    <T> T delete(String path, Class<T> type) {
        return read(exchange("DELETE", path, NOTHING), type);
    }

    /** A stream of server-sent events; the caller closes it. */
    InputStream stream(String path) {
        return asking(() -> {
            var connection = connection("GET", path);
            connection.setRequestProperty("Accept", "text/event-stream");
            connect(connection);
            var answer = answer(connection);
            if (answer.status() >= 300) {
                throw failure(answer.status(), answer.all());
            }
            return answer.body();
        });
    }

    /** @param body closed by whoever reads it to its end */
    private record Answer(int status, InputStream body) {
        byte[] all() throws IOException {
            try (var whole = body) {
                return whole.readAllBytes();
            }
        }
    }

    private HttpURLConnection connection(String method, String path) throws IOException {
        var connection = (HttpURLConnection) URI.create(base + path).toURL().openConnection();
        connection.setRequestMethod(method);
        connection.setConnectTimeout((int) CONNECT.toMillis());
        connection.setReadTimeout((int) ANSWER.toMillis());
        connection.setInstanceFollowRedirects(false);
        token.ifPresent(secret -> connection.setRequestProperty("Authorization", "Bearer " + secret));
        return connection;
    }

    /** Whatever goes wrong here, the server has not been told anything. */
    private void connect(HttpURLConnection connection) {
        try {
            connection.connect();
        } catch (IOException notThere) {
            throw unreachable();
        }
    }

    private static Answer answer(HttpURLConnection connection) throws IOException {
        var status = connection.getResponseCode();
        var body = status >= 400 ? connection.getErrorStream() : connection.getInputStream();
        return new Answer(status, body == null ? InputStream.nullInputStream() : body);
    }

    private byte[] exchange(String method, String path, byte[] body) {
        return asking(() -> {
            var connection = connection(method, path);
            if (body.length > 0) {
                connection.setRequestProperty("Content-Type", "application/json");
                connection.setDoOutput(true);
                // Of an unknown length it would be sent again, without a word, when the connection breaks: a command
                // twice.
                connection.setFixedLengthStreamingMode(body.length);
            }
            connect(connection);
            if (body.length > 0) {
                try (var out = connection.getOutputStream()) {
                    out.write(body);
                }
            }
            var answer = answer(connection);
            var all = answer.all();
            if (answer.status() >= 300) {
                throw failure(answer.status(), all);
            }
            return all;
        });
    }

    private <T> T asking(Exchange<T> exchange) {
        try {
            return exchange.run();
        } catch (SocketTimeoutException late) {
            throw CliFailure.unreachable(
                    "request to %s timed out; the outcome is unknown, check matriarch events before retrying"
                            .formatted(base));
        } catch (IOException broken) {
            throw CliFailure.unreachable(
                    "connection to %s was lost; the outcome is unknown, check matriarch events before retrying"
                            .formatted(base));
        }
    }

    private CliFailure unreachable() {
        return CliFailure.unreachable(
                "cannot connect to the server at %s; start it with matriarch server, or set %s".formatted(base, URL));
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
            // Java keeps what this answer says to itself, where a body was sent that it cannot send again.
            return CliFailure.failed("the server requires a valid API token; set " + TOKEN);
        }
        return problem(body)
                .map(problem -> problem.code().equals("server-not-ready")
                        ? CliFailure.unreachable("the server is not ready: " + problem.detail())
                        : CliFailure.failed(sentence(problem)))
                .orElseGet(() -> CliFailure.failed(
                        "unexpected response with HTTP status %d; check that MATRIARCH_URL points to a compatible Matriarch server"
                                .formatted(status)));
    }

    /** Empty when another program than ours answers. */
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
    private interface Exchange<T> {
        T run() throws IOException;
    }
}
