package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.Signal;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DatabaseSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class StreamingIT {

    @Test
    void aCloneStreamsAndItsLeaderConfirmsIt() {
        try (var herd = LocalServers.streaming(2)) {
            var standby = herd.member(2).report();
            assertThat(standby.role()).contains(ServerRole.STANDBY);
            assertThat(standby.upstream().orElseThrow().address())
                    .contains(herd.member(1).settings().address());
            assertThat(standby.upstream().orElseThrow().silence().orElseThrow()).isLessThan(Duration.ofSeconds(10));
            assertThat(herd.member(1).report().standbys())
                    .anyMatch(link -> link.applicationName().equals("pg-herd-2")
                            && link.state().equals("streaming"));
            assertThat(herd.member(1).query("SELECT string_agg(slot_name, ',') FROM pg_replication_slots WHERE active"))
                    .isEqualTo("pg_herd_2");
        }
    }

    @Test
    void aStandbySaysThatItsReplayIsPausedAndWhereItsLeaderIs() {
        try (var herd = LocalServers.streaming(2)) {
            assertThat(herd.member(1).report().replay()).isEmpty();
            assertThat(herd.member(2).report().isReplayPaused()).isFalse();
            herd.member(2).execute("SELECT pg_wal_replay_pause()");
            herd.member(1).execute("CREATE TABLE t AS SELECT generate_series(1, 1000)");
            var end = herd.member(1).report().position().orElseThrow();
            Eventually.asserting(LocalServers.LIMIT, () -> {
                var report = herd.member(2).report();
                assertThat(report.isReplayPaused()).isTrue();
                // Its leader has to say something first.
                assertThat(report.replay().flatMap(PostgresReport.Replay::upstreamEnd))
                        .hasValueSatisfying(told -> assertThat(told).isGreaterThanOrEqualTo(end));
                assertThat(report.replayed())
                        .hasValueSatisfying(replayed -> assertThat(replayed).isLessThan(end));
            });
            herd.member(2).execute("SELECT pg_wal_replay_resume()");
            herd.awaitStreaming(2, 1);
            assertThat(herd.member(2).report().isReplayPaused()).isFalse();
        }
    }

    @Test
    void aStandbyIsPromotedInAMomentAndTheOtherFollows() {
        try (var herd = LocalServers.streaming(3)) {
            herd.member(1).execute("CREATE TABLE t (a int)", "INSERT INTO t VALUES (1)");
            herd.awaitStreaming(2, 1);
            // A promotion that waited for the next attempt to reach the primary would never end.
            herd.member(2).execute("ALTER SYSTEM SET wal_retrieve_retry_interval = '1h'", "SELECT pg_reload_conf()");
            Eventually.within(
                    LocalServers.LIMIT,
                    () -> herd.member(2)
                            .query("SHOW wal_retrieve_retry_interval")
                            .equals("1h"));
            LocalServers.assertDone(herd.member(1).server().kill());

            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            herd.member(2).execute("INSERT INTO t VALUES (2)");
            assertThat(herd.member(2).log())
                    .as("clients wait for no checkpoint")
                    .doesNotContain("end-of-recovery");
            assertThat(herd.member(2).report().timeline().orElseThrow().value()).isEqualTo(2);

            LocalServers.assertDone(herd.member(2).server().converge());
            LocalServers.assertDone(herd.member(2).server().checkpoint());
            assertThat(herd.member(3).server().compareWith(herd.member(2).asUpstream()))
                    .isEqualTo(new Fit.CanStream());
            LocalServers.assertDone(
                    herd.member(3).server().follow(herd.member(2).asUpstream()));
            herd.awaitStreaming(3, 2);
            assertThat(herd.member(3).query("SELECT count(*) FROM t")).isEqualTo("2");

            // Only while clients may wait for it.
            assertThat(herd.member(3).query("SHOW wal_init_zero")).isEqualTo("off");
            LocalServers.assertDone(herd.member(3).server().converge());
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(herd.member(3).query("SHOW wal_init_zero")).isEqualTo("on"));
        }
    }

    @Test
    void aStandbyTakesNothingFromALastLeaderThatIsAStandbyByNow() {
        try (var herd = LocalServers.streaming(3)) {
            var last = herd.member(2).asUpstream().asPrimary();
            LocalServers.assertDone(herd.member(3).server().follow(last));
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(herd.member(3).log()).contains("server is in hot standby mode"));
            // Each try logs in before it learns that, and has a sender for a moment.
            assertThat(herd.member(2).query("SELECT count(*) FROM pg_stat_replication WHERE state <> 'startup'"))
                    .isEqualTo("0");

            LocalServers.assertDone(herd.member(1).server().kill());
            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            LocalServers.assertDone(herd.member(2).server().converge());
            herd.awaitStreaming(3, 2);
        }
    }

    @Test
    void noReaderHoldsUpAPromotion() throws SQLException {
        try (var herd = LocalServers.streaming(2)) {
            herd.member(1).execute("CREATE TABLE t (a int)", "INSERT INTO t VALUES (1)");
            herd.awaitStreaming(2, 1);
            var standby = herd.member(2);
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(standby.query("SELECT to_regclass('t') IS NOT NULL"))
                            .isEqualTo("t"));
            try (var reader = standby.connect("postgres", "postgres", LocalServers.SUPERUSER_PASSWORD.value());
                    var statement = reader.createStatement()) {
                reader.setAutoCommit(false);
                statement.execute("SELECT * FROM t");
                herd.member(1).execute("ALTER TABLE t ADD b int", "INSERT INTO t VALUES (2, 2)");
                Eventually.asserting(
                        LocalServers.LIMIT,
                        () -> assertThat(standby.query("SELECT count(*) FROM pg_locks WHERE NOT granted"))
                                .isEqualTo("1"));
                LocalServers.assertDone(herd.member(1).server().kill());

                LocalServers.assertDone(standby.server().promote(Duration.ofSeconds(5)));
                assertThat(standby.query("SELECT count(*) FROM t")).isEqualTo("2");
            }
        }
    }

    @Test
    void afterACleanSwitchoverTheOldLeaderStreamsAsItIs() {
        try (var herd = LocalServers.streaming(2)) {
            herd.member(1).execute("CREATE TABLE t AS SELECT generate_series(1, 1000) a");
            LocalServers.assertDone(herd.member(1).server().stop(Duration.ofSeconds(20)));
            assertThat(herd.member(1).report().state()).isEqualTo(ServerState.STOPPED);
            var end = herd.member(1).server().endOfWal().orElseThrow();
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(herd.member(2).report().position().orElseThrow())
                            .isEqualTo(end));

            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            LocalServers.assertDone(herd.member(2).server().converge());
            LocalServers.assertDone(herd.member(2).server().checkpoint());
            herd.member(2).execute("INSERT INTO t VALUES (0)");

            assertThat(herd.member(1).server().compareWith(herd.member(2).asUpstream()))
                    .isEqualTo(new Fit.CanStream());
            LocalServers.assertDone(
                    herd.member(1).server().startStandby(herd.member(2).asUpstream()));
            herd.awaitStreaming(1, 2);
            assertThat(herd.member(1).query("SELECT count(*) FROM t")).isEqualTo("1001");
        }
    }

    @Test
    void membersCloneStreamAndRewindAsTheDeclaredRole() {
        var role = new RoleName("copy.cat-1");
        var settings = ClusterSettings.defaults().withInterior(DatabaseSettings.NONE.withReplicationRole(role));
        try (var herd = LocalServers.of(2, "", settings, new TreeMap<>())) {
            herd.bootstrap(1);
            herd.join(2, 1);
            herd.awaitStreaming(2, 1);
            assertThat(herd.member(1).query("SELECT usename FROM pg_stat_replication"))
                    .isEqualTo(role.value());
            assertThat(herd.member(1).query("SELECT string_agg(rolname, ',') FROM pg_roles WHERE rolreplication"))
                    .contains(role.value())
                    .doesNotContain("replicator");

            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            LocalServers.assertDone(herd.member(2).server().converge());
            LocalServers.assertDone(herd.member(2).server().checkpoint());
            herd.member(1).execute("CREATE TABLE diverged ()");
            LocalServers.assertDone(herd.member(1).server().kill());
            LocalServers.assertDone(
                    herd.member(1).server().rewindTo(herd.member(2).asUpstream()));
            LocalServers.assertDone(
                    herd.member(1).server().startStandby(herd.member(2).asUpstream()));
            herd.awaitStreaming(1, 2);
        }
    }

    @Test
    void aStandbyPastTheForkStreamsButHasReplayedMoreThanItsUpstreamOffers() {
        try (var herd = LocalServers.streaming(3)) {
            var standby = herd.member(3);
            var promoted = herd.member(2);
            herd.member(1).execute("CREATE TABLE t AS SELECT generate_series(1, 100000)");
            herd.awaitStreaming(2, 1);
            LocalServers.assertDone(promoted.server().promote(Duration.ofSeconds(10)));
            LocalServers.assertDone(promoted.server().converge());
            herd.member(1).execute("CREATE TABLE late ()");
            Eventually.within(
                    LocalServers.LIMIT,
                    () -> standby.query("SELECT count(to_regclass('late'))").equals("1"));
            LocalServers.assertDone(standby.server().follow(promoted.asUpstream()));

            Eventually.asserting(LocalServers.LIMIT, () -> {
                var report = standby.report();
                assertThat(report.upstream().orElseThrow().streaming()).isTrue();
                assertThat(report.replay().flatMap(PostgresReport.Replay::upstreamEnd))
                        .hasValueSatisfying(end ->
                                assertThat(end).isLessThan(report.replayed().orElseThrow()));
            });
            assertThat(standby.server().compareWith(promoted.asUpstream())).isInstanceOf(Fit.Diverged.class);
        }
    }

    @Test
    void aDivergedLeaderIsRewoundAndItsTailIsKept() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            herd.member(1).execute("CREATE TABLE t (a text)", "CHECKPOINT");
            herd.awaitStreaming(2, 1);
            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            LocalServers.assertDone(herd.member(2).server().converge());
            LocalServers.assertDone(herd.member(2).server().checkpoint());
            herd.member(1).execute("INSERT INTO t VALUES ('only-the-old-leader-has-this')");
            herd.member(2).execute("INSERT INTO t VALUES ('the-new-leader')");
            LocalServers.assertDone(herd.member(1).server().kill());

            assertThat(herd.member(1).server().compareWith(herd.member(2).asUpstream()))
                    .isInstanceOf(Fit.Diverged.class);
            LocalServers.assertDone(
                    herd.member(1).server().rewindTo(herd.member(2).asUpstream()));
            LocalServers.assertDone(
                    herd.member(1).server().startStandby(herd.member(2).asUpstream()));
            herd.awaitStreaming(1, 2);

            assertThat(herd.member(1).query("SELECT string_agg(a, ',') FROM t")).isEqualTo("the-new-leader");
            try (var kept = Files.walk(herd.member(1).home().quarantine())) {
                var segments = kept.filter(Files::isRegularFile).sorted().toList();
                assertThat(segments).isNotEmpty();
                var bytes = Files.readString(segments.getFirst(), java.nio.charset.StandardCharsets.ISO_8859_1);
                assertThat(bytes).contains("only-the-old-leader-has-this");
            }
        }
    }

    /** Until that, pg_control there names an earlier timeline, and pg_rewind goes by it. */
    @Test
    void aRewindWaitsForTheFirstCheckpointOfTheNewLeader() throws Exception {
        try (var herd = LocalServers.streaming(2)) {
            herd.member(1).execute("CREATE TABLE t (a text)", "CHECKPOINT");
            herd.awaitStreaming(2, 1);
            var leader = herd.member(2).asUpstream();
            var checkpointer = Long.parseLong(
                    herd.member(2).query("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"));
            Signal.STOP.send(checkpointer);
            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            LocalServers.assertDone(herd.member(2).server().converge());
            herd.member(1).execute("INSERT INTO t VALUES ('only-the-old-leader-has-this')");
            herd.member(2).execute("INSERT INTO t VALUES ('the-new-leader')");
            LocalServers.assertDone(herd.member(1).server().kill());

            var rewind =
                    CompletableFuture.supplyAsync(() -> herd.member(1).server().rewindTo(leader));
            assertThatThrownBy(() -> rewind.get(2, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
            Signal.CONT.send(checkpointer);
            LocalServers.assertDone(herd.member(2).server().checkpoint());
            LocalServers.assertDone(rewind.get(30, TimeUnit.SECONDS));
            LocalServers.assertDone(herd.member(1).server().startStandby(leader));
            herd.awaitStreaming(1, 2);
        }
    }

    @Test
    void anotherForkOfTheSameNumberIsKnownByItsWalAndCopied() throws IOException {
        try (var herd = LocalServers.streaming(3)) {
            herd.member(1).execute("CREATE TABLE t (a text)", "CHECKPOINT");
            herd.awaitStreaming(2, 1);
            herd.awaitStreaming(3, 1);
            LocalServers.assertDone(herd.member(1).server().stop(Duration.ofSeconds(20)));
            // Neither knows of the other: both begin timeline 2, at the same place.
            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            LocalServers.assertDone(herd.member(2).server().kill());
            LocalServers.assertDone(herd.member(3).server().promote(Duration.ofSeconds(10)));
            LocalServers.assertDone(herd.member(3).server().converge());
            LocalServers.assertDone(herd.member(3).server().checkpoint());
            herd.member(3).execute("INSERT INTO t SELECT 'the-leader' FROM generate_series(1, 1000)");
            var leader = herd.member(3).asUpstream();

            assertThat(herd.member(1).server().compareWith(leader)).isEqualTo(new Fit.CanStream());
            assertThat(herd.member(2).server().compareWith(leader)).isInstanceOf(Fit.OtherFork.class);
            assertThat(herd.member(2).server().rewindTo(leader)).isInstanceOf(Outcome.Failed.class);
            try (var kept = Files.walk(herd.member(2).home().quarantine())) {
                assertThat(kept.filter(Files::isRegularFile)).isNotEmpty();
            }
            herd.join(2, 3);
            herd.awaitStreaming(2, 3);
            assertThat(herd.member(2).query("SELECT count(*) FROM t")).isEqualTo("1000");
        }
    }

    @Test
    void anInterruptedRewindIsReplacedByAClone() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            LocalServers.assertDone(herd.member(2).server().stop(Duration.ofSeconds(10)));
            Files.createFile(herd.member(2).home().directory().resolve("data.rewinding"));
            assertThat(herd.member(2).server().inspect()).isInstanceOf(DataDirectory.Unusable.class);
            herd.join(2, 1);
            assertThat(herd.member(2).server().inspect()).isInstanceOf(DataDirectory.Present.class);
        }
    }

    @Test
    void aCloneThatFailsLeavesTheOldDataAndNothingElse() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            LocalServers.assertDone(herd.member(2).server().stop(Duration.ofSeconds(10)));
            var before = herd.member(2).server().inspect();
            LocalServers.assertDone(herd.member(1).server().kill());
            assertThat(herd.member(2).server().cloneFrom(herd.member(1).asUpstream(), progress -> {}))
                    .isInstanceOf(Outcome.Failed.class);
            assertThat(herd.member(2).server().inspect()).isEqualTo(before);
            try (var files = Files.list(herd.member(2).home().directory())) {
                assertThat(files.map(file -> file.getFileName().toString()))
                        .containsExactlyInAnyOrder(
                                "data",
                                "logs",
                                "owner-id",
                                "page-damage-cleared",
                                "secrets",
                                "slots",
                                "sockets",
                                "wal-position");
            }
        }
    }

    @Test
    void aReplacedDirectoryStaysUntilItIsDiscarded() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            LocalServers.assertDone(herd.member(2).server().stop(Duration.ofSeconds(10)));
            herd.join(2, 1);
            assertThat(replaced(herd)).hasSize(1);
            herd.member(2).server().discardReplaced();
            assertThat(replaced(herd)).isEmpty();
        }
    }

    private static List<String> replaced(LocalServers herd) throws IOException {
        try (var files = Files.list(herd.member(2).home().directory())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("data.replaced-"))
                    .toList();
        }
    }

    @Test
    void cloningTellsItsProgress() {
        try (var herd = LocalServers.of(2)) {
            herd.bootstrap(1);
            var seen = new CopyOnWriteArrayList<PostgresServer.Progress>();
            LocalServers.assertDone(
                    herd.member(2).server().cloneFrom(herd.member(1).asUpstream(), seen::add));
            assertThat(seen).isNotEmpty();
            assertThat(seen.getLast().totalBytes().orElseThrow()).isGreaterThan(1_000_000L);
        }
    }

    @Test
    void aLeaderOfAnotherSystemIsForeign() {
        try (var herd = LocalServers.of(2)) {
            herd.bootstrap(1);
            LocalServers.assertDone(herd.member(2).server().initialize(_ -> {}));
            var system = herd.member(1).report().system().orElseThrow();
            assertThat(herd.member(2).server().compareWith(herd.member(1).asUpstream()))
                    .isEqualTo(new Fit.Foreign(system));
            assertThat(herd.member(2).server().rewindTo(herd.member(1).asUpstream()))
                    .isInstanceOf(Outcome.Failed.class);
            assertThat(herd.member(2).server().cloneFrom(herd.member(1).asUpstream(), progress -> {}))
                    .isInstanceOf(Outcome.Failed.class);
        }
    }

    @Test
    void aStoppedStandbyThatIsStartedAsPrimaryForksOff() {
        try (var herd = LocalServers.streaming(2)) {
            herd.member(1).execute("CREATE TABLE t (a int)", "INSERT INTO t VALUES (1)");
            herd.awaitStreaming(2, 1);
            LocalServers.assertDone(herd.member(2).server().stop(Duration.ofSeconds(10)));
            LocalServers.assertDone(herd.member(1).server().kill());
            LocalServers.assertDone(herd.member(2).server().startPrimary());
            Eventually.within(LocalServers.LIMIT, () -> herd.member(2).report().isWritable());
            assertThat(herd.member(2).report().timeline().orElseThrow().value()).isEqualTo(2);
            assertThat(herd.member(2).query("SELECT count(*) FROM t")).isEqualTo("1");
        }
    }

    @Test
    void aStoppedStandbyIsStartedForItsPromotion() {
        try (var herd = LocalServers.streaming(2)) {
            herd.member(1).execute("CREATE TABLE t (a int)", "INSERT INTO t VALUES (1)");
            herd.awaitStreaming(2, 1);
            LocalServers.assertDone(herd.member(1).server().kill());
            LocalServers.assertDone(herd.member(2).server().kill());
            LocalServers.assertDone(herd.member(2).server().startDetached());
            LocalServers.awaitState(herd.member(2), ServerState.RUNNING);
            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            assertThat(herd.member(2).report().timeline().orElseThrow().value()).isEqualTo(2);
            assertThat(herd.member(2).query("SELECT count(*) FROM t")).isEqualTo("1");
        }
    }

    @Test
    void aStandbyWhoseWalIsGoneIsToldFromOneThatCanStream() {
        try (var herd = LocalServers.streaming(2)) {
            LocalServers.assertDone(herd.member(2).server().stop(Duration.ofSeconds(10)));
            herd.member(1)
                    .execute(
                            "SELECT pg_drop_replication_slot('pg_herd_2')",
                            "ALTER SYSTEM SET wal_keep_size = 0",
                            "SELECT pg_reload_conf()");
            writeSegments(herd, 3);
            var leader = herd.member(1).asUpstream();
            assertThat(herd.member(2).server().compareWith(leader)).isInstanceOf(Fit.WalRemoved.class);

            var outside = new Upstream("upstream", leader.address(), leader.port());
            assertThat(herd.member(2).server().compareWith(outside)).isInstanceOf(Fit.WalRemoved.class);
            herd.member(1).execute("REVOKE EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean) FROM replicator");
            assertThat(herd.member(2).server().compareWith(outside))
                    .as("pg_monitor is enough")
                    .isInstanceOf(Fit.WalRemoved.class);
            herd.member(1).execute("REVOKE pg_monitor FROM replicator");
            assertThat(herd.member(2).server().compareWith(outside))
                    .as("it could not be told whether it ever streams again")
                    .isInstanceOf(Fit.Unknown.class)
                    .asString()
                    .contains("permission denied");
        }
    }

    @Test
    void aSlotThatFellTooFarBehindIsMadeAnewForTheCopyThatReplacesTheStandby() {
        try (var herd = LocalServers.streaming(2)) {
            loseSlot(herd);
            assertThat(herd.member(2).server().compareWith(herd.member(1).asUpstream()))
                    .isInstanceOf(Fit.WalRemoved.class);
            assertThat(slot(herd)).isEqualTo("lost");

            LocalServers.assertDone(
                    herd.member(2).server().cloneFrom(herd.member(1).asUpstream(), progress -> {}));
            assertThat(slot(herd)).isEqualTo("reserved");
        }
    }

    @Test
    void aSlotThatFellTooFarBehindIsMadeAnewForAStandbyThatCanStream() {
        try (var herd = LocalServers.streaming(3)) {
            loseSlot(herd);
            LocalServers.assertDone(herd.member(2)
                    .server()
                    .cloneFrom(herd.member(1).asUpstream(), herd.member(3).asUpstream(), progress -> {}));
            assertThat(slot(herd)).isEqualTo("lost");
            assertThat(
                            herd.member(3)
                                    .query(
                                            "SELECT restart_lsn IS NULL FROM pg_replication_slots WHERE slot_name = 'pg_herd_2'"))
                    .as("a standby keeps no WAL before somebody streams by a slot")
                    .isEqualTo("t");

            assertThat(herd.member(2).server().compareWith(herd.member(1).asUpstream()))
                    .isEqualTo(new Fit.CanStream());
            assertThat(slot(herd)).isEqualTo("reserved");
        }
    }

    /** That of the second, on the first. */
    private static void loseSlot(LocalServers herd) {
        LocalServers.assertDone(herd.member(2).server().stop(Duration.ofSeconds(10)));
        herd.member(1)
                .execute(
                        "ALTER SYSTEM SET wal_keep_size = 0",
                        "ALTER SYSTEM SET max_slot_wal_keep_size = 0",
                        "SELECT pg_reload_conf()");
        writeSegments(herd, 3);
        assertThat(slot(herd)).isEqualTo("lost");
        herd.member(1).execute("ALTER SYSTEM RESET ALL", "SELECT pg_reload_conf()");
    }

    private static void writeSegments(LocalServers herd, int number) {
        for (var i = 0; i < number; i++) {
            herd.member(1)
                    .execute("SELECT pg_logical_emit_message(true, 'm', 'm')", "SELECT pg_switch_wal()", "CHECKPOINT");
        }
    }

    private static String slot(LocalServers herd) {
        return herd.member(1).query("SELECT wal_status FROM pg_replication_slots WHERE slot_name = 'pg_herd_2'");
    }
}
