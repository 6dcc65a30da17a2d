package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.lab.LabNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * Rolling restarts and minor upgrades with clients on port 5433. The hosts share one installation, whose files are replaced under the running
 * servers as a package manager does it. Needs root, PostgreSQL 15 or 17 from the distribution, and two older releases of it from conda-forge.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // made before all tests
final class RollingUpgradeSystemIT {

    private static final boolean HAS_17 = Files.exists(Path.of("/usr/lib/postgresql/17/bin/initdb"));
    private static final String OLDER = HAS_17 ? "17.9" : "15.16";
    private static final String NEWER = HAS_17 ? "17.10" : "15.17";
    private static final ObjectMapper JSON = new ObjectMapper();

    private OperatedLab ops;
    private Path prefix;
    private String cluster;

    @BeforeAll
    void build() throws Exception {
        assumeTrue(
                HAS_17 || Files.exists(Path.of("/usr/lib/postgresql/15/bin/initdb")),
                "needs PostgreSQL 15 or 17 from the distribution");
        ops = new OperatedLab(new LabNetwork("mxru", "10.97.51"));
        cluster = ops.cluster;
        prefix = OperatedLab.FILES.root().resolve("postgresql");
        install(OLDER);
        ops.lab.orchestrator().kill();
        Files.writeString(
                OperatedLab.FILES.configuration(),
                "matriarch.postgres.bin-directory = \"%s/bin\"\n".formatted(prefix),
                StandardOpenOption.APPEND);
        ops.lab.orchestrator().start();
        // An agent reads that setting when it starts.
        for (var host : ops.lab.hosts()) {
            var config = OperatedLab.FILES.node(host.instance()).resolve("agent/config.json");
            ops.await(
                    "the configuration of " + host,
                    () -> Programs.output(List.of("cat", config.toString())).contains(prefix.toString()));
            host.killAgent();
        }
        awaitInstalled(OLDER);
    }

    @BeforeEach
    void awaitHealth() throws InterruptedException {
        ops.awaitHealth();
    }

    @AfterAll
    void close() {
        if (ops != null) {
            ops.close();
        }
    }

    @Test
    @Order(1)
    void aRollingRestartAlsoDowngradesWhichAnUpgradeRefuses() throws Exception {
        var mark = ops.mark();
        var refused = ops.matriarch("upgrade", cluster);
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.err()).contains("to downgrade, use");
        assertThat(ops.succeed("restart", cluster, "--rolling", "--dry-run"))
                .contains("step 2: restart standby", "step 3: switch over");
        assertThat(ops.events(mark, "rollout-started")).isEmpty();

        underLoad("rolling restart, async", () -> ops.succeed("restart", cluster, "--rolling"));
        assertAllRun(OLDER);
    }

    @Test
    @Order(2)
    void aMinorUpgradeFailsNoWrite() throws Exception {
        assertThat(ops.succeed("upgrade", cluster)).contains("nothing to do");
        install(NEWER);
        awaitInstalled(NEWER);
        assertThat(ops.succeed("list", cluster)).containsPattern(OLDER + " +" + NEWER);
        assertThat(JSON.readTree(ops.succeed("list", "--output", "json")).findValuesAsText("installed_version"))
                .containsExactly(NEWER, NEWER, NEWER);

        underLoad("minor upgrade, async", () -> {
            var result = JSON.readTree(ops.succeed("upgrade", cluster, "--output", "json"));
            return assertThat(result.path("status").asText()).isEqualTo("completed");
        });
        assertAllRun(NEWER);
    }

    @Test
    @Order(3)
    void inQuorumModeItSurvivesTheOrchestrator() throws Exception {
        ops.redeclare("pg_rpo: " + ClusterSettings.DEFAULT_RPO_BYTES, "pg_rpo: 0");
        install(OLDER);
        awaitInstalled(OLDER);
        underLoad("rolling restart, quorum", () -> ops.succeed("restart", cluster, "--rolling"));
        install(NEWER);
        awaitInstalled(NEWER);

        underLoad("minor upgrade, quorum, orchestrator killed", () -> {
            var mark = ops.mark();
            ops.succeed("upgrade", cluster, "--no-wait");
            ops.await(
                    "the first restart",
                    () -> !ops.events(mark, "instance-task-started").isEmpty());
            assertThat(ops.events(mark, "switchover-started")).isEmpty();
            ops.lab.orchestrator().kill();
            ops.lab.orchestrator().start();
            ops.await("the end", () -> !ops.events(mark, "rollout-completed").isEmpty());
            return mark;
        });
        assertAllRun(NEWER);
    }

    @Test
    @Order(4)
    void aScheduledRestartSurvivesTheOrchestratorAndRestartsOnlyWhatIsPending() throws Exception {
        var standby = ops.standbys().getFirst();
        var other = ops.standbys().getLast();
        var untouched = OperatedLab.startTime(other);
        standby.ask("alter system set max_files_per_process = 900");
        standby.ask("select pg_reload_conf()");
        var mark = ops.mark();
        assertThat(ops.succeed("switchover", cluster, "--at", "+2h", "--dry-run"))
                .contains("would schedule a switchover from");
        var id = JSON.readTree(ops.succeed("switchover", cluster, "--at", "+1h", "--output", "json"))
                .path("schedule")
                .asText();
        ops.succeed("restart", cluster, "--rolling", "--pending", "--at", "+10s");
        ops.lab.orchestrator().kill();
        ops.lab.orchestrator().start();

        ops.await("the restart", () -> !ops.events(mark, "rollout-completed").isEmpty());
        assertThat(standby.ask("show max_files_per_process")).contains("900");
        assertThat(OperatedLab.startTime(other)).isEqualTo(untouched);
        assertThat(JSON.readTree(ops.succeed("schedule", "list", "--output", "json"))
                        .findValuesAsText("id"))
                .containsExactly(id);
        ops.succeed("schedule", "cancel", cluster, id.substring(0, 4));
        assertThat(ops.succeed("schedule", "list", cluster)).isEmpty();
        assertThat(ops.events(mark, "switchover-started")).isEmpty();
        ops.succeed("replay", cluster, "--verify");
    }

    @Test
    @Order(5)
    void aStandbyThatDoesNotStreamAgainHoldsUpTheRestUntilItIsAborted() throws Exception {
        var first = ops.standbys().getFirst();
        var mark = ops.mark();
        ops.refuseConnections(first, "OUTPUT", 5432, true);
        ops.succeed("restart", cluster, "--rolling", "--no-wait");
        ops.await(
                "the first restart",
                () -> !ops.events(mark, "instance-task-completed").isEmpty());
        assertThat(ops.matriarch("upgrade", cluster, "--dry-run").err()).contains("a rolling restart (operation");
        assertThat(ops.lab.api().cluster().operations())
                .extracting(operation -> operation.kind())
                .contains("rolling-restart");
        assertThat(ops.succeed("restart", cluster, "--abort")).contains("rolling restart aborted");
        ops.refuseConnections(first, "OUTPUT", 5432, false);
        ops.awaitHealth();

        ops.succeed("upgrade", cluster, "--at", "+1h");
        ops.succeed("restart", cluster, first.toString(), "--at", "+2h");
        assertThat(ops.succeed("schedule", "cancel", cluster, "--all"))
                .containsSubsequence("cancelled the minor upgrade", "cancelled the restart of " + first);
        assertThat(ops.events(mark, "instance-task-started")).hasSize(1);
    }

    /** One client writes through a standby's port 5433 every 20 ms; its longest pause is printed. */
    private void underLoad(String what, Callable<?> operation) throws Exception {
        ops.awaitHealth();
        var mark = ops.mark();
        var url = ops.lab.url(ops.standbys().getFirst()).replace(":5432", ":5433");
        try (var client = new ServiceClients(url, ServiceClients.WRITE, 1)) {
            awaitWrites(client);
            var since = ops.query("select now()");
            var before = client.failures();
            operation.call();
            awaitWrites(client);
            assertThat(client.failures()).isEqualTo(before);
            System.out.printf(
                    "%s: longest write gap %s s%n",
                    what,
                    ops.query(
                            "select round(extract(epoch from max(gap)), 3) from (select at - lag(at) over (order by at) as gap from seen where at > '%s') gaps"
                                    .formatted(since)));
        }
        assertThat(ops.events(mark, "switchover-started")).hasSize(1);
        assertThat(ops.events(mark, "instance-task-started")).hasSize(2);
    }

    private void awaitWrites(ServiceClients client) throws InterruptedException {
        var now = Instant.now();
        ops.await(
                "writes", () -> client.areServedSince(now, Set.of(ops.primary().toString())));
    }

    private void assertAllRun(String version) {
        assertThat(ops.lab.hosts())
                .allSatisfy(host -> assertThat(host.ask("show server_version")).contains(version));
    }

    private void awaitInstalled(String version) throws InterruptedException {
        ops.await(
                "version " + version,
                () -> ops.lab.isHealthy()
                        && ops.lab.api().cluster().rows().stream()
                                .allMatch(row -> row.installedVersion().equals(Optional.of(version))));
    }

    private void install(String version) throws Exception {
        var script = """
                set -e; . ../scripts/prerequisites.sh; . ../scripts/postgresql-versions.sh
                programs=$(postgresql_programs "$1"); mkdir -p "$2"; cp -a --remove-destination "$programs"/../{bin,lib,share} "$2"
                """;
        assertThat(ops.run(List.of("bash", "-c", script, "install"), version, prefix.toString())
                        .exitCode())
                .isZero();
    }
}
