package io.matriarch.orchestrator.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.catalog.DatabasePlanner;
import io.matriarch.agent.catalog.RolePlanner;
import io.matriarch.agent.catalog.SessionSettings;
import io.matriarch.agent.slot.SlotPlanner;
import io.matriarch.agent.slot.SlotPlanner.Slot;
import io.matriarch.agent.sql.ScramVerifier;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.orchestrator.testing.Roles;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.DatabaseSpec;
import io.matriarch.protocol.postgres.RoleDetails;
import io.matriarch.protocol.postgres.RoleDetails.Grant;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.PatroniTags;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The plans: from what is to what is declared. */
class ConvergenceTest {

    private static final InstanceId SELF = InstanceId.parse("pg-test-1");
    private static final RoleName APP = new RoleName("app");

    private static List<SqlStep> slotSteps(InstanceId self, List<Member> members, List<Slot> present, boolean primary) {
        return SlotPlanner.plan(self, members, Set.of("pg_test_7", "pg_test_8"), present, primary, false);
    }

    @Test
    void everyOtherMemberGetsASlot() {
        assertThat(statements(slotSteps(SELF, members(3), List.of(slot("pg_test_2", true, false)), true)))
                .containsExactly(creates("pg_test_3", true));
    }

    @Test
    void slotsOfDepartedMembersGoAndThoseOfOthersStay() {
        var present = List.of(
                slot("pg_test_2", true, false),
                slot("pg_test_7", false, false),
                slot("pg_test_8", true, false),
                slot("pg_test_2024", false, false),
                slot("someone_else", false, false),
                slot("pg_test_x_9", false, false));
        assertThat(statements(slotSteps(SELF, members(2), present, true))).containsExactly(drops("pg_test_7"));
    }

    @Test
    void aLostSlotIsMadeAnew() {
        assertThat(statements(slotSteps(SELF, members(2), List.of(slot("pg_test_2", false, true)), true)))
                .containsExactly(drops("pg_test_2"), creates("pg_test_2", true));
    }

    @Test
    void slotsOfAStandbyKeepNothingUntilSomebodyStreamsByThem() {
        var present = List.of(slot("pg_test_2", true, false), slot("pg_test_3", false, false));
        assertThat(statements(slotSteps(SELF, members(4), present, false)))
                .containsExactly(drops("pg_test_3"), creates("pg_test_3", false), creates("pg_test_4", false));
    }

    @Test
    void aNewPrimaryKeepsWalForThoseWhoDoNotStreamYet() {
        var present = List.of(new Slot("pg_test_2", false, false, false));
        assertThat(statements(slotSteps(SELF, members(2), present, true)))
                .containsExactly(drops("pg_test_2"), creates("pg_test_2", true));
    }

    @Test
    void whoShipsWalToAMemberKeepsItForThatOne() {
        var there = slot("pg_test_2", true, false);
        var away = slot("pg_test_2", false, false);
        var kept = slot("pg_test_3", false, false);
        var free = new Slot("pg_test_3", false, false, false);

        assertThat(statements(slotSteps(SELF, cascade(), List.of(there, kept), true)))
                .containsExactly(drops("pg_test_3"), creates("pg_test_3", false));
        assertThat(statements(slotSteps(SELF, cascade(), List.of(away, free), true)))
                .containsExactly(drops("pg_test_3"), creates("pg_test_3", true));
        assertThat(statements(slotSteps(InstanceId.parse("pg-test-2"), cascade(), List.of(), false)))
                .containsExactly(creates("pg_test_1", false), creates("pg_test_3", true));
    }

    @Test
    void aRoleThatIsAsDeclaredNeedsNothing() {
        var present = present(Optional.of(ScramVerifier.of("secret")));
        assertThat(RolePlanner.plan(
                        List.of(Roles.login(APP, 1)),
                        List.of(),
                        Map.of(APP, present),
                        Map.of(APP, new Secret("secret")),
                        15))
                .isEmpty();
    }

    @Test
    void anotherPasswordIsSentAsAVerifierOnly() {
        var present = present(Optional.of(ScramVerifier.of("old")));
        var steps = RolePlanner.plan(
                List.of(Roles.login(APP, 2)), List.of(), Map.of(APP, present), Map.of(APP, new Secret("secret")), 15);
        assertThat(statements(steps))
                .singleElement()
                .asString()
                .startsWith("ALTER ROLE \"app\" PASSWORD 'SCRAM-SHA-256$");
        assertThat(steps.toString()).doesNotContain("SCRAM", "secret");
    }

    @Test
    void aHashIsKeptAsItIs() {
        for (var hash : List.of(ScramVerifier.of("secret"), "md5" + "0f".repeat(16))) {
            var declared = List.of(Roles.login(APP, 1));
            var passwords = Map.of(APP, new Secret(hash));
            var other = Map.of(APP, present(Optional.of(ScramVerifier.of(hash))));
            assertThat(statements(RolePlanner.plan(declared, List.of(), other, passwords, 15)))
                    .containsExactly("ALTER ROLE \"app\" PASSWORD '" + hash + "'");

            var same = Map.of(APP, present(Optional.of(hash)));
            assertThat(RolePlanner.plan(declared, List.of(), same, passwords, 15))
                    .isEmpty();
        }
    }

    @Test
    void groupsAreMadeBeforeAnybodyIsPutIntoThem() {
        var spec = new RoleSpec(
                APP,
                0,
                true,
                false,
                false,
                false,
                true,
                false,
                false,
                -1,
                List.of(new RoleName("dbrole_readwrite")),
                Optional.empty());
        assertThat(statements(RolePlanner.plan(List.of(spec), List.of(), Map.of(), Map.of(), 15)).stream()
                        .map(sql -> sql.replaceAll(" (NO)?(LOGIN|SUPERUSER).*", "")))
                .containsExactly(
                        "CREATE ROLE \"dbrole_readonly\"",
                        "CREATE ROLE \"dbrole_readwrite\"",
                        "CREATE ROLE \"app\"",
                        "GRANT \"dbrole_readonly\" TO \"dbrole_readwrite\"",
                        "GRANT \"dbrole_readwrite\" TO \"app\"");
    }

    @Test
    void aMembershipThatIsDeclaredAbsentIsRevokedOnce() {
        var declared = Inventories.orders(
                        "pg_users: [{ name: app, roles: [dbrole_readonly, { name: old, state: absent }] }]")
                .spec()
                .settings()
                .roles();
        assertThat(statements(RolePlanner.plan(
                        declared, List.of(), Map.of(APP, member("dbrole_readonly", "old")), Map.of(), 15)))
                .contains("REVOKE \"old\" FROM \"app\"")
                .noneMatch(sql -> sql.startsWith("GRANT"));
        assertThat(statements(
                        RolePlanner.plan(declared, List.of(), Map.of(APP, member("dbrole_readonly")), Map.of(), 15)))
                .noneMatch(sql -> sql.startsWith("REVOKE"));
    }

    @Test
    void whatAMembershipIsGoodForFollowsWhatIsDeclaredBothWays() {
        var group = new RoleName("dbrole_admin");
        var none = granted(new Grant(group, Optional.of(false), Optional.of(true), Optional.of(true)));
        var other = granted(new Grant(group, Optional.of(true), Optional.of(false), Optional.of(false)));
        var more = memberships("{ name: dbrole_admin, admin: true, set: false, inherit: false }");
        var less = memberships("{ name: dbrole_admin, admin: false, set: true, inherit: true }");

        assertThat(grants(more, Map.of(), 16))
                .last()
                .isEqualTo("GRANT \"dbrole_admin\" TO \"app\" WITH ADMIN OPTION, SET FALSE, INHERIT FALSE");
        assertThat(grants(more, Map.of(APP, none), 16))
                .containsExactly("GRANT \"dbrole_admin\" TO \"app\" WITH ADMIN OPTION, SET FALSE, INHERIT FALSE");
        assertThat(grants(less, Map.of(APP, other), 16))
                .containsExactly(
                        "REVOKE ADMIN OPTION FOR \"dbrole_admin\" FROM \"app\"",
                        "GRANT \"dbrole_admin\" TO \"app\" WITH SET TRUE, INHERIT TRUE");
        for (var settled :
                List.of(Map.entry(more, other), Map.entry(less, none), Map.entry(memberships("dbrole_admin"), other))) {
            assertThat(grants(settled.getKey(), Map.of(APP, settled.getValue()), 16))
                    .isEmpty();
        }
    }

    @Test
    void anOlderServerIsToldOnlyWhatItKnowsOfMemberships() {
        var there = new Grant(new RoleName("dbrole_admin"), Optional.of(false), Optional.empty(), Optional.empty());
        var steps = grants(
                memberships("{ name: dbrole_admin, admin: true, set: false, inherit: true }"),
                Map.of(APP, granted(there)),
                15);
        assertThat(steps).hasSize(2).contains("GRANT \"dbrole_admin\" TO \"app\" WITH ADMIN OPTION");
        assertThat(steps.getFirst()).contains("SET FALSE of dbrole_admin requires PostgreSQL 16 or later");
    }

    private static List<RoleSpec> memberships(String declared) {
        return Inventories.orders("pg_users: [{ name: app, roles: [" + declared + "] }]")
                .spec()
                .settings()
                .roles();
    }

    private static List<String> grants(List<RoleSpec> declared, Map<RoleName, RolePlanner.Present> present, int major) {
        var there = new TreeMap<>(present);
        List.of("dbrole_readonly", "dbrole_readwrite", "dbrole_admin")
                .forEach(role -> there.put(new RoleName(role), member()));
        return statements(RolePlanner.plan(declared, List.of(), there, Map.of(), major));
    }

    @Test
    void aPasswordThatEndedIsGoodForeverWhereThatIsDeclared() {
        var declared = Inventories.orders("pg_users: [{ name: app, expire_at: infinity }]")
                .spec()
                .settings()
                .roles();
        var ended = Map.of(APP, present(Optional.empty(), List.of(), Instant.EPOCH));
        assertThat(statements(RolePlanner.plan(declared, List.of(), ended, Map.of(), 15)))
                .containsExactly("ALTER ROLE \"app\" VALID UNTIL 'infinity'");
        assertThat(RolePlanner.plan(declared, List.of(), Map.of(APP, member()), Map.of(), 15))
                .isEmpty();
    }

    @Test
    void ourOwnRolesCannotBeDeclared() {
        assertThat(statements(RolePlanner.plan(
                        List.of(Roles.login(new RoleName("postgres"), 1)), List.of(), Map.of(), Map.of(), 15)))
                .singleElement()
                .asString()
                .contains("belongs to Matriarch");
    }

    @Test
    void aDatabaseOfItsOwnEncodingComesFromThePristineTemplate() {
        var spec = new DatabaseSpec(
                new DatabaseName("app"),
                Optional.of(APP),
                Optional.empty(),
                Optional.of("LATIN1"),
                Optional.of("C"),
                -1,
                false,
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty());
        assertThat(statements(DatabasePlanner.plan(spec, Map.of(), List.of(), 15)))
                .containsExactly("CREATE DATABASE \"app\" OWNER \"app\" TEMPLATE \"template0\" ENCODING 'LATIN1'"
                        + " LC_COLLATE 'C' LC_CTYPE 'C' CONNECTION LIMIT -1");
    }

    @Test
    void aDatabaseThatIsThereIsOnlyAltered() {
        var spec = new DatabaseSpec(
                new DatabaseName("app"),
                Optional.of(APP),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                -1,
                false,
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty());
        var there = new DatabasePlanner.Present(
                new RoleName("postgres"),
                5,
                true,
                List.of(),
                false,
                true,
                Optional.empty(),
                new TreeMap<>(),
                "UTF8",
                "pg_default");
        assertThat(statements(DatabasePlanner.plan(spec, Map.of(spec.name(), there), List.of(), 15)))
                .containsExactly(
                        "ALTER DATABASE \"app\" OWNER TO \"app\"", "ALTER DATABASE \"app\" CONNECTION LIMIT -1");
    }

    @Test
    void aDatabaseSortsAsDeclaredAndMayBeATemplate() {
        var spec = database("{ name: forms, lc_collate: C, lc_ctype: en_US.UTF-8, is_template: true }");
        assertThat(statements(DatabasePlanner.plan(spec, Map.of(), List.of(), 15)))
                .containsExactly(
                        "CREATE DATABASE \"forms\" TEMPLATE \"template0\" LC_COLLATE 'C' LC_CTYPE 'en_US.UTF-8'"
                                + " CONNECTION LIMIT -1",
                        "ALTER DATABASE \"forms\" IS_TEMPLATE true");
    }

    @Test
    void whereNotEverybodyMayConnectAdministratorsAndMonitorsMay() {
        var replicator = new RoleName("replicator");
        var settings = Inventories.orders(
                        "pg_admin_password: x",
                        "pg_monitor_username: watcher",
                        "pg_monitor_password: x",
                        "pg_databases: [{ name: shop, revokeconn: true }]")
                .spec()
                .settings();
        var spec = settings.databases().getFirst();
        assertThat(statements(DatabasePlanner.plan(spec, Map.of(), List.of(replicator), 15)))
                .contains(
                        "GRANT CONNECT ON DATABASE \"shop\" TO \"replicator\", \"dbuser_dba\", \"watcher\"",
                        "REVOKE CONNECT ON DATABASE \"shop\" FROM PUBLIC");

        var there = new DatabasePlanner.Present(
                replicator,
                -1,
                false,
                List.of(replicator, new RoleName("dbuser_dba"), new RoleName("watcher")),
                false,
                true,
                Optional.empty(),
                new TreeMap<>(),
                "UTF8",
                "pg_default");
        assertThat(DatabasePlanner.plan(spec, Map.of(spec.name(), there), List.of(replicator), 15))
                .isEmpty();
    }

    @Test
    void aDatabaseSortsByAnotherProviderWhereThatIsDeclared() {
        assertThat(statements(DatabasePlanner.plan(
                        database("{ name: app, locale_provider: icu, icu_locale: en-US }"), Map.of(), List.of(), 15)))
                .containsExactly("CREATE DATABASE \"app\" TEMPLATE \"template0\" LOCALE_PROVIDER ICU"
                        + " ICU_LOCALE 'en-US' CONNECTION LIMIT -1");
    }

    @Test
    void howADatabaseIsMadeDependsOnWhatTheServerKnows() {
        var spec = database("{ name: app, strategy: file_copy, tablespace: 'fast disk', locale_provider: icu,"
                + " icu_locale: en, icu_rules: \"&V << 'w' << x\" }");
        var made = "CREATE DATABASE \"app\" TEMPLATE \"template0\" LOCALE_PROVIDER ICU ICU_LOCALE 'en'";

        assertThat(statements(DatabasePlanner.plan(spec, Map.of(), List.of(), 16)))
                .containsExactly(made + " ICU_RULES '&V << ''w'' << x' TABLESPACE \"fast disk\" STRATEGY FILE_COPY"
                        + " CONNECTION LIMIT -1");
        assertThat(statements(DatabasePlanner.plan(spec, Map.of(), List.of(), 15)))
                .startsWith(made + " TABLESPACE \"fast disk\" STRATEGY FILE_COPY CONNECTION LIMIT -1")
                .last()
                .asString()
                .contains("icu_rules requires PostgreSQL 16 or later");
        assertThat(statements(DatabasePlanner.plan(spec, Map.of(), List.of(), 14)))
                .startsWith(made + " TABLESPACE \"fast disk\" CONNECTION LIMIT -1");
    }

    @Test
    void whatIsAbsentInANewDatabaseIsDroppedUnlessSomethingDependsOnIt() {
        var spec = database("{ name: shop, schemas: [a, { name: b, state: absent }],"
                + " extensions: [{ name: hstore, state: absent }, { name: ltree, state: absent }] }");
        var there = new DatabasePlanner.Inside(
                new TreeMap<>(Map.of("b", new RoleName("postgres"))), List.of("ltree", "hstore", "plpgsql"));
        assertThat(statements(DatabasePlanner.planDrops(spec, there)))
                .containsExactly(
                        "DROP EXTENSION IF EXISTS \"ltree\"",
                        "DROP EXTENSION IF EXISTS \"hstore\"",
                        "DROP SCHEMA IF EXISTS \"b\"");
        assertThat(statements(DatabasePlanner.planInside(spec, there)))
                .containsExactly("CREATE SCHEMA IF NOT EXISTS \"a\"");
    }

    @Test
    void onlySettingsThatDifferAreSet() {
        var declared = new TreeMap<String, String>();
        declared.put("search_path", "monitor,public");
        declared.put("statement_timeout", "'5min'");
        declared.put("work_mem", "8MB");
        declared.put("jit", "default");
        var present = Map.of("search_path", "monitor, \"public\"", "work_mem", "4MB", "jit", "off", "lc_time", "C");

        assertThat(statements(SessionSettings.plan("role app", "ALTER ROLE app", declared, present)))
                .containsExactly(
                        "ALTER ROLE app RESET \"jit\"",
                        "ALTER ROLE app SET \"statement_timeout\" TO '5min'",
                        "ALTER ROLE app SET \"work_mem\" TO '8MB'");
        assertThat(statements(SessionSettings.plan("role app", "ALTER ROLE app", declared, Map.of())))
                .contains("ALTER ROLE app SET \"search_path\" TO 'monitor', 'public'");
    }

    private static DatabaseSpec database(String declared) {
        return Inventories.orders("pg_databases: [" + declared + "]")
                .spec()
                .settings()
                .databases()
                .getFirst();
    }

    private static RolePlanner.Present member(String... groups) {
        return granted(
                Stream.of(groups).map(group -> Grant.of(new RoleName(group))).toArray(Grant[]::new));
    }

    private static RolePlanner.Present granted(Grant... grants) {
        return present(Optional.empty(), List.of(grants), RoleDetails.FOREVER);
    }

    private static RolePlanner.Present present(Optional<String> verifier) {
        return present(verifier, List.of(), RoleDetails.FOREVER);
    }

    private static RolePlanner.Present present(Optional<String> verifier, List<Grant> grants, Instant validUntil) {
        var byRole = new TreeMap<RoleName, Grant>();
        grants.forEach(grant -> byRole.put(grant.role(), grant));
        return new RolePlanner.Present(
                true,
                false,
                false,
                false,
                true,
                false,
                false,
                -1,
                verifier,
                byRole,
                Optional.empty(),
                new TreeMap<>(),
                validUntil);
    }

    /** pg-test-3 streams from pg-test-2. */
    private static List<Member> cascade() {
        var tags = new PatroniTags(false, false, false, false, Optional.of(InstanceId.parse("pg-test-2")));
        var members = new ArrayList<>(members(3));
        members.set(
                2,
                new Member(members.get(2).instance(), members.get(2).address())
                        .with()
                        .declared(Optional.of(DeclaredRole.REPLICA))
                        .tags(Optional.of(new InstanceTags(false, InstanceTags.DEFAULT_WEIGHT, Optional.of(tags))))
                        .build());
        return members;
    }

    private static Slot slot(String name, boolean active, boolean lost) {
        return new Slot(name, active, true, lost);
    }

    private static List<Member> members(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(seq -> new Member(InstanceId.parse("pg-test-" + seq), new NodeAddress("10.0.0." + seq)))
                .toList();
    }

    private static List<String> statements(List<SqlStep> steps) {
        return steps.stream().map(SqlStep::statement).toList();
    }

    private static String drops(String slot) {
        return """
                SELECT pg_catalog.pg_drop_replication_slot(slot_name) FROM pg_catalog.pg_replication_slots
                WHERE slot_name = '%s' AND NOT active""".formatted(slot);
    }

    private static String creates(String slot, boolean reserving) {
        return """
                SELECT pg_catalog.pg_create_physical_replication_slot('%1$s', %2$s)
                WHERE NOT EXISTS (SELECT FROM pg_catalog.pg_replication_slots WHERE slot_name = '%1$s')""".formatted(slot, reserving);
    }
}
