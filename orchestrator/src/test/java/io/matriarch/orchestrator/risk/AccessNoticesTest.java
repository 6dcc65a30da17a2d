package io.matriarch.orchestrator.risk;

import static io.matriarch.orchestrator.inventory.Inventories.accepted;
import static io.matriarch.orchestrator.inventory.Inventories.assertError;
import static io.matriarch.orchestrator.inventory.Inventories.orders;
import static io.matriarch.orchestrator.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.access.LostAccess;
import io.matriarch.core.service.VirtualIpServices;
import io.matriarch.orchestrator.inventory.ApplyPlan;
import io.matriarch.orchestrator.inventory.ApplyPlanTest;
import io.matriarch.orchestrator.inventory.PlanStep;
import io.matriarch.orchestrator.variable.InventoryNotice;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.LdapAccount;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AccessNoticesTest {

    private static final ClusterName ORDERS = new ClusterName("orders");
    private static final String USERS =
            "pg_users: [ { name: app, password: a, roles: [ dbrole_readwrite ] }, { name: clerk, password: c } ]";
    private static final String DENIED = "pg_hba_rules: [ { user: clerk, addr: world, auth: deny } ]";
    private static final String OPENED_BY_PIGSTY =
            "orders: the rule for dbuser_dba opens ports 5433, 5434, 5436, 5438 to every address for all roles, because"
                    + " HAProxy's clients arrive from a member; declare allow for those services";
    private static final String LDAP = "host all +staff all ldap ldapserver=ldap ldapbasedn=o=x ldapbinddn=cn=reader";

    private static List<String> notices(ClusterState state, List<String> conditions, String... variables) {
        var current = Map.of(ORDERS, state);
        var inventory = accepted(ordersWith(variables)).withDefaults(current);
        return AccessNotices.decided(inventory, current, Map.of(ORDERS, conditions)).notices().stream()
                .filter(notice -> notice.path().equals("orders.pg_hba_rules"))
                .map(InventoryNotice::sentence)
                .toList();
    }

    private static List<String> notices(String... variables) {
        return notices(ClusterState.unknown(ORDERS), List.of(), variables);
    }

    @Test
    void saysNothingWhereAllPortsAgree() {
        assertThat(notices(USERS)).isEmpty();
        assertThat(notices(USERS, DENIED)).isEmpty();
    }

    @Test
    void namesARuleThatOpensTheServicesForAllRoles() {
        assertThat(notices(USERS, "pg_defaults: pigsty")).containsExactly(OPENED_BY_PIGSTY);
        assertThat(notices(
                        USERS,
                        "pg_defaults: pigsty",
                        "haproxy_follow_rules: false",
                        "pg_hba_rules: [ { user: clerk, addr: local } ]"))
                .isEmpty();
        assertThat(notices(USERS, "pg_hba_rules: [ { user: clerk, addr: 198.51.100.0/24 } ]"))
                .singleElement()
                .asString()
                .contains("the rule for clerk opens ports 5433, 5434, 5436, 5438 to 198.51.100.0/24 for all roles");
        assertThat(notices(USERS, "pg_hba_rules: [ { addr: 198.51.100.0/24 } ]"))
                .isEmpty();
        assertThat(notices(USERS, "pg_hba_rules: [ { rules: [ host all clerk samenet scram-sha-256 ] } ]"))
                .singleElement()
                .asString()
                .contains("clerk cannot log in on ports 5433, 5434, 5436, 5438 from samenet");
    }

    @Test
    void namesTheRoleThePortsAndTheWayOut() {
        assertThat(notices(USERS, "pg_defaults: pigsty", "pg_hba_rules: [ { user: clerk, addr: intra } ]"))
                .containsExactly(
                        "orders: clerk cannot log in on ports 5433, 5434, because no rule admits PgBouncer's own"
                                + " connection; add one with addr: local, or connect to ports 5432, 5436, 5438",
                        OPENED_BY_PIGSTY);
        var onlyTls =
                "pg_hba_rules: [ { user: clerk, addr: world, auth: ssl }, { user: clerk, addr: world, auth: deny } ]";
        assertThat(notices(USERS, onlyTls)).singleElement().asString().contains("the rule for clerk opens");
        assertThat(notices(USERS, onlyTls, "pg_tls: false", "haproxy_follow_rules: false"))
                .singleElement()
                .asString()
                .contains("clerk", "5433", "pgbouncer_sslmode: require");
        assertThat(notices(USERS, "pgb_hba_rules: [ { user: clerk, addr: world, auth: deny } ]"))
                .singleElement()
                .asString()
                .contains("clerk cannot log in on ports 5433, 5434, because pgb_hba_rules");
    }

    @Test
    void saysWhenPasswordsCannotBeLookedUpThroughAnotherPooler() {
        var lookups = "pgbouncer_auth_query: true\npg_databases: [ { name: shop } ]";

        assertThat(notices(lookups, "pg_defaults: pigsty"))
                .noneMatch(notice -> notice.contains("looks their passwords up"));
        assertThat(notices(lookups, "pg_hba_rules: [ { user: dbuser_monitor, addr: world, auth: deny } ]"))
                .singleElement()
                .asString()
                .contains("undeclared roles can fail on ports 5433, 5434", "dbuser_monitor");
    }

    @Test
    void warnsOfARuleByAddressUntilTheServicesEnforceIt() {
        var rule = "pg_hba_rules: [ { user: clerk, addr: 192.168.5.0/24, auth: deny } ]";
        var services = "pg_default_services: [ { name: primary, port: 5433, allow: [ %s ] } ]";

        assertThat(notices(USERS, rule))
                .containsExactly(
                        "orders: the access rules keep clerk out from 192.168.5.0/24, but HAProxy's clients on ports"
                                + " 5433, 5434, 5436, 5438 get past them, because they arrive from a member; declare allow for those services");
        assertThat(notices(USERS, rule, services.formatted("10.0.0.0/8"))).isEmpty();
        assertThat(notices(USERS, rule, services.formatted("192.168.5.7"))).isNotEmpty();
    }

    @Test
    void thePortsAtTheVirtualIpAreNoMoreOpenThanTheServices() {
        var settings = orders(
                        "pg_vip_enabled: true",
                        "pg_vip_address: 10.1.0.9/24",
                        "pg_services: [ { name: default, port: 5436, dest: postgres, allow: [ 10.2.0.1 ] } ]")
                .spec()
                .settings();

        assertThat(VirtualIpServices.of(settings))
                .extracting(service -> service.allow())
                .containsExactly(Optional.of(List.of("10.2.0.1/32")), Optional.empty());
        assertError(ordersWith("pg_services: [ { name: s, port: 5440, allow: [] } ]"), "one or more");
        assertError(ordersWith("pg_services: [ { name: s, port: 5440, allow: [ office ] } ]"), "office");
    }

    @Test
    void theFirstApplyAfterAnUpgradeNamesWhoLosesAccess() {
        var before = ApplyPlanTest.running(orders(USERS, DENIED).spec());
        var after = ApplyPlanTest.running(
                AccessNotices.inForce(orders(USERS, DENIED)).spec());
        var reported = LostAccess.condition(List.of("clerk", "intruder")).list(LostAccess.ROLES);

        assertThat(AccessNotices.bypassing(before, List.of())).containsExactly("clerk");
        assertThat(AccessNotices.bypassing(before, reported)).containsExactly("clerk", "intruder");
        assertThat(notices(before, reported, USERS, DENIED))
                .singleElement()
                .asString()
                .contains("these lose access through it: clerk;", "these lose access: intruder");
        assertThat(plan(before, USERS, DENIED)).anyMatch(step -> step.contains("PgBouncer's access rules"));

        assertThat(AccessNotices.bypassing(after, reported)).isEmpty();
        assertThat(notices(after, List.of(), USERS, DENIED)).isEmpty();
        assertThat(plan(ApplyPlanTest.running(orders(USERS).spec()), USERS))
                .containsExactly(new PlanStep.Unchanged(ORDERS).sentence());
    }

    private static List<String> plan(ClusterState state, String... variables) {
        var inventory = accepted(ordersWith(variables));
        var current = Map.of(ORDERS, state);
        var planned = (ApplyPlan.Outcome.Planned) ApplyPlan.of(inventory, current, new TreeMap<>(), Instant.EPOCH);
        return AccessNotices.withSteps(planned.plan(), inventory, current).steps().stream()
                .map(PlanStep::sentence)
                .toList();
    }

    @Test
    void theSearchAccountsPasswordIsASecretAndNoPartOfTheRule() {
        var rule = "pg_hba_rules: [ { rules: [ '%s' ] } ]";
        var inline = orders(rule.formatted(LDAP + " ldapbindpasswd=\"a #b\" # why"));
        var keyed = orders(rule.formatted(LDAP), "pg_ldap_bind_password: 'a #b'");

        assertThat(inline.spec()).isEqualTo(keyed.spec());
        assertThat(List.of(inline, keyed))
                .allSatisfy(read -> assertThat(read.passwords()).containsEntry(LdapAccount.SECRET, new Secret("a #b")));
        assertError(ordersWith(rule.formatted(LDAP)), "pg_ldap_bind_password");
        assertError(
                ordersWith(rule.formatted(LDAP + " ldapbindpasswd=a"), "pg_ldap_bind_password: b"), "one and the same");
        assertError(ordersWith(rule.formatted("host ldapbindpasswd=secret")), "ldapbindpasswd=***");
    }
}
