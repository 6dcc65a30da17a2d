package io.matriarch.inventory;

import static io.matriarch.inventory.Inventories.accepted;
import static io.matriarch.inventory.Inventories.assertNotices;
import static io.matriarch.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.inventory.InventoryNotice.Kind;
import io.matriarch.inventory.internal.backup.DeclaredBackups;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.event.ClusterRegistered;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.internal.backup.Retention;
import io.matriarch.protocol.spec.BackupSpec;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnsaidBackupsTest {

    private static final ClusterName ORDERS = new ClusterName("orders");

    private static Optional<BackupSpec> backups(Inventory inventory) {
        return Inventories.cluster(inventory, "orders")
                .spec()
                .settings()
                .around()
                .backups();
    }

    /** The cluster as {@code inventory} has built it. */
    private static Map<ClusterName, ClusterState> built(Inventory inventory) {
        var settings = Inventories.cluster(inventory, "orders").spec().settings();
        return Map.of(
                ORDERS, ClusterState.unknown(ORDERS).evolve(new ClusterRegistered(ORDERS, settings, Instant.EPOCH)));
    }

    @Test
    void aNewClusterIsBackedUpAndStaysSo() {
        var first = UnsaidBackups.decided(accepted(ordersWith()), Map.of());
        assertThat(backups(first)).contains(DeclaredBackups.LOCAL.spec());
        assertNotices(first, Kind.ADJUSTED).singleElement().asString().contains("orders", "pgbackrest_enabled: false");

        var second = UnsaidBackups.decided(accepted(ordersWith()), built(first));
        assertThat(backups(second)).isEqualTo(backups(first));
        assertNotices(second, Kind.ADJUSTED).isEmpty();
    }

    @Test
    void aClusterThatWasBuiltWithoutIsLeftAloneAndNamed() {
        var read = accepted(ordersWith("node_crontab: ['0 0 * * * root reboot']"));
        var decided = UnsaidBackups.decided(read, built(read));
        assertThat(backups(decided)).isEmpty();
        assertNotices(decided, Kind.ADJUSTED)
                .last()
                .asString()
                .contains("orders: backups are not enabled", "pgbackrest_enabled: true");
    }

    @Test
    void theDefaultRetentionIsLiftedWhereItWouldExpireBackupsThatTheJournalDoesNotKnow() {
        var unsaid = accepted(ordersWith());
        var two = accepted(ordersWith("pgbackrest_repo: { local: { retention_full: 2 } }"));
        var orders = unsaid.clusters().keySet();

        assertThat(backups(unsaid.withDefaults(Map.of(), orders)).map(BackupSpec::retainedFull))
                .contains(Retention.UNLIMITED);
        assertThat(backups(two.withDefaults(Map.of(), orders)).map(BackupSpec::retainedFull))
                .contains(2);
    }

    @Test
    void theDefaultRetentionNeverReplacesAHigherOne() {
        var four = accepted(ordersWith("pgbackrest_repo: { local: { retention_full: 4 } }"));

        var forgotten = UnsaidBackups.decided(accepted(ordersWith()), built(four));
        var again = UnsaidBackups.decided(accepted(ordersWith("pgbackrest_enabled: true")), built(forgotten));
        var two = UnsaidBackups.decided(
                accepted(ordersWith("pgbackrest_repo: { local: { retention_full: 2 } }")), built(again));

        assertThat(backups(forgotten).map(BackupSpec::retainedFull)).contains(Retention.UNLIMITED);
        assertNotices(forgotten, Kind.ADJUSTED).singleElement().asString().contains("no retention is declared");
        assertThat(backups(again)).isEqualTo(backups(forgotten));
        assertThat(backups(two).map(BackupSpec::retainedFull)).contains(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"path: /pg/backup", "retention_full_type: time"})
    void aRepositoryThatIsDeclaredWithoutARetentionKeepsEverything(String options) {
        var read = accepted(ordersWith("pgbackrest_repo: { local: { %s } }".formatted(options)));

        assertThat(backups(read).map(BackupSpec::retainedFull)).contains(Retention.UNLIMITED);
        assertThat(backups(read).map(BackupSpec::retainedByDays)).contains(false);
        assertNotices(read, Kind.ADJUSTED).singleElement().asString().contains("retention_full is not set");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pgbackrest_enabled: false",
                "pgbackrest_method: local",
                "pg_archive_timeout: 60",
                "pg_crontab: ['0 1 * * 1 pg-backup full']"
            })
    void whatIsSaidCounts(String line) {
        var read = accepted(ordersWith(line));
        assertThat(UnsaidBackups.decided(read, Map.of())).isEqualTo(read);
        assertThat(UnsaidBackups.decided(read, built(accepted(ordersWith())))).isEqualTo(read);
    }
}
