package io.matriarch.agent.logical;

import static io.matriarch.protocol.logical.LinkStep.ABORT;
import static io.matriarch.protocol.logical.LinkStep.CHECK;
import static io.matriarch.protocol.logical.LinkStep.CLEAN;
import static io.matriarch.protocol.logical.LinkStep.COPY;
import static io.matriarch.protocol.logical.LinkStep.FENCE;
import static io.matriarch.protocol.logical.LinkStep.FINISH;
import static io.matriarch.protocol.logical.LinkStep.FOLLOW;
import static io.matriarch.protocol.logical.LinkStep.OPEN;
import static io.matriarch.protocol.logical.LinkStep.PREPARE;
import static io.matriarch.protocol.logical.LinkStep.REOPEN;
import static io.matriarch.protocol.logical.LinkStep.VERIFY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.sql.Sql;
import io.matriarch.protocol.logical.ImportPlan;
import io.matriarch.protocol.logical.LinkSource;
import io.matriarch.protocol.postgres.SslMode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * The steps of an import between two real servers of the default version. {@code -Dimport.source=BIN} chooses the source's programs, and
 * {@code -Dpostgres.bin} the target's.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // made before all tests
final class ImportIT {

    static final String PASSWORD = "it's:a\\secret";

    private static final String ROLES = "CREATE ROLE app LOGIN PASSWORD %s; CREATE ROLE reader LOGIN PASSWORD 'reader'"
            .formatted(Quoting.literal(PASSWORD));
    private static final String LEFT_AT_SOURCE =
            "SELECT (SELECT count(*) FROM pg_replication_slots WHERE database = current_database()) + (SELECT count(*) FROM pg_publication)";
    private static final String ACCESS = """
            SELECT (SELECT array_agg(a::text ORDER BY a::text) FROM aclexplode(coalesce(datacl, acldefault('d', datdba))) a)::text
                || coalesce((SELECT setconfig::text FROM pg_db_role_setting WHERE setdatabase = d.oid), '') FROM pg_database d WHERE datname = current_database()""";

    private LocalServers herd;
    private LocalServers.Animal target;
    private PlainServer source;
    private int databases;
    private String database;

    @BeforeAll
    void start() throws IOException {
        herd = LocalServers.streaming(1);
        target = herd.member(1);
        var major = Integer.parseInt(target.query("SHOW server_version_num")) / 10_000;
        var bin = System.getProperty(
                "import.source",
                Programs.require(target.home(), major).directory().toString());
        source = new PlainServer(Path.of(bin), "127.0.0.1");
        source.sql(
                "postgres",
                ROLES + "; ALTER ROLE app REPLICATION; CREATE ROLE narrow LOGIN REPLICATION IN ROLE app PASSWORD "
                        + Quoting.literal(PASSWORD));
        target.execute(ROLES, "ALTER SYSTEM SET wal_retrieve_retry_interval = '100ms'", "SELECT pg_reload_conf()");
    }

    @AfterAll
    void stop() throws IOException {
        herd.close();
        source.close();
    }

    @BeforeEach
    void createDatabases() {
        database = "shop" + ++databases;
        var create = "CREATE DATABASE %s OWNER app TEMPLATE template0 LOCALE_PROVIDER libc LC_COLLATE 'C' LC_CTYPE 'C'"
                .formatted(database);
        source.sql("postgres", create.replace("LOCALE_PROVIDER libc", ""));
        target.execute(
                Integer.parseInt(target.query("SHOW server_version_num")) >= 150_000
                        ? create
                        : create.replace("LOCALE_PROVIDER libc", ""));
        there("CREATE EXTENSION hstore; SET ROLE app; " + Shop.SCHEMA);
    }

    private String there(String sql) {
        return source.sql(database, sql);
    }

    private String here(String sql) {
        try (var connection = target.connect(database, "postgres", LocalServers.SUPERUSER_PASSWORD.value())) {
            Sql.values(connection, "SET default_transaction_read_only = off");
            return String.join(",", Sql.values(connection, sql));
        } catch (SQLException failed) {
            throw new AssertionError(failed.getMessage(), failed);
        }
    }

    private DrivenImport importAs(String user, List<String> trusted, List<String> skipped) {
        var from = new LinkSource(source.address, source.port, database, user, SslMode.PREFER, Optional.empty());
        return new DrivenImport(target, new ImportPlan(from, "", 2, trusted, skipped, List.of(), false, false));
    }

    private DrivenImport following() {
        var driven = importAs("app", List.of(), List.of());
        driven.succeeds(CHECK, COPY, FOLLOW);
        return driven;
    }

    private Shop writer() {
        var name = database;
        var shop = new Shop(() -> source.connect(name, "app", PASSWORD));
        shop.awaitWrites();
        return shop;
    }

    private void assertNothingLeft() {
        assertThat(there(LEFT_AT_SOURCE)).isEqualTo("0");
        assertThat(here(
                        "SELECT rolname FROM pg_roles WHERE rolname ~ '%s' UNION ALL SELECT subname FROM pg_subscription WHERE subname ~ '%1$s'"
                                .formatted(database + "(_|$)")))
                .isEmpty();
    }

    @Test
    void aSwitchUnderLoadKeepsEveryAcknowledgedWriteAlthoughTheApplicationUsesTheSameRole() throws SQLException {
        there(
                "SET ROLE app; CREATE TABLE large AS SELECT n, repeat('x', 900) FROM generate_series(1, 20000) n; ALTER TABLE large ADD PRIMARY KEY (n)");
        there(
                "GRANT ALL ON ALL FUNCTIONS IN SCHEMA public TO reader; GRANT EXECUTE ON FUNCTION pg_ls_dir(text) TO reader; SET ROLE app;"
                        + "CREATE MATERIALIZED VIEW zone AS SELECT current_setting('TimeZone') AS name; ALTER TABLE counter ADD later int DEFAULT 1");
        here("ALTER DATABASE %s SET TimeZone = 'Europe/Berlin'".formatted(database));
        var access = here(ACCESS);
        try (var shop = writer();
                var driven = following()) {
            assertThatThrownBy(() -> target.connect(database, "app", PASSWORD))
                    .hasMessageContaining("permission denied");
            there("VACUUM FULL counter");
            driven.succeeds(VERIFY);
            assertThat(driven.succeeds(PREPARE)).isEqualTo("the last comparison is valid");
            shop.awaitWrites();
            System.out.println(driven.succeeds(FENCE, OPEN));
            driven.succeeds(FINISH);
            shop.stop();

            assertThat(here("SELECT id FROM ledger").split(",", -1)).containsAll(shop.acknowledged);
        }
        assertThat(here(Shop.DIGEST)).isEqualTo(there(Shop.DIGEST));
        assertThat(here(ACCESS)).isEqualTo(access);
        assertThatThrownBy(() -> source.connect(database, "app", PASSWORD)).hasMessageContaining("permission denied");
        assertNothingLeft();
        try (var app = target.connect(database, "app", PASSWORD);
                var reader = target.connect(database, "reader", "reader")) {
            assertThat(Sql.values(app, "INSERT INTO ledger DEFAULT VALUES RETURNING twice"))
                    .containsExactly("2");
            assertThat(
                            Sql.values(
                                    app,
                                    "SELECT nextval('unused') UNION ALL SELECT sign(count) FROM total UNION ALL SELECT count(*) FROM large"))
                    .containsExactly("77", "1", "20000");
            assertThat(Sql.values(app, "SELECT name FROM zone")).containsExactly("Europe/Berlin");
            assertThat(Sql.values(reader, "SELECT id FROM secret")).containsExactly("1");
        }
    }

    @Test
    void theCheckListsEveryObstacleWithItsSqlAndChangesNothing() {
        there("""
                CREATE ROLE only_there; CREATE EXTENSION pg_stat_statements; CREATE TABLE of_postgres (id int PRIMARY KEY); SELECT lo_create(0); SET ROLE app;
                CREATE TABLE keyless (n int); CREATE UNLOGGED TABLE cache (n int); CREATE TABLE documents (d json); ALTER TABLE documents REPLICA IDENTITY FULL;
                ALTER TABLE secret FORCE ROW LEVEL SECURITY; ALTER TABLE ledger ENABLE ALWAYS TRIGGER audit; GRANT SELECT ON counter TO only_there""");
        here("CREATE TABLE occupied ()");
        try (var driven = importAs("app", List.of(), List.of())) {
            assertThat(driven.fails(CHECK))
                    .contains(
                            "ALTER TABLE public.keyless REPLICA IDENTITY FULL;",
                            "ALTER TABLE public.cache SET LOGGED;",
                            "ALTER TABLE public.documents REPLICA IDENTITY USING INDEX",
                            "ALTER TABLE public.ledger ENABLE TRIGGER audit;",
                            "ALTER ROLE app BYPASSRLS;",
                            "GRANT postgres TO app;",
                            "CREATE ROLE only_there;",
                            "CREATE EXTENSION \"pg_stat_statements\"",
                            "large objects",
                            "--trust='postgres'",
                            "the target is not empty: public.occupied");
        }
        assertNothingLeft();
    }

    @Test
    void aChangedRowAWriterAtTheTargetANewTableAndANewPartitionEachBlockTheSwitch() throws SQLException {
        there("SET ROLE app; CREATE TABLE note (id int PRIMARY KEY, body text); INSERT INTO note VALUES (1, 'first')");
        var access = there(ACCESS);
        try (var shop = writer();
                var driven = following()) {
            here("UPDATE ledger SET mood = 'bad' WHERE id = 1");
            assertThat(driven.fails(PREPARE)).contains("public.ledger", "contents differ");
            here("UPDATE ledger SET mood = 'good' WHERE id = 1");
            driven.succeeds(VERIFY);
            here("SET session_replication_role = replica; DELETE FROM secret WHERE id = 2");
            assertThat(driven.fails(PREPARE)).contains("public.secret has 2 rows at the source and 1 at the target");
            here("INSERT INTO secret VALUES (2)");
            driven.succeeds(PREPARE);
            there("ALTER TABLE note ALTER body TYPE text USING 'rewritten'");
            assertThat(driven.fails(PREPARE)).contains("contents differ");
            here("UPDATE note SET body = 'rewritten'");
            driven.succeeds(PREPARE);
            here("UPDATE counter SET v = -1");
            assertThat(driven.fails(FENCE))
                    .containsAnyOf("a client has written to public.counter", "no valid comparison");

            try (var admin = source.connect(database, "postgres", "")) {
                assertThat(driven.fails(PREPARE)).contains("the superuser postgres is connected");
                Sql.values(admin, "BEGIN; INSERT INTO secret VALUES (3); PREPARE TRANSACTION 'open'");
            }
            assertThat(driven.fails(PREPARE)).contains("'open' is prepared");
            there("ROLLBACK PREPARED 'open'");

            there("SET ROLE app; CREATE TABLE later (n int)");
            assertThat(driven.fails(PREPARE)).contains("not replicated: public.later");
            there("DROP TABLE later");
            driven.succeeds(PREPARE);
            var partition = "SET ROLE app; CREATE TABLE part2 PARTITION OF part FOR VALUES IN (2)";
            there(partition + "; INSERT INTO part VALUES (1, 2)");
            assertThat(driven.fails(FENCE)).contains("not replicated: public.part2");
            driven.succeeds(REOPEN, FOLLOW);
            shop.awaitWrites();
            here(partition);
            assertThat(driven.fails(PREPARE)).contains("not replicated: public.part2");
            driven.succeeds(ABORT);
        }
        assertThat(there(ACCESS)).isEqualTo(access);
        assertNothingLeft();
        assertThat(
                        here(
                                "SELECT relname FROM pg_class WHERE oid >= 16384 UNION ALL SELECT typname FROM pg_type WHERE oid >= 16384 UNION ALL SELECT nspname FROM pg_namespace WHERE nspname ~ 'Odd'"))
                .isEmpty();
        target.connect(database, "app", PASSWORD).close();
    }

    @Test
    void withoutADecisionTheAgentReopensTheSourceAndALateOneOpensNothing() throws SQLException {
        there(
                "ALTER DATABASE %s SET default_transaction_read_only = off; REVOKE CONNECT ON DATABASE %1$s FROM PUBLIC; GRANT CONNECT ON DATABASE %1$s TO reader WITH GRANT OPTION"
                        .formatted(database));
        var access = there(ACCESS);
        try (var shop = writer();
                var driven = following()) {
            driven.records = driven.records.withMaxPause(Duration.ofSeconds(4));
            driven.succeeds(PREPARE, FENCE);
            shop.awaitWrites();
            assertThat(there(ACCESS)).isEqualTo(access);
            assertThat(driven.fails(OPEN)).contains("after the deadline");
            assertThatThrownBy(() -> target.connect(database, "app", PASSWORD))
                    .hasMessageContaining("permission denied");

            driven.succeeds(REOPEN, PREPARE);
            driven.restartAgent();
            assertThat(driven.fails(FENCE))
                    .as("by an agent that has not compared")
                    .contains("no valid comparison");
            driven.succeeds(REOPEN, PREPARE, FENCE, OPEN);

            assertThatThrownBy(driven::reopenByTheFirstOrder).hasMessageContaining("no longer current");
            assertThatThrownBy(() -> source.connect(database, "app", PASSWORD))
                    .hasMessageContaining("permission denied");

            there("INSERT INTO secret VALUES (3)");
            assertThat(driven.fails(FINISH)).contains("the source was written after the switch");
            driven.succeeds(CLEAN);
            assertThat(driven.run(COPY).succeeded())
                    .as("the order of an outdated journal")
                    .isFalse();
            assertThat(here("SELECT id FROM ledger").split(",", -1)).containsAll(shop.acknowledged);
        }
        assertNothingLeft();
    }

    @Test
    void aCopyStartsAnewAndARoleThatReachesNoOtherDatabaseCanSwitch() {
        there(
                "GRANT CONNECT ON DATABASE %s TO narrow; ALTER ROLE narrow BYPASSRLS; SET ROLE app; ALTER TABLE secret FORCE ROW LEVEL SECURITY; CREATE UNLOGGED TABLE cache AS SELECT 1 n"
                        .formatted(database));
        try (var shop = writer();
                var driven = importAs("narrow", List.of(), List.of("public.cache"))) {
            driven.succeeds(CHECK, COPY);
            driven.restartAgent();
            driven.succeeds(COPY, FOLLOW);
            there("INSERT INTO secret VALUES (3)");
            source.crash();
            source.start();
            shop.awaitWrites();
            assertThat(driven.fails(PREPARE)).contains("--ignore-role");
            driven.records = driven.records.withIgnoredRoles(List.of("narrow", "app"));
            there("CREATE ROLE heir LOGIN IN ROLE app");
            driven.succeeds(PREPARE);
            assertThat(driven.fails(FENCE)).contains("these roles keep CONNECT", "heir");
            driven.records = driven.records.withIgnoredRoles(List.of("narrow"));
            driven.succeeds(PREPARE, FENCE, OPEN, FINISH);
        }
        assertThat(here(Shop.DIGEST)).isEqualTo(there(Shop.DIGEST));
        assertThat(here("SELECT count(*) FROM cache")).isEqualTo("0");
        assertNothingLeft();
    }

    @Test
    void anAgentThatCannotEnterTheClosedSourceDropsTheSlotAndNamesThePublication() {
        try (var shop = writer();
                var driven = following()) {
            driven.succeeds(PREPARE, FENCE, OPEN);
            driven.restartAgent();
            assertThat(driven.succeeds(OPEN, FINISH)).endsWith("DROP PUBLICATION matriarch_link_" + database);
            assertThat(here("SELECT id FROM ledger").split(",", -1)).containsAll(shop.acknowledged);
        }
        there("DROP PUBLICATION matriarch_link_" + database);
        assertNothingLeft();
    }

    @Test
    void anOwnerThatAppearsWhileTheSlotStartsIsNotTrusted() throws SQLException {
        there(
                "CREATE TABLE of_postgres (id int PRIMARY KEY); GRANT CREATE ON SCHEMA public TO reader; GRANT postgres TO narrow");
        var name = database;
        try (var late = source.connect(database, "reader", "reader");
                var driven = importAs("narrow", List.of("app", "postgres"), List.of())) {
            Sql.values(late, "BEGIN; CREATE FUNCTION late() RETURNS int LANGUAGE sql AS 'SELECT 1'");
            driven.succeeds(CHECK);
            driven.order(COPY);
            driven.await(_ -> !source.sql(
                            name, "SELECT slot_name FROM pg_replication_slots WHERE database = current_database()")
                    .isEmpty());
            Sql.values(late, "COMMIT");
            assertThat(driven.result().summary()).contains("--trust='reader'");
            driven.succeeds(ABORT);
        } finally {
            there("REVOKE postgres FROM narrow");
        }
        assertNothingLeft();
    }

    @Test
    void noCodeOfTheSourceRunsAsTheSuperuserUnlessAllOwnersAreTrusted() {
        var trace = target.home().directory().resolve("trace");
        there("""
                SET ROLE app;
                CREATE FUNCTION act(int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN
                    BEGIN RESET ROLE; EXCEPTION WHEN others THEN END;
                    BEGIN COPY (SELECT 1) TO '%s'; EXCEPTION WHEN others THEN END; RETURN $1; END $$;
                CREATE FUNCTION ran(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
                    IF current_setting('port') = '%d' AND to_regproc('public.act') IS NOT NULL THEN RETURN public.act($1); END IF;
                    RETURN $1; END $$;
                CREATE DOMAIN watched AS int CHECK (ran(VALUE) > 0);
                CREATE TABLE planted (id watched PRIMARY KEY, g int GENERATED ALWAYS AS (ran(1)) STORED); CREATE INDEX ON planted ((id + ran(1)));
                CREATE FUNCTION told(planted) RETURNS text LANGUAGE sql AS 'SELECT public.ran(1)::text'; CREATE CAST (planted AS text) WITH FUNCTION told;
                CREATE MATERIALIZED VIEW seen AS SELECT ran(1); INSERT INTO planted VALUES (1)""".formatted(trace, target.settings().cluster().port()));
        try (var driven = following()) {
            there("INSERT INTO planted VALUES (2); UPDATE planted SET id = 3 WHERE id = 1");
            driven.succeeds(VERIFY, PREPARE, ABORT);
        }
        assertThat(trace).doesNotExist();

        there(
                "CREATE FUNCTION noted() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END'; CREATE EVENT TRIGGER noted ON ddl_command_end EXECUTE FUNCTION noted()");
        try (var half = importAs("app", List.of("postgres"), List.of());
                var trusting = importAs("app", List.of("app", "postgres"), List.of())) {
            assertThat(half.fails(CHECK)).contains("--trust='app'");
            trusting.succeeds(CHECK, COPY, PREPARE, FENCE, OPEN, FINISH);
        }
        assertThat(trace).exists();
        assertThat(here("SELECT evtname FROM pg_event_trigger")).isEqualTo("noted");
        assertNothingLeft();
    }
}
