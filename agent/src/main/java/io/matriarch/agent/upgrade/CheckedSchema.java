package io.matriarch.agent.upgrade;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Dumps the schema of each database from the snapshot in which {@link UntrustedCode} has searched it, so nothing can be planted in between. */
record CheckedSchema(UpgradeQueries queries, UpgradePrograms programs, List<String> server, Path directory) {

    /** pg_dump keeps the locks that it has while it waits for another. */
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(60);

    /** initdb has created these. */
    private static final List<String> EXISTING = List.of("postgres", "template1");

    /** pg_dump takes triggers and the names in expressions from the present catalog, so a rename could make a name stand for another object. */
    private static final String VERSIONS = """
            WITH version (id, creator, deleter) AS (
                SELECT 'schema ' || oid, xmin::text, xmax::text FROM pg_namespace
                UNION ALL SELECT 'function ' || oid, xmin::text, xmax::text FROM pg_proc
                UNION ALL SELECT 'operator ' || oid, xmin::text, xmax::text FROM pg_operator
                UNION ALL SELECT 'trigger ' || oid, xmin::text, xmax::text FROM pg_trigger
                UNION ALL SELECT 'type ' || oid, xmin::text, xmax::text FROM pg_type)
            """;

    /** The name as it is stored, which may be in any encoding. */
    private static final String URI = """
            SELECT 'postgresql:///' || regexp_replace(encode(replace(current_database()::text, chr(92), repeat(chr(92), 2))::bytea, 'hex'), '..', '%' || chr(92) || '&', 'g')""";

    /** @param database to which psql connects for it */
    record Script(String database, UpgradeSchemaDump dump) {}

    /** The roles come first. No database is dumped once code has been found. */
    List<Script> dump(UntrustedCode code) throws IOException {
        var roles = new UpgradeSchemaDump(directory.resolve("roles.sql"));
        var scripts = new ArrayList<>(List.of(new Script(Configuration.SUPERUSER, roles)));
        var isClean = true;
        for (var database : queries.databases()) {
            var dump = new UpgradeSchemaDump(directory.resolve("schema-%d.sql".formatted(scripts.size())));
            scripts.add(new Script(EXISTING.contains(database) ? database : Configuration.SUPERUSER, dump));
            try (var session = queries.session(database)) {
                var snapshot = session.ask(connection -> {
                    Sql.values(connection, "BEGIN ISOLATION LEVEL REPEATABLE READ");
                    return Sql.values(connection, "SELECT pg_export_snapshot()").getFirst();
                });
                isClean &= session.ask(connection -> code.search(connection, database));
                if (isClean) {
                    dump(
                            database,
                            session.ask(
                                    connection -> Sql.values(connection, URI).getFirst()),
                            snapshot,
                            dump.file());
                    requireUnchanged(session, database);
                }
            }
        }
        if (isClean) {
            programs.run("pg_dumpall", arguments(roles.file(), List.of("--globals-only", "--no-role-passwords")));
            roles.skipSuperuser();
        }
        return scripts;
    }

    private void dump(String database, String uri, String snapshot, Path file) throws IOException {
        var options = new ArrayList<>(
                List.of("--schema-only", "--no-subscriptions", "--snapshot=" + snapshot, "--dbname=" + uri));
        if (!EXISTING.contains(database)) {
            options.add("--create");
        }
        programs.run("pg_dump", arguments(file, options));
    }

    private List<String> arguments(Path file, List<String> own) {
        return Stream.of(
                        own,
                        server,
                        List.of(
                                "--no-tablespaces",
                                "--lock-wait-timeout=" + LOCK_TIMEOUT.toMillis(),
                                "--no-sync",
                                "--file=" + file))
                .flatMap(List::stream)
                .toList();
    }

    /** The rows of the snapshot that have been changed since must be gone. */
    private static void requireUnchanged(UpgradeQueries.Session session, String database) throws IOException {
        var replaced = session.ask(connection -> {
            var changed = Sql.values(
                    connection,
                    VERSIONS + "SELECT coalesce(json_object_agg(id, creator), '{}') FROM version WHERE deleter <> '0'");
            Sql.values(connection, "ROLLBACK");
            return Sql.values(
                    connection,
                    VERSIONS
                            + "SELECT id FROM version JOIN json_each_text(%s) ON key = id AND value <> creator"
                                    .formatted(Quoting.literal(changed.getFirst())));
        });
        if (!replaced.isEmpty()) {
            throw new IOException("in %s, the %s was changed while the schema was dumped; try again"
                    .formatted(database, replaced.getFirst().replace(" ", " with OID ")));
        }
    }
}
