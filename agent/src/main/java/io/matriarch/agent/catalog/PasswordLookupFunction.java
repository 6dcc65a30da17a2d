package io.matriarch.agent.catalog;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledUser;
import io.matriarch.protocol.spec.ClusterSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Creates and checks the function that {@code PasswordLookup.QUERY} calls. */
public final class PasswordLookupFunction {

    private static final String SCHEMA = "matriarch";

    public static final String FUNCTION = SCHEMA + ".password_of";

    private PasswordLookupFunction() {}

    /** Whether the function is as it should be, or the database needs none. */
    static boolean isUpToDate(Connection connection, DatabaseName database, ClusterSettings cluster)
            throws SQLException {
        var authUser = cluster.poolerAuthUsers().get(database);
        if (authUser == null) {
            return true;
        }
        try (var statement = connection.prepareStatement("""
                SELECT p.prosrc = ? AND p.prosecdef AND p.proowner = s.oid AND n.nspowner = s.oid
                       AND pg_catalog.has_schema_privilege(a.oid, n.oid, 'USAGE')
                       AND pg_catalog.has_function_privilege(a.oid, p.oid, 'EXECUTE')
                       AND NOT pg_catalog.has_function_privilege('public', p.oid, 'EXECUTE')
                FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid = p.pronamespace
                JOIN pg_catalog.pg_roles a ON a.rolname = ? JOIN pg_catalog.pg_roles s ON s.rolname = current_user
                WHERE p.oid = pg_catalog.to_regprocedure(?)
                """)) {
            statement.setString(1, functionBody(authUser, unpooledRoles(cluster)));
            statement.setString(2, authUser.value());
            statement.setString(3, FUNCTION + "(pg_catalog.text)");
            try (var row = statement.executeQuery()) {
                return row.next() && row.getBoolean(1);
            }
        }
    }

    /** The statements that create the function; none for a database in which PgBouncer looks up no passwords. */
    static List<SqlStep> plan(DatabaseName database, ClusterSettings cluster) {
        return Optional.ofNullable(cluster.poolerAuthUsers().get(database))
                .map(authUser -> plan(database, authUser, unpooledRoles(cluster)))
                .orElse(List.of());
    }

    private static List<SqlStep> plan(DatabaseName database, RoleName authUser, List<RoleName> unpooledRoles) {
        var object = "PgBouncer auth_query function in " + database;
        var role = Quoting.identifier(authUser.value());
        return List.of(
                new SqlStep(object, "CREATE SCHEMA IF NOT EXISTS " + SCHEMA),
                new SqlStep(object, "ALTER SCHEMA " + SCHEMA + " OWNER TO CURRENT_USER"),
                new SqlStep(
                        object,
                        "CREATE OR REPLACE FUNCTION " + FUNCTION + "(pg_catalog.text)"
                                + " RETURNS TABLE (name pg_catalog.text, secret pg_catalog.text)"
                                + " LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS "
                                + Quoting.literal(functionBody(authUser, unpooledRoles))
                                // In one transaction, or a user's function that cannot be replaced would run as the
                                // superuser.
                                + "; ALTER FUNCTION " + FUNCTION + "(pg_catalog.text) OWNER TO CURRENT_USER"),
                new SqlStep(object, "REVOKE ALL ON FUNCTION " + FUNCTION + "(pg_catalog.text) FROM PUBLIC"),
                new SqlStep(object, "GRANT USAGE ON SCHEMA " + SCHEMA + " TO " + role),
                new SqlStep(object, "GRANT EXECUTE ON FUNCTION " + FUNCTION + "(pg_catalog.text) TO " + role));
    }

    private static List<RoleName> unpooledRoles(ClusterSettings cluster) {
        var users = cluster.sidecars().pooler().stream()
                .flatMap(pooler -> pooler.users().stream())
                .map(PooledUser::name)
                .toList();
        return cluster.roles().stream()
                .map(RoleSpec::name)
                .filter(name -> !users.contains(name))
                .toList();
    }

    private static String functionBody(RoleName authUser, List<RoleName> unpooledRoles) {
        return """
                SELECT rolname::pg_catalog.text, rolpassword::pg_catalog.text FROM pg_catalog.pg_authid
                WHERE session_user = %s AND rolname = $1 AND rolcanlogin AND NOT rolsuper AND NOT rolreplication
                  AND (rolvaliduntil IS NULL OR rolvaliduntil > pg_catalog.now())
                  AND rolname <> ALL (ARRAY[%s]::pg_catalog.name[])""".formatted(
                        Quoting.literal(authUser.value()),
                        unpooledRoles.stream()
                                .map(name -> Quoting.literal(name.value()))
                                .collect(Collectors.joining(", ")));
    }
}
