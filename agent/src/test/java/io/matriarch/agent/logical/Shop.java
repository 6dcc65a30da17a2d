package io.matriarch.agent.logical;

import io.matriarch.agent.sql.Sql;
import io.matriarch.core.testing.Eventually;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/** A schema with what logical replication gets wrong most easily, and a client that keeps a ledger of its acknowledged commits. */
public final class Shop implements AutoCloseable {

    /** For the role {@code app}; it also names {@code reader}. PostgreSQL 12 has no trusted extensions, so hstore comes from outside. */
    public static final String SCHEMA = """
            CREATE SCHEMA "Odd 'one";
            CREATE TYPE mood AS ENUM ('good', 'bad');
            CREATE DOMAIN positive AS int CHECK (VALUE > 0);
            CREATE TABLE ledger (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, big text, n positive DEFAULT 1, mood mood DEFAULT 'good',
                twice int GENERATED ALWAYS AS (n * 2) STORED, tags hstore DEFAULT 'a=>1', at timestamptz DEFAULT now(), ratio float8 DEFAULT random());
            ALTER TABLE ledger ALTER big SET STORAGE EXTERNAL;
            CREATE TABLE counter (id int PRIMARY KEY, v bigint); INSERT INTO counter VALUES (1, 0);
            CREATE TABLE part (id bigint, k int, PRIMARY KEY (id, k)) PARTITION BY LIST (k);
            CREATE TABLE part0 PARTITION OF part FOR VALUES IN (0); CREATE TABLE part1 PARTITION OF part FOR VALUES IN (1);
            CREATE TABLE audit (id serial, entry bigint REFERENCES ledger); ALTER TABLE audit REPLICA IDENTITY FULL;
            CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.audit (entry) VALUES (new.id); RETURN NULL; END';
            CREATE TRIGGER audit AFTER INSERT ON ledger FOR EACH ROW EXECUTE FUNCTION audit();
            CREATE TABLE "Odd 'one"."a ""b$%" ("select" text PRIMARY KEY); INSERT INTO "Odd 'one"."a ""b$%" VALUES (E'\\\\.\\n');
            CREATE TABLE secret (id int PRIMARY KEY); INSERT INTO secret VALUES (1), (2);
            ALTER TABLE secret ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON secret TO reader USING (id = 1);
            CREATE SEQUENCE unused; SELECT setval('unused', 77, false);
            CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM ledger;
            GRANT SELECT ON secret TO reader; GRANT USAGE ON SCHEMA "Odd 'one" TO reader""";

    /** With all values, so that it can be compared between two servers. */
    public static final String DIGEST = """
            SELECT concat_ws(' ', (SELECT sum(hashtext(ROW(id, big, twice, tags, extract(epoch FROM at)::bigint)::text)) FROM ledger), (SELECT v FROM counter),
                (SELECT sum(id + k) FROM part), (SELECT count(*) FROM audit), (SELECT count(*) FROM secret), (SELECT md5(min("select")) FROM "Odd 'one"."a ""b$%"))""";

    @FunctionalInterface
    public interface Connector {
        Connection connect() throws SQLException;
    }

    public final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Thread thread;
    private volatile boolean running = true;

    /** It asks for a writable transaction, as some drivers do, and so overrides a read-only default. */
    public Shop(Connector connector) {
        thread = Thread.ofPlatform().daemon().start(() -> {
            while (running) {
                try (var connection = connector.connect()) {
                    while (running) {
                        write(connection);
                    }
                } catch (SQLException refused) {
                    LockSupport.parkNanos(5_000_000);
                }
            }
        });
    }

    private void write(Connection connection) throws SQLException {
        Sql.values(connection, "BEGIN READ WRITE");
        var id = Sql.values(connection, "INSERT INTO ledger (big) VALUES (repeat('x', 4000)) RETURNING id")
                .getFirst();
        Sql.values(connection, """
                UPDATE ledger SET n = n + 1 WHERE id = %1$s - 3; UPDATE counter SET v = v + 1; INSERT INTO part VALUES (%1$s, 0);
                UPDATE part SET k = 1 WHERE id = %1$s - 1; DELETE FROM part WHERE id = %1$s - 7; COMMIT""".formatted(id));
        acknowledged.add(id);
        LockSupport.parkNanos(10_000_000);
    }

    public void awaitWrites() {
        var before = acknowledged.size();
        Eventually.asserting(
                Duration.ofSeconds(60),
                () -> org.assertj.core.api.Assertions.assertThat(acknowledged).hasSizeGreaterThan(before + 3));
    }

    @Override
    public void close() {
        stop();
    }

    public void stop() {
        running = false;
        try {
            thread.join(Duration.ofSeconds(10));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }
}
