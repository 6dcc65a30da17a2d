package io.matriarch.agent.upgrade;

import static io.matriarch.agent.postgres.UpgradingServers.TO;
import static io.matriarch.agent.postgres.UpgradingServers.bin;
import static io.matriarch.protocol.upgrade.UpgradeStep.CHECK;
import static io.matriarch.protocol.upgrade.UpgradeStep.LINK;
import static io.matriarch.protocol.upgrade.UpgradeStep.REHEARSE;
import static io.matriarch.protocol.upgrade.UpgradeStep.SET_ASIDE;
import static io.matriarch.protocol.upgrade.UpgradeStep.UNDO;
import static io.matriarch.protocol.upgrade.UpgradeStep.UPGRADE;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.postgres.UpgradingServers;
import io.matriarch.agent.server.LocalServers;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What an upgrade does with the user's parameters and archive, and which data directory can come back afterwards. */
final class UpgradeSettingsIT {

    private static final String ARCHIVE = "test ! -e ../broken && cp %p ../wal-$(cat PG_VERSION)-%f";

    @Test
    void theNewVersionHasWhatTheSchemaAndTheSubscriptionsNeed() throws IOException {
        var parameters = Map.of("max_replication_slots", "20", "app.bound", "hush", "io_workers", "2");
        try (var servers = new UpgradingServers(17, bin(TO), parameters)) {
            servers.build();
            var primary = servers.primary;
            for (var i = 0; i < 11; i++) {
                primary.execute(
                        "CREATE SUBSCRIPTION feed%s CONNECTION 'host=%s' PUBLICATION feed WITH (connect = false)"
                                .formatted(i, primary.home().sockets()));
            }
            // Creating the index evaluates the function, so it reads the parameter as pg_cron's script does.
            primary.execute(
                    "SET app.bound = 1",
                    "CREATE FUNCTION bound() RETURNS int IMMUTABLE RETURN current_setting('app.bound')::int",
                    "CREATE TABLE t (i int)",
                    "CREATE INDEX bounded ON t (i) WHERE i > bound()");
            assertThat(servers.fails(primary, REHEARSE))
                    .endsWith("invalid input syntax for type integer: *** (INDEX public.bounded)");
            primary.execute("ALTER SYSTEM SET app.bound = 1");

            assertThat(servers.succeeds(primary, REHEARSE)).contains("max_active_replication_origins will be 20");
            servers.stop();
            servers.succeeds(primary, UPGRADE);
            servers.succeeds(servers.standby, LINK);
            // As on an adopted member, which has none of Matriarch's defaults.
            var adopted = Files.createDirectory(InheritedConfiguration.directory(servers.standby.home()));
            Files.writeString(adopted.resolve(InheritedConfiguration.SETTINGS), "wal_level = 'logical'\n");
            Files.writeString(adopted.resolve(InheritedConfiguration.HBA), "host all all 127.0.0.0/8 scram-sha-256\n");
            servers.start();

            for (var member : List.of(primary, servers.standby)) {
                assertThat(member.query("SHOW max_active_replication_origins")).isEqualTo("20");
                assertThat(member.query("SHOW io_workers"))
                        .as("declared, and unknown to 17")
                        .isEqualTo("2");
            }
        }
    }

    @Test
    void theOldVersionsLastWalIsArchivedBeforePgUpgrade() throws IOException {
        try (var servers =
                new UpgradingServers(15, bin(TO), Map.of("archive_mode", "on", "archive_command", ARCHIVE))) {
            servers.build();
            var primary = servers.primary;
            var broken = primary.home().data().resolveSibling("broken");
            servers.succeeds(primary, CHECK);
            Files.createFile(broken);
            assertThat(servers.fails(primary, REHEARSE)).contains("archive_command fails");
            Files.delete(broken);
            servers.succeeds(primary, REHEARSE);
            Files.createFile(broken);
            primary.execute("CREATE TABLE last ()");
            var last = broken.resolveSibling("wal-15-" + primary.query("SELECT pg_walfile_name(pg_current_wal_lsn())"));
            servers.stop();

            assertThat(servers.fails(primary, UPGRADE)).contains("last WAL is not archived");
            assertThat(last).doesNotExist();
            Files.delete(broken);
            servers.succeeds(primary, UPGRADE);
            assertThat(last).hasSize(16 << 20);
        }
    }

    @Test
    void theOldVersionComesBackAfterARollbackOnlyIfTheNewOneHasNotRun() throws IOException {
        try (var servers = new UpgradingServers(15, bin(TO), Map.of())) {
            servers.build();
            var primary = servers.primary;
            var standby = servers.standby;
            primary.execute("CREATE TABLE t AS SELECT 1");
            servers.succeeds(primary, REHEARSE);
            servers.stop();
            servers.succeeds(primary, UPGRADE);
            servers.succeeds(standby, LINK);

            assertThat(servers.succeeds(standby, SET_ASIDE)).isEmpty();
            servers.succeeds(standby, UNDO);
            assertThat(standby.home().data().resolve("PG_VERSION")).hasContent("15");

            servers.succeeds(standby, LINK);
            servers.start();
            primary.execute("INSERT INTO t VALUES (2)");
            for (var member : List.of(standby, primary)) {
                LocalServers.assertDone(member.server().kill());
                assertThat(servers.fails(member, UNDO)).contains("the new version has run");
                assertThat(servers.succeeds(member, SET_ASIDE)).contains("rolled-back");
                assertThat(servers.fails(member, UNDO)).contains("no data directory of PostgreSQL 15 is left");
                servers.succeeds(member, LINK);
            }
            servers.start();
            assertThat(standby.query("SELECT count(*) FROM t")).isEqualTo("2");
        }
    }
}
