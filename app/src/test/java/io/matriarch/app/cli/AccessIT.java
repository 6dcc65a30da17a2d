package io.matriarch.app.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.matriarch.app.cli.SmallServer.Result;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.core.testing.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tokens, callers, limits and the audit log, on one real server with a small heap. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(OrderAnnotation.class)
@Timeout(180)
class AccessIT {

    private static final String STREAM = "GET /v1/clusters/pg-test/events/stream";
    private static final String REASON = "CHG-7: \"Köln\" & 100%";

    private final Path directory;
    private final SmallServer server;
    private final List<Socket> sockets = new ArrayList<>();

    AccessIT(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.server = new SmallServer(directory);
    }

    @AfterEach
    void closeSockets() throws IOException {
        for (var socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }

    @AfterAll
    void stop() throws IOException {
        server.close();
    }

    @Test
    @Order(1)
    void eventsNameTheirCallerAndDeniedCallsAreLogged() throws Exception {
        assertThat(server.apply("new cluster").err()).isEmpty();
        var alice = token("alice", "--role", "operator", "--cluster", "pg-test", "--expires", "12h");
        var follow = new FutureTask<>(() -> server.matriarch(alice, "events", "pg-test", "--follow"));
        Thread.ofVirtual().start(follow);

        assertThat(server.matriarch(alice, "pause", "pg-test", "--reason", REASON)
                        .exitCode())
                .isZero();
        assertFails(
                server.matriarch(alice, "remove", "pg-test"),
                "requires the role admin; token alice has the role operator");
        assertFails(server.matriarch(alice, "pause", "pg-other"), "token alice is limited to pg-test");
        assertFails(server.matriarch("", "list"), "requires a valid API token");

        var requested = List.of(
                "requested by config-token from 127.0.0.1: new cluster",
                "requested by alice from 127.0.0.1: " + REASON);
        assertThat(server.matriarch(alice, "events", "pg-test").out()).contains(requested);
        assertThat(admin("token", "list").out()).containsPattern("alice +operator +pg-test +active .* config-token");
        assertThat(admin("token", "revoke", "alice", "--reason", "left").out()).isEqualTo("token alice is revoked\n");
        assertFails(follow.get(), "token alice was revoked");
        assertThat(follow.get().out()).contains(requested);
        assertThat(server.log())
                .contains(
                        "denied DELETE /v1/clusters/pg-test by alice from 127.0.0.1: 403",
                        "denied GET /v1/clusters from 127.0.0.1: 401")
                .doesNotContain("mtr_");
    }

    @Test
    @Order(2)
    void failedLoginsAreCutOffAndKeepNoValidTokenOut() throws IOException {
        var statuses = new ArrayList<Integer>();
        for (var n = 0; n < 100; n++) {
            statuses.add(status(send("GET /v1/clusters", "mtr_%064d".formatted(n), "")));
        }

        assertThat(statuses).startsWith(401).endsWith(429).containsOnly(401, 429);
        assertThat(server.matriarch(token("bob"), "list").exitCode()).isZero();
        assertThat(server.log().lines().filter(line -> line.contains("the token is unknown")))
                .hasSizeBetween(1, 20);
    }

    @Test
    @Order(3)
    void connectionsWithoutATokenAreDisplacedAndKeepNoValidTokenOut() throws IOException {
        var start = "GET / HTTP/1.1\r\n";
        var header = "X-Filler: %s\r\n".formatted("x".repeat(8_000));
        var first = connect(start + header);
        for (var n = 0; n < 300; n++) {
            connect(start + header);
        }

        assertThat(admin("list").exitCode()).isZero();
        assertThat(isClosed(first)).isTrue();
        assertThat(isClosed(send("GET /v1/whoami", server.adminToken, header.repeat(5))))
                .isTrue();
    }

    @Test
    @Order(4)
    void aBodyOverALimitIsRefusedBeforeItIsSent() throws IOException {
        var largest = "Content-Length: %d\r\n".formatted(16 << 20);
        assertThat(status(send("POST /v1/apply", server.adminToken, "Content-Length: 4000000000\r\n")))
                .isEqualTo(413);
        assertThat(status(send("POST /v1/clusters/pg-test/pause", server.adminToken, largest)))
                .isEqualTo(413);
        assertThat(status(send("POST /v1/apply", "", largest))).isEqualTo(401);

        // Two are asked to continue, and so hold the memory for large bodies.
        var expecting = largest + "Expect: 100-continue\r\n";
        assertThat(status(send("POST /v1/apply", server.adminToken, expecting))).isEqualTo(100);
        assertThat(status(send("POST /v1/apply", server.adminToken, expecting))).isEqualTo(100);
        assertThat(status(send("POST /v1/apply", server.adminToken, expecting))).isEqualTo(429);
        assertThat(admin("resume", "pg-test").exitCode()).isZero();
    }

    @Test
    @Order(5)
    void streamsAndConnectionsOverTheLimitAreRefusedAndViewersCannotKeepAnAdminOut() throws IOException {
        var carol = token("carol");
        var dave = token("dave");
        var erin = token("erin");

        assertThat(accepted(STREAM, carol)).isEqualTo(128);
        assertThat(accepted(STREAM, dave)).isEqualTo(128);
        assertThat(accepted(STREAM, erin)).isZero();
        // A few connections of the CLI in this process are open too.
        assertThat(accepted("GET /v1/whoami", carol)).isBetween(125, 128);
        assertThat(accepted("GET /v1/whoami", dave)).isBetween(50, 64);
        assertThat(status(send("GET /v1/whoami", server.adminToken, ""))).isEqualTo(200);
        var export = admin("audit", "export");
        assertThat(export.exitCode()).as(export.err()).isZero();

        closeSockets();
        Eventually.within(Duration.ofSeconds(30), () -> {
            try {
                return status(send(STREAM, carol, "")) == 200;
            } catch (IOException failed) {
                throw new AssertionError(failed);
            }
        });
        assertThat(server.isAlive()).isTrue();
        assertThat(server.log()).doesNotContain(" ERROR ", "mtr_");
    }

    @Test
    @Order(6)
    void aKeptHeadFindsAChangeOfTheFileOrOfTheJournal() throws Exception {
        var file = directory.resolve("audit.jsonl");
        var head = new JsonMapper()
                .readTree(admin("audit", "export", file.toString(), "--output", "json")
                        .out())
                .path("head")
                .asText();
        var exported = Files.readString(file);
        assertThat(exported).contains("\"caller\":\"alice\"", "token-revoked").endsWith(head + "\"}\n");
        assertFails(admin("audit", "export", file.toString()), "the file exists");

        token("frank");
        assertThat(admin("audit", "verify", "--head", head).out()).contains("are unchanged");
        assertThat(admin("audit", "export").out()).startsWith(exported).isNotEqualTo(exported);

        server.close();
        assertThat(admin("audit", "verify", file.toString()).out()).endsWith("head " + head + "\n");
        Files.writeString(file, exported.replace("CHG-7", "CHG-8"));
        assertFails(admin("audit", "verify", file.toString()), "the hash does not match");
        Files.writeString(file, exported.substring(0, exported.indexOf('\n') + 1));
        assertFails(admin("audit", "verify", file.toString(), "--head", head), "none of its 1 records has the hash");

        String[] verify = {"audit", "verify", "--head", head, "--config", server.config.toString()};
        assertThat(admin(verify).exitCode()).isZero();
        try (var journal = DriverManager.getConnection("jdbc:h2:file:" + directory.resolve("data/journal"), "", "");
                var statement = journal.createStatement()) {
            statement.execute("DELETE FROM \"event_journal\" WHERE \"event_ser_manifest\" = 'token-revoked.v1'");
        }
        assertFails(admin(verify), "the journal: none of its");
    }

    private Result admin(String... arguments) {
        return server.matriarch(server.adminToken, arguments);
    }

    private String token(String name, String... options) {
        var arguments = new ArrayList<>(List.of("token", "create", name));
        arguments.addAll(List.of(options));
        return admin(arguments.toArray(String[]::new)).out().strip();
    }

    private static void assertFails(Result result, String message) {
        assertThat(result.err()).contains(message);
        assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    }

    /** How many more connections get that request answered, each left open, before one is refused. */
    private int accepted(String request, String token) throws IOException {
        for (var count = 0; count < 1_000; count++) {
            var socket = send(request, token, "");
            var status = status(socket);
            if (status != 200) {
                assertThat(status).isEqualTo(429);
                socket.close();
                return count;
            }
        }
        throw new AssertionError("there is no limit");
    }

    private Socket send(String request, String token, String headers) throws IOException {
        var authorization = token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n";
        return connect(request + " HTTP/1.1\r\nHost: 127.0.0.1\r\n" + authorization + headers + "\r\n");
    }

    /** A read fails before the server would stop waiting for a body. */
    private Socket connect(String text) throws IOException {
        var socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), server.port);
        sockets.add(socket);
        socket.setSoTimeout(25_000);
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
        return socket;
    }

    private static int status(Socket socket) throws IOException {
        return Integer.parseInt(new String(socket.getInputStream().readNBytes(12), ISO_8859_1).substring(9));
    }

    /** Akka may get to say that the request is incomplete. */
    private static boolean isClosed(Socket socket) throws IOException {
        try {
            return !new String(socket.getInputStream().readAllBytes(), ISO_8859_1).startsWith("HTTP/1.1 200");
        } catch (SocketException reset) {
            return true;
        }
    }
}
