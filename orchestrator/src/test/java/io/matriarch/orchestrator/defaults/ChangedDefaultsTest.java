package io.matriarch.orchestrator.defaults;

import static io.matriarch.orchestrator.inventory.Inventories.accepted;
import static io.matriarch.orchestrator.inventory.Inventories.cluster;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.failover.FailoverDelay;
import io.matriarch.orchestrator.inventory.ApplyPlan;
import io.matriarch.orchestrator.inventory.ApplyPlanTest;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.orchestrator.inventory.Inventory;
import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.orchestrator.inventory.PlanStep;
import io.matriarch.orchestrator.variable.HostLookup;
import io.matriarch.orchestrator.yaml.SecretSource;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ChangedDefaultsTest {

    private static final String REPLICA = "pg_role: replica";
    private static final String POOLS =
            "pg_users: [ { name: app, password: a, pgbouncer: true } ], pg_databases: [ { name: shop } ], pg_max_conn: 100";
    private static final String ASYNC = "1048576 strict 0";
    private static final String DEFAULT = "0 not-strict 3";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                           | 0 not-strict 3
            pg_rto: 120                                  | 0 not-strict 12
            pg_rto: 9                                    | 0 not-strict 0
            pg_sync_strict: true                         | 0 strict 3
            pg_failover_delay: 0                         | 0 not-strict 0
            pg_defaults: none                            | 0 not-strict 3
            pg_rpo: 0                                    | 0 strict 0
            pg_conf: crit.yml                            | 0 strict 0
            pg_rpo: 1MB                                  | 1048576 strict 0
            pg_rpo: 64KB                                 | 65536 strict 0
            pg_defaults: pigsty                          | 1048576 strict 0
            pg_defaults: pigsty, pg_conf: crit.yml       | 0 strict 0
            pg_parameters: { synchronous_commit: local } | 1048576 strict 0
            pg_parameters: { synchronous_commit: off }   | 1048576 strict 0
            """)
    void whatIsDeclaredKeepsItsMeaning(String variables, String durability) {
        assertThat(durability(text(variables, REPLICA))).isEqualTo(durability);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pg_role: offline",
                "pg_role: delayed",
                REPLICA + ", patroni_tags: { nofailover: true }",
                REPLICA + ", patroni_tags: { nosync: true }",
                REPLICA + ", patroni_tags: { sync_priority: 0 }"
            })
    void onlyAPromotableStandbyThatCanBeSynchronousBringsQuorumMode(String standby) {
        assertThat(durability(text("", standby))).isEqualTo(ASYNC);
        assertThat(durability(text("", standby, REPLICA))).isEqualTo(DEFAULT);
    }

    @Test
    void aCascadingStandbyDoesNot() {
        assertThat(durability(text("", "pg_role: offline", REPLICA + ", patroni_tags: { replicatefrom: orders-2 }")))
                .isEqualTo(ASYNC);
    }

    @Test
    void pgRpoOnOneHostIsADeclaration() {
        assertThat(durability(text("", REPLICA + ", pg_rpo: 1MB"))).isEqualTo(ASYNC);
    }

    @Test
    void theKeysOfQuorumModeNeedNoPgRpo() {
        var text = text("zone: a, pg_cross_zone_sync: require, pg_sync_node_count: 1", REPLICA + ", zone: b");

        assertThat(accepted(text).notices()).isEmpty();
        assertThat(spec(text).settings().value(NamedSetting.SYNC_STRICT)).contains(true);
        assertThat(accepted(text("", REPLICA, REPLICA + ", patroni_tags: { nosync: true }"))
                        .notices())
                .isEmpty();
    }

    @Test
    void theModeFollowsTheDeclaredMembers() {
        var single = ApplyPlanTest.running(spec(text("")));
        var pair = ApplyPlanTest.running(spec(text("", REPLICA)));

        assertThat(single.isQuorum()).isFalse();
        assertThat(plan(single, text("", REPLICA))).anyMatch(step -> step.contains("take the default of pg_rpo"));
        assertThat(plan(pair, text("", "pg_role: offline")))
                .anyMatch(step -> step.contains("pg_rpo (0 bytes to 1048576 bytes)"));
    }

    @Test
    void aStandbyThatApplyKeepsCountsAlthoughItIsNotDeclared() {
        var pair = ApplyPlanTest.running(spec(text("", REPLICA)));

        assertThat(plan(pair, text("")))
                .hasSize(2)
                .contains("orders: no changes")
                .anyMatch(step -> step.contains("orders-2"));
        assertThat(plan(ofAnEarlierRelease(text("", REPLICA)), text("")))
                .anyMatch(step -> step.contains("take the default of pg_rpo"));
        assertThat(cluster(read(text("pg_rpo: 1MB"), knowing(pair)), "orders")
                        .spec()
                        .settings()
                        .value(NamedSetting.KEPT_DEFAULTS))
                .contains(List.of("pg_rpo"));
    }

    @Test
    void synchronousCommitIsADeclarationOnlyWhereEveryPromotableMemberLowersIt() {
        var lowered = ", pg_parameters: { synchronous_commit: off }";
        var one = text("", REPLICA + lowered);
        var all = one.replace("pg_role: primary", "pg_role: primary" + lowered);

        assertThat(durability(all)).isEqualTo(ASYNC);
        assertThat(ChangedDefaults.waiting(ApplyPlanTest.running(spec(all)))).isEmpty();
        assertThat(durability(one)).isEqualTo(DEFAULT);
        assertThat(outcome(ofAnEarlierRelease(one), one))
                .isInstanceOfSatisfying(
                        ApplyPlan.Outcome.Contradicted.class,
                        refused -> assertThat(refused.errors())
                                .singleElement()
                                .asString()
                                .contains("synchronous_commit is raised from off", "declare pg_rpo"));
        assertThat(durability(text("", REPLICA, "pg_role: offline" + lowered))).isEqualTo(DEFAULT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/async", "/asynchronous", "/async?lag=1MB"})
    void aServiceForAsynchronousStandbysIsNotEmptiedUnasked(String check) {
        var service = "pg_services: [ { name: reports, port: 5440, check: '%s' } ]".formatted(check);
        var text = text(service, REPLICA);
        var before = ofAnEarlierRelease(text);

        assertThat(outcome(before, text))
                .isInstanceOfSatisfying(
                        ApplyPlan.Outcome.Contradicted.class,
                        refused -> assertThat(refused.errors())
                                .singleElement()
                                .asString()
                                .contains("reports on port 5440 may have no target", "declare pg_rpo"));
        assertThat(outcome(before, text(service + ", pg_rpo: 0", REPLICA)))
                .isInstanceOf(ApplyPlan.Outcome.Planned.class);
        assertThat(accepted(text).notices()).singleElement().asString().contains("may have no target");
        assertThat(accepted(text(service + ", pg_rpo: 1MB", REPLICA)).notices()).isEmpty();

        var served = text(service, REPLICA, "pg_role: offline, patroni_tags: { nosync: true }");
        assertThat(outcome(ofAnEarlierRelease(served), served)).isInstanceOf(ApplyPlan.Outcome.Planned.class);
    }

    @Test
    void thePlanSaysWhatBecomesOfSynchronousCommit() {
        var plain = text("", REPLICA);
        var replayed = text("pg_parameters: { synchronous_commit: remote_apply }", REPLICA);

        assertThat(String.join("\n", plan(ofAnEarlierRelease(plain), plain)))
                .contains("lowered with ALTER SYSTEM is removed")
                .doesNotContain("replay");
        assertThat(plan(ofAnEarlierRelease(replayed), replayed))
                .anyMatch(step -> step.contains("for its replay, without a limit"));
    }

    @Test
    void anAdoptionReadsTheManagedClustersOfItsInventoryWithTheirDefaults() {
        var text = text("zone: a, pg_cross_zone_sync: prefer", REPLICA + ", zone: b");
        var both = text.replace(
                "children: {",
                "children: { old: { hosts: { 10.2.0.1: { pg_seq: 1, pg_role: primary }, 10.2.0.2: { pg_seq: 2, pg_role: replica } }, vars: { pg_cluster: old } },");

        var inventory = read(both, knowing(ApplyPlanTest.running(spec(text))).adopting());

        assertThat(durability(cluster(inventory, "orders").spec().settings())).isEqualTo(DEFAULT);
        assertThat(durability(cluster(inventory, "old").spec().settings())).isEqualTo(ASYNC);
    }

    @Test
    void aClusterOfAnEarlierReleaseIsToldOfEachDefaultAndGetsItWithTheNextApply() {
        var text = text(POOLS, REPLICA);
        var before = ofAnEarlierRelease(text);
        var waysBack = List.of(
                "`pg_rpo: 1048576`",
                "`pg_disk_full_read_only: false`",
                "`pgbouncer_poolmode: transaction`",
                "`haproxy_follow_rules: false`",
                "`pg_replica_max_lag: off`");

        assertThat(String.join("\n", ChangedDefaults.waiting(before))).contains(waysBack);
        assertThat(String.join("\n", plan(before, text))).contains(waysBack).doesNotContain("rolling restart");

        var after = ApplyPlanTest.running(spec(text));
        assertThat(ChangedDefaults.waiting(after)).isEmpty();
        assertThat(plan(after, text)).containsExactly("orders: no changes");
    }

    @Test
    void theFormerValuesKeepAClusterAsItIsAndEndTheWait() {
        var text = text(
                "pg_rpo: 1048576, pg_disk_full_read_only: false, pgbouncer_limit_pools: false, pg_replica_max_lag: off,"
                        + " pgbouncer_poolmode: transaction, haproxy_follow_rules: false, pg_consumers_wait: false",
                REPLICA);

        assertThat(plan(ofAnEarlierRelease(text("", REPLICA)), text))
                .noneMatch(step -> step.contains("take the default") || step.contains("pg_rpo"));
        assertThat(ChangedDefaults.waiting(ApplyPlanTest.running(spec(text)))).isEmpty();
    }

    @Test
    void aDefaultThatCouldStarveSessionsHasToBeDeclared() {
        var sessions = POOLS + ", pgbouncer_poolmode: session, pgbouncer_queue_sessions: true";
        var before = ofAnEarlierRelease(text(sessions, REPLICA));

        assertThat(outcome(before, text(sessions, REPLICA)))
                .isInstanceOfSatisfying(
                        ApplyPlan.Outcome.Contradicted.class,
                        refused -> assertThat(refused.errors())
                                .singleElement()
                                .asString()
                                .contains("declare pgbouncer_limit_pools"));
        assertThat(outcome(before, text(sessions + ", pgbouncer_limit_pools: true", REPLICA)))
                .isInstanceOf(ApplyPlan.Outcome.Planned.class);
        assertThat(outcome(ClusterState.unknown(before.name()), text(sessions, REPLICA)))
                .isInstanceOf(ApplyPlan.Outcome.Planned.class);
    }

    @Test
    void aDefaultThatWouldShutOutConnectedClientsHasToBeDeclared() {
        var before = ofAnEarlierRelease(text("", REPLICA));

        assertThat(refusals(before, "", clients(true, 400, List.of()))).isEmpty();
        assertThat(refusals(before, "", clients(true, 401, List.of())))
                .contains("only 400 of the 401 clients", "declare pgbouncer_poolmode");
        assertThat(refusals(before, "pg_databases: [ { name: a, pool_connlimit: 9 } ]", clients(true, 10, List.of())))
                .contains("only 9 of the 10 clients");
        assertThat(refusals(before, "", clients(true, 0, List.of("198.51.100.7"))))
                .contains("198.51.100.7", "declare haproxy_follow_rules");
        assertThat(refusals(before, "", clients(false, 0, List.of()))).contains("has not counted");
        assertThat(refusals(
                        before,
                        "pgbouncer_poolmode: transaction, haproxy_follow_rules: true",
                        clients(false, 999, List.of("198.51.100.7"))))
                .isEmpty();
    }

    @Test
    void aDefaultThatWouldSlowASubscriptionHasToBeDeclared() {
        var before = ofAnEarlierRelease(text("", REPLICA));
        var subscribed = new ConnectedClients(true, 0, List.of(), Optional.of(List.of("subscription feed")));

        assertThat(refusals(before, "", subscribed)).contains("subscription feed", "declare pg_subscription_sync");
        assertThat(refusals(before, "", new ConnectedClients(true, 0, List.of(), Optional.empty())))
                .contains("has not listed them");
        for (var declared : List.of("pg_subscription_sync: true", "pg_subscription_sync: false", "pg_rpo: 1048576")) {
            assertThat(refusals(before, declared, subscribed)).isEmpty();
        }
    }

    @Test
    void aServiceThatChecksSyncUnderRemoteApplyNeedsEveryStandby() {
        var service = "pg_services: [ { name: fresh, port: 5440, dest: postgres, check: %s, selector: '[]' } ], ";
        var applies = "pg_parameters: { synchronous_commit: remote_apply }";
        var ofRole = "pg_users: [ { name: app, parameters: { synchronous_commit: remote_apply } } ]";
        var none = ClusterState.unknown(spec(text("", REPLICA)).name());

        for (var asked : List.of(applies, ofRole)) {
            assertThat(outcome(none, text(service.formatted("/sync") + asked, REPLICA, REPLICA))
                            .toString())
                    .contains("can return old rows", "pg_sync_node_count: 2");
        }
        for (var text : List.of(
                text(service.formatted("/sync") + applies + ", pg_sync_node_count: 2", REPLICA, REPLICA),
                text(service.formatted("/sync") + applies, REPLICA),
                text(service.formatted("/quorum") + applies, REPLICA, REPLICA),
                text(service.formatted("/sync"), REPLICA, REPLICA))) {
            assertThat(outcome(none, text)).isInstanceOf(ApplyPlan.Outcome.Planned.class);
        }
    }

    private static ConnectedClients clients(boolean isKnown, int most, List<String> outsiders) {
        return new ConnectedClients(isKnown, most, outsiders, Optional.of(List.of()));
    }

    private static String refusals(ClusterState state, String variables, ConnectedClients clients) {
        var declared = cluster(read(text(variables, REPLICA), knowing(state)), "orders");
        return String.join("\n", ChangedDefaults.refusals(declared, state, clients));
    }

    @Test
    void theLoggingOfTemporaryFilesWaitsForAnApply() {
        var text = text("pg_parameters: { log_min_duration_statement: 1s }", REPLICA);
        var before = ofAnEarlierRelease(text);

        assertThat(ChangedDefaults.waiting(before)).anyMatch(line -> line.contains("`pg_log_temp_files: false` keeps"));
        assertThat(plan(before, text)).anyMatch(step -> step.contains("take the default of pg_log_temp_files"));
        assertThat(spec(text).settings().value(NamedSetting.LOG_TEMP_FILES)).contains(true);
    }

    @Test
    void anAdoptionTakesNoDefault() {
        var adopted = adopted(text(POOLS, REPLICA));

        assertThat(durability(adopted.settings())).isEqualTo(ASYNC);
        assertThat(ChangedDefaults.waiting(ApplyPlanTest.running(adopted)))
                .as(
                        "all but pgbouncer_queue_sessions, pg_subscription_sync, pg_log_temp_files and the four of backups, which have no effect without session pools, quorum mode, logged statements and a repository")
                .hasSize(ChangedDefaults.ALL.size() - 7);
        assertThat(ChangedDefaults.waiting(ApplyPlanTest.running(adopted(text("pg_rpo: 1MB", REPLICA)))))
                .noneMatch(sentence -> sentence.contains("pg_rpo"));
    }

    private static String text(String variables, String... standbys) {
        var hosts = new StringBuilder("10.1.0.1: { pg_seq: 1, pg_role: primary }");
        for (var i = 0; i < standbys.length; i++) {
            hosts.append(", 10.1.0.%1$d: { pg_seq: %1$d, %2$s }".formatted(i + 2, standbys[i]));
        }
        return "all: { children: { orders: { hosts: { %s }, vars: { pg_cluster: orders, %s } } } }"
                .formatted(hosts, variables);
    }

    private static ClusterSpec spec(String text) {
        return cluster(accepted(text), "orders").spec();
    }

    private static ClusterSpec adopted(String text) {
        return cluster(read(text, HostLookup.NONE.adopting()), "orders").spec();
    }

    private static HostLookup knowing(ClusterState state) {
        return new HostLookup(HostLookup.NONE.resolver(), List.of(state));
    }

    private static Inventory read(String text, HostLookup lookup) {
        var reading = InventoryParser.parse(Inventories.FILE, text, Map.of(), SecretSource.of(new TreeMap<>()), lookup);
        assertThat(reading).isInstanceOf(InventoryReading.Accepted.class);
        return ((InventoryReading.Accepted) reading).inventory();
    }

    private static ClusterState ofAnEarlierRelease(String text) {
        return ApplyPlanTest.running(adopted(text));
    }

    private static String durability(String text) {
        return durability(spec(text).settings());
    }

    private static String durability(ClusterSettings settings) {
        return "%d %s %d"
                .formatted(
                        settings.rpoBytes(),
                        SyncPolicy.of(settings).strict() ? "strict" : "not-strict",
                        FailoverDelay.of(settings).toSeconds());
    }

    private static ApplyPlan.Outcome outcome(ClusterState state, String text) {
        return ApplyPlan.of(read(text, knowing(state)), Map.of(state.name(), state), Map.of(), Instant.EPOCH);
    }

    private static List<String> plan(ClusterState state, String text) {
        return ((ApplyPlan.Outcome.Planned) outcome(state, text))
                .plan().steps().stream().map(PlanStep::sentence).toList();
    }
}
