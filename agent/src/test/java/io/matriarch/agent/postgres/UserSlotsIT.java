package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.server.LocalServers.Animal;
import io.matriarch.agent.slot.SlotCopies;
import io.matriarch.agent.slot.SlotLedger;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.report.SlotReport;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real consumers across switchovers, crashes and rewinds. Where an agent would restart a standby, the test does. */
class UserSlotsIT {

    private static final List<String> SLOTS = List.of("changes", "subscriber", "wal");

    private final List<Process> consumers = new ArrayList<>();

    @AfterEach
    void end() {
        consumers.forEach(Process::destroyForcibly);
    }

    @Test
    void consumersGoOnWithoutAGapOverFiveChangesOfPrimary(@TempDir Path out) throws IOException {
        try (var herd = LocalServers.streaming(2);
                var other = LocalServers.streaming(1)) {
            var first = herd.member(1);
            var hosts = "host=%s,%s port=%d user=replicator target_session_attrs=read-write"
                    .formatted(
                            first.settings().address(),
                            herd.member(2).settings().address(),
                            first.settings().cluster().port());
            first.execute(
                    "CREATE TABLE t (i int PRIMARY KEY)",
                    "GRANT SELECT ON t TO replicator",
                    "CREATE PUBLICATION everything FOR TABLE t",
                    "SELECT pg_create_logical_replication_slot('changes', 'test_decoding')",
                    "SELECT pg_create_physical_replication_slot('wal', true)");
            var subscriber = other.member(1);
            subscriber.execute(
                    "CREATE TABLE t (i int PRIMARY KEY)",
                    "CREATE SUBSCRIPTION subscriber CONNECTION %s PUBLICATION everything"
                            .formatted(Quoting.literal(hosts + " dbname=postgres password="
                                    + Quoting.connectionValue(LocalServers.REPLICATION_PASSWORD.value()))));
            var changes = out.resolve("changes");
            var wal = Files.createDirectory(out.resolve("wal"));
            consume(
                    out,
                    "pg_recvlogical",
                    "-d",
                    hosts + " dbname=postgres",
                    "-S",
                    "changes",
                    "--start",
                    "-F",
                    "1",
                    "-s",
                    "1",
                    "-f",
                    changes.toString());
            consume(out, "pg_receivewal", "-d", hosts, "-S", "wal", "--synchronous", "-D", wal.toString());

            var leader = 1;
            for (var round = 1; round <= 6; round++) {
                var primary = herd.member(leader);
                primary.execute("INSERT INTO t VALUES (%d)".formatted(2 * round - 1));
                var segment = primary.query("SELECT pg_walfile_name(pg_switch_wal())");
                var all = IntStream.range(1, 2 * round).boxed().toList();
                Eventually.asserting(LocalServers.LIMIT, () -> {
                    assertThat(changes)
                            .content()
                            .contains(all.stream()
                                    .map(i -> "i[integer]:" + i + "\n")
                                    .toList());
                    assertThat(subscriber.query("SELECT count(*) FROM t")).isEqualTo(String.valueOf(all.size()));
                    assertThat(wal.resolve(segment)).exists();
                });
                if (round < 6) {
                    awaitCopies(primary, herd.member(3 - leader), SLOTS);
                    // Written just before, so that consumers may get it from either.
                    primary.execute("INSERT INTO t VALUES (%d)".formatted(2 * round));
                    changePrimary(herd, leader, round % 2 == 0, SlotReport.of(SLOTS));
                    leader = 3 - leader;
                }
            }
            try (var segments = Files.list(wal)) {
                var numbers = segments.map(file -> file.getFileName().toString())
                        .filter(name -> name.length() == 24)
                        .map(name -> Long.parseLong(name.substring(16), 16))
                        .sorted()
                        .toList();
                assertThat(numbers)
                        .isEqualTo(LongStream.rangeClosed(numbers.getFirst(), numbers.getLast())
                                .boxed()
                                .toList());
            }

            var primary = herd.member(leader);
            var standby = herd.member(3 - leader);
            awaitCopies(primary, standby, SLOTS);
            standby.execute("SELECT pg_create_physical_replication_slot('own', true)");
            end();
            subscriber.execute("DROP SUBSCRIPTION subscriber");
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> primary.execute(
                            "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name IN ('changes', 'wal')"));
            Eventually.asserting(LocalServers.LIMIT, () -> {
                assertThat(standby.report().userSlots().warnings())
                        .singleElement()
                        .asString()
                        .contains("own is only on this standby");
                assertThat(
                                standby.query(
                                        "SELECT string_agg(slot_name, ' ') FROM pg_replication_slots WHERE restart_lsn IS NOT NULL"))
                        .isEqualTo("own");
                assertThat(primary.query("SELECT count(catalog_xmin) FROM pg_replication_slots"))
                        .isEqualTo("0");
            });
        }
    }

    @Test
    void anUpgradeRestartsNoStandbyAndASlotThatIsLostIsNamed() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            var primary = herd.member(1);
            herd.member(2).server().close();
            primary.execute("SELECT pg_create_logical_replication_slot('changes', 'test_decoding')");
            Files.delete(herd.member(2).home().directory().resolve("slots"));
            try (var upgraded = herd.member(2).afterAgentRestart()) {
                Eventually.asserting(
                        LocalServers.LIMIT,
                        () -> assertThat(upgraded.observe(LocalServers.LOOK)
                                        .userSlots()
                                        .sentences())
                                .singleElement()
                                .asString()
                                .contains(SlotReport.NOT_READY, "at the next restart"));
                var slots = upgraded.observe(LocalServers.LOOK).userSlots();
                assertThat(slots.wantsRestart()).isFalse();
                assertThat(slots.lacking(primary.report().userSlots()))
                        .singleElement()
                        .asString()
                        .contains("changes");

                LocalServers.assertDone(primary.server().kill());
                LocalServers.assertDone(upgraded.promote(LocalServers.LIMIT));
                assertThat(upgraded.observe(LocalServers.LOOK).userSlots().warnings())
                        .singleElement()
                        .asString()
                        .contains("changes was lost");
                assertThat(herd.member(2)
                                .query("SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'changes'"))
                        .isEqualTo("0");
            }
        }
    }

    @Test
    void aCopyIsDroppedOnlyOnTheWordOfTheOtherSitesPrimary() throws IOException {
        try (var herd = LocalServers.streaming(3)) {
            var primary = herd.member(1);
            herd.member(3).server().close();
            primary.execute("SELECT pg_create_physical_replication_slot('consumer', true)");
            var copies = "SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'consumer'";
            Eventually.asserting(LocalServers.LIMIT, () -> {
                herd.member(2).report();
                assertThat(herd.member(2).query(copies)).isEqualTo("1");
            });
            var standby = herd.declare(
                    2,
                    Map.of(
                            "pg_site_peer",
                            "pg-east",
                            "pg_site_hosts",
                            primary.settings().address().value()));

            followAsOtherSite(standby, herd.member(3));
            assertThat(standby.query(copies)).isEqualTo("1");

            primary.execute("SELECT pg_drop_replication_slot('consumer')");
            followAsOtherSite(standby, primary);
            assertThat(standby.query(copies)).isEqualTo("0");
        }
    }

    private static void followAsOtherSite(Animal standby, Animal source) throws IOException {
        var upstream = new PostgresServer.Upstream(
                "upstream",
                source.settings().address(),
                source.settings().cluster().port());
        var ledger =
                new SlotLedger(standby.home().directory().resolve("slots"), new ServerFiles(LocalServers.account()));
        try (var copies = new SlotCopies(standby.home(), standby.settings(), upstream, ledger, Ticker.system())) {
            assertThat(copies.round(true)).isPresent();
        }
    }

    private static void awaitCopies(Animal primary, Animal standby, List<String> names) {
        Eventually.asserting(LocalServers.LIMIT, () -> {
            var slots = standby.report().userSlots();
            if (slots.wantsRestart()) {
                LocalServers.assertDone(standby.server().stop(LocalServers.LIMIT));
                LocalServers.assertDone(standby.server().startStandby(primary.asUpstream()));
            }
            assertThat(slots.ready()).as("%s", slots).isEqualTo(names);
            assertThat(primary.report().userSlots().ready()).isEqualTo(names);
        });
    }

    @Test
    void slotsThatPostgresSynchronizesFollowEveryChangeOfPrimary() {
        assumeTrue(!LocalServers.PROGRAMS.isEmpty() && programs().major() >= 17, "takes minutes: ./dev matrix 17");
        var settings = ClusterSettings.defaults()
                .withParameters(new TreeMap<>(
                        Map.of("sync_replication_slots", "on", "synchronized_standby_slots", "pg_herd_1, pg_herd_2")));
        try (var herd = LocalServers.of(2, "", settings, new TreeMap<>())) {
            herd.bootstrap(1);
            herd.join(2, 1);
            herd.member(1)
                    .execute(
                            "CREATE TABLE t (i int)",
                            "SELECT pg_create_logical_replication_slot('reader', 'test_decoding', false, false, true)");
            var leader = 1;
            awaitSynchronized(herd.member(1), herd.member(2));
            for (var crash : List.of(false, false, true, false)) {
                herd.member(leader).execute("INSERT INTO t VALUES (%d)".formatted(leader));
                var warning =
                        "consumers of failover slots wait for pg_herd_%d: in synchronized_standby_slots, but missing or inactive"
                                .formatted(leader);
                changePrimary(
                        herd,
                        leader,
                        crash,
                        new SlotReport(List.of("reader"), new TreeMap<>(), List.of(warning), false));
                assertThat(changes(herd.member(3 - leader))).contains("i[integer]:" + leader);
                leader = 3 - leader;
                awaitSynchronized(herd.member(leader), herd.member(3 - leader));
            }
        }
    }

    private static String changes(Animal primary) {
        primary.execute("SELECT pg_log_standby_snapshot(), txid_current()");
        return primary.query("SELECT string_agg(data, ' ') FROM pg_logical_slot_get_changes('reader', null, null)");
    }

    private static void awaitSynchronized(Animal primary, Animal standby) {
        var position = primary.query("SELECT pg_current_wal_lsn()");
        Eventually.asserting(Duration.ofSeconds(90), () -> {
            changes(primary);
            assertThat(standby.report().userSlots()).isEqualTo(SlotReport.of(List.of("reader")));
            assertThat(standby.query("SELECT confirmed_flush_lsn > '%s' FROM pg_replication_slots WHERE synced"
                            .formatted(position)))
                    .isEqualTo("t");
        });
        assertThat(primary.report().userSlots().warnings()).isEmpty();
    }

    private static void changePrimary(LocalServers herd, int leader, boolean crash, SlotReport expected) {
        var old = herd.member(leader);
        var next = herd.member(3 - leader);
        if (crash) {
            herd.awaitStreaming(3 - leader, leader);
            LocalServers.assertDone(old.server().kill());
            LocalServers.assertDone(next.server().detach());
            diverge(old);
        } else {
            LocalServers.assertDone(old.server()
                    .stop(LocalServers.LIMIT, Optional.of(next.settings().instance())));
        }
        LocalServers.assertDone(next.server().promote(LocalServers.LIMIT));
        LocalServers.assertDone(next.server().converge());
        LocalServers.assertDone(next.server().checkpoint(false));
        assertThat(next.report().userSlots()).isEqualTo(expected);
        assertThat(old.server().compareWith(next.asUpstream()))
                .isInstanceOf(crash ? Fit.Diverged.class : Fit.CanStream.class);
        LocalServers.assertDone(old.server().rewindTo(next.asUpstream()));
        LocalServers.assertDone(old.server().startStandby(next.asUpstream()));
        herd.awaitStreaming(leader, 3 - leader);
        LocalServers.assertDone(old.server().converge());
    }

    /** Crash recovery writes a checkpoint that neither the standby nor a consumer gets, which makes a rewind necessary. */
    private static void diverge(Animal stopped) {
        var words = List.of(
                programs().of("postgres").toString(),
                "--single",
                "-D",
                stopped.home().data().toString(),
                "postgres");
        assertThat(new ProgramRunner(LocalServers.account(), stopped.home().directory()).run(words, LocalServers.LIMIT))
                .isInstanceOfSatisfying(
                        ProgramRunner.Result.Exited.class,
                        exited -> assertThat(exited.code()).as(exited.errors()).isZero());
    }

    private static Programs programs() {
        return ((Programs.Search.Found) Programs.find(LocalServers.PROGRAMS, Optional.empty())).programs();
    }

    private void consume(Path out, String program, String... arguments) throws IOException {

        var command = new ArrayList<>(List.of(programs().of(program).toString()));
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(out.resolve(program + ".log").toFile());
        builder.environment().put("PGPASSWORD", LocalServers.REPLICATION_PASSWORD.value());
        consumers.add(builder.start());
    }
}
