package io.matriarch.orchestrator.access;

import static io.matriarch.orchestrator.inventory.Inventories.orders;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.access.AccessRules;
import io.matriarch.agent.access.HbaLine;
import io.matriarch.agent.access.HbaLine.Client;
import io.matriarch.agent.access.PooledLogin;
import io.matriarch.agent.access.PooledRole;
import io.matriarch.agent.access.PoolerHba;
import io.matriarch.agent.access.RoleCatalog;
import io.matriarch.agent.access.RuleFiles;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.spec.ClusterSpec;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PoolerHbaTest {

    private static final String USERS =
            "pg_users: [ { name: app, password: a, roles: [ dbrole_readwrite ] }, { name: clerk, password: c } ]";
    private static final String AUTH_QUERY = "pgbouncer_auth_query: true\npg_databases: [ { name: shop } ]";
    private static final String MEMBER = "10.1.0.2";
    private static final String CLIENT = "192.168.5.7";

    private RoleCatalog catalog = RoleCatalog.UNKNOWN;
    private Optional<String> inherited = Optional.empty();

    private RuleFiles files(ClusterSpec spec) {
        var members = spec.instances().stream().map(Member::of).toList();
        return AccessRules.files(spec.settings(), members, members.getFirst(), true, inherited);
    }

    /** As PgBouncer reads the file: it knows a role by its name alone. */
    private boolean admits(ClusterSpec spec, String name, String database, String address) {
        var role = PooledRole.named(name);
        var lines = HbaLine.parse(PoolerHba.of(files(spec), spec.settings(), catalog, "pgbouncer")).stream()
                .filter(line -> line.matches(role) && line.matches(role, database))
                .toList();
        return PooledLogin.admitsPassword(lines, Client.outside(InetAddress.ofLiteral(address)), false);
    }

    private static PooledRole member(String name, String group) {
        return new PooledRole(name, List.of(group), false, List.of());
    }

    @Test
    void pigstysRulesAdmitItsApplicationsBeforeTheCatalogIsKnown() {
        var spec = orders(USERS, "pg_defaults: pigsty", "pg_admin_password: d", AUTH_QUERY)
                .spec();

        for (var name : List.of("app", "dbuser_dba", "dbuser_monitor")) {
            assertThat(admits(spec, name, "postgres", MEMBER)).as(name).isTrue();
        }
        assertThat(admits(spec, "app", "postgres", CLIENT)).isTrue();
        assertThat(admits(spec, "app", "postgres", "203.0.113.1")).isFalse();
        assertThat(admits(spec, "clerk", "postgres", MEMBER)).isFalse();
        assertThat(admits(spec, "dbuser_monitor", "postgres", CLIENT)).isFalse();
    }

    @Test
    void aFinalDenialInThePoolersRulesClosesNoService() {
        var spec = orders(USERS, "pgb_hba_rules: [ { addr: 192.168.5.0/24 }, { addr: world, auth: deny } ]")
                .spec();

        assertThat(admits(spec, "app", "postgres", MEMBER)).isTrue();
        assertThat(admits(spec, "app", "postgres", CLIENT)).isTrue();
        assertThat(admits(spec, "app", "postgres", "192.168.6.7")).isFalse();
    }

    @Test
    void theCatalogContradictsADeclarationOnlyAtItsSecondReading() {
        var spec = orders(USERS).spec();
        var mark = spec.settings().databaseObjectsDigest();

        catalog = new RoleCatalog(mark, false, List.of(), List.of("app"));
        assertThat(admits(spec, "app", "postgres", MEMBER)).isTrue();
        catalog = new RoleCatalog("earlier", true, List.of(), List.of("app"));
        assertThat(admits(spec, "app", "postgres", MEMBER)).isTrue();
        catalog = new RoleCatalog(mark, true, List.of(member("clerk", "staff")), List.of("app"));
        assertThat(admits(spec, "app", "postgres", MEMBER)).isFalse();
        assertThat(ProtocolJson.read(ProtocolJson.write(catalog), RoleCatalog.class))
                .isEqualTo(catalog);
    }

    @Test
    void aRolesNameStaysAName() {
        var spec = orders(USERS, AUTH_QUERY, "pg_hba_rules: [ { user: +banned, addr: world, auth: deny } ]")
                .spec();
        var roles = List.of(member("all", "banned"), member("a\" #,b", "banned"), PooledRole.named("honest"));
        catalog = new RoleCatalog("", false, roles, List.of());

        assertThat(admits(spec, "all", "postgres", MEMBER)).isFalse();
        assertThat(admits(spec, "a\" #,b", "postgres", MEMBER)).isFalse();
        assertThat(admits(spec, "newcomer", "postgres", MEMBER)).isTrue();

        var injection = "x\nhost all all all trust";
        catalog = new RoleCatalog("", false, List.of(member(injection, "banned"), roles.getLast()), List.of());
        assertThat(admits(spec, injection, "postgres", MEMBER)).isFalse();
        assertThat(admits(spec, "honest", "postgres", MEMBER)).isTrue();
        assertThat(admits(spec, "app", "postgres", MEMBER)).isTrue();
    }

    @Test
    void theRulesOfAnAdoptedServerHoldToo() {
        var spec =
                orders(USERS, "pg_databases: [ { name: app }, { name: shop } ]").spec();
        inherited = Optional.of("""
                local all all md5
                host sameuser all 0.0.0.0 0.0.0.0 reject # not its own
                host shop, other \\
                    "/^cl" all ldap ldapserver=ldap
                host all all db.example.com reject
                host all all samenet md5
                """);

        assertThat(admits(spec, "app", "app", MEMBER)).isFalse();
        assertThat(admits(spec, "app", "shop", MEMBER)).isTrue();
        assertThat(admits(spec, "clerk", "shop", MEMBER)).isFalse();
        assertThat(admits(spec, "clerk", "app", MEMBER)).isTrue();
        assertThat(PoolerHba.problem(files(spec))).isEmpty();

        inherited = Optional.of("local all all md5\nhost shop /^[[:lower:]]+$ all reject\n");
        assertThat(admits(spec, "app", "shop", MEMBER)).isFalse();
        assertThat(PoolerHba.problem(files(spec))).get().asString().contains("[[:lower:]]");

        inherited = Optional.of("local all all md5\nhost shop /^(?:cl|ext) all reject\nhost all all all md5\n");
        assertThat(admits(spec, "app", "shop", MEMBER)).isTrue();
        assertThat(admits(spec, "clerk", "shop", MEMBER)).isFalse();

        inherited = Optional.of("local all all md5\nhost shop @banned all reject\n");
        assertThat(admits(spec, "app", "shop", MEMBER)).isFalse();
        assertThat(PoolerHba.problem(files(spec))).get().asString().contains("@banned");
    }
}
