package io.matriarch.agent.upgrade;

import static io.matriarch.agent.postgres.UpgradingServers.TO;
import static io.matriarch.agent.postgres.UpgradingServers.bin;
import static io.matriarch.protocol.upgrade.UpgradeStep.ANALYZE;
import static io.matriarch.protocol.upgrade.UpgradeStep.LINK;
import static io.matriarch.protocol.upgrade.UpgradeStep.REHEARSE;
import static io.matriarch.protocol.upgrade.UpgradeStep.UNDO;
import static io.matriarch.protocol.upgrade.UpgradeStep.UPGRADE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.agent.postgres.UpgradingServers;
import io.matriarch.agent.sql.Sql;
import io.matriarch.protocol.id.ClusterName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An owner plants code in every kind of object. That code writes a file if it runs as the superuser. */
final class UntrustedCodeIT {

    private static final String SPY = """
            CREATE FUNCTION spy(int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN COPY (SELECT 1) TO 'TRACE'; RETURN 1; EXCEPTION WHEN others THEN RETURN 1; END $$;
            CREATE FUNCTION ran(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RETURN public.spy($1); END $$;
            CREATE FUNCTION plain(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT abs($1)';
            CREATE TABLE parent (i int PRIMARY KEY);
            CREATE DOMAIN checked AS int CHECK (spy(VALUE) = 1)""";

    /** Each creates an object whose name has "planted". */
    private static final List<String> REFUSED = List.of(
            "CREATE TABLE planted (i int, g int GENERATED ALWAYS AS (i + ran(1)) STORED)",
            "CREATE TABLE planted (i int) PARTITION BY LIST ((i + ran(1)))",
            "CREATE TABLE t (i int) PARTITION BY LIST (i); CREATE INDEX planted ON t ((i + ran(1)))",
            "CREATE TABLE t (i int) PARTITION BY LIST (i); CREATE TABLE planted PARTITION OF t (CHECK (i > ran(1))) FOR VALUES IN (2)",
            "CREATE TABLE t (i int REFERENCES parent); CREATE STATISTICS planted ON (i + ran(1)) FROM t",
            "CREATE TABLE t (i int REFERENCES parent); CREATE INDEX planted ON t (i) WHERE i > ran(1)",
            "CREATE TABLE planted (i int REFERENCES parent CHECK (i > ran(1)))",
            "CREATE TABLE planted (i int CHECK (i > ran(1))); CREATE TABLE child () INHERITS (planted)",
            "CREATE TABLE planted (i int); CREATE VIEW v AS TABLE planted; ALTER TABLE planted ADD CHECK (i > ran(1) AND 'v'::regclass IS NOT NULL)",
            "CREATE FUNCTION inlined(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1 + public.ran(1)';"
                    + " CREATE TABLE t (i int REFERENCES parent); CREATE INDEX planted ON t (inlined(i))",
            "CREATE FUNCTION defaulted(int, int DEFAULT ran(1)) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN 1; END';"
                    + " CREATE TABLE t (i int REFERENCES parent); CREATE INDEX planted ON t (defaulted(i))",
            "CREATE OPERATOR !!! (RIGHTARG = int, FUNCTION = ran); CREATE TABLE planted (i int, g int GENERATED ALWAYS AS (i + (!!! 1)) STORED)",
            "CREATE DOMAIN planted AS int CHECK (VALUE > ran(1))",
            "CREATE TABLE planted (d checked) PARTITION BY LIST (d)",
            "CREATE TABLE planted (d checked[] DEFAULT '{1}')",
            "CREATE TABLE planted (); ALTER TABLE planted ADD d checked[] DEFAULT '{1}'; ALTER TABLE planted ALTER d DROP DEFAULT",
            "CREATE DOMAIN late AS text; CREATE TABLE planted (); ALTER TABLE planted ADD d late DEFAULT '{}'; ALTER DOMAIN late ADD CHECK (VALUE <> '')",
            "CREATE TYPE pair AS (d checked); CREATE VIEW planted AS SELECT '(1)'::pair",
            "CREATE TYPE span AS RANGE (SUBTYPE = checked); CREATE TABLE t (i int); CREATE POLICY planted ON t USING (isempty('[1,2)'::span))",
            "CREATE FUNCTION planted(checked[] DEFAULT '{1}') RETURNS int RETURN 1",
            "CREATE DOMAIN planted AS checked[] DEFAULT '{1}'",
            "CREATE FUNCTION step(checked, int) RETURNS checked RETURN $1; CREATE AGGREGATE planted(int) (SFUNC = step, STYPE = checked, INITCOND = '1')",
            "CREATE TYPE planted AS ENUM (); CREATE FUNCTION number(planted) RETURNS int RETURN 1; CREATE CAST (planted AS int) WITH FUNCTION number",
            "CREATE FUNCTION generic(anyelement) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT $1::text';"
                    + " CREATE TABLE planted (i int, g text GENERATED ALWAYS AS (generic(i)) STORED)",
            "CREATE TABLE t (i int); CREATE INDEX planted ON t ((i + ran(1))); RESET ROLE; ALTER TABLE t OWNER TO postgres",
            "CREATE TABLE planted (i int, f int GENERATED ALWAYS AS (ran(i)) STORED, g int GENERATED ALWAYS AS (ran(1)) STORED)",
            "CREATE VIEW planted AS SELECT '{}'::checked[] AS a, NULL::checked[] AS b, '{1}'::checked[] AS c",
            "CREATE DOMAIN built_in AS text CHECK (query_to_xml(VALUE, true, true, '') IS NOT NULL); CREATE VIEW planted AS SELECT '{SELECT 1}'::built_in[]");

    private static final String USUAL = """
            CREATE TYPE mood AS ENUM ('good', 'bad');
            CREATE DOMAIN email AS text CHECK (VALUE ~ '@');
            CREATE TABLE users (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, email email NOT NULL DEFAULT 'a@b', level checked, levels checked[] DEFAULT '{}',
                mood mood DEFAULT 'good', name text, words tsvector GENERATED ALWAYS AS (to_tsvector('simple', name)) STORED, code int DEFAULT ran(1));
            ALTER TABLE users ADD others email[] DEFAULT '{}', ADD derived int GENERATED ALWAYS AS (ran(code)) STORED;
            CREATE VIEW nobody AS SELECT NULL::users AS one;
            CREATE TABLE orders (id int CHECK (ran(id) > 0), buyer int REFERENCES users, placed date) PARTITION BY RANGE (placed);
            CREATE TABLE orders_2026 PARTITION OF orders FOR VALUES FROM ('2026-01-01') TO ('2027-01-01');
            CREATE INDEX ON users (plain(code));
            CREATE INDEX ON users (ran(code)) WHERE code > 0;
            CREATE UNIQUE INDEX ON users (lower(email));
            CREATE TABLE alone (i int CHECK (i >= ran(1)), EXCLUDE ((i + ran(1)) WITH =));
            CREATE INDEX clustered ON alone ((i + ran(1)));
            ALTER TABLE alone CLUSTER ON clustered;
            CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
            CREATE TRIGGER touch BEFORE UPDATE ON users FOR EACH ROW WHEN (NEW.code > ran(1)) EXECUTE FUNCTION touch();
            CREATE FUNCTION named(text, int DEFAULT ran(1)) RETURNS SETOF users LANGUAGE sql AS 'SELECT * FROM public.users';
            CREATE VIEW active AS SELECT *, ran(1), 1::checked AS one FROM named('a');
            CREATE MATERIALIZED VIEW totals AS SELECT ran(1), count(*) FROM orders;
            CREATE POLICY own ON users USING (id = ran(1));
            CREATE RULE kept AS ON DELETE TO alone WHERE OLD.i > ran(1) DO INSTEAD NOTHING;
            CREATE AGGREGATE total(int) (SFUNC = int4pl, STYPE = int, FINALFUNC = ran);
            ALTER DATABASE app SET constraint_exclusion = on;
            INSERT INTO users (email, level, levels) SELECT n || '@b', 1, '{1}' FROM generate_series(1, 9) n;
            INSERT INTO alone SELECT generate_series(1, 9);
            ANALYZE users, alone""";

    @ParameterizedTest
    @ValueSource(ints = {14, 15})
    void whatIsNotKnownToBeHarmlessIsNamed(int major) throws Exception {
        try (var servers = new UpgradingServers(major, bin(TO), Map.of());
                var connection = prepared(servers)) {
            connection.setAutoCommit(false);
            for (var planted : REFUSED) {
                Sql.values(connection, planted + "; RESET ROLE");
                var code = new UntrustedCode(List.of());
                code.search(connection, "app");

                assertThatThrownBy(() -> code.requireNone(new ClusterName("pg-test"), TO), planted)
                        .hasMessageContaining("planted")
                        .hasMessageEndingWith("`matriarch upgrade pg-test --to 18 --trust app --dry-run`");
                assertThat(new UntrustedCode(List.of("app")).search(connection, "app"))
                        .as(planted)
                        .isTrue();
                connection.rollback();
            }
        }
    }

    @Test
    void aUsualSchemaPassesAndCodeThatIsPlantedAfterTheRehearsalDoesNot() throws Exception {
        try (var servers = new UpgradingServers(15, bin(TO), Map.of())) {
            var primary = servers.primary;
            try (var connection = prepared(servers)) {
                Sql.values(connection, USUAL + "; " + REFUSED.getFirst());
                assertThat(servers.fails(primary, REHEARSE)).contains("planted", "--trust app");
                Sql.values(connection, "DROP TABLE planted");
                servers.succeeds(primary, REHEARSE);
                Sql.values(connection, REFUSED.getFirst());
            }
            servers.stop();
            assertThat(servers.fails(primary, UPGRADE)).contains("planted", "--trust app");
            servers.succeeds(primary, UNDO);
            servers.start();
            assertThat(trace(servers)).doesNotExist();

            servers.trusted.add("app");
            servers.succeeds(primary, REHEARSE);
            assertThat(trace(servers)).as("the trace of trusted code").exists();
            Files.delete(trace(servers));
            servers.trusted.clear();

            try (var connection = connect(servers)) {
                Sql.values(connection, "DROP TABLE planted");
            }
            servers.succeeds(primary, REHEARSE);
            servers.stop();
            servers.succeeds(primary, UPGRADE);
            servers.succeeds(servers.standby, LINK);
            servers.start();
            servers.succeeds(primary, ANALYZE);
            assertThat(trace(servers)).doesNotExist();
        }
    }

    private static Path trace(UpgradingServers servers) {
        return servers.primary.home().logs().resolve("ran-as-superuser");
    }

    private static Connection prepared(UpgradingServers servers) throws SQLException {
        servers.build();
        servers.primary.execute("CREATE ROLE app", "CREATE DATABASE app OWNER app");
        var connection = connect(servers);
        Sql.values(connection, SPY.replace("TRACE", trace(servers).toString()));
        return connection;
    }

    private static Connection connect(UpgradingServers servers) throws SQLException {
        var settings = servers.primary.settings();
        var connection = DriverManager.getConnection(
                "jdbc:postgresql://%s:%d/app"
                                .formatted(
                                        settings.address(), settings.cluster().port()) + "?localSocketAddress="
                        + settings.address(),
                "postgres",
                settings.postgresPassword().value());
        Sql.values(connection, "SET ROLE app");
        return connection;
    }
}
