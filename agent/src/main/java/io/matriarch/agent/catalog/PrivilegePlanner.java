package io.matriarch.agent.catalog;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.DefaultPrivilege;
import io.matriarch.protocol.postgres.DefaultPrivilege.Objects;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Plans the default privileges in a database. PostgreSQL stores them for each creating role, so they are granted for
 * every role that is expected to create objects.
 */
final class PrivilegePlanner {

    private PrivilegePlanner() {}

    /**
     * An existing privilege.
     *
     * @param on the role whose future objects it covers, or one of the two constants below, whose prefix no declared
     *     role has
     * @param kind as in {@code pg_default_acl}
     */
    record Grant(String on, String kind, String privilege, String grantee) {}

    /** Stands for the schema public, which exists before any default privilege. */
    private static final String PUBLIC = "pg_schema_public";

    private static final String DATABASE = "pg_this_database";

    /** All privileges in the database of the connection. */
    static Set<Grant> read(Connection connection) throws SQLException {
        var grants = new LinkedHashSet<Grant>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("""
                        SELECT pg_catalog.pg_get_userbyid(d.defaclrole), d.defaclobjtype::text, a.privilege_type,
                               pg_catalog.pg_get_userbyid(a.grantee)
                        FROM pg_catalog.pg_default_acl d, pg_catalog.aclexplode(d.defaclacl) a
                        WHERE d.defaclnamespace = 0
                        UNION ALL
                        SELECT 'pg_schema_public', 'n', a.privilege_type, pg_catalog.pg_get_userbyid(a.grantee)
                        FROM pg_catalog.pg_namespace n, pg_catalog.aclexplode(n.nspacl) a WHERE n.nspname = 'public'
                        UNION ALL
                        SELECT 'pg_this_database', 'n', a.privilege_type, pg_catalog.pg_get_userbyid(a.grantee)
                        FROM pg_catalog.pg_database b, pg_catalog.aclexplode(b.datacl) a
                        WHERE b.datname = pg_catalog.current_database()
                        """)) {
            while (rows.next()) {
                grants.add(new Grant(rows.getString(1), rows.getString(2), rows.getString(3), rows.getString(4)));
            }
        }
        return grants;
    }

    /**
     * The statements for the declared privileges. A role with CREATE on schemas also gets it on the schema public and
     * on the database.
     *
     * @param creators the roles that are expected to create objects
     */
    static List<SqlStep> plan(
            DatabaseName database, List<DefaultPrivilege> declared, Collection<RoleName> creators, Set<Grant> present) {
        var steps = new ArrayList<SqlStep>();
        var object = "privileges in " + database;
        for (var privilege : declared) {
            var grant = "GRANT " + String.join(", ", privilege.privileges()) + " ON ";
            var to = " TO " + Quoting.identifier(privilege.grantee().value());
            Predicate<String> lacking = on -> !has(present, on, privilege);
            var missing = creators.stream()
                    .map(RoleName::value)
                    .filter(lacking)
                    .map(Quoting::identifier)
                    .collect(Collectors.joining(", "));
            if (!missing.isEmpty()) {
                steps.add(new SqlStep(
                        object,
                        "ALTER DEFAULT PRIVILEGES FOR ROLE " + missing + " " + grant + privilege.objects() + to));
            }
            if (privilege.objects() == Objects.SCHEMAS && lacking.test(PUBLIC)) {
                steps.add(new SqlStep(object, grant + "SCHEMA public" + to));
            }
            if (privilege.objects() == Objects.SCHEMAS
                    && privilege.privileges().contains("CREATE")
                    && lacking.test(DATABASE)) {
                steps.add(new SqlStep(object, "GRANT CREATE ON DATABASE " + Quoting.identifier(database.value()) + to));
            }
        }
        return steps;
    }

    private static boolean has(Set<Grant> present, String on, DefaultPrivilege wanted) {
        return wanted.privileges().stream()
                .filter(privilege -> !on.equals(DATABASE) || privilege.equals("CREATE"))
                .allMatch(privilege -> present.contains(new Grant(
                        on, kind(wanted.objects()), privilege, wanted.grantee().value())));
    }

    private static String kind(Objects objects) {
        return switch (objects) {
            case SCHEMAS -> "n";
            case TABLES -> "r";
            case SEQUENCES -> "S";
            case FUNCTIONS -> "f";
            case TYPES -> "T";
        };
    }
}
