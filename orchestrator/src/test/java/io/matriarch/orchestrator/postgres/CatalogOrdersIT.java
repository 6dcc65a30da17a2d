package io.matriarch.orchestrator.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.sql.Sql;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.catalog.CatalogReport;
import io.matriarch.protocol.report.DatabaseObjectsReport;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.spec.ClusterSettings;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a real primary changes in its catalog with an order, and what it leaves alone without one. */
class CatalogOrdersIT {

    private static final String ROLE = "SELECT concat(rolcanlogin, rolpassword) FROM pg_authid WHERE rolname = 'app'";
    private static final String DATABASES =
            "SELECT string_agg(datname, ' ' ORDER BY datname) FROM pg_database WHERE oid >= 16384";

    @Test
    void manualChangesOutlastAgentRestartsAndFailoversUntilTheNextApply() {
        try (var herd = herd(2, "pg_users: [{ name: app, password: leaked }]", "pg_databases: [{ name: shop }]")) {
            var first = herd.member(1);
            var second = herd.member(2);
            herd.join(2, 1);
            LocalServers.assertDone(first.apply());
            first.execute("ALTER ROLE app NOLOGIN PASSWORD 'new'", "ALTER DATABASE shop RENAME TO shop_2025");
            var locked = first.query(ROLE);

            LocalServers.assertDone(first.server().reconfigure(first.settings()));
            LocalServers.assertDone(first.server().converge());
            try (var restarted = first.afterAgentRestart()) {
                restarted.adopt();
                LocalServers.assertDone(restarted.converge());
            }
            first.execute("ALTER ROLE replicator CONNECTION LIMIT 7");
            herd.awaitStreaming(2, 1);
            LocalServers.assertDone(first.server().kill());
            LocalServers.assertDone(second.server().promote(LocalServers.LIMIT));
            LocalServers.assertDone(second.server().converge());
            second.server().checkCatalog();

            assertThat(second.query(ROLE)).isEqualTo(locked);
            assertThat(second.query(DATABASES)).isEqualTo("shop_2025");
            assertThat(report(second).differences()).containsExactly("role app", "database shop");
            assertThat(report(second).repairs())
                    .singleElement()
                    .satisfies(repair ->
                            assertThat(repair.statements().getFirst()).startsWith("ALTER ROLE \"replicator\" LOGIN"));

            LocalServers.assertDone(second.apply());
            assertThat(second.query(ROLE)).startsWith("t");
            assertThat(second.query(DATABASES)).isEqualTo("shop shop_2025");
            assertThat(report(second).differences()).isEmpty();
            assertThat(progress(second).changes())
                    .contains("role app: ALTER ROLE \"app\" PASSWORD ...")
                    .noneMatch(change -> change.contains("SCRAM") || change.contains("leaked"));
        }
    }

    @Test
    void aDropReachesOnlyTheObjectThatThePlanFound() {
        try (var herd = herd(
                1,
                "pg_users: [{ name: gone, state: absent }, { name: moved, state: absent }]",
                "pg_databases: [{ name: old, state: absent }, { name: never, state: absent },"
                        + " { name: shop, schemas: [{ name: s, state: absent }], extensions: [{ name: ltree, state: absent }] }]")) {
            var primary = herd.member(1);
            var declared = primary.settings().cluster();
            Runnable create = () -> {
                primary.execute("CREATE DATABASE old", "CREATE ROLE gone");
                primary.executeIn("shop", "CREATE SCHEMA s", "CREATE EXTENSION ltree");
            };
            create.run();
            primary.execute("CREATE ROLE moved");
            var planned = primary.drops(declared);
            assertThat(planned).hasSize(5);
            primary.execute("ALTER ROLE moved RENAME TO elsewhere", "CREATE ROLE moved");

            LocalServers.assertDone(primary.apply(declared, planned));
            assertThat(primary.drops(declared)).extracting(CatalogObject::name).containsExactly("moved");
            assertThat(primary.query("SELECT 'elsewhere'::regrole")).isEqualTo("elsewhere");
            assertThat(progress(primary).dropped())
                    .extracting(CatalogObject::name)
                    .containsExactlyInAnyOrder("old", "gone", "s", "ltree");

            // As for the successor of a primary that was lost before the journal heard of its drops.
            create.run();
            LocalServers.assertDone(primary.apply(declared, planned));
            assertThat(progress(primary).dropped()).hasSize(4);
            assertThat(progress(primary).rest().hasWork()).isFalse();
            LocalServers.assertDone(primary.apply());
            assertThat(primary.drops(declared)).hasSize(5);
            primary.server().checkCatalog();
            assertThat(report(primary).differences()).contains("database old (declared absent)");
        }
    }

    @Test
    void onlyWhatHasFailedIsTriedAgainAlsoByAnotherAgent() {
        try (var herd = herd(1, "pg_users: [{ name: app }]")) {
            var primary = herd.member(1);
            var declared = LocalServers.withPort(
                    Inventories.orders(
                                    "pg_users: [{ name: app, roles: [pg_never] }]",
                                    "pg_databases: [{ name: shop, tablespace: later, schemas: [till] }, { name: other }]")
                            .spec()
                            .settings(),
                    primary.settings().cluster().port());
            var settings = primary.settings().withCluster(declared);
            LocalServers.assertDone(primary.server().reconfigure(settings));
            assertThat(primary.apply(declared, List.of())).isInstanceOf(Outcome.Failed.class);
            var rest = progress(primary).rest();

            primary.execute("ALTER ROLE app NOLOGIN", "DROP DATABASE other");
            assertThat(primary.server().converge()).isInstanceOf(Outcome.Failed.class);
            assertThat(progress(primary).rest()).isEqualTo(rest);

            primary.execute("SET allow_in_place_tablespaces = on", "CREATE TABLESPACE later LOCATION ''");
            try (var restarted = primary.afterAgentRestart()) {
                restarted.adopt();
                LocalServers.assertDone(restarted.reconfigure(settings));
                restarted.order(new ToAgent.ChangeCatalog(rest, declared.databaseObjectsDigest()));
                assertThat(restarted.converge())
                        .isEqualTo(new Outcome.Failed("role app: ERROR: role \"pg_never\" does not exist"));
            }
            primary.executeIn("shop", "CREATE TABLE till.t ()");
            assertThat(primary.query(ROLE)).startsWith("f");
            assertThat(primary.query(DATABASES)).isEqualTo("shop");
        }
    }

    @Test
    void aRestoreSetsThePasswordsAndNothingElse() throws SQLException {
        try (var herd = herd(
                1,
                "pg_users: [{ name: app, password: today }, { name: newer, password: x }]",
                "pg_databases: [{ name: shop }]")) {
            var primary = herd.member(1);
            primary.execute("ALTER ROLE app CREATEDB PASSWORD 'then'", "DROP ROLE newer", "DROP DATABASE shop");

            var order = CatalogOrder.opened(Instant.now(), CatalogOrder.Cause.RESTORE, List.of());
            primary.server()
                    .order(new ToAgent.ChangeCatalog(
                            order, primary.settings().cluster().databaseObjectsDigest()));
            LocalServers.assertDone(primary.server().converge());

            primary.connect("postgres", "app", "today").close();
            assertThat(progress(primary).changes()).containsExactly("role app: ALTER ROLE \"app\" PASSWORD ...");
        }
    }

    @Test
    void anOrderForOtherSettingsIsNotCarriedOut() {
        try (var herd = herd(1, "pg_users: [{ name: app }]")) {
            var primary = herd.member(1);
            primary.execute("ALTER ROLE app NOLOGIN");

            LocalServers.assertDone(primary.apply(ClusterSettings.defaults(), List.of()));

            assertThat(primary.query(ROLE)).startsWith("f");
        }
    }

    @Test
    void catalogWorkGivesWayToTheLocksOfUsersAndSaysSo() throws SQLException {
        try (var herd = herd(1, "pg_users: [{ name: gone, state: absent }]", "pg_databases: [{ name: shop }]")) {
            var primary = herd.member(1);
            var declared = primary.settings().cluster();
            primary.executeIn("shop", "CREATE ROLE gone", "CREATE TABLE t ()", "ALTER TABLE t OWNER TO gone");
            try (var user = primary.connect("shop", "postgres", LocalServers.SUPERUSER_PASSWORD.value())) {
                Sql.values(user, "BEGIN; TABLE t");
                assertThat(primary.apply(declared, primary.drops(declared)))
                        .isEqualTo(new Outcome.Failed("role gone: a statement in database shop timed out waiting"
                                + " for a lock that another transaction holds; see pg_locks"));

                // As in a VACUUM FULL by the database's owner.
                Sql.values(user, "LOCK pg_class");
                assertThat(primary.server().converge())
                        .isEqualTo(new Outcome.Failed("role gone: another transaction locks database shop"
                                + " or one of its catalogs; see pg_locks (55P03)"));
                assertThat(primary.query("SELECT count(*) FROM pg_locks WHERE NOT granted"))
                        .isEqualTo("0");
                Sql.values(user, "ROLLBACK");
            }
            LocalServers.assertDone(primary.server().converge());
            assertThat(primary.drops(declared)).isEmpty();
        }
    }

    private static LocalServers herd(int size, String... variables) {
        var declared = Inventories.orders(variables);
        var herd = LocalServers.of(size, "", declared.spec().settings(), declared.passwords());
        try {
            herd.bootstrap(1);
            return herd;
        } catch (RuntimeException | AssertionError e) {
            herd.close();
            throw e;
        }
    }

    private static CatalogReport report(LocalServers.Animal primary) {
        return primary.report()
                .parameters()
                .flatMap(ParameterReport::contents)
                .flatMap(DatabaseObjectsReport::catalog)
                .orElse(CatalogReport.NONE);
    }

    private static CatalogReport.Progress progress(LocalServers.Animal primary) {
        return report(primary).progress().orElseThrow();
    }
}
