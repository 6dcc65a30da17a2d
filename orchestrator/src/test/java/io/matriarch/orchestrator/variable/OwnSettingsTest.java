package io.matriarch.orchestrator.variable;

import static io.matriarch.orchestrator.inventory.Inventories.accepted;
import static io.matriarch.orchestrator.inventory.Inventories.assertError;
import static io.matriarch.orchestrator.inventory.Inventories.assertNotices;
import static io.matriarch.orchestrator.inventory.Inventories.cluster;
import static io.matriarch.orchestrator.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.variable.InventoryNotice.Kind;
import io.matriarch.protocol.postgres.AccessRule;
import io.matriarch.protocol.postgres.AccessSpec;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What stands beside one host of a cluster, and is that one's alone. */
class OwnSettingsTest {

    @Test
    void parametersOfAHostTakeThePlaceOfThoseOfItsGroup() {
        var spec = spec(3, "pg_parameters: { work_mem: 1GB }", "pg_parameters: { work_mem: 8MB, jit: 'off' }");

        assertThat(spec.settings().parameters()).isEqualTo(Map.of("work_mem", "8MB", "jit", "off"));
        assertThat(on(2, spec)).isSameAs(spec.settings());
        assertThat(on(3, spec).parameters()).isEqualTo(Map.of("work_mem", "1GB"));
        assertThat(on(3, spec).parameterDigest()).isNotEqualTo(spec.settings().parameterDigest());
        assertThat(on(3, spec).databaseObjectsDigest())
                .isEqualTo(spec.settings().databaseObjectsDigest());
    }

    @Test
    void whatStandsBesideTheDeclaredPrimaryIsNotOfTheWholeCluster() {
        var spec = spec(1, "pg_parameters: { work_mem: 1GB }", "pg_parameters: { work_mem: 8MB }");

        assertThat(on(1, spec).parameters()).isEqualTo(Map.of("work_mem", "1GB"));
        assertThat(on(2, spec).parameters()).isEqualTo(Map.of("work_mem", "8MB"));
    }

    @Test
    void rulesOfAHostTakeThePlaceOfThoseOfItsGroupAndTheDefaultsStay() {
        var spec = spec(
                2,
                "pg_hba_rules: [{ title: mine, user: all, db: all, addr: world, auth: pwd }]",
                "pg_default_hba_rules: [{ title: usual, user: all, db: all, addr: cluster, auth: pwd }]",
                "pg_hba_rules: [{ title: ours, user: all, db: all, addr: intra, auth: pwd }]");

        assertThat(titles(on(1, spec))).containsExactly("usual", "ours");
        assertThat(titles(on(2, spec))).containsExactly("usual", "mine");
        assertThat(on(2, spec).databaseObjectsDigest())
                .isNotEqualTo(spec.settings().databaseObjectsDigest());
        assertThat(on(2, spec).parameterDigest()).isEqualTo(spec.settings().parameterDigest());
    }

    @Test
    void anEmptyListOfAHostLeavesNoneOfItsGroup() {
        var spec = spec(2, "pg_hba_rules: []", "pg_hba_rules: [{ user: all, db: all, addr: world, auth: pwd }]");

        assertThat(titles(on(1, spec))).hasSize(1);
        assertThat(titles(on(2, spec))).isEmpty();
    }

    @Test
    void thePoolerOfAHostHasItsRules() {
        var spec = spec(2, "pgb_hba_rules: [{ title: mine, user: all, db: all, addr: world, auth: pwd }]");

        assertThat(on(1, spec).sidecars().pooler().flatMap(PoolerSpec::access)).isEmpty();
        assertThat(on(2, spec).sidecars().pooler().flatMap(PoolerSpec::access)).isPresent();
    }

    /** Whether there is one is its cluster's matter. */
    @Test
    void aHostThatWantsNoPoolerHasTheRulesOfTheOthers() {
        var rules = "pgb_hba_rules: [{ title: ours, user: all, db: all, addr: intra, auth: pwd }]";
        var spec = spec(2, "pgbouncer_enabled: false", rules);

        assertThat(on(2, spec).sidecars().pooler())
                .isEqualTo(on(1, spec).sidecars().pooler());
        assertThat(on(1, spec).sidecars().pooler().flatMap(PoolerSpec::access)).isPresent();
    }

    /** A standby does not start with a lower value than its primary's, and any member can become the primary. */
    @Test
    void whatAStandbyNeedsAsMuchOfAsItsPrimaryIsTheSameOnAll() {
        var text = besides(
                3, "pg_parameters: { max_connections: 50, work_mem: 1GB }", "pg_parameters: { max_connections: 200 }");
        var inventory = accepted(text);
        var spec = cluster(inventory, "orders").spec();

        assertThat(on(3, spec).parameters()).isEqualTo(Map.of("max_connections", "200", "work_mem", "1GB"));
        assertNotices(inventory, Kind.ADJUSTED)
                .containsExactly(
                        "max_connections is kept at the cluster's value 200 on 10.1.0.3 instead of 50: a standby cannot"
                                + " start with a lower value than its primary");
        assertThat(on(2, spec(1, "pg_max_conn: 300", "pg_max_conn: 200")).parameters())
                .isEqualTo(Map.of("max_connections", "300"));
    }

    @Test
    void whatMatriarchSetsItselfIsRefusedBesideAHostToo() {
        assertError(
                besides(3, "pg_parameters: { port: 6000 }"),
                "10.1.0.3.pg_parameters.port: '6000'",
                "this parameter is managed by Matriarch and cannot be set");
        var decided = accepted(besides(3, "pg_parameters: { fsync: 'off' }"));
        assertThat(cluster(decided, "orders").spec().instances())
                .allSatisfy(instance -> assertThat(instance.own()).isEmpty());
        assertNotices(decided, Kind.ADJUSTED)
                .singleElement()
                .asString()
                .contains("managed by Matriarch; the declared value is ignored");
    }

    private static ClusterSpec spec(int seq, String own, String... ofGroup) {
        return cluster(accepted(besides(seq, own, ofGroup)), "orders").spec();
    }

    private static String besides(int seq, String own, String... ofGroup) {
        return ordersWith(ofGroup).replace("pg_seq: %d,".formatted(seq), "pg_seq: %d, %s,".formatted(seq, own));
    }

    private static ClusterSettings on(int seq, ClusterSpec spec) {
        return spec.instance(spec.name().instance(seq)).orElseThrow().settingsIn(spec.settings());
    }

    private static Iterable<String> titles(ClusterSettings settings) {
        return settings.databaseSettings().access().map(AccessSpec::rules).stream()
                .flatMap(rules -> rules.stream().map(AccessRule::title))
                .toList();
    }
}
