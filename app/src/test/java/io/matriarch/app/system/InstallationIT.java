package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.matriarch.agent.system.Processes;
import io.matriarch.app.system.TestLoki.Line;
import io.matriarch.core.testing.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One real cluster and its orchestrator, seen from outside; what breaks something comes last. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@TestMethodOrder(OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class InstallationIT {

    private static final Duration LIMIT = Duration.ofSeconds(90);

    private static final Path MONITORING = Path.of("../monitoring");
    private static final Pattern METRIC = Pattern.compile("\\b(?:pg|patroni|pgbouncer|haproxy|matriarch)_[a-z0-9_]+");

    private final RunningDemo demo;
    private final TestPrometheus prometheus;
    private final TestDnsmasq dns;
    private final TestLoki loki;

    InstallationIT(@TempDir Path directory) throws IOException, InterruptedException {
        demo = RunningDemo.start();
        prometheus = TestPrometheus.start(directory, demo);
        dns = TestDnsmasq.start(directory, demo);
        loki = TestLoki.start();
    }

    @AfterAll
    void stop() throws IOException {
        loki.close();
        dns.close();
        prometheus.close();
        demo.close();
    }

    @Test
    @Order(1)
    void prometheusFindsEverybodyWhoAnswersForAnInstance() throws Exception {
        eventually(() -> prometheus
                .ask("pg_up{job='pgsql'} == 1")
                .equals(List.of(
                        "pg-demo pg-demo-1 127.0.0.11",
                        "pg-demo pg-demo-2 127.0.0.12",
                        "pg-demo pg-demo-3 127.0.0.13")));
        eventually(() -> prometheus.ask("pg_exporter_last_scrape_error == 0").size() == 3);
        eventually(() -> prometheus.ask("up{job='pgsql'} == 1").size() == 15);
        eventually(() ->
                prometheus.ask("up{job='matriarch'} == 1").equals(List.of("matriarch matriarch-127.0.0.1 127.0.0.1")));
        eventually(() -> prometheus.ask("matriarch_epoch").equals(List.of("pg-demo matriarch-127.0.0.1 127.0.0.1")));
        eventually(() -> prometheus
                        .ask("promtail_file_bytes_total{path='logs/postgresql.log'} > 0")
                        .size()
                == 3);
        // Two on each node.
        eventually(() -> prometheus.ask("pgbouncer_up == 1").size() == 6);
    }

    @Test
    @Order(2)
    void everyMetricThatAlertsAndDashboardNameIsServed() throws Exception {
        var rules = new YAMLMapper()
                .readTree(MONITORING.resolve("matriarch.rules.yml").toFile())
                .findValuesAsText("expr");
        assertThat(rules).isNotEmpty();
        var dashboard = JsonMapper.builder()
                .build()
                .readTree(MONITORING.resolve("dashboard.json").toFile());
        var queries = dashboard.findValuesAsText("expr");
        assertThat(queries).isNotEmpty();

        var named = new ArrayList<>(metricsIn(String.join(" ", rules) + " " + String.join(" ", queries)));
        // It has a series for each webhook, and the demo has none.
        assertThat(named.remove("matriarch_webhook_failing_seconds")).isTrue();
        // Only tables with many dead rows have these.
        assertThat(named.remove("matriarch_table_dead_rows")).isTrue();
        assertThat(named.remove("matriarch_table_live_rows")).isTrue();
        // The metric of overdue operations has a series only while one runs.
        assertThat(demo.run("switchover", "pg-demo", "--at", "+90min").exit()).isZero();
        Eventually.asserting(LIMIT, () -> assertThat(served()).containsAll(named));
        assertThat(demo.run("abort", "pg-demo", "schedule").exit()).isZero();
        for (var query : queries) {
            var asked = query.replace("$cls", "pg-demo").replace("$__rate_interval", "1m");
            eventually(() -> !prometheus.ask(asked).isEmpty());
        }
    }

    private List<String> served() {
        try {
            return List.copyOf(prometheus.metrics());
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static List<String> metricsIn(String text) {
        var withoutLabelValues = text.replaceAll("\"[^\"]*\"", "");
        return METRIC.matcher(withoutLabelValues)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
    }

    /** A rolling restart ends with a switchover, too. Also those who have stayed where they were when the leader went the first time. */
    @Test
    @Order(3)
    void transactionPoolingHidesASwitchoverAndARollingRestart() throws Exception {
        var inventory = demo.directory().resolve("inventory.yml");
        Files.writeString(
                inventory,
                Files.readString(inventory).replace("pg_users:", "pgbouncer_poolmode: transaction\n        pg_users:"));
        assertThat(demo.run("apply", inventory.toString()).exit()).isZero();
        var host = demo.instances().path(0).path("host").asText();
        assertThat(pgbench(host, 5436, "--initialize", "--quiet").waitFor()).isZero();

        var clients = pgbench(host, 5433, "--no-vacuum", "--client=4", "--rate=100", "--time=600", "--progress=1");
        // It is refused until the last leader is a standby again, or another is ready.
        eventually(() -> demo.run("switchover", "pg-demo").exit() == 0);
        var other = Files.readString(inventory)
                .replace(
                        "pgbackrest_enabled: false",
                        "pgbackrest_method: local\n        pgbouncer_sslmode: allow\n        loki_endpoint: "
                                + loki.endpoint())
                .replace("pg_parameters: {", "pg_parameters: { max_connections: 123,");
        Files.writeString(inventory, other);
        var applied = demo.run("apply", inventory.toString());
        assertThat(applied.exit()).as(applied.out()).isZero();
        assertThat(applied.out()).contains("restarted: pg-demo-1, pg-demo-2, pg-demo-3");
        // One that hears of an error says so and is gone; when all are, the program ends.
        var areThere = clients.isAlive();
        clients.toHandle().destroy();
        var said = new String(clients.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(areThere).as(said).isTrue();
        assertThat(said).contains(" tps, ").doesNotContain("aborted", "error");
        assertThat(psql("SELECT 1", "host=" + host + " port=5433 sslmode=require"))
                .isEqualTo("1");
        assertEveryServiceIsVerifiedOnEveryHost();
    }

    private void assertEveryServiceIsVerifiedOnEveryHost() throws Exception {
        var root = Files.writeString(
                demo.directory().resolve("root.crt"), demo.run("ca", "export").out());
        for (var instance : demo.instances()) {
            for (var port : List.of(5433, 5434, 5436, 5438)) {
                var server = "host=%s port=%d sslmode=verify-full sslrootcert=%s"
                        .formatted(instance.path("host").asText(), port, root);
                eventually(() -> psql("SELECT 1", server).equals("1"));
            }
        }
    }

    private static Process pgbench(String host, int port, String... options) throws IOException {
        var command = new ArrayList<>(List.of("pgbench", "--host=" + host, "--port=" + port, "--username=demo"));
        command.addAll(List.of(options));
        command.add("demo");
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("PGPASSWORD", "demo");
        return builder.start();
    }

    /** As long as it has them, the others go on as they were. */
    @Test
    @Order(4)
    void whatIsDeclaredForOneInstanceComesToThatOneAlone() throws Exception {
        eventually(() -> isWhole(demo));
        var instances = StreamSupport.stream(demo.instances().spliterator(), false)
                .sorted(Comparator.comparing(row -> row.path("role").asText().equals("leader")))
                .toList();
        var one = instances.getFirst().path("instance").asText();
        var host = instances.getFirst().path("host").asText();
        var other = instances.get(1).path("host").asText();
        var inventory = demo.directory().resolve("inventory.yml");
        var before = Files.readString(inventory);
        var port = instances.getFirst().path("port").asText();
        var usual = settings(other);
        assertThat(settings(host)).isEqualTo(usual);

        var beside = host + ": { pg_parameters: { shared_buffers: 80MB, work_mem: 5MB },"
                + " pg_hba_rules: [ { user: guest, db: demo, addr: world, auth: deny } ],";
        Files.writeString(inventory, before.replace(host + ": {", beside));
        var applied = demo.run("apply", inventory.toString());
        assertThat(applied.exit()).as(applied.out()).isZero();
        assertThat(applied.out())
                .contains("on " + one + " only, change pg_parameters.shared_buffers")
                .containsPattern("restarted: " + one + "\\s");
        eventually(() -> settings(host).equals("80MB 5MB 123"));
        assertThat(settings(other)).isEqualTo(usual);
        eventually(() -> isGuestRejected(host, port));
        assertThat(isGuestRejected(other, port)).isFalse();

        Files.writeString(inventory, before);
        assertThat(demo.run("apply", inventory.toString()).exit()).isZero();
        eventually(() -> settings(host).equals(usual));
        eventually(() -> !isGuestRejected(host, port));
    }

    private static boolean isGuestRejected(String host, String port) throws Exception {
        return psql("SELECT 1", "host=" + host + " port=" + port, "guest").contains("pg_hba.conf rejects");
    }

    private static String settings(String host) throws Exception {
        return psql(
                "SELECT concat_ws(' ', current_setting('shared_buffers'), current_setting('work_mem'),"
                        + " current_setting('max_connections'))",
                "host=" + host + " port=6432");
    }

    /** Also from nodes on which nobody leads, whose poolers ask by way of the leader's. */
    @Test
    @Order(5)
    void whoeverHasAPasswordMayUseThePoolerWhereThatIsDeclared() throws Exception {
        var inventory = demo.directory().resolve("inventory.yml");
        var before = Files.readString(inventory);
        Files.writeString(
                inventory,
                before.replace(
                        "pg_users: [ {",
                        "pgbouncer_auth_query: true\n        pg_users: [ { name: outsider, password: demo, pgbouncer: false }, { createrole: true,"));
        var applied = demo.run("apply", inventory.toString());
        assertThat(applied.exit()).as(applied.out()).isZero();
        assertThat(psql("CREATE ROLE stranger LOGIN PASSWORD 'demo'")).isEqualTo("CREATE ROLE");

        for (var instance : demo.instances()) {
            var service = "host=" + instance.path("host").asText() + " port=5433";
            eventually(() -> psql("SELECT current_user", service, "stranger").equals("stranger"));
            assertThat(psql("SELECT 1", service, "outsider")).contains("FATAL");
            assertThat(psql("SELECT 1", service, "postgres")).contains("FATAL");
        }
        Files.writeString(inventory, before);
        assertThat(demo.run("apply", inventory.toString()).exit()).isZero();
    }

    @Test
    @Order(6)
    void theNameOfTheClusterFollowsItsLeaderWithinTwoSeconds() throws Exception {
        assertThat(dns.addresses("pg-demo-2")).containsExactly("127.0.0.12");
        eventually(() -> dns.addresses("pg-demo")
                .equals(List.of(leader(demo).path("host").asText())));

        var before = dns.addresses("pg-demo");
        eventually(() -> demo.run("switchover", "pg-demo").exit() == 0);
        var since = System.nanoTime();
        while (dns.addresses("pg-demo").equals(before)) {
            assertThat(Duration.ofNanos(System.nanoTime() - since)).isLessThan(Duration.ofSeconds(2));
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        assertThat(dns.addresses("pg-demo-primary"))
                .containsExactly(leader(demo).path("host").asText());
    }

    @Test
    @Order(6)
    void namesOfOtherHostsAreServedAsLongAsTheyAreDeclared() throws Exception {
        var inventory = demo.directory().resolve("inventory.yml");
        var before = Files.readString(inventory);
        Files.writeString(
                inventory,
                before.replace(
                        "pg_users: [ {",
                        "dns_records: [ 10.6.0.9 sss.pigsty m.pigsty, 10.6.0.9 pg-demo-2 ]\n        pg_users: [ {"));
        assertThat(demo.run("apply", inventory.toString()).exit()).isZero();
        eventually(() -> dns.addresses("sss.pigsty").equals(List.of("10.6.0.9")));
        assertThat(dns.addresses("m.pigsty")).containsExactly("10.6.0.9");
        assertThat(dns.addresses("pg-demo-2")).containsExactly("127.0.0.12");

        Files.writeString(inventory, before);
        assertThat(demo.run("apply", inventory.toString()).exit()).isZero();
        eventually(() -> dns.addresses("sss.pigsty").isEmpty());
    }

    @Test
    @Order(7)
    void aClusterGoesBackToTheMomentBeforeAMistake() throws Exception {
        assertThat(psql("CREATE TABLE needed AS SELECT 4711 AS it")).isEqualTo("SELECT 1");
        // The first backup may be under way by itself.
        eventually(() -> demo.run("backup", "pg-demo", "--type", "full").exit() == 0);
        var before = psql("SELECT clock_timestamp()");
        assertThat(psql("DROP TABLE needed")).isEqualTo("DROP TABLE");

        var restored = demo.run("restore", "pg-demo", "--time", before);
        assertThat(restored.exit()).as(restored.out()).isZero();
        eventually(() -> psql("SELECT it FROM needed").equals("4711"));
        eventually(() -> isWhole(demo));
    }

    private String psql(String statement) throws Exception {
        return psql(statement, "host=" + leader(demo).path("host").asText() + " port=5436");
    }

    private static String psql(String statement, String server) throws Exception {
        return psql(statement, server, "demo");
    }

    private static String psql(String statement, String server, String user) throws Exception {
        var builder = new ProcessBuilder("psql", "-XAtc", statement, server + " dbname=demo user=" + user)
                .redirectErrorStream(true);
        builder.environment().put("PGPASSWORD", "demo");
        var process = builder.start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    private static JsonNode leader(RunningDemo demo) throws Exception {
        return StreamSupport.stream(demo.instances().spliterator(), false)
                .filter(row -> row.path("role").asText().equals("leader"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    @Order(8)
    void theLogsOfEveryProgramOfEveryInstanceArriveAtLoki() throws Exception {
        var expected = new ArrayList<String>();
        for (var instance : demo.instances()) {
            for (var program : List.of("postgres", "pgbouncer", "agent")) {
                expected.add(origin(program, instance));
            }
        }
        // Only who was backed up has a log of that.
        expected.add(origin("pgbackrest", leader(demo)));
        assertThat(psql("SELECT 'needle'::int")).contains("ERROR");
        eventually(() -> loki.lines().stream().map(Line::origin).toList().containsAll(expected));
        eventually(() -> loki.lines().stream()
                .anyMatch(line -> line.text().contains("syntax for type integer: \"needle\"")
                        && line.origin().startsWith("pgsql postgres ")));
    }

    private static String origin(String program, JsonNode instance) {
        return "pgsql %s pg-demo %s %s"
                .formatted(
                        program,
                        instance.path("instance").asText(),
                        instance.path("host").asText());
    }

    /** PostgreSQL beside them goes on, and nobody fails over. SidecarSupervisorIT skips the minute after which they are replaced. */
    @Test
    @Order(9)
    void programsBesidePostgresThatHangAreNamedAndMayRecover() throws Exception {
        var instance = leader(demo).path("instance").asText();
        var home = home(demo, instance);
        var postmaster = Files.readAllLines(home.resolve("data/postmaster.pid")).getFirst();
        var programs = List.of("haproxy", "pgbouncer", "postgres-exporter");
        var notes = programs.stream()
                .map(program -> home.resolve(program + "/process").toFile())
                .toList();
        var processes = notes.stream().map(note -> contentOf(note)).toList();
        var hanging = programs.stream()
                .flatMap(program -> Processes.in(home.resolve(program)).stream())
                .map(process -> Long.toString(process.pid()))
                .toList();
        assertThat(hanging).hasSizeGreaterThanOrEqualTo(programs.size());
        signal("-STOP", hanging);

        eventually(() -> demo.run("list", "pg-demo").out().contains("does not respond"));
        signal("-CONT", hanging);
        eventually(() -> !demo.run("list", "pg-demo").out().contains("does not respond"));
        assertThat(psql("SELECT 1", "host=" + leader(demo).path("host").asText() + " port=5433"))
                .isEqualTo("1");
        assertThat(leader(demo).path("instance").asText()).isEqualTo(instance);
        assertThat(Files.readAllLines(home.resolve("data/postmaster.pid")).getFirst())
                .isEqualTo(postmaster);
        assertThat(notes).map(note -> contentOf(note)).isEqualTo(processes);
    }

    private static void signal(String signal, List<String> processes) throws Exception {
        var command = new ArrayList<>(List.of("kill", signal));
        command.addAll(processes);
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    }

    /** It is killed in the middle of a failover. Last, for nobody decides any more when it is over. */
    @Test
    @Order(10)
    void aSuccessorOfTheOrchestratorKnowsEverythingAndFinishesWhatWasBegun() throws Exception {
        var orchestrator = orchestratorOf(demo.process());
        var before = events(demo);

        killLeadersPostmaster(demo);
        LockSupport.parkNanos(Duration.ofMillis(120).toNanos());
        var command = commandOf(orchestrator);
        orchestrator.destroyForcibly();
        orchestrator.onExit().get();
        var successor = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            eventually(() -> isWhole(demo));
            assertThat(demo.run("replay", "pg-demo", "--verify").exit()).isZero();
            assertThat(events(demo)).startsWith(before.toArray(String[]::new));
        } finally {
            successor.destroyForcibly();
            successor.waitFor();
        }
    }

    private static ProcessHandle orchestratorOf(Process demo) {
        return demo.descendants()
                .filter(child -> words(child).contains("server") && words(child).contains("--config"))
                .filter(child -> words(child).getFirst().endsWith("java"))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> words(ProcessHandle process) {
        try {
            var line =
                    Files.readString(Path.of("/proc", Long.toString(process.pid()), "cmdline"), StandardCharsets.UTF_8);
            return line.isEmpty() ? List.of("") : List.of(line.split("\0", -1));
        } catch (IOException ended) {
            return List.of("");
        }
    }

    /** What starts it again as it was started, under the account it ran under. */
    private static List<String> commandOf(ProcessHandle process) throws IOException {
        var owner =
                Files.getOwner(Path.of("/proc", Long.toString(process.pid()))).getName();
        var command = new ArrayList<String>();
        if (!owner.equals(System.getProperty("user.name"))) {
            command.addAll(List.of("setpriv", "--reuid=" + owner, "--regid=" + owner, "--init-groups"));
        }
        words(process).stream().filter(word -> !word.isEmpty()).forEach(command::add);
        return command;
    }

    private static void killLeadersPostmaster(RunningDemo demo) throws Exception {
        var home = home(demo, leader(demo).path("instance").asText());
        var pid = Long.parseLong(
                Files.readAllLines(home.resolve("data/postmaster.pid")).getFirst());
        ProcessHandle.of(pid).orElseThrow().destroyForcibly();
    }

    /** The directory of an instance. */
    private static Path home(RunningDemo demo, String instance) throws IOException {
        try (var files = Files.walk(demo.directory())) {
            return files.filter(file -> file.endsWith(Path.of(instance, "data", "postmaster.pid")))
                    .findFirst()
                    .orElseThrow()
                    .resolveSibling("..")
                    .normalize();
        }
    }

    private static boolean isWhole(RunningDemo demo) throws Exception {
        var states = StreamSupport.stream(demo.instances().spliterator(), false)
                .map(row -> row.path("role").asText() + " " + row.path("state").asText())
                .sorted()
                .toList();
        return states.equals(List.of("leader running", "replica streaming", "replica streaming"));
    }

    private static List<String> events(RunningDemo demo) throws Exception {
        return demo.run("events", "pg-demo", "--output", "json").out().lines().toList();
    }

    @FunctionalInterface
    private interface Condition {
        boolean holds() throws Exception;
    }

    private static void eventually(Condition condition) throws Exception {
        var start = System.nanoTime();
        while (!condition.holds()) {
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(LIMIT);
            LockSupport.parkNanos(Duration.ofMillis(300).toNanos());
        }
    }
}
