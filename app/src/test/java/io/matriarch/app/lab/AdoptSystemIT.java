package io.matriarch.app.lab;

import static io.matriarch.app.lab.AdoptionLab.BALANCER_PORT;
import static io.matriarch.app.lab.AdoptionLab.HOSTS;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code adopt} and {@code release} with Debian's Patroni, HAProxy and pgbench. Needs root. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // made before all tests, or first in each
final class AdoptSystemIT {

    private static final String SLOTS =
            "select string_agg(slot_name, ' ' order by slot_name) from pg_replication_slots";
    private static final String STANDBYS =
            "select string_agg(application_name || ' ' || sync_state, ', ' order by application_name) from pg_stat_replication";

    private AdoptionLab lab;
    private ForeignCluster cluster;
    private boolean passed;

    /** Something to do while clients write. */
    private interface Work {
        void run() throws InterruptedException;
    }

    @BeforeAll
    void build() throws InterruptedException {
        lab = new AdoptionLab();
        lab.build("");
    }

    @AfterEach
    void clear() throws InterruptedException {
        if (!passed) {
            lab.printLogs(cluster.name());
            lab.forgetClusters();
        }
        passed = false;
        for (var host : HOSTS) {
            lab.crash(host);
            lab.boot(host);
        }
    }

    @AfterAll
    void close() {
        System.out.println(lab.log());
        lab.close();
    }

    @Test
    void debianLayoutWithForeignNamesGoesToMatriarchAndBack() throws Exception {
        cluster = new ForeignCluster(lab, "15-main");
        cluster.startPatroni(host -> "db%d.example.com".formatted(host), true, false);
        var inventory = writeInventory("--patroni", "http://%s:8008".formatted(lab.address(2)));
        assertThat(Files.readString(inventory))
                .contains("pg_callback_on_", "master_start_timeout", "patroni_name: \"db1.example.com\"")
                .contains("log_min_duration_statement: \"4321\"", "host replication repl", "rack: \"r2\"")
                .doesNotContain("secret");
        var before = cluster.fingerprint(HOSTS);

        writingThroughBalancer("adoption, async", () -> succeeds("adopt", inventory.toString(), "--timeout", "100s"));

        assertThat(cluster.fingerprint(HOSTS)).containsExactlyInAnyOrderElementsOf(before);
        assertThat(cluster.ask(1, SLOTS)).isEqualTo("15_main_2 15_main_3 archiver");
        assertThat(succeeds("apply", inventory.toString(), "--dry-run")).doesNotContain("change ", "repair");
        failOverAndRejoin();
        assertThat(cluster.ask(1, "show work_mem")).isEqualTo("7MB");
        succeeds("rotate", cluster.name());
        releaseAndLetPatroniFailOver(
                "db1.example.com", () -> succeeds("release", cluster.name(), "--to-patroni", "--timeout", "100s"));
        assertThat(etc(1, "start.conf")).isEqualTo("auto\n");
        passed = true;
    }

    @Test
    void synchronousClusterIsAdoptedAndReleasedAlthoughTheOrchestratorIsKilled() throws Exception {
        cluster = new ForeignCluster(lab, "pg-sync");
        cluster.startPatroni(host -> "pg-sync-" + host, false, true);
        var inventory = writeInventory("--patroni", "http://%s:8008".formatted(lab.address(1)));
        var before = cluster.fingerprint(HOSTS);

        writingThroughBalancer("adoption, synchronous, orchestrator killed three times", () -> {
            succeeds("adopt", inventory.toString(), "--no-wait");
            for (var step : List.of("pausing Patroni", "starting the agent of the primary", "moving a standby")) {
                awaitEvent(step);
                lab.orchestrator().kill();
                assertThat(cluster.ask(1, STANDBYS)).containsPattern(" (sync|quorum)");
                lab.orchestrator().start();
            }
            awaitEvent("adoption completed");
        });

        assertThat(cluster.fingerprint(HOSTS)).containsExactlyInAnyOrderElementsOf(before);
        assertThat(cluster.ask(1, STANDBYS)).isEqualTo("pg-sync-2@1 quorum, pg-sync-3@1 quorum");
        succeeds("replay", cluster.name(), "--verify");
        failOverAndRejoin();
        releaseAndLetPatroniFailOver("pg-sync-1", () -> {
            succeeds("release", cluster.name(), "--to-patroni", "--no-wait");
            for (var step : List.of("stopping the agents", "starting Patroni")) {
                awaitEvent(step);
                lab.orchestrator().kill();
                lab.orchestrator().start();
            }
            awaitEvent("release completed");
        });
        passed = true;
    }

    @Test
    void plainReplicationIsAdoptedExtendedAndReleased() throws Exception {
        cluster = new ForeignCluster(lab, "pg-plain");
        cluster.startPlain();
        var pair = List.of(1, 2);
        var inventory = writeInventory("--hosts", lab.address(1) + "," + lab.address(2), "--name", cluster.name());
        var text = Files.readString(inventory);
        Files.writeString(inventory, text.replace("pg_rpo: 0", "pg_rpo: 1MB").replace("7MB", "8MB"));
        var refused = lab.matriarch("adopt", inventory.toString());
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output())
                .contains("pg_rpo is not 0", "pg_parameters.work_mem is '8MB', but the server has '7MB'");
        Files.writeString(inventory, text);
        assertThat(cluster.ask(1, AdoptionLab.functionWithLocalLibrary())).isEmpty();
        assertThat(succeeds("adopt", inventory.toString(), "--dry-run"))
                .contains("pg-plain-2 lacks the library ./local")
                .doesNotContain("pg-plain-1 lacks");
        cluster.ask(1, "drop function autoinc");
        assertThat(succeeds("adopt", inventory.toString(), "--dry-run")).doesNotContain("lacks the library");
        assertThat(lab.files().nodes().resolve("pg-plain-1")).doesNotExist();
        var before = cluster.fingerprint(pair);

        writing(
                "adoption, plain, one synchronous standby",
                List.of(direct("adopting", 1)),
                () -> succeeds("adopt", inventory.toString(), "--timeout", "100s"));

        assertThat(cluster.fingerprint(pair)).containsExactlyInAnyOrderElementsOf(before);
        assertThat(cluster.ask(1, SLOTS)).isEqualTo("archiver pg_plain_2");
        Files.writeString(
                inventory,
                text.replace(
                        "      hosts:\n",
                        "      hosts:\n        %s: { pg_seq: 3, pg_role: replica }\n".formatted(lab.address(3))));
        succeeds("apply", inventory.toString(), "--timeout", "2m");
        var clone = lab.files().nodes().resolve("pg-plain-3/sockets");
        assertThat(lab.ask(3, clone, "select current_setting('wal_level'), current_setting('cluster_name')"))
                .isEqualTo("replica|pg-plain-3");
        assertThat(lab.matriarch("release", cluster.name(), "--to-patroni").output())
                .contains("was not adopted from Patroni");

        writing("release, plain", List.of(direct("releasing", 1)), () -> {
            assertThat(succeeds("release", cluster.name(), "--output", "json")).contains("\"completed\" : true");
            var released = cluster.ask(1, "select now()");
            lab.await(
                    "longer than a lease",
                    () -> cluster.ask(1, "select now() > '%s'::timestamptz + '12s'".formatted(released))
                            .equals("t"));
        });

        assertThat(cluster.fingerprint(pair)).containsExactlyInAnyOrderElementsOf(before);
        assertThat(cluster.ask(2, SLOTS)).doesNotContain("archiver");
        assertThat(succeeds("list")).doesNotContain("pg-plain");
        passed = true;
    }

    @Test
    void anAdoptionThatIsHalfDoneGoesBackToPatroniAndIsRepeated() throws Exception {
        cluster = new ForeignCluster(lab, "pg-half");
        cluster.startPatroni(host -> "node" + host, true, true);
        var inventory = writeInventory("--patroni", "http://%s:8008".formatted(lab.address(1)));
        var started = cluster.ask(1, "select pg_postmaster_start_time()");

        writing("aborted adoption", List.of(direct("aborting", 1)), () -> {
            succeeds("adopt", inventory.toString(), "--no-wait");
            awaitEvent("starting the agents of the standbys");
            // The primary's agent refuses to start while this file exists.
            lab.shell(1, "touch " + lab.files().nodes().resolve("pg-half-1/released"));
            awaitEvent("starting the agent of the primary");
            assertThat(lab.matriarch("switchover", cluster.name()).output()).contains("the adoption of pg-half");
            succeeds("release", cluster.name(), "--to-patroni", "--timeout", "100s");
        });
        lab.await(
                "Patroni's synchronous standby", () -> cluster.ask(1, STANDBYS).matches("node2 a?sync, node3 a?sync"));

        writingThroughBalancer(
                "adoption, synchronous, foreign names",
                () -> succeeds("adopt", inventory.toString(), "--timeout", "100s"));

        assertThat(cluster.ask(1, "select pg_postmaster_start_time()")).isEqualTo(started);
        assertThat(cluster.ask(1, STANDBYS)).isEqualTo("pg-half-2@2 quorum, pg-half-3@2 quorum");
        succeeds("release", cluster.name());
        passed = true;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAdoptionThatLosesItsPrimaryPromotesAStandbyAndTakesOverThatHostLater(boolean synchronous) throws Exception {
        cluster = new ForeignCluster(lab, synchronous ? "pg-lost-sync" : "pg-lost");
        cluster.startPatroni(host -> "node" + host, true, synchronous);
        succeeds(
                "adopt",
                writeInventory("--patroni", "http://%s:8008".formatted(lab.address(1)))
                        .toString(),
                "--no-wait");
        cluster.ask(1, "insert into writes values ('before')");
        awaitEvent("starting the agents of the standbys");

        lab.crash(1);
        lab.await("a forced exit", () -> succeeds("operations", cluster.name()).contains("--force"));
        assertThat(lab.matriarch("abort", cluster.name()).output())
                .contains("cannot be aborted", "these hosts are off: " + cluster.name() + "-1");
        succeeds("abort", cluster.name(), "--force");
        awaitEvent("adoption completed");

        assertThat(cluster.ask(cluster.awaitPrimary(1), "select count(*) from writes"))
                .isEqualTo("1");
        lab.boot(1);
        assertThat(cluster.awaitPrimary(2)).isNotEqualTo(1);
        HOSTS.forEach(host -> assertThat(cluster.ask(host, SLOTS)).doesNotContain("node"));
        succeeds("release", cluster.name());
        passed = true;
    }

    @Test
    void anAdoptionGoesOnWithoutAStandbyAndAForcedReleaseWithoutThePrimary() throws Exception {
        cluster = new ForeignCluster(lab, "pg-gone");
        cluster.startPatroni(host -> "node" + host, false, false);
        succeeds(
                "adopt",
                writeInventory("--patroni", "http://%s:8008".formatted(lab.address(1)))
                        .toString(),
                "--no-wait");
        awaitEvent("starting the agents of the standbys");
        lab.crash(3);
        awaitEvent("adoption completed");
        lab.boot(3);
        assertThat(cluster.awaitPrimary(2)).isEqualTo(1);

        succeeds("release", cluster.name(), "--to-patroni", "--no-wait");
        awaitEvent("restoring Patroni's configuration files");
        lab.crash(1);
        lab.await(
                "a forced exit",
                () -> succeeds("operations", cluster.name()).contains("Patroni then promotes a standby"));
        succeeds("abort", cluster.name(), "--force");

        assertThat(cluster.awaitPrimary(1)).isNotEqualTo(1);
        lab.boot(1);
        passed = true;
    }

    private void failOverAndRejoin() throws InterruptedException {
        lab.crash(1);
        lab.await("a failover", () -> cluster.isPrimary(2) || cluster.isPrimary(3));
        writingThroughBalancer("rejoin", () -> {
            lab.boot(1);
            cluster.awaitPrimary(2);
            awaitEvent(cluster.name() + "-1 joined");
        });
    }

    private void releaseAndLetPatroniFailOver(String firstMember, Work release) throws InterruptedException {
        var primary = cluster.primary();
        var starts = HOSTS.stream()
                .map(host -> cluster.ask(host, "select pg_postmaster_start_time()"))
                .toList();

        writingThroughBalancer("release to Patroni", release);

        assertThat(HOSTS.stream().map(host -> cluster.ask(host, "select pg_postmaster_start_time()")))
                .isEqualTo(starts);
        assertThat(cluster.ask(primary, STANDBYS)).contains(firstMember + " ").doesNotContain("@");
        writingThroughBalancer(
                "under Patroni",
                () -> lab.await(
                        "a synchronous standby, where one is needed",
                        () -> cluster.ask(primary, "show synchronous_standby_names")
                                .matches("|\"?pg-sync-\\d\"?")));
        assertThat(cluster.ask(primary, SLOTS)).contains("archiver");
        lab.crash(primary);
        assertThat(cluster.awaitPrimary(1)).isNotEqualTo(primary);
        writingThroughBalancer("after Patroni's failover", () -> {});
        lab.boot(primary);
    }

    private Path writeInventory(String... source) {
        var file = lab.files().root().resolve(cluster.name() + ".yml");
        var arguments = new ArrayList<>(List.of("adopt", "--out", file.toString()));
        arguments.addAll(List.of(source));
        succeeds(arguments.toArray(String[]::new));
        System.out.println(AdoptionLab.read(file));
        return file;
    }

    private Pgbench direct(String name, int host) {
        return new Pgbench(lab, cluster.name() + "-" + name, lab.address(host), 5432, false);
    }

    /** With a client that keeps its session, and one that connects for each transaction. */
    private void writingThroughBalancer(String what, Work work) throws InterruptedException {
        var login =
                "PGPASSWORD=app-secret psql -XAt -h %s -p %d -U app postgres -c 'select pg_is_in_recovery()' 2>&1 || true"
                        .formatted(lab.balancer(), BALANCER_PORT);
        lab.await("HAProxy", () -> lab.shell(2, login).equals("f"));
        var name = cluster.name() + "-" + what.replaceAll("\\W+", "-");
        writing(
                what,
                List.of(
                        new Pgbench(lab, name, lab.balancer(), BALANCER_PORT, false),
                        new Pgbench(lab, name + "-connecting", lab.balancer(), BALANCER_PORT, true)),
                work);
    }

    /** No write may fail or get lost. Prints the first client's longest gap. */
    private void writing(String what, List<Pgbench> clients, Work work) throws InterruptedException {
        awaitWrites(clients);
        work.run();
        awaitWrites(clients);
        for (var client : clients) {
            var result = client.stop();
            assertThat(result.failed()).as(result.output()).isFalse();
            assertThat(rows(client)).isGreaterThanOrEqualTo(result.commits());

            if (client.equals(clients.getFirst())) {
                System.out.printf(
                        "GAP %s: %d ms at most, until %s, in %d commits%n",
                        what, result.longestGap().toMillis(), result.gapEnd(), result.commits());
            }
        }
    }

    private void awaitWrites(List<Pgbench> clients) throws InterruptedException {
        for (var client : clients) {
            var before = rows(client);
            lab.await("writes of " + client.name(), () -> rows(client) > before + 2);
        }
    }

    private int rows(Pgbench client) {
        return Integer.parseInt(cluster.ask(
                cluster.primary(), "select count(*) from writes where client = '%s'".formatted(client.name())));
    }

    private void awaitEvent(String text) throws InterruptedException {
        lab.await(text, () -> lab.log().contains(cluster.name() + ": " + text));
    }

    private String etc(int host, String file) {
        return AdoptionLab.read(cluster.etc(host).resolve(file));
    }

    private String succeeds(String... arguments) {
        var run = lab.matriarch(arguments);
        assertThat(run.exitCode()).as(run.output()).isZero();
        return run.output();
    }
}
