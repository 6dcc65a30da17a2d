package io.matriarch.orchestrator.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.variable.HostLookup;
import io.matriarch.orchestrator.variable.InventoryNotice;
import io.matriarch.orchestrator.yaml.SecretSource;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DefaultParameters;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ClusterDefaultsTest {

    private static final ClusterName ORDERS = new ClusterName("orders");
    private static final String PIGSTY = "pg_defaults: pigsty";
    private static final String USERS = "pg_users: [ { name: app } ]\npgbackrest_enabled: true";
    private static final String NINE = """
            pg_fs_main: /fast
            pg_fs_backup: /large
            pg_lc_collate: de_DE.UTF-8
            pg_lc_ctype: de_DE.UTF-8
            pg_storage_type: HDD
            pg_io_method: auto
            pg_pwd_enc: md5
            pg_primary_db: shop
            pg_provision: false""";
    private static final ClusterState NEW = ClusterState.unknown(ORDERS);

    @Test
    void theKeysTakeEffectInANewCluster() {
        var inventory = read(NEW, NINE, USERS, "pg_data: /pg/data", "pg_hba_rules: [ { addr: local } ]");
        var settings = spec(inventory).settings();

        assertThat(warnings(inventory)).isEmpty();
        assertThat(settings.value(NamedSetting.DATA)).contains("/fast/orders");
        assertThat(settings.sidecars().backups().orElseThrow().directory()).contains("/large/orders");
        assertThat(settings.value(NamedSetting.LC_COLLATE)).contains("de_DE.UTF-8");
        assertThat(settings.roles()).isEmpty();
        assertThat(settings.databaseSettings().access().toString()).contains("method=md5");
        assertThat(new DefaultParameters(settings).withDeclared())
                .containsEntry("random_page_cost", "4")
                .containsEntry("io_method", "io_uring")
                .containsEntry("cron.database_name", "shop");
    }

    @Test
    void aSecondApplyChangesNothing() {
        for (var variables : List.of("", NINE, PIGSTY, PIGSTY + "\n" + NINE, PIGSTY + "\npg_lc_collate: ''")) {
            var state = ApplyPlanTest.running(spec(read(NEW, variables)));

            assertThat(plan(state, variables)).containsExactly(new PlanStep.Unchanged(ORDERS).sentence());
            assertThat(warnings(read(state, variables))).isEmpty();
        }
    }

    @Test
    void aClusterOfAnEarlierReleaseStaysAsItIsAndIsWarnedOfEachKey() {
        var state = ApplyPlanTest.running(Inventories.orders(USERS).spec());
        var removal = new OperationId("removal");
        var removed = state.evolve(new ClusterRemovalStarted(removal, false, Instant.EPOCH))
                .evolve(new ClusterRemoved(removal, false, Instant.EPOCH));

        assertThat(plan(state, NINE, USERS, "pg_mode: citus"))
                .containsExactly(new PlanStep.Unchanged(ORDERS).sentence());
        assertThat(warnings(read(state, NINE, USERS))).hasSize(9);
        assertThat(spec(read(removed, NINE, USERS)).settings()).isEqualTo(state.settings());
        assertThat(spec(read(removed, PIGSTY, NINE, USERS))
                        .settings()
                        .sidecars()
                        .backups())
                .isEqualTo(state.settings().sidecars().backups());
        assertThat(spec(read(NEW, "pg_defaults: none", NINE, USERS)).settings())
                .as("with an empty journal")
                .isEqualTo(state.settings());
    }

    @Test
    void thePlanShowsWhatTheKeyChangesAndMovesNoData() {
        var state = ApplyPlanTest.running(Inventories.orders(USERS).spec());

        assertThat(plan(state, PIGSTY, NINE, USERS).toString())
                .contains(
                        "pg_defaults",
                        "pg_hba_rules",
                        "pg_pwd_enc",
                        "restart",
                        "shared_preload_libraries",
                        "max_locks_per_transaction")
                .doesNotContain("pg_data", "pgbackrest_repo", "pg_lc_collate", "pg_users");
    }

    @Test
    void postgreSql19GetsTwiceTheLocksAndNoIoWorkers() {
        var defaults = new DefaultParameters(spec(read(NEW, PIGSTY)).settings());
        var declared = new DefaultParameters(
                spec(read(NEW, PIGSTY, "pg_parameters: { io_workers: 3 }")).settings());

        assertThat(defaults.on(DefaultParameters.Server.typical(18))).containsEntry("max_locks_per_transaction", "500");
        assertThat(defaults.on(DefaultParameters.Server.typical(19)))
                .containsEntry("max_locks_per_transaction", "1000");
        assertThat(defaults.droppedByUpgrade(18, 19)).containsExactly("io_workers");
        assertThat(defaults.droppedByUpgrade(17, 18)).isEmpty();
        assertThat(declared.droppedByUpgrade(18, 19)).isEmpty();
    }

    @Test
    void pigstySortsByCWhateverTheLocale() {
        assertThat(spec(read(NEW, PIGSTY, "pg_locale: en_US.UTF-8")).settings().value(NamedSetting.LC_COLLATE))
                .contains("C");
        assertThat(spec(read(NEW, "pg_locale: en_US.UTF-8")).settings().value(NamedSetting.LC_COLLATE))
                .isEmpty();
    }

    @Test
    void onlyAnotherKindOfSystemIsRefused() {
        assertThat(outcome(NEW, "pg_mode: citus"))
                .isInstanceOf(ApplyPlan.Outcome.Contradicted.class)
                .asString()
                .contains("pg_mode", "citus");
        var odd = "pg_mode: pgsql\npatroni_mode: pause\npg_fs_main: '{{ data }}'\npg_pwd_enc: [ 1 ]\npg_files: []";

        assertThat(outcome(NEW, odd)).isInstanceOf(ApplyPlan.Outcome.Planned.class);
        assertThat(warnings(read(NEW, odd))).hasSize(3).anyMatch(text -> text.contains("matriarch pause"));
    }

    @Test
    void theKeyIsSuggestedForPigstysInventories() {
        assertThat(read(NEW, "node_tune: oltp").notices().toString()).contains("set " + PIGSTY);
        assertThat(read(NEW, "node_tune: oltp", "pg_defaults: matriarch")
                        .notices()
                        .toString())
                .doesNotContain(PIGSTY);
        assertThat(read(NEW).notices()).isEmpty();
    }

    private static Inventory read(ClusterState state, String... variables) {
        var reading = InventoryParser.parse(
                Inventories.FILE,
                Inventories.ordersWith(variables),
                Map.of(),
                SecretSource.of(new TreeMap<>()),
                new HostLookup(_ -> Map.of(), List.of(state)).creating());
        assertThat(reading).isInstanceOf(InventoryReading.Accepted.class);
        return ((InventoryReading.Accepted) reading).inventory();
    }

    private static ClusterSpec spec(Inventory inventory) {
        return inventory.cluster(ORDERS).orElseThrow().spec();
    }

    private static List<String> warnings(Inventory inventory) {
        return inventory.notices().stream()
                .filter(notice -> notice.kind() == InventoryNotice.Kind.NOT_ACTED_ON_YET)
                .map(InventoryNotice::sentence)
                .toList();
    }

    private static ApplyPlan.Outcome outcome(ClusterState state, String... variables) {
        return ApplyPlan.of(read(state, variables), Map.of(ORDERS, state), Map.of(), Instant.EPOCH);
    }

    private static List<String> plan(ClusterState state, String... variables) {
        return ((ApplyPlan.Outcome.Planned) outcome(state, variables))
                .plan().steps().stream().map(PlanStep::sentence).toList();
    }
}
