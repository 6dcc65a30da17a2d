package io.matriarch.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.agent.system.Processes;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.report.SlotReport;
import io.matriarch.protocol.spec.ClusterSettings;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What differs between PostgreSQL's versions. {@code ./dev matrix} runs it on each, with {@code UserSlotsIT}. */
class VersionsIT {

    @Test
    void buildsWithoutChecksumsAndShutsDownCleanlyWhileTheArchiverHangs() {
        var usual = ClusterSettings.defaults();
        var parameters = new TreeMap<>(Map.of("archive_mode", "on", "archive_command", "sleep 600"));
        var declared = new ClusterSettings(
                usual.rto(),
                usual.rpoBytes(),
                usual.namespace(),
                usual.port(),
                usual.restPort(),
                usual.majorVersion(),
                false,
                usual.encoding(),
                usual.locale(),
                parameters,
                usual.roles(),
                usual.databases(),
                usual.etcdEndpoints());
        try (var herd = LocalServers.of(2, "", declared, new TreeMap<>())) {
            herd.bootstrap(1);
            herd.join(2, 1);
            var primary = herd.member(1);
            assertThat(primary.query("SHOW data_checksums")).isEqualTo("off");
            assertThat(herd.member(2).query("SHOW primary_conninfo")).contains("dbname=postgres");

            primary.execute("CREATE TABLE t AS SELECT 1", "SELECT pg_switch_wal()");
            Eventually.within(
                    LocalServers.LIMIT,
                    () -> Processes.in(primary.home().data()).stream()
                            .anyMatch(process -> process.command().equals("sleep")));
            // A shutdown that waited for the archiver would outlast the test.
            assertThat(CompletableFuture.supplyAsync(() -> primary.server().stop(Duration.ofMinutes(10))))
                    .succeedsWithin(LocalServers.LIMIT)
                    .isEqualTo(new PostgresServer.Outcome.Done());
            assertThat(primary.server().inspect())
                    .isInstanceOfSatisfying(
                            PostgresServer.DataDirectory.Present.class,
                            data -> assertThat(data.cleanlyShutDown()).isTrue());
        }
    }

    @Test
    void aReplayThatWaitsForABufferPinIsAConflictThatAPromotionEnds() throws SQLException {
        var settings = ClusterSettings.defaults()
                .withParameters(new TreeMap<>(Map.of("max_standby_streaming_delay", "-1", "autovacuum", "off")));
        try (var herd = LocalServers.of(2, "", settings, new TreeMap<>())) {
            herd.bootstrap(1);
            herd.join(2, 1);
            var primary = herd.member(1);
            var standby = herd.member(2);
            // Rows that were never visible leave no conflict with a snapshot.
            primary.execute(
                    "CREATE TABLE t AS SELECT generate_series(1, 2) i",
                    "VACUUM FREEZE t",
                    "BEGIN; INSERT INTO t SELECT generate_series(3, 50); ROLLBACK",
                    "CREATE TABLE flushed ()");
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(standby.query("SELECT to_regclass('flushed') IS NOT NULL"))
                            .isEqualTo("t"));
            try (var reader = standby.superuser();
                    var statement = reader.createStatement()) {
                statement.execute("BEGIN; DECLARE pin CURSOR FOR SELECT * FROM t; FETCH pin");
                primary.execute("VACUUM (TRUNCATE false) t", "CREATE TABLE after ()");
                Eventually.asserting(
                        LocalServers.LIMIT,
                        () -> assertThat(standby.query(
                                        "SELECT wait_event FROM pg_stat_activity WHERE backend_type = 'startup'"))
                                .startsWith("Buffer"));
                assertThat(standby.report().replayIsBlocked()).isTrue();

                LocalServers.assertDone(primary.server().kill());
                LocalServers.assertDone(standby.server().detach());
                LocalServers.assertDone(standby.server().promote(LocalServers.LIMIT));
            }
            assertThat(standby.query("SELECT to_regclass('after')")).isEqualTo("after");
        }
    }

    /** From PostgreSQL 19 on, a subscription can retain dead rows, with a slot that only a primary advances. */
    @Test
    void aFormerPrimaryKeepsNoSlotOfItsSubscriptions() {
        try (var herd = LocalServers.streaming(2)) {
            var old = herd.member(1);
            var next = herd.member(2);
            var retains = Integer.parseInt(old.query("SHOW server_version_num")) >= 190_000;
            var slots = "SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'pg_conflict_detection'";
            var expected = retains ? "1" : "0";
            old.execute("CREATE SUBSCRIPTION feed CONNECTION 'host=%s' PUBLICATION feed WITH (connect = false%s)"
                    .formatted(old.home().sockets(), retains ? ", retain_dead_tuples" : ""));
            Eventually.asserting(
                    LocalServers.LIMIT, () -> assertThat(old.query(slots)).isEqualTo(expected));
            assertThat(old.report().userSlots()).isEqualTo(SlotReport.NONE);

            LocalServers.assertDone(old.server()
                    .stop(LocalServers.LIMIT, Optional.of(next.settings().instance())));
            LocalServers.assertDone(next.server().promote(LocalServers.LIMIT));
            LocalServers.assertDone(next.server().converge());
            LocalServers.assertDone(old.server().startStandby(next.asUpstream()));
            herd.awaitStreaming(1, 2);

            assertThat(old.query(slots)).isEqualTo("0");
            Eventually.asserting(
                    LocalServers.LIMIT, () -> assertThat(next.query(slots)).isEqualTo(expected));
        }
    }
}
