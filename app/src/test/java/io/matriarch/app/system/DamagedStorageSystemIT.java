package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.drain.DrainOrder;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** A cluster in quorum mode loses no acknowledged row to a disk that damages or loses WAL. Needs root. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DamagedStorageSystemIT {
    private final OperatedLab site;
    private LabHost primary;
    private LabHost first;
    private LabHost second;
    private long since;
    private int rows;

    /** A place in a WAL segment. */
    private record Spot(String file, long offset) {}

    DamagedStorageSystemIT() throws Exception {
        site = new OperatedLab(
                new LabNetwork("mxds", "10.97.61"),
                ClusterSettings.defaults().withRtoAndRpo(Duration.ofSeconds(30), 0));
        primary = site.primary();
        first = site.standbys().getFirst();
        second = site.standbys().getLast();
        ask(primary, "create table kept (n int)");
    }

    @BeforeEach
    void findRoles() throws InterruptedException {
        site.awaitHealth();
        primary = site.primary();
        first = site.standbys().getFirst();
        second = site.standbys().getLast();
        site.await(
                "both standbys to be synchronous",
                () -> primary.ask("select count(*) from pg_stat_replication where sync_state = 'quorum'")
                                .equals(Optional.of("2"))
                        && site.lab
                                .etcd()
                                .holder(site.lab.settings().namespace() + site.cluster + "/sync")
                                .contains("\"former\":[]"));
        // The order of an earlier switchover would resume a replay that this test pauses.
        site.lab.time().sleep(DrainOrder.VALID_FOR);
        leaveEarlierDamageBehind();
        since = site.mark();
    }

    @AfterEach
    void everyMemberHasEveryRow() throws Exception {
        site.succeed("events", site.cluster);
        site.awaitHealth();
        for (var host : site.lab.hosts()) {
            site.await("all rows on " + host, () -> hasAllRows(host));
        }
        assertThat(site.lab.api().verify().holds()).isTrue();
    }

    @AfterAll
    void close() {
        site.close();
    }

    @Test
    void aSwitchoverFindsDamageBehindAPausedReplayWhileThePrimaryRuns() throws Exception {
        var started = OperatedLab.startTime(primary);
        ask(first, "select pg_wal_replay_pause()");
        damage(first, insert(first, second));

        var ran = site.matriarch("switchover", site.cluster, "--candidate", first.toString());

        site.await("the repair", () -> hasAllRows(first));
        if (ran.exitCode() == 0) {
            assertThat(site.primary()).as("the repair came before the abort").isEqualTo(first);
        } else {
            assertThat(ran.err()).contains(first + " no longer streams");
            assertThat(OperatedLab.startTime(primary)).isEqualTo(started);
        }
    }

    @Test
    void aSwitchoverRepairsItsCandidate() throws Exception {
        var ran = switchOverBeforeTheCandidateReadsDamageOn(first);

        assertThat(ran.exitCode()).as(ran.toString()).isZero();
        assertThat(site.primary()).isEqualTo(first);
    }

    @Test
    void aSwitchoverIsAbortedIfOnlyThePrimaryCanReadTheWal() throws Exception {
        var ran = switchOverBeforeTheCandidateReadsDamageOn(first, second);

        assertThat(ran.exitCode()).isNotZero();
        assertThat(site.events(since, "switchover-abandoned").getFirst().toString())
                .contains("cannot replay", "PostgreSQL: ");
    }

    @Test
    void agentsAloneRepairTheCandidateOfAFailover() throws Exception {
        site.lab.orchestrator().kill();
        ask(first, "select pg_wal_replay_pause()");
        ask(second, "select pg_wal_replay_pause()");
        damage(first, insert(first, second));
        damage(second, insert(first, second));
        assertThat(List.of(first, second))
                .allMatch(host -> ask(host, "select pg_is_wal_replay_paused()").equals("t"));
        powerOff(primary);

        site.await(
                "a new primary with all rows",
                () -> Stream.of(first, second).anyMatch(host -> isPrimary(host) && hasAllRows(host)));

        powerOn(primary);
        site.lab.orchestrator().start();
        site.await("the orchestrator", site.lab.api()::isReady);
    }

    @Test
    void waitsForThePrimaryIfNoStandbyCanReadACommit() throws Exception {
        ask(first, "select pg_wal_replay_pause()");
        ask(second, "select pg_wal_replay_pause()");
        var spot = insert(first, second);
        damage(first, spot);
        damage(second, spot);
        powerOff(primary);

        site.await(
                "a refusal",
                () -> site.events(since, "failover-refused").toString().contains("no reachable standby can read"));
        assertThat(List.of(first, second)).noneMatch(DamagedStorageSystemIT::isPrimary);
        assertThat(site.succeed("list", site.cluster)).contains("damaged storage");

        powerOn(primary);
    }

    @Test
    void aPrimaryWithDamagedWalIsNotRestartedButReplacedAndCloned() throws Exception {
        site.lab.api().pause();
        damage(primary, insert(first, second));
        primary.killPostmaster();

        site.await(
                "the damage",
                () -> site.events(since, "instance-health-changed").toString().contains("readable only up to"));
        assertThat(isPrimary(primary)).isFalse();
        site.lab.api().resume();

        site.await(
                "the clone",
                () -> site.events(since, "instance-rebuild-started").toString().contains("its WAL is damaged"));
    }

    @Test
    void standbysKeepTheirDataIfThePrimaryComesBackWithLess() throws Exception {
        site.lab.api().pause();
        var spot = insert(first, second);
        site.lab.hosts().forEach(DamagedStorageSystemIT::powerOff);
        try (var file =
                FileChannel.open(home(primary).resolve("data/pg_wal").resolve(spot.file()), StandardOpenOption.WRITE)) {
            file.truncate(spot.offset());
        }
        Files.delete(home(primary).resolve("wal-position"));
        powerOn(primary);
        site.await("the primary", () -> isPrimary(primary));
        powerOn(first);
        powerOn(second);

        site.await(
                "both refusals",
                () -> site.events(since, "instance-rebuild-refused").size() == 2
                        && hasAllRows(first)
                        && hasAllRows(second));
        assertThat(site.succeed("list", site.cluster)).contains("keeps its data");
        assertThat(site.succeed("explain", site.cluster)).contains("which no decision gave up");
        assertThat(site.run(
                                List.of("curl", "-sH", "Authorization: Bearer live-laboratory"),
                                site.lab.api().base().resolve("/metrics").toString())
                        .out())
                .contains("matriarch_instance_keeps_data{cls=\"%s\",ins=\"%s\"} 1".formatted(site.cluster, first));

        site.lab.api().resume();
        site.succeed("failover", site.cluster, "--force");
    }

    @Test
    void aStandbyThatCannotRecoverIsClonedWithPostgresErrorAsTheReason() throws Exception {
        insert(first, second);
        first.crash();
        Files.write(home(first).resolve("data/pg_logical/replorigin_checkpoint"), new byte[] {1, 2, 3, 4, 5, 6, 7, 8});
        first.boot();

        site.await(
                "the clone",
                () -> !site.events(since, "instance-rebuild-started").isEmpty());

        assertThat(site.events(since, "instance-rebuild-started").toString())
                .contains("replication checkpoint has wrong magic");
    }

    /** A standby that crashes reads all WAL since its last restartpoint again, also what an earlier test has damaged. */
    private void leaveEarlierDamageBehind() throws InterruptedException {
        ask(primary, "checkpoint");
        var end = ask(primary, "select pg_current_wal_flush_lsn()");
        for (var standby : List.of(first, second)) {
            site.await(
                    "the checkpoint on " + standby,
                    () -> ask(standby, "select pg_last_wal_replay_lsn() >= '" + end + "'")
                            .equals("t"));
            ask(standby, "checkpoint");
        }
    }

    /** A paused replay would be resumed before the primary stops, so the candidate's startup process is frozen until then. */
    private OperatedLab.Ran switchOverBeforeTheCandidateReadsDamageOn(LabHost... damaged) throws Exception {
        var startup = ask(first, "select pid from pg_stat_activity where backend_type = 'startup'");
        var switchover =
                new FutureTask<>(() -> site.matriarch("switchover", site.cluster, "--candidate", first.toString()));
        // Frozen while it waits for WAL, it would seem stuck at the damage, and its agent would repair that at once.
        ask(first, "select pg_wal_replay_pause()");
        site.await(
                "the pause",
                () -> ask(first, "select wait_event from pg_stat_activity where pid = " + startup)
                        .equals("RecoveryPause"));
        Programs.output(List.of("kill", "-STOP", startup));
        try {
            ask(first, "select pg_wal_replay_resume()");
            var spot = insert(first, second);
            for (var host : damaged) {
                if (!host.equals(first)) {
                    site.await("replay on " + host, () -> hasAllRows(host));
                }
                damage(host, spot);
            }
            Thread.startVirtualThread(switchover);
            site.await(
                    "the stop of the primary",
                    () -> !site.events(since, "switchover-leader-stopped").isEmpty());
        } finally {
            Programs.output(List.of("kill", "-CONT", startup));
        }
        return switchover.get();
    }

    /** Commits 1,000 rows that these standbys receive, and returns a place in the middle of their WAL. */
    private Spot insert(LabHost... standbys) throws InterruptedException {
        ask(primary, "insert into kept select generate_series(1, 1000)");
        rows += 1_000;
        var end = ask(primary, "select pg_current_wal_flush_lsn()");
        for (var standby : standbys) {
            site.await(
                    "WAL on " + standby,
                    () -> ask(standby, "select pg_last_wal_receive_lsn() >= '" + end + "'")
                            .equals("t"));
        }
        var place = ask(primary, "select * from pg_walfile_name_offset('" + end + "'::pg_lsn - 30000)")
                .split("\\|", -1);
        return new Spot(place[0], Long.parseLong(place[1]));
    }

    private void damage(LabHost host, Spot spot) throws IOException {
        try (var file =
                FileChannel.open(home(host).resolve("data/pg_wal").resolve(spot.file()), StandardOpenOption.WRITE)) {
            file.write(StandardCharsets.US_ASCII.encode("0123456789abcdef"), spot.offset());
        }
    }

    private static Path home(LabHost host) {
        return OperatedLab.FILES.inventory().resolveSibling("nodes").resolve(host.toString());
    }

    private boolean hasAllRows(LabHost host) {
        return host.ask("select count(*) from kept").equals(Optional.of(Integer.toString(rows)));
    }

    private static boolean isPrimary(LabHost host) {
        return host.ask("select pg_is_in_recovery()").equals(Optional.of("f"));
    }

    private static String ask(LabHost host, String sql) {
        return host.ask(sql).orElseThrow();
    }

    private static void powerOff(LabHost host) {
        host.cut(true);
        host.crash();
    }

    private static void powerOn(LabHost host) {
        host.cut(false);
        host.boot();
    }
}
