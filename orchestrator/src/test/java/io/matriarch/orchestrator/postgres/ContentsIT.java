package io.matriarch.orchestrator.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.catalog.PasswordLookup;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.report.DatabaseObjectsReport.Shortfall;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.spec.ClusterSettings;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Roles and databases of which more is declared than most do, on a real server, whatever its version. */
class ContentsIT {

    private static final int OPTIONS_SINCE = 16;

    @Test
    void aDatabaseIsMadeWhereItIsDeclaredAndStaysThere() {
        var declared = Inventories.orders("""
                        pg_databases:
                        - { name: shop, tablespace: fast disk, strategy: file_copy }
                        - { name: archive, tablespace: fast disk }
                        """).spec().settings();
        try (var herd = LocalServers.of(1, "", declared, new TreeMap<>())) {
            var leader = running(herd);
            leader.execute(
                    "SET allow_in_place_tablespaces = on",
                    "CREATE TABLESPACE \"fast disk\" LOCATION ''",
                    "CREATE DATABASE archive");

            assertThat(leader.server().converge())
                    .isEqualTo(new Outcome.Failed("database archive: ERROR: its tablespace is pg_default;"
                            + " move it with ALTER DATABASE ... SET TABLESPACE"));
            assertThat(leader.query("SELECT spcname FROM pg_tablespace t JOIN pg_database d ON dattablespace = t.oid"
                            + " WHERE datname = 'shop'"))
                    .isEqualTo("fast disk");
        }
    }

    @Test
    void whatAMembershipIsGoodForFollowsWhatIsDeclared() {
        var generous = memberships("admin: true, set: true, inherit: true");
        var strict = memberships("admin: false, set: false, inherit: false");
        try (var herd = LocalServers.of(1, "", generous, new TreeMap<>())) {
            var leader = running(herd);
            for (var declared : List.of(generous, strict, generous)) {
                var port = leader.settings().cluster().port();
                LocalServers.assertDone(leader.server()
                        .reconfigure(leader.settings().withCluster(LocalServers.withPort(declared, port))));
                var outcome = leader.apply(declared, List.of());

                assertThat(leader.query("SELECT admin_option FROM pg_auth_members WHERE member = 'app'::regrole"))
                        .isEqualTo(declared.equals(generous) ? "t" : "f");
                var knowsOptions = leader.report().version().orElseThrow() >= OPTIONS_SINCE * 10_000;
                if (declared.equals(generous) || knowsOptions) {
                    LocalServers.assertDone(outcome);
                } else {
                    assertThat(shortfalls(leader))
                            .containsExactly(
                                    new Shortfall(
                                            "role app: ERROR: SET FALSE of team requires PostgreSQL 16 or later",
                                            true,
                                            Optional.of("role app")),
                                    new Shortfall(
                                            "role app: ERROR: INHERIT FALSE of team requires PostgreSQL 16 or later",
                                            true,
                                            Optional.of("role app")));
                }
            }
        }
    }

    @Test
    void onlyThePoolerLearnsHowOthersProveWhoTheyAre() {
        var declared = Inventories.orders("""
                        pgbouncer_auth_query: true
                        pg_databases:
                        - { name: shop, pool_auth_user: asker }
                        - { name: vault, pool_auth_user: asker, revokeconn: true }
                        pg_users:
                        - { name: asker, password: asker, pgbouncer: true }
                        - { name: reader, password: reader, pgbouncer: true, roles: [ dbrole_readonly ] }
                        """);
        try (var herd = LocalServers.of(1, "", declared.spec().settings(), declared.passwords())) {
            var leader = running(herd);
            LocalServers.assertDone(leader.server().converge());
            leader.execute("CREATE ROLE guest LOGIN PASSWORD 'g'");

            assertThat(passwordsOf(leader, "shop", "asker", "guest")).startsWith("SCRAM-SHA-256");
            assertThat(passwordsOf(leader, "vault", "asker", "guest")).startsWith("SCRAM-SHA-256");
            assertThat(passwordsOf(leader, "shop", "asker", "postgres")).isEmpty();
            assertThat(passwordsOf(leader, "shop", "reader", "guest")).isEmpty();
        }
    }

    /** What {@code who} is told of {@code whom}; empty when nothing. */
    private static String passwordsOf(LocalServers.Animal server, String database, String who, String whom) {
        try (var connection = server.connect(database, who, who);
                var statement = connection.createStatement();
                var row = statement.executeQuery(PasswordLookup.QUERY.replace("$1", "'" + whom + "'"))) {
            return row.next() ? row.getString("secret") : "";
        } catch (SQLException e) {
            throw new AssertionError(who + ": " + e.getMessage(), e);
        }
    }

    @Test
    void aNewDatabaseBeginsWithItsBaselineAsAWholeAndOnce() {
        try (var herd = LocalServers.of(1)) {
            var leader = running(herd);
            leader.execute("CREATE DATABASE old");
            var broken =
                    "CREATE TABLE till.t AS SELECT '{ts}' AS a; CREATE ROLE clerk PASSWORD 'hush'; SELECT 1 / 0 -- end";
            assertThat(begin(leader, broken))
                    .isInstanceOfSatisfying(
                            Outcome.Failed.class,
                            failed -> assertThat(failed.why()).isEqualTo("baseline of shop: ERROR: division by zero"));
            assertThat(leader.query("SELECT count(*) FROM pg_roles WHERE rolname = 'clerk'"))
                    .isEqualTo("0");

            var whole = broken.replace("/ 0", "/ 1");
            LocalServers.assertDone(begin(leader, whole));
            LocalServers.assertDone(begin(leader, whole));
            assertThat(leader.query("SELECT count(*) FROM pg_roles WHERE rolname = 'clerk'"))
                    .isEqualTo("1");
            assertThat(leader.log()).doesNotContain("hush");
        }
    }

    @Test
    void whatADatabaseSetsForItsSessionsIsNotInTheWayOfWhoFillsIt() {
        var declared = Inventories.orders("""
                        pg_databases:
                        - { name: later, parameters: { search_path: not_yet }, extensions: [ citext ] }
                        - { name: frozen, parameters: { default_transaction_read_only: 'on' }, schemas: [ till ] }
                        - { name: hurried, parameters: { statement_timeout: 1, lock_timeout: 1 }, extensions: [ citext ] }
                        - { name: shop, parameters: { search_path: 'till, public' }, schemas: [ till ], extensions: [ citext ] }
                        """).spec().settings();
        try (var herd = LocalServers.of(1, "", declared, new TreeMap<>())) {
            var leader = running(herd);

            LocalServers.assertDone(leader.server().converge());
            assertThat(leader.server().drift(LocalServers.LIMIT, List.of())).isEqualTo(DriftReport.NONE);
            leader.executeIn("later", "SELECT 'a'::public.citext");
            leader.executeIn("shop", "SELECT 'a'::public.citext");
        }
    }

    @Test
    void noOperatorOfADatabaseOwnerRunsInTheDriftCheckOrInAnApply() {
        var inventory = """
                pgbouncer_auth_query: true
                pg_users: [{ name: app, password: app, pgbouncer: true }]
                pg_databases: [{ name: shop, owner: app, pool_auth_user: app%s }]
                """;
        var declared = Inventories.orders(inventory.formatted(""));
        try (var herd = LocalServers.of(1, "", declared.spec().settings(), declared.passwords())) {
            var leader = running(herd);
            LocalServers.assertDone(leader.server().converge());
            leader.executeIn("shop", """
                    SET ROLE app;
                    CREATE FUNCTION public.same(oid, oid) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RAISE $$planted$$; END';
                    CREATE FUNCTION public.joined(text, text) RETURNS text LANGUAGE plpgsql AS 'BEGIN RAISE $$planted$$; END';
                    CREATE OPERATOR public.= (LEFTARG = oid, RIGHTARG = oid, FUNCTION = public.same);
                    CREATE OPERATOR public.|| (LEFTARG = text, RIGHTARG = text, FUNCTION = public.joined);
                    ALTER DATABASE shop SET search_path = public, pg_catalog""");

            assertThat(leader.server().drift(LocalServers.LIMIT, List.of())).isEqualTo(DriftReport.NONE);

            var extended = Inventories.orders(inventory.formatted(", schemas: [ till ], extensions: [ citext ]"))
                    .spec()
                    .settings();
            var port = leader.settings().cluster().port();
            LocalServers.assertDone(
                    leader.server().reconfigure(leader.settings().withCluster(LocalServers.withPort(extended, port))));
            LocalServers.assertDone(leader.apply(extended, List.of()));
            leader.executeIn("shop", "SELECT 'a'::public.citext");
            assertThat(leader.log()).doesNotContain("ERROR:  planted");
        }
    }

    @Test
    void aBaselineHasTheSearchPathOfItsDatabase() {
        try (var herd = LocalServers.of(1)) {
            var leader = running(herd);
            LocalServers.assertDone(begin(leader, "CREATE TABLE unqualified ()"));
            leader.executeIn("shop", "TABLE public.unqualified");
        }
    }

    @Test
    void aNewLeaderHasYetToSeeToRolesAndDatabases() {
        try (var herd = LocalServers.streaming(2)) {
            var next = herd.member(2);
            LocalServers.assertDone(next.server().converge());
            assertThat(next.report().parameters().orElseThrow().contents()).isPresent();

            LocalServers.assertDone(herd.member(1).server().kill());
            LocalServers.assertDone(next.server().promote(LocalServers.LIMIT));

            assertThat(next.report().parameters().orElseThrow().contents()).isEmpty();
        }
    }

    @Test
    void whatIsChangedByHandIsFoundWithoutAnySecretAndRepaired() {
        var declared = Inventories.orders("""
                        pgbouncer_auth_query: true
                        pg_databases:
                        - { name: shop, owner: app, schemas: [{ name: till, owner: app }], extensions: [hstore], revokeconn: true,
                            comment: "it's a shop", parameters: { work_mem: 8MB }, pool_auth_user: asker }
                        - { name: closed, allowconn: false }
                        pg_users:
                        - { name: asker, password: asker, pgbouncer: true }
                        - { name: clerk, password: hush-clerk, roles: [ dbrole_readonly ], expire_at: 2099-12-31 }
                        - { name: app, password: 'hush\\app', pgbouncer: true, roles: [ dbrole_admin ], comment: "o'app",
                            parameters: { search_path: 'till,public', statement_timeout: 5min } }
                        """);
        try (var herd = LocalServers.of(2, "", declared.spec().settings(), declared.passwords())) {
            var leader = running(herd);
            assertThat(leader.server().drift(LocalServers.LIMIT, List.of()).problem())
                    .contains("roles and databases are being applied");
            LocalServers.assertDone(leader.server().converge());
            assertThat(leader.server().drift(LocalServers.LIMIT, List.of())).isEqualTo(DriftReport.NONE);

            leader.execute(
                    "DROP ROLE clerk",
                    "ALTER ROLE app PASSWORD 'stolen' CREATEROLE",
                    "ALTER DATABASE shop OWNER TO postgres",
                    "REVOKE EXECUTE ON FUNCTION pg_read_binary_file(text) FROM replicator",
                    "SELECT pg_drop_replication_slot('pg_herd_2')");
            leader.executeIn("shop", "DROP EXTENSION hstore", "DROP FUNCTION matriarch.password_of(text)");

            var drift = leader.server().drift(LocalServers.LIMIT, List.of());
            assertThat(drift.problem()).isEmpty();
            assertThat(drift.differences().stream().map(what -> what.substring(0, what.indexOf(':'))))
                    .containsExactly(
                            "slot pg_herd_2",
                            "role replicator",
                            "role clerk",
                            "role app",
                            "database shop",
                            "extension hstore in shop",
                            "PgBouncer auth_query function in shop");
            assertThat(drift.differences())
                    .contains("database shop: ALTER DATABASE \"shop\" OWNER TO \"app\"")
                    .anyMatch(what -> what.startsWith("role app: ALTER ROLE \"app\" LOGIN")
                            && what.endsWith(", ALTER ROLE \"app\" PASSWORD ..."))
                    .noneMatch(what -> what.contains("SCRAM") || what.contains("hush") || what.contains("'"));

            LocalServers.assertDone(leader.apply());
            assertThat(leader.server().drift(LocalServers.LIMIT, List.of())).isEqualTo(DriftReport.NONE);
            assertThat(leader.query("SELECT rolcreaterole FROM pg_roles WHERE rolname = 'app'"))
                    .isEqualTo("f");
        }
    }

    private static Outcome begin(LocalServers.Animal server, String baseline) {
        var declared = Inventories.orders(
                Map.of("some.sql", baseline),
                "pg_databases: [{ name: old, baseline: some.sql }, { name: shop, schemas: [till], baseline: some.sql }]");
        var own = server.settings();
        LocalServers.assertDone(server.server()
                .reconfigure(new ServerSettings(
                        own.instance(),
                        own.address(),
                        LocalServers.withPort(
                                declared.spec().settings(), own.cluster().port()),
                        own.members(),
                        own.postgresPassword(),
                        own.replicationPassword(),
                        own.rolePasswords(),
                        own.backupSecrets(),
                        declared.baselines(),
                        own.former(),
                        Optional.empty(),
                        Optional.empty())));
        return server.apply(declared.spec().settings(), List.of());
    }

    private static ClusterSettings memberships(String options) {
        return Inventories.orders("pg_users: [{ name: team }, { name: app, roles: [{ name: team, " + options + " }] }]")
                .spec()
                .settings();
    }

    private static LocalServers.Animal running(LocalServers herd) {
        var leader = herd.member(1);
        LocalServers.assertDone(leader.server().initialize(_ -> {}));
        LocalServers.assertDone(leader.server().startPrimary());
        LocalServers.awaitState(leader, ServerState.RUNNING);
        return leader;
    }

    private static List<Shortfall> shortfalls(LocalServers.Animal server) {
        return server.report()
                .parameters()
                .orElseThrow()
                .contents()
                .orElseThrow()
                .shortfalls();
    }
}
