package io.matriarch.orchestrator.inventory;

import static io.matriarch.orchestrator.inventory.Inventories.accepted;
import static io.matriarch.orchestrator.inventory.Inventories.assertNotices;
import static io.matriarch.orchestrator.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.defaults.ChangedDefaults;
import io.matriarch.orchestrator.settings.DeclaredBackups;
import io.matriarch.orchestrator.variable.InventoryNotice.Kind;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupOptions;
import io.matriarch.protocol.backup.BackupSchedule;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.Retention;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DefaultBackupsTest {

    private static final ClusterName ORDERS = new ClusterName("orders");

    private static Optional<BackupSpec> backups(Inventory inventory) {
        return Inventories.cluster(inventory, "orders")
                .spec()
                .settings()
                .sidecars()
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
        var first = DefaultBackups.decided(accepted(ordersWith()), Map.of());
        assertThat(backups(first))
                .contains(DeclaredBackups.LOCAL.spec().with(BackupOptions.NONE.withRepository(Map.of("mirror", "y"))));
        assertNotices(first, Kind.ADJUSTED).singleElement().asString().contains("orders", "pgbackrest_enabled: false");

        var second = DefaultBackups.decided(accepted(ordersWith()), built(first));
        assertThat(backups(second)).isEqualTo(backups(first));
        assertNotices(second, Kind.ADJUSTED).isEmpty();
    }

    @Test
    void aClusterThatWasBuiltWithoutIsLeftAloneAndNamed() {
        var read = accepted(ordersWith("node_crontab: ['0 0 * * * root reboot']"));
        var decided = DefaultBackups.decided(read, built(read));
        assertThat(backups(decided)).isEmpty();
        assertNotices(decided, Kind.ADJUSTED)
                .last()
                .asString()
                .contains("orders: backups are not enabled", "pgbackrest_enabled: true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"path: /pg/backup", "retention_full_type: time"})
    void aDeclaredRepositoryHasTheDefaultScheduleRetentionAndMirror(String options) {
        var read = backups(
                        accepted(ordersWith("pgbackrest_repo: { local: { %s } }".formatted(options), "pg_crontab: []")))
                .orElseThrow();

        assertThat(read.retainedFull()).isEqualTo(2);
        assertThat(read.retainedByDays()).isFalse();
        assertThat(read.schedule()).contains(BackupSchedule.NIGHTLY);
        assertThat(BackrestOptions.mirrored(read)).contains(1);
    }

    @Test
    void eachOfThemCanBeTurnedOffAndThenWaitsForNothing() {
        var inventory = accepted(
                ordersWith("pgbackrest_repo: { local: { retention_full: off, mirror: false } }", "pg_crontab: off"));
        var read = backups(inventory).orElseThrow();

        assertThat(read.retainedFull()).isEqualTo(Retention.UNLIMITED);
        assertThat(read.schedule()).isEmpty();
        assertThat(BackrestOptions.mirrored(read)).isEmpty();
        assertThat(ChangedDefaults.waiting(built(inventory).values().iterator().next()))
                .isEmpty();
        assertThat(ChangedDefaults.waiting(
                        built(DefaultBackups.decided(accepted(ordersWith("pg_crontab: off")), Map.of()))
                                .values()
                                .iterator()
                                .next()))
                .isEmpty();
        assertThat(backups(DefaultBackups.decided(accepted(ordersWith("pg_crontab: off")), Map.of()))
                        .orElseThrow()
                        .schedule())
                .isEmpty();
    }

    @Test
    void aClusterFromBeforeTheseDefaultsIsAskedBeforeASchedulePushesItsBackupsOut() {
        var declared =
                Inventories.cluster(accepted(ordersWith("pgbackrest_repo: { local: { path: /pg/backup } }")), "orders");
        var settings = declared.spec().settings();
        var before = new BackupSpec(Optional.of("/pg/backup"), Retention.UNLIMITED, false);
        var state = ClusterState.unknown(ORDERS)
                .evolve(new ClusterRegistered(
                        ORDERS,
                        settings.withPeriphery(settings.sidecars().withBackups(Optional.of(before))),
                        Instant.EPOCH));

        assertThat(ChangedDefaults.waiting(state))
                .anyMatch(text -> text.contains("`retention_full: off`"))
                .anyMatch(text -> text.contains("`pg_crontab: off`"));
        assertThat(ChangedDefaults.refusals(declared, state))
                .singleElement()
                .asString()
                .contains("declare pg_crontab either way");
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
        assertThat(DefaultBackups.decided(read, Map.of())).isEqualTo(read);
        assertThat(DefaultBackups.decided(read, built(accepted(ordersWith())))).isEqualTo(read);
    }
}
