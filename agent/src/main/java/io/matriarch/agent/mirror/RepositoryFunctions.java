package io.matriarch.agent.mirror;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.RoleName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * The two SQL functions by which the replication role reads this cluster's stanza, and nothing else. They find it by a file in the data directory.
 * That file names its instance, because a clone inherits it.
 */
final class RepositoryFunctions {

    private static final String FILE = "matriarch.repository";

    /** Takes an instance and a path, and gives the {@code file}. It has no backslash, whose meaning a caller's settings can change. */
    private static final String LOCATE = """
            (SELECT line[2] || '/' || split_part($2, '/', 1) || '/' || line[3] || regexp_replace($2, '^[a-z]+', '') AS file
             FROM string_to_array(pg_read_file('%s', 0, 8192, true), chr(10)) line
             WHERE line[1] = $1 AND $2 ~ '^(archive|backup|mirror)(/|$)' AND $2 !~ '/[.][.](/|$)') located""".formatted(FILE);

    private record Definition(String signature, String returns, String body) {}

    private static final List<Definition> ALL = List.of(
            new Definition(
                    "matriarch.repository_list(text, text)",
                    "TABLE (path text, bytes int8, modified int8, directory bool)",
                    "SELECT $2 || '/' || name, size, extract(epoch FROM modification)::int8, isdir FROM " + LOCATE
                            + ", pg_ls_dir(file, true, false) name, pg_stat_file(file || '/' || name, true) WHERE size IS NOT NULL"),
            new Definition(
                    "matriarch.repository_read(text, text, int8, int8)",
                    "bytea",
                    "SELECT pg_read_binary_file(file, $3, $4, true) FROM " + LOCATE));

    private static final String IS_THERE = """
            SELECT FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace
            WHERE p.oid = to_regprocedure(?) AND prosrc = ? AND prosecdef AND proowner = current_user::regrole AND nspowner = proowner
                AND has_schema_privilege(?, n.oid, 'USAGE') AND has_function_privilege(?, p.oid, 'EXECUTE')""";

    private RepositoryFunctions() {}

    static void serve(Home home, ServerFiles files, InstanceId self, Path repository) throws IOException {
        files.updateWithoutSync(home.data().resolve(FILE), "%s\n%s\n%s\n".formatted(self, repository, self.cluster()));
    }

    static void stopServing(Home home) throws IOException {
        Files.deleteIfExists(home.data().resolve(FILE));
    }

    /** On the primary. Returns whether one was missing. */
    static boolean create(Connection connection, RoleName replicator) throws SQLException {
        if (!Sql.values(connection, "SELECT current_database()").contains(Sql.MAINTENANCE.value())) {
            return false;
        }
        var created = false;
        for (var function : ALL) {
            // Default privileges can grant a new function to any role.
            var body = function.body()
                    .replace(
                            "WHERE line[1]",
                            "WHERE session_user = %s AND line[1]".formatted(Quoting.literal(replicator.value())));
            if (!isThere(connection, function.signature(), body, replicator)) {
                // One transaction, so that a user's function of that name never runs as the superuser.
                Sql.values(connection, """
                        SET LOCAL lock_timeout = '1s';
                        CREATE SCHEMA IF NOT EXISTS matriarch;
                        ALTER SCHEMA matriarch OWNER TO CURRENT_USER;
                        DROP FUNCTION IF EXISTS %1$s;
                        CREATE FUNCTION %1$s RETURNS %2$s LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS %3$s;
                        REVOKE ALL ON FUNCTION %1$s FROM PUBLIC;
                        GRANT USAGE ON SCHEMA matriarch TO %4$s;
                        GRANT EXECUTE ON FUNCTION %1$s TO %4$s""".formatted(
                                function.signature(),
                                function.returns(),
                                Quoting.literal(body),
                                Quoting.identifier(replicator.value())));
                created = true;
            }
        }
        return created;
    }

    private static boolean isThere(Connection connection, String signature, String body, RoleName replicator)
            throws SQLException {
        try (var statement = connection.prepareStatement(IS_THERE)) {
            statement.setString(1, signature);
            statement.setString(2, body);
            statement.setString(3, replicator.value());
            statement.setString(4, replicator.value());
            try (var row = statement.executeQuery()) {
                return row.next();
            }
        }
    }
}
