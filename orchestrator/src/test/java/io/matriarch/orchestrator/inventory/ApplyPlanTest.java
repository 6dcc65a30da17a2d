package io.matriarch.orchestrator.inventory;

import static io.matriarch.orchestrator.inventory.Inventories.accepted;
import static io.matriarch.orchestrator.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

public class ApplyPlanTest {

    private static final ClusterName ORDERS = new ClusterName("orders");
    private static final Instant T0 = Instant.EPOCH;
    private static final OperationId OPERATION = new OperationId("op-1");

    @Test
    void registersWhatIsNotThere() {
        assertThat(sentences(ordersWith(), Map.of()))
                .containsExactly(
                        "orders: create the cluster: orders-1 on 10.1.0.1 (primary), orders-2 on 10.1.0.2 (replica), orders-3 on 10.1.0.3 (offline)");
    }

    @Test
    void registersAnewWhatWasRemoved() {
        var removed = running(ordersWith())
                .evolve(new ClusterRemovalStarted(OPERATION, false, T0))
                .evolve(new ClusterRemoved(OPERATION, false, T0));

        assertThat(plan(ordersWith(), Map.of(ORDERS, removed)).steps())
                .singleElement()
                .isInstanceOf(PlanStep.RegisterCluster.class);
    }

    @Test
    void leavesAloneWhatIsAsDeclared() {
        var plan = plan(ordersWith(), Map.of(ORDERS, running(ordersWith())));

        assertThat(plan.steps()).containsExactly(new PlanStep.Unchanged(ORDERS));
        assertThat(plan.steps()).noneMatch(PlanStep::changes);
    }

    @Test
    void takesWhoLeadsNowForNoDifference() {
        var failedOver = running(ordersWith())
                .evolve(new FailoverCompleted(
                        OPERATION, new Epoch(2), ORDERS.instance(2), new Timeline(2), List.of(), T0));

        assertThat(plan(ordersWith(), Map.of(ORDERS, failedOver)).steps())
                .containsExactly(new PlanStep.Unchanged(ORDERS));
    }

    @Test
    void takesAnotherPasswordRevisionForNoDifference() {
        var text = ordersWith("pg_users: [{ name: app, password: x }]");
        var spec = spec(text);
        var settings = spec.settings()
                .withRoles(spec.settings().roles().stream()
                        .map(role -> role.withPasswordRevision(7))
                        .toList());
        var current = running(new ClusterSpec(ORDERS, settings, spec.instances()));

        assertThat(plan(text, Map.of(ORDERS, current)).steps()).containsExactly(new PlanStep.Unchanged(ORDERS));
    }

    @Test
    void addsInstancesAndNamesWhatChanges() {
        var before = ordersWith("pg_rpo: 1MB", "pg_parameters: { work_mem: 4MB }", "pg_users: [{ name: old }]")
                .replace("        10.1.0.2: { pg_seq: 2, pg_role: replica }\n", "");
        var after = ordersWith(
                "pg_rto: 20",
                "pg_rpo: 1MB",
                "pg_parameters: { work_mem: 8MB, jit: off }",
                "pg_users: [{ name: app }]",
                "pg_databases: [{ name: shop }]");

        assertThat(sentences(after, Map.of(ORDERS, running(before))))
                .containsExactly(
                        "orders: change pg_rto (30 s to 20 s), pg_parameters.jit (new), "
                                + "pg_parameters.work_mem ('4MB' to '8MB'), pg_users.app (new), "
                                + "pg_users.old (no longer declared), pg_databases.shop (new)",
                        "orders: add orders-2 on 10.1.0.2 (replica)");
    }

    /** A dry run must show everything that would happen. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "pg_vip_enabled: true\npg_vip_address: 10.1.0.9/24",
                "pgb_hba_rules: [{ user: all, db: all, addr: world, auth: pwd }]",
                "pg_hba_rules: [{ user: all, db: all, addr: world, auth: pwd }]",
                "pg_databases: [{ name: shop, lc_collate: C }]",
                "pg_admin_password: secret",
                "pg_default_privileges: [GRANT SELECT ON TABLES TO dbrole_readonly]",
                "pg_services: [{ name: standby, port: 5435 }]",
                "pg_dns_target: none",
                "loki_endpoint: http://10.1.0.9:3100",
                "pgbouncer_poolmode: transaction",
                "pg_exporter_enabled: false",
                "pgbackrest_method: local",
                "pg_crontab: ['0 1 * * * pg-backup']",
                "haproxy_enabled: false"
            })
    void namesWhateverDiffers(String line) {
        var current = running(ordersWith());
        assertThat(plan(ordersWith(line.split("\n")), Map.of(ORDERS, current)).steps())
                .first()
                .isInstanceOf(PlanStep.ChangeSettings.class);
    }

    @Test
    void saysWhoIsRestartedForWhatAndInWhatServersDifferFromTheDeclaration() {
        var before = running(ordersWith("pg_parameters: { max_connections: 100 }"));
        assertThat(sentences(ordersWith("pg_parameters: { max_connections: 200 }"), Map.of(ORDERS, before)))
                .containsExactly(
                        "orders: change pg_parameters.max_connections ('100' to '200')",
                        "orders: rolling restart for max_connections: orders-2, orders-3, orders-1");
        assertThat(sentences(
                        ordersWith("pg_parameters: { max_connections: 100, pg_stat_statements.max: 500 }"),
                        Map.of(ORDERS, before)))
                .last()
                .asString()
                .contains("if required for pg_stat_statements.max");

        var waiting = new TreeMap<String, String>();
        waiting.put("shared_buffers", "128MB");
        var report = new ParameterReport(Optional.empty(), waiting, List.of(), new TreeMap<>());
        var plan = ApplyPlan.of(
                accepted(ordersWith("pg_parameters: { max_connections: 100 }")),
                Map.of(ORDERS, before),
                Map.of(ORDERS.instance(2), report),
                T0);
        assertThat(((ApplyPlan.Outcome.Planned) plan).plan().steps().stream().map(PlanStep::sentence))
                .containsExactly(
                        "orders: rolling restart for shared_buffers: orders-2",
                        "orders: orders-2: pending restart: shared_buffers is still 128MB");
    }

    @Test
    void saysWhichInstancesGetSettingsOfTheirOwnAndRestartsNoOthers() {
        var before = ordersWith("pg_parameters: { work_mem: 4MB }");
        var after = before.replace(
                "pg_seq: 3,",
                "pg_seq: 3, pg_parameters: { work_mem: 1GB, shared_buffers: 2GB },"
                        + " pg_hba_rules: [{ user: all, db: all, addr: world, auth: pwd }],");

        assertThat(sentences(after, Map.of(ORDERS, running(before))))
                .containsExactly(
                        "orders: rolling restart for shared_buffers: orders-3",
                        "orders: on orders-3 only, change pg_parameters.shared_buffers (new), pg_parameters.work_mem ('4MB' to '1GB'), pg_hba_rules");
        assertThat(sentences(after, Map.of(ORDERS, running(after)))).containsExactly("orders: no changes");
        assertThat(sentences(after.replace("4MB", "8MB"), Map.of(ORDERS, running(after))))
                .containsExactly("orders: change pg_parameters.work_mem ('4MB' to '8MB')");
    }

    @Test
    void saysWhatIsDroppedAndSaysItOnce() {
        var text = ordersWith(
                "pg_users: [{ name: gone, state: absent }, { name: guest, expire_in: 7 }]",
                "pg_databases: [{ name: old, state: absent }]");
        var before = running(ordersWith("pg_users: [{ name: guest, expire_in: 7 }]"));

        assertThat(sentences(text, Map.of(ORDERS, before)))
                .containsExactly(
                        "orders: DROP database old with all its data, and terminate its sessions",
                        "orders: DROP role gone and terminate its sessions; its objects go to a new role without login, dropped_NAME_OID, or to postgres if it is a superuser");

        var spec = spec(text);
        var dropped = new ClusterSpec(ORDERS, spec.settings().datedAt(T0), spec.instances());
        assertThat(sentences(text, Map.of(ORDERS, running(dropped)))).containsExactly("orders: no changes");
    }

    @Test
    void aTermThatIsOverBeginsAnewWithTheNextApply() {
        var text = ordersWith("pg_users: [{ name: guest, expire_in: 7 }]");
        var spec = spec(text);
        var state = running(new ClusterSpec(ORDERS, spec.settings().datedAt(T0), spec.instances()));

        assertThat(sentences(text, Map.of(ORDERS, state), T0.plus(Duration.ofDays(6))))
                .containsExactly("orders: no changes");
        assertThat(sentences(text, Map.of(ORDERS, state), T0.plus(Duration.ofDays(7))))
                .containsExactly("orders: change pg_users.guest");
    }

    @Test
    void namesADeclarationThatIsAnotherOne() {
        var plan = sentences(
                ordersWith("pg_users: [{ name: app, superuser: true }]"),
                Map.of(ORDERS, running(ordersWith("pg_users: [{ name: app }]"))));

        assertThat(plan).containsExactly("orders: change pg_users.app");
    }

    @Test
    void keepsInstancesThatTheFileLacks() {
        var after = ordersWith().replace("        10.1.0.3: { pg_seq: 3, pg_role: offline }\n", "");

        assertThat(sentences(after, Map.of(ORDERS, running(ordersWith()))))
                .containsExactly(
                        "orders: no changes",
                        "orders: orders-3 is not in the inventory and is kept; remove it with 'matriarch remove orders orders-3'");
    }

    @Test
    void saysHowAnInstanceIsUsedFromNowOn() {
        var after = ordersWith("pg_rpo: 0")
                .replace("pg_seq: 2, pg_role: replica", "pg_seq: 2, pg_role: offline")
                .replace("pg_seq: 3, pg_role: offline", "pg_seq: 3, pg_role: replica, patroni_tags: { nosync: true }");

        assertThat(sentences(after, Map.of(ORDERS, running(ordersWith("pg_rpo: 0")))))
                .containsExactly(
                        "orders: change orders-2 to offline (currently replica)",
                        "orders: change orders-3 to replica (nosync) (currently offline)");
    }

    @Test
    void refusesToMakeTheLeaderOneThatNeverLeads() {
        var after = ordersWith()
                .replace("pg_seq: 1, pg_role: primary", "pg_seq: 1, pg_role: offline")
                .replace("pg_seq: 2, pg_role: replica", "pg_seq: 2, pg_role: primary");

        assertThat(contradictions(after, running(ordersWith())))
                .singleElement()
                .asString()
                .contains("orders-1", "run matriarch switchover first");
    }

    @Test
    void refusesToMoveAnInstance() {
        assertThat(contradictions(ordersWith().replace("10.1.0.2", "10.1.0.7"), running(ordersWith())))
                .containsExactly(
                        "herd.yml: orders-2: '10.1.0.7': an instance cannot move to another host; it is on 10.1.0.2, remove it first");
    }

    @Test
    void refusesANodeThatRunsAnInstanceOfAnotherCluster() {
        var ledger = ordersWith().replace("pg_cluster: orders", "pg_cluster: ledger");

        assertThat(contradictions(ledger, running(ordersWith())))
                .hasSize(3)
                .contains("herd.yml: ledger-1: '10.1.0.1': this host already runs orders-1");
    }

    @Test
    void refusesToChangeWhatInitdbHasFixed() {
        assertThat(contradictions(
                        ordersWith(
                                "pg_checksum: false",
                                "pg_version: 16",
                                "pg_namespace: /other",
                                "pg_replication_username: repl"),
                        running(ordersWith("pg_version: 15"))))
                .containsExactly(
                        "herd.yml: orders.pg_namespace: '/other/': cannot be changed after the cluster is created; the current value is /pg/",
                        "herd.yml: orders.pg_version: '16': cannot be changed after the cluster is created; the current value is 15",
                        "herd.yml: orders.pg_checksum: 'false': cannot be changed after the cluster is created; the current value is true",
                        "herd.yml: orders.pg_replication_username: 'repl': cannot be changed after the cluster is created; the current value is replicator");
    }

    @Test
    void plansOtherEtcdEndpoints() {
        var before = running(ordersWith() + etcdOn("10.1.0.7", "10.1.0.8"));

        assertThat(ApplyPlan.of(accepted(ordersWith() + etcdOn("10.1.0.9")), Map.of(ORDERS, before), Map.of(), T0))
                .isInstanceOf(ApplyPlan.Outcome.Planned.class);
        assertThat(ApplyPlan.of(
                        accepted(ordersWith() + etcdOn("10.1.0.8", "10.1.0.9")), Map.of(ORDERS, before), Map.of(), T0))
                .isInstanceOf(ApplyPlan.Outcome.Planned.class);
    }

    private static String etcdOn(String... addresses) {
        var hosts = new StringBuilder("    etcd:\n      hosts:\n");
        for (var address : addresses) {
            hosts.append("        ").append(address).append(": {}\n");
        }
        return hosts.toString();
    }

    @Test
    void takesTheVersionThatAClusterHasForLackOfTheDeclaredOne() {
        var report = new ParameterReport(Optional.empty(), new TreeMap<>(), List.of(), new TreeMap<>())
                .withSubstitute(Optional.of(15));
        var seen = Map.of(ORDERS.instance(1), report);
        var current = Map.of(ORDERS, running(ordersWith("pg_version: 18")));

        var corrected = ApplyPlan.of(accepted(ordersWith("pg_version: 15")), current, seen, T0);
        assertThat(((ApplyPlan.Outcome.Planned) corrected)
                        .plan().steps().stream().map(PlanStep::sentence))
                .containsExactly(
                        "orders: change pg_version (18 to 15)",
                        "orders: orders-1: running PostgreSQL 15 because the declared version is not installed");

        var other = ApplyPlan.of(accepted(ordersWith("pg_version: 17")), current, seen, T0);
        assertThat(((ApplyPlan.Outcome.Contradicted) other).errors())
                .singleElement()
                .extracting(InventoryError::rule)
                .isEqualTo("cannot be changed after the cluster is created; the current value is 15");
    }

    @Test
    void refusesAClusterThatIsBeingRemoved() {
        var leaving = running(ordersWith()).evolve(new ClusterRemovalStarted(OPERATION, false, T0));

        assertThat(contradictions(ordersWith(), leaving))
                .singleElement()
                .asString()
                .contains("is being removed");
    }

    private static ClusterState running(String text) {
        return running(spec(text));
    }

    public static ClusterState running(ClusterSpec spec) {
        var state = ClusterState.unknown(spec.name()).evolve(new ClusterRegistered(spec.name(), spec.settings(), T0));
        for (var instance : spec.instances()) {
            state = state.evolve(new InstanceAdded(instance, T0));
        }
        return state.evolve(new BootstrapCompleted(
                OPERATION,
                new Epoch(1),
                spec.declaredPrimary().id(),
                new SystemIdentifier("7268616322854375442"),
                new Timeline(1),
                T0,
                Optional.empty()));
    }

    private static ClusterSpec spec(String text) {
        return accepted(text).clusters().firstEntry().getValue().spec();
    }

    private static ApplyPlan plan(String text, Map<ClusterName, ClusterState> current) {
        return plan(text, current, T0);
    }

    private static ApplyPlan plan(String text, Map<ClusterName, ClusterState> current, Instant now) {
        return switch (ApplyPlan.of(accepted(text), current, Map.of(), now)) {
            case ApplyPlan.Outcome.Planned planned -> planned.plan();
            case ApplyPlan.Outcome.Contradicted contradicted -> fail("contradicted: " + contradicted.errors());
        };
    }

    private static List<String> sentences(String text, Map<ClusterName, ClusterState> current) {
        return sentences(text, current, T0);
    }

    private static List<String> sentences(String text, Map<ClusterName, ClusterState> current, Instant now) {
        return plan(text, current, now).steps().stream().map(PlanStep::sentence).toList();
    }

    private static List<String> contradictions(String text, ClusterState current) {
        return switch (ApplyPlan.of(accepted(text), Map.of(current.name(), current), Map.of(), T0)) {
            case ApplyPlan.Outcome.Planned planned -> fail("planned: " + planned.plan());
            case ApplyPlan.Outcome.Contradicted contradicted ->
                contradicted.errors().stream().map(InventoryError::sentence).toList();
        };
    }
}
