package io.matriarch.orchestrator.settings;

import static io.matriarch.orchestrator.inventory.Inventories.accepted;
import static io.matriarch.orchestrator.inventory.Inventories.assertError;
import static io.matriarch.orchestrator.inventory.Inventories.cluster;
import static io.matriarch.orchestrator.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.inventory.ApplyPlan;
import io.matriarch.orchestrator.inventory.ApplyPlan.Outcome;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.orchestrator.inventory.PlanStep;
import io.matriarch.orchestrator.inventory.SitePairs;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.AccessRule;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.SitePair;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class UpstreamReaderTest {

    private static final ClusterName COPY = new ClusterName("copy");

    /** The cluster orders, and a standby of whom {@code upstream} names. */
    private static String withACopyOf(String upstream, String... variables) {
        var copy = """
                copy:
                  hosts:
                    10.2.0.1: { pg_seq: 1, pg_role: primary%s }
                    10.2.0.2: { pg_seq: 2, pg_role: replica }
                  vars:
                    pg_cluster: copy
                """.formatted(upstream.isEmpty() ? "" : ", pg_upstream: " + upstream);
        return ordersWith() + copy.indent(4) + String.join("\n", variables).indent(8);
    }

    private static List<String> contradictions(String text) {
        return contradictions(text, Map.of());
    }

    private static List<String> contradictions(String text, Map<ClusterName, ClusterState> current) {
        return switch (ApplyPlan.of(accepted(text), current, Map.of(), Instant.EPOCH)) {
            case Outcome.Planned _ -> List.of();
            case Outcome.Contradicted no ->
                no.errors().stream().map(InventoryError::sentence).toList();
        };
    }

    @Test
    void theClusterThatIsCopiedLetsTheStandbysIn() {
        var inventory = accepted(withACopyOf("10.1.0.2"));
        assertThat(cluster(inventory, "copy")
                        .spec()
                        .settings()
                        .databaseSettings()
                        .upstream())
                .contains(new UpstreamSpec(new NodeAddress("10.1.0.2"), 5432));
        assertThat(cluster(inventory, "orders")
                        .spec()
                        .settings()
                        .databaseSettings()
                        .access()
                        .orElseThrow()
                        .rules())
                .flatExtracting(AccessRule::lines)
                .extracting(line -> line.users() + " " + line.address().orElseThrow())
                .containsExactly("replicator 10.2.0.1/32", "replicator 10.2.0.2/32");
    }

    @Test
    void soDoInstancesWithRulesOfTheirOwn() {
        var rules = "pg_hba_rules: [ { user: all, db: all, addr: 10.7.0.0/16, auth: pwd } ]";
        var text = withACopyOf("10.1.0.2").replace("10.1.0.2: { pg_seq: 2,", "10.1.0.2: { " + rules + ", pg_seq: 2,");
        var inventory = accepted(text);
        var orders = cluster(inventory, "orders").spec();
        var second = orders.instances().get(1);
        assertThat(second.own()).isPresent();
        assertThat(second.settingsIn(orders.settings())
                        .databaseSettings()
                        .access()
                        .orElseThrow()
                        .rules())
                .flatExtracting(AccessRule::lines)
                .extracting(line -> line.users() + " " + line.address().orElseThrow())
                .containsExactly("all 10.7.0.0/16", "replicator 10.2.0.1/32", "replicator 10.2.0.2/32");
    }

    @Test
    void anotherPortLeadsToAService() {
        assertThat(cluster(accepted(withACopyOf("'10.1.0.1:5436'")), "copy")
                        .spec()
                        .settings()
                        .databaseSettings()
                        .upstream())
                .contains(new UpstreamSpec(new NodeAddress("10.1.0.1"), 5436));
    }

    /** What Pigsty calls a delayed cluster. */
    @Test
    void aWholeStandbyClusterMayBeLate() {
        var copy =
                cluster(accepted(withACopyOf("10.1.0.1, pg_delay: 1d")), "copy").spec();
        assertThat(copy.settings().databaseSettings().upstream().flatMap(UpstreamSpec::delay))
                .contains(Duration.ofDays(1));
        assertThat(copy.instances()).allMatch(instance -> instance.delay().isEmpty());
    }

    @Test
    void refusesWhatIsNobodyOutside() {
        assertError(withACopyOf("10.2.0.2"), "pg_upstream must be an address outside the cluster on a primary");
        assertError(withACopyOf("'10.1.0.1:0'"), "pg_upstream");
    }

    /** The roles come with the copy. */
    @Test
    void aCopyStreamsAsThoseDoWhomItCopies() {
        var both = withACopyOf("10.1.0.1", "pg_replication_username: mirror")
                .replaceFirst("(?m)^( +)pg_cluster: orders", "$0\n$1pg_replication_username: repl");
        var inventory = accepted(both);
        assertThat(cluster(inventory, "copy")
                        .spec()
                        .settings()
                        .databaseSettings()
                        .replicationRole())
                .hasToString("repl");
        assertThat(cluster(inventory, "orders")
                        .spec()
                        .settings()
                        .databaseSettings()
                        .access()
                        .orElseThrow()
                        .rules())
                .flatExtracting(AccessRule::lines)
                .extracting(AccessRule.Line::users)
                .containsOnly("repl");
        assertThat(cluster(accepted(withACopyOf("10.9.9.9", "pg_replication_username: mirror")), "copy")
                        .spec()
                        .settings()
                        .databaseSettings()
                        .replicationRole())
                .hasToString("mirror");
    }

    /** The one that is copied need not be in the same inventory. */
    @Test
    void aCopyThatWouldStreamAsSomebodyElseIsRefused() {
        var orders = cluster(accepted(ordersWith("pg_replication_username: repl")), "orders")
                .spec();
        var state = ClusterState.unknown(orders.name())
                .evolve(new ClusterRegistered(orders.name(), orders.settings(), Instant.EPOCH))
                .evolve(new InstanceAdded(orders.declaredPrimary(), Instant.EPOCH));
        assertThat(contradictions(withACopyOf("10.1.0.1"), Map.of(orders.name(), state)))
                .singleElement()
                .asString()
                .contains("copy.pg_replication_username", "source cluster, which is repl");
    }

    @Test
    void ofAServerElsewhereThePasswordsHaveToBeDeclared() {
        assertThat(contradictions(withACopyOf("10.9.9.9")))
                .singleElement()
                .asString()
                .contains("copy.pg_upstream", "pg_dbsu_password and pg_replication_password");
        var declared = withACopyOf("10.9.9.9", "pg_dbsu_password: one", "pg_replication_password: two");
        assertThat(contradictions(declared)).isEmpty();
        assertThat(accepted(declared).notices()).as("they count").isEmpty();
        assertThat(cluster(accepted(declared), "copy").ownPasswords().keySet())
                .containsExactly("postgres", "replicator");
    }

    @Test
    void anyClusterMayDeclareThePasswordsOfItsOwnRoles() {
        var declared = ordersWith(
                "pg_dbsu_password: ''", "pg_replication_username: replicator", "pg_replication_password: two");
        assertThat(cluster(accepted(declared), "orders").ownPasswords()).containsOnlyKeys("replicator");
        assertThat(accepted(declared).notices()).isEmpty();
        assertError(ordersWith("pg_dbsu_password: md5" + "0".repeat(32)), "a plain-text password");
        assertError(ordersWith("pg_replication_password: \"a\\nb\""), "on one line");
    }

    @Test
    void thePlanSaysThatAStandbyClusterIsPromoted() {
        var before = cluster(accepted(withACopyOf("10.1.0.1")), "copy").spec().settings();
        var state = ClusterState.unknown(COPY).evolve(new ClusterRegistered(COPY, before, Instant.EPOCH));
        var outcome = ApplyPlan.of(accepted(withACopyOf("")), Map.of(COPY, state), Map.of(), Instant.EPOCH);
        assertThat(((Outcome.Planned) outcome).plan().steps())
                .contains(new PlanStep.Promote(COPY, new UpstreamSpec(new NodeAddress("10.1.0.1"), 5432)));
    }

    @Test
    void theOnlyStandbyClusterIsTheOtherSiteAndTheWayBackIsEncryptedToo() {
        var orders = cluster(accepted(withACopyOf("10.1.0.2", "pg_upstream_sslmode: verify-full")), "orders")
                .spec()
                .settings();
        assertThat(SitePair.of(orders))
                .contains(new SitePair(
                        COPY, List.of(new NodeAddress("10.2.0.1"), new NodeAddress("10.2.0.2")), 5432, true));
        assertThat(orders.declared(NamedSetting.UPSTREAM_SSLMODE)).contains("verify-full");
    }

    @Test
    void aDelayedCopyAndOneThatDeclinesAreNoSites() {
        for (var text : List.of(
                withACopyOf("10.1.0.2, pg_delay: 1h"),
                withACopyOf("10.1.0.2", "pg_site_peer: none"),
                withACopyOf("10.1.0.2", "pg_upstream_slot: mine"),
                withACopyOf(""))) {
            assertThat(accepted(text).clusters().values())
                    .noneMatch(declared -> SitePair.isIn(declared.spec().settings()));
        }
    }

    @Test
    void anIncompletePairIsRefused() {
        assertThat(Inventories.refused(withACopyOf("", "pg_site_peer: elsewhere"))
                        .toString())
                .contains("pg_site_peer needs pg_site_hosts");
        assertThat(Inventories.refused(withACopyOf("", "pg_site_hosts: 10.3.0.1"))
                        .toString())
                .contains("pg_site_hosts needs pg_site_peer");
        assertThat(Inventories.refused(withACopyOf("", "pg_site_peer: elsewhere", "pg_site_hosts: 10.2.0.2"))
                        .toString())
                .contains("must not contain a host of this cluster");
    }

    private static ClusterState registered(String name) {
        var spec = cluster(accepted(withACopyOf("10.1.0.2")), name).spec();
        return ClusterState.unknown(spec.name())
                .evolve(new ClusterRegistered(spec.name(), spec.settings(), Instant.EPOCH));
    }

    private static ClusterState switched(String name, SiteRole role) {
        return registered(name)
                .evolve(new SiteRoleChanged(SiteRecord.of(1, role), Optional.empty(), "", Instant.EPOCH));
    }

    @Test
    void noInventoryMakesASecondWritableSite() {
        assertThat(contradictions(withACopyOf("", "pg_site_peer: orders"), Map.of(COPY, registered("copy"))))
                .anyMatch(line -> line.contains("not by removing pg_upstream"));
        assertThat(contradictions(withACopyOf("10.1.0.2"), Map.of(COPY, switched("copy", SiteRole.WRITABLE))))
                .anyMatch(line -> line.contains("a new cluster at this site needs pg_upstream"));
    }

    @Test
    void aPairEndsOnlyWhenTheInventorySaysSo() {
        var orders = registered("orders");
        var current = Map.of(orders.name(), orders, COPY, registered("copy"));
        Predicate<String> staysPaired = text -> SitePair.isIn(
                cluster(accepted(text).withDefaults(current), "orders").spec().settings());

        assertThat(staysPaired)
                .accepts(ordersWith(), withACopyOf("10.1.0.2, pg_delay: 1h"))
                .rejects(
                        ordersWith("pg_site_peer: none"),
                        withACopyOf("10.1.0.2", "pg_site_peer: none"),
                        withACopyOf(""));
        assertThat(accepted(withACopyOf("")).withDefaults(current).notices())
                .anyMatch(notice -> notice.sentence().startsWith("orders leaves its pair with copy"));
    }

    @Test
    void aDemotedSiteKeepsItsUpstreamAndItsPeer() {
        var orders = switched("orders", SiteRole.STANDBY);
        var current = Map.of(orders.name(), orders);
        var alone = cluster(accepted(ordersWith()).withDefaults(current), "orders")
                .spec()
                .settings();
        assertThat(alone.databaseSettings().upstream()).contains(new UpstreamSpec(new NodeAddress("10.2.0.1"), 5432));
        assertThat(SitePair.of(alone).map(SitePair::peer)).contains(COPY);

        var withAnother =
                accepted(withACopyOf("10.1.0.2").replace("copy", "third")).withDefaults(current);
        assertThat(SitePairs.contradiction(cluster(withAnother, "orders").spec(), current))
                .contains("its other site is copy, not third; name it in pg_site_peer");
    }
}
