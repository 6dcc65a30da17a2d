package io.matriarch.agent.logs;

import static io.matriarch.core.testing.Eventually.asserting;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.matriarch.agent.runtime.Conditions;
import io.matriarch.agent.supervisor.Sentences;
import io.matriarch.core.testing.Eventually;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.LogsSpec;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Against a server that speaks Loki's push API as it is documented. */
@Timeout(30)
class LogShipperTest {

    private static final Duration SOON = Duration.ofSeconds(10);

    private final Path instance;
    private final HttpServer loki;
    private final int metricsPort;
    private final List<String> received = new CopyOnWriteArrayList<>();
    private volatile int answer = 204;
    private volatile List<String> conditions = List.of();
    private LogShipper shipper;

    LogShipperTest(@TempDir Path instance) throws IOException {
        this.instance = instance;
        Files.createDirectory(instance.resolve("agent"));
        loki = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        loki.createContext("/loki/api/v1/push", this::receive);
        loki.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        loki.start();
        try (var free = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            metricsPort = free.getLocalPort();
        }
        shipper = shipper();
    }

    @AfterEach
    void stop() {
        shipper.close();
        loki.stop(0);
    }

    private LogShipper shipper() {
        var hurry = (Pause) duration -> Pause.real().pause(duration.dividedBy(50));
        var told = new Conditions();
        told.listen(Sentences.to(now -> conditions = now));
        return LogShipper.start(instance, InstantSource.system(), hurry, told);
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            var push = JsonMapper.builder().build().readTree(exchange.getRequestBody());
            assertThat(exchange.getRequestHeaders().getFirst("Content-Type")).isEqualTo("application/json");
            if (answer == 204) {
                for (var stream : push.get("streams")) {
                    stream.get("values")
                            .forEach(value -> received.add("%s %s %s"
                                    .formatted(
                                            stream.get("stream"),
                                            value.get(0).textValue(),
                                            value.get(1).textValue())));
                }
            }
            exchange.getResponseHeaders().set("Location", "/");
            exchange.sendResponseHeaders(answer, -1);
        }
    }

    private AgentConfig config() {
        return config(SidecarSettings.NONE.withLogs(
                Optional.of(new LogsSpec("http://127.0.0.1:" + loki.getAddress().getPort(), metricsPort))));
    }

    private AgentConfig config(SidecarSettings around) {
        return config(around, Map.of());
    }

    private AgentConfig config(SidecarSettings around, Map<String, String> named) {
        return new AgentConfig(
                InstanceId.parse("pg-test-1"),
                new NodeAddress("127.0.0.1"),
                instance.toString(),
                Optional.empty(),
                List.of(),
                new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(1)),
                ClusterSettings.defaults().withPeriphery(around).withNamed(new TreeMap<>(named)),
                List.of(),
                new Secret("s"),
                new Secret("s"),
                new TreeMap<>());
    }

    private Path write(String file, String text) throws IOException {
        var path = instance.resolve(file);
        Files.createDirectories(path.getParent());
        return Files.writeString(path, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private static String labelled(String source, String file, String rest) {
        return "{\"cls\":\"pg-test\",\"filename\":\"%s\",\"ins\":\"pg-test-1\",\"ip\":\"127.0.0.1\",\"job\":\"pgsql\",\"src\":\"%s\"} %s"
                .formatted(file, source, rest);
    }

    @Test
    void sendsWhatEachProgramWritesWithItsTimeAndWhoItIs() throws IOException {
        write("data/private.log", "2026-01-01 00:00:00.000 UTC nobody's business\n");
        write("logs/postgresql.log", """
                2026-01-01 00:00:01.250 UTC [7] ERROR:  division by zero
                \tand "more" of it
                """);
        write("logs/pg-test-backup.log", "2026-01-01T00:00:04.000Z P00   INFO: backup command begin\n");
        write("pgbouncer-leader/pgbouncer-leader.log", "2026-01-01 00:00:02.000 UTC [8] PASSWORD 'hush'\n");
        write("agent/agent.log", "2026-01-01T01:00:03.007+01:00 INFO  leads\n");
        shipper.consider(config());

        var postgres = "logs/postgresql.log";
        asserting(
                SOON,
                () -> assertThat(received)
                        .containsExactlyInAnyOrder(
                                labelled(
                                        "postgres",
                                        postgres,
                                        "1767225601250000000 2026-01-01 00:00:01.250 UTC [7] ERROR:  division by zero"),
                                labelled("postgres", postgres, "1767225601250000001 \tand \"more\" of it"),
                                labelled(
                                        "pgbackrest",
                                        "logs/pg-test-backup.log",
                                        "1767225604000000000 2026-01-01T00:00:04.000Z P00   INFO: backup command begin"),
                                labelled(
                                        "pgbouncer",
                                        "pgbouncer-leader/pgbouncer-leader.log",
                                        "1767225602000000000 2026-01-01 00:00:02.000 UTC [8] PASSWORD ***"),
                                labelled(
                                        "agent",
                                        "agent/agent.log",
                                        "1767225603007000000 2026-01-01T01:00:03.007+01:00 INFO  leads")));
        asserting(
                SOON,
                () -> assertThat(metrics())
                        .contains("promtail_sent_entries_total{src=\"postgres\"} 2\n")
                        .contains("promtail_dropped_entries_total{src=\"postgres\"} 0\n"));
    }

    /** Empty while the port does not answer. */
    private String metrics() {
        try (var stream = URI.create("http://127.0.0.1:%d/metrics".formatted(metricsPort))
                .toURL()
                .openStream()) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException notYet) {
            return "";
        }
    }

    @Test
    void losesNothingWhileLokiIsAwayAndRepeatsNothingAfterARestart() throws IOException {
        answer = 503;
        var log = write("logs/postgresql.log", "one\n");
        shipper.consider(config());
        asserting(SOON, () -> assertThat(metrics()).contains("promtail_request_failures_total{src=\"postgres\"}"));
        write("logs/postgresql.log", "two\nhalf");
        Files.move(log, log.resolveSibling("postgresql.log.1"));
        write("logs/postgresql.log", "three\n");
        answer = 204;
        asserting(SOON, () -> assertThat(texts()).containsExactly("one", "two", "half", "three"));

        shipper.close();
        shipper = shipper();
        shipper.consider(config());
        write("logs/postgresql.log", "four\n");
        asserting(SOON, () -> assertThat(texts()).containsExactly("one", "two", "half", "three", "four"));
    }

    private List<String> texts() {
        return received.stream()
                .map(entry -> entry.substring(entry.lastIndexOf(' ') + 1))
                .toList();
    }

    @Test
    void goesOnBehindWhatLokiWillNeverTake() throws IOException {
        answer = 400;
        write("logs/postgresql.log", "too old\n");
        shipper.consider(config());
        asserting(SOON, () -> assertThat(metrics()).contains("promtail_dropped_entries_total{src=\"postgres\"} 1\n"));
        asserting(SOON, () -> assertThat(conditions).containsExactly("Loki rejects log lines: HTTP status 400"));
        answer = 204;
        write("logs/postgresql.log", "new\n");
        asserting(SOON, () -> assertThat(texts()).containsExactly("new"));
        asserting(SOON, () -> assertThat(conditions).isEmpty());
    }

    /** As promtail does. The process that has the port may be one, which is no problem. */
    @Test
    void tellsOfLogsThatAreSentNowhere() throws IOException {
        var nowhere = config(SidecarSettings.NONE.withMetrics(
                new MetricsSpec(Optional.empty(), Optional.empty(), Optional.of(metricsPort))));
        write("logs/postgresql.log", "one\n");
        try (var _ = new ServerSocket(metricsPort, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            shipper.consider(nowhere);
            shipper.consider(config());
            asserting(SOON, () -> assertThat(conditions).hasSize(1));
            shipper.consider(nowhere);
            asserting(SOON, () -> assertThat(conditions).isEmpty());
        }
        asserting(
                SOON,
                () -> assertThat(metrics()).contains("promtail_file_bytes_total{path=\"logs/postgresql.log\"} 4\n"));
    }

    /** Java would follow with a GET, and whatever answers that has heard nothing. */
    @Test
    void doesNotTakeARedirectionForAnAnswer() throws IOException {
        answer = 302;
        write("logs/postgresql.log", "one\n");
        shipper.consider(config());
        asserting(SOON, () -> assertThat(conditions).containsExactly("cannot ship logs to Loki: HTTP status 302"));
        answer = 204;
        asserting(SOON, () -> assertThat(texts()).containsExactly("one"));
    }

    @Test
    void sendsLogsWhereSomebodyElseHasThePortOfItsMetrics() throws IOException {
        try (var _ = new ServerSocket(metricsPort, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            write("logs/postgresql.log", "one\n");
            shipper.consider(config());
            asserting(SOON, () -> assertThat(texts()).containsExactly("one"));
            assertThat(conditions)
                    .containsExactly(
                            "cannot bind the metrics port 127.0.0.1:%d: Address already in use".formatted(metricsPort));
        }
        asserting(SOON, () -> assertThat(metrics()).contains("promtail_sent_entries_total"));
        asserting(SOON, () -> assertThat(conditions).isEmpty());
    }

    @Test
    void sendsTheCollectorsLogWithTenantLoginAndPathPrefix() throws IOException {
        var headers = new CopyOnWriteArrayList<String>();
        loki.createContext("/team/loki/api/v1/push", exchange -> {
            headers.add(exchange.getRequestHeaders().getFirst("X-Scope-OrgID") + " "
                    + exchange.getRequestHeaders().getFirst("Authorization"));
            receive(exchange);
        });
        write("data/current_logfiles", "jsonlog log/today.json\n");
        var line = "{\"timestamp\":\"2026-01-01 08:00:00.000 +08\",\"message\":\"ready\"}";
        write("data/log/today.json", line + "\n");
        var password = write("secrets/loki", "sesame\n");
        shipper.consider(config(
                SidecarSettings.NONE.withLogs(Optional.of(new LogsSpec(
                        "http://127.0.0.1:%d/team".formatted(loki.getAddress().getPort()), metricsPort))),
                Map.of("loki_tenant", "dba", "loki_username", "pg", "loki_password_file", password.toString())));

        Eventually.asserting(
                SOON,
                () -> assertThat(received)
                        .containsExactly(labelled("postgres", "data/log/today.json", "1767225600000000000 " + line)));
        assertThat(headers).containsExactly("dba Basic cGc6c2VzYW1l");
    }
}
