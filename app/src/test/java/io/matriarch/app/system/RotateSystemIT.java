package io.matriarch.app.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.PasswordChange;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.OrchestratorProcess;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.installation.WorkDirectory;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code matriarch rotate} in quorum mode, where writes depend on the standbys' logins. Needs root. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // made before all tests
final class RotateSystemIT {

    private static final LabNetwork NET = new LabNetwork("mxro", "10.97.36");
    private static final WorkDirectory FILES = new WorkDirectory(
            Path.of("/tmp/matriarch-live-" + ProcessHandle.current().pid()));
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String END_WAL_SENDERS = "select count(pg_terminate_backend(pid)) from pg_stat_replication";

    private final RealTime time = RealTime.real();
    private Lab lab;

    @BeforeAll
    void build() throws Exception {
        var defaults = ClusterSettings.defaults();
        lab = Lab.build(NET, defaults.withRtoAndRpo(defaults.rto(), 0), 3, time, _ -> {});
        await("the database", () -> answers(primary(), "select 1 from pg_database where datname = 'live'", "1"));
        try (var connection = ServiceClients.connect(lab.url(primary()), lab.login());
                var statement = connection.createStatement()) {
            statement.execute("create table seen (at timestamptz default now())");
        }
    }

    @BeforeEach
    void awaitHealth() throws InterruptedException {
        await(
                "two synchronous standbys",
                () -> lab.isHealthy()
                        && answers(
                                primary(),
                                "select count(*) from pg_stat_replication where sync_state = 'quorum'",
                                "2"));
    }

    @AfterAll
    void close() {
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    void noWriteFailsWithAStandbyDownAndTheStandbyRejoins() throws Exception {
        var before = passwords(primary());
        var down = standbys().getFirst();
        var url = lab.url(primary());
        try (var direct = new ServiceClients(url, ServiceClients.WRITE, 1);
                var pooled = new ServiceClients(url.replace(":5432", ":6432"), ServiceClients.WRITE, 1)) {
            down.crash();
            assertThat(matriarch("rotate", cluster())).contains("rotation completed; pending on " + down);
            primary().ask(END_WAL_SENDERS);
            awaitWrites(direct);
            down.boot();
            awaitHealth();
            awaitWrites(pooled);
            assertThat(direct.failures()).isEmpty();
            assertThat(pooled.failures()).isEmpty();
        }
        assertReplaced(before);
    }

    @Test
    void noWriteFailsWhenTheOrchestratorIsKilledInTheFirstStep() throws Exception {
        var before = passwords(primary());
        var unreachable = standbys().getFirst();
        try (var clients = new ServiceClients(lab.url(primary()), ServiceClients.WRITE, 2)) {
            unreachable.drop(NET.addressOfOrchestrator(), false, true);
            matriarch("rotate", cluster(), "--no-wait");
            await("the first step", () -> hasTaken(primary(), "/distributed"));
            lab.orchestrator().kill();
            unreachable.drop(NET.addressOfOrchestrator(), false, false);
            assertThat(passwords(primary())).isEqualTo(before);

            lab.orchestrator().start();
            awaitCompletion();
            awaitWrites(clients);
            assertThat(clients.failures()).isEmpty();
        }
        assertReplaced(before);
    }

    /** An open transaction keeps the primary from changing the replication role, while the standbys have the new password already. */
    @Test
    void agentsFailOverInTheSecondStepAndTheOldPrimaryIsRewoundAfterAnotherRotation() throws Exception {
        var failed = primary();
        var others = standbys();
        var before = passwords(failed);
        var blocker = psql(
                        failed,
                        "postgres",
                        before.getOrDefault("postgres", ""),
                        "begin; alter role replicator password null; select pg_sleep(600)")
                .start();
        await(
                "the row lock",
                () -> answers(failed, "select count(*) from pg_stat_activity where wait_event = 'PgSleep'", "1"));
        try (var clients = new ServiceClients(lab.url(failed), ServiceClients.WRITE, 2)) {
            matriarch("rotate", cluster(), "--no-wait");
            await(
                    "the second step",
                    () -> others.stream().noneMatch(host -> passwords(host).equals(before)));
            lab.orchestrator().kill();
            failed.ask(END_WAL_SENDERS);
            awaitWrites(clients);
            assertThat(clients.failures()).isEmpty();
            await(
                    "the previous password",
                    () -> others.stream()
                            .allMatch(host -> agentLog(host).contains("rejects the replication password")));
            await(
                    "both standbys",
                    () -> answers(failed, "select count(*) from pg_stat_replication where sync_state = 'quorum'", "2"));
        }

        failed.cut(true);
        assertThat(failed.ask("set synchronous_commit = local; create table diverged ()"))
                .isPresent();
        failed.crash();
        blocker.destroyForcibly();
        await(
                "a failover",
                () -> others.stream().anyMatch(host -> host.toString().equals(lab.holder())));
        try (var clients = new ServiceClients(lab.url(primary()), ServiceClients.WRITE, 1)) {
            awaitWrites(clients);
        }
        lab.orchestrator().start();
        awaitCompletion();
        matriarch("rotate", cluster());

        failed.cut(false);
        failed.boot();
        awaitHealth();
        assertThat(agentLog(failed)).contains("rewound from");
        assertReplaced(before);
    }

    @Test
    void aJournalFromBeforeTheRotationAdoptsTheNewPasswords(@TempDir Path directory) throws Exception {
        var before = passwords(primary());
        var backup = directory.resolve("backup").toString();
        matriarch("journal", "backup", backup);
        matriarch("rotate", cluster());
        var rotated = passwords(primary());

        lab.orchestrator().kill();
        Files.delete(FILES.orchestrator().resolve("journal.mv.db"));
        matriarch(
                "journal", "restore", backup, "--config", FILES.configuration().toString());
        lab.orchestrator().start();
        await("the finding", () -> eventTypes().contains("journal-outdated"));
        matriarch("apply", FILES.inventory().toString(), "--timeout", "2m");
        awaitHealth();

        assertThat(passwords(primary())).isEqualTo(rotated);
        assertReplaced(before);
    }

    /** Every server accepts the primary's passwords and rejects those of before. */
    private void assertReplaced(Map<String, String> before) throws Exception {
        var now = passwords(primary());
        for (var host : lab.hosts()) {
            await("the configuration of " + host, () -> passwords(host).equals(now));
            for (var role : now.keySet()) {
                await(role + " on " + host, () -> login(host, role, now).equals("1"));
                assertThat(login(host, role, before)).contains("password authentication failed");
            }
        }
        assertThat(matriarch("events", cluster()))
                .doesNotContain(now.values().toArray(String[]::new))
                .doesNotContain("rotation aborted");
        matriarch("replay", cluster(), "--verify");
    }

    private void awaitCompletion() throws InterruptedException {
        await(
                "the end of the rotation",
                () -> eventTypes().reversed().stream()
                        .filter(type -> type.startsWith("password"))
                        .findFirst()
                        .equals(Optional.of("password-rotation-completed")));
    }

    private void awaitWrites(ServiceClients clients) throws InterruptedException {
        var now = Instant.now();
        var primary = Set.of(primary().toString());
        await("writes", () -> clients.areServedSince(now, primary));
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException {
        if (!time.await(LIMIT, condition)) {
            throw new AssertionError("timed out waiting for %s; the logs are in %s".formatted(what, lab.keepLogs()));
        }
    }

    private String cluster() {
        return lab.cluster().value();
    }

    private LabHost primary() {
        var holder = lab.holder();
        return lab.hosts().stream()
                .filter(host -> host.toString().equals(holder))
                .findFirst()
                .orElseThrow();
    }

    private List<LabHost> standbys() {
        var primary = primary();
        return lab.hosts().stream().filter(host -> !host.equals(primary)).toList();
    }

    private List<String> eventTypes() {
        return lab.api().events(1).events().stream()
                .map(event -> event.get("type").asText())
                .toList();
    }

    private static boolean answers(LabHost host, String query, String expected) {
        return host.ask(query).equals(Optional.of(expected));
    }

    private static boolean hasTaken(LabHost host, String step) {
        return config(host)
                .passwordChange()
                .map(PasswordChange::mark)
                .filter(mark -> mark.endsWith(step))
                .isPresent();
    }

    private static Map<String, String> passwords(LabHost host) {
        var config = config(host);
        var monitor = MetricsSpec.ROLE.name();
        return Map.of(
                "postgres",
                config.postgresPassword().value(),
                "replicator",
                config.replicationPassword().value(),
                monitor.value(),
                Optional.ofNullable(config.rolePasswords().get(monitor))
                        .orElseThrow()
                        .value());
    }

    private static AgentConfig config(LabHost host) {
        return ProtocolJson.read(read(FILES.node(host.instance()).resolve("agent/config.json")), AgentConfig.class);
    }

    private static String login(LabHost host, String role, Map<String, String> passwords) {
        try {
            var process = psql(host, role, passwords.getOrDefault(role, ""), "select 1")
                    .start();
            return new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Over TCP from the host itself. */
    private static ProcessBuilder psql(LabHost host, String role, String password, String sql) {
        var builder = new ProcessBuilder(
                "ip",
                "netns",
                "exec",
                NET.prefix() + "-n" + host.instance().seq(),
                "psql",
                "-XAtwc",
                sql,
                "host=%s user=%s dbname=postgres".formatted(host.address(), role));
        builder.environment().put("PGPASSWORD", password);
        return builder.redirectErrorStream(true);
    }

    private static String agentLog(LabHost host) {
        return read(FILES.node(host.instance()).resolve("agent/agent.log"));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Has to succeed. */
    private String matriarch(String... arguments) throws IOException, InterruptedException {
        var java = OrchestratorProcess.javaHome().resolve("bin/java");
        var command = new ArrayList<>(List.of(
                java.toString(),
                "-XX:-UseBASE64Intrinsics",
                "-jar",
                OrchestratorProcess.ownJar().toString()));
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment()
                .putAll(Map.of("MATRIARCH_URL", lab.api().base().toString(), "MATRIARCH_TOKEN", "live-laboratory"));
        var process = builder.start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        System.out.println(output);
        assertThat(process.waitFor()).as("%s: %s", List.of(arguments), output).isZero();
        return output;
    }
}
