package io.matriarch.agent.catalog;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.Sql;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.report.DatabaseObjectsReport.Shortfall;
import io.matriarch.protocol.spec.CatalogObject;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Drops a role and keeps what it owns. Functions, views, triggers and indexes run with their owner's rights, so those
 * go to a new owner role without any rights. Each dropped role gets its own, or the code of one could read the tables
 * of another.
 */
final class RoleDrop {

    /** The new owner from an earlier attempt is used again, unless a role of that name has rights or members. */
    private static final String CREATE_NEW_OWNER = """
            DECLARE heir pg_roles;
            BEGIN
                SELECT * INTO heir FROM pg_roles WHERE rolname = %1$s;
                IF NOT FOUND THEN
                    EXECUTE format('CREATE ROLE %%I', %1$s);
                    EXECUTE format('COMMENT ON ROLE %%I IS %%L', %1$s, 'Owns the objects of the dropped role ' || %2$s);
                ELSIF heir.rolcanlogin OR heir.rolsuper OR heir.rolcreaterole OR heir.rolcreatedb OR heir.rolreplication OR heir.rolbypassrls
                    OR EXISTS (SELECT FROM pg_auth_members WHERE heir.oid IN (roleid, member))
                    OR EXISTS (SELECT FROM pg_shdepend WHERE refclassid = 'pg_authid'::regclass AND refobjid = heir.oid AND deptype = 'r') THEN
                    RAISE 'its objects would go to the role %%, which has rights or members; rename that role', %1$s;
                END IF;
            END""";

    /**
     * One transaction, or DROP OWNED could drop its tables. A superuser's objects can gain no rights, and some need a
     * superuser as owner. A restrictive policy would not apply to the new owner. Foreign keys are checked as a table's
     * owner, which needs USAGE on the schemas of the tables and of the key's operators.
     */
    private static final String DISOWN = """
            DECLARE
                former pg_roles := (SELECT r FROM pg_roles r WHERE rolname = %2$s);
                restricted regclass := (SELECT min(polrelid) FROM pg_policy, unnest(polroles) r
                    WHERE NOT polpermissive AND CASE WHEN r <> 0 THEN pg_has_role(former.oid, r, 'USAGE') END);
                used name;
            BEGIN
                IF NOT former.rolsuper AND restricted IS NOT NULL AND (EXISTS (SELECT FROM pg_proc WHERE proowner = former.oid)
                    OR EXISTS (SELECT FROM pg_class WHERE relowner = former.oid AND relhasrules)) THEN
                    RAISE 'a restrictive policy on %% would no longer limit its functions and views; reassign or drop them first', restricted;
                END IF;
                FOR used IN SELECT nspname FROM pg_namespace n WHERE NOT former.rolsuper AND has_schema_privilege(former.oid, n.oid, 'USAGE')
                    AND n.oid IN (SELECT relnamespace FROM pg_class WHERE relowner = former.oid AND relpersistence <> 't'
                        UNION SELECT o.oprnamespace FROM pg_constraint k
                        CROSS JOIN unnest(ARRAY[k.conrelid, k.confrelid]) side JOIN pg_class c ON c.oid = side
                        CROSS JOIN unnest(k.conpfeqop || k.conppeqop || k.conffeqop) comparison JOIN pg_operator o ON o.oid = comparison
                        WHERE k.contype = 'f' AND relowner = former.oid AND relpersistence <> 't' AND o.oprnamespace <> 'pg_catalog'::regnamespace) LOOP
                    EXECUTE format('GRANT USAGE ON SCHEMA %%I TO %%I', used, %1$s);
                END LOOP;
                EXECUTE format('REASSIGN OWNED BY %%I TO %%I', %2$s, CASE WHEN former.rolsuper THEN current_user ELSE %1$s END);
                EXECUTE format('DROP OWNED BY %%I', %2$s);
            END""";

    private static final String DROP = """
            BEGIN
                EXECUTE format('DROP ROLE %%I', %2$s);
                BEGIN
                    EXECUTE format('DROP ROLE %%I', %1$s);
                EXCEPTION WHEN dependent_objects_still_exist THEN NULL;
                END;
            END""";

    private static final int LONGEST_STEM = 40;

    private final Sql maintenance;
    private final Function<DatabaseName, Sql> connections;
    private final CatalogObject role;
    private final String object;

    RoleDrop(Sql maintenance, Function<DatabaseName, Sql> connections, CatalogObject role) {
        this.maintenance = maintenance;
        this.connections = connections;
        this.role = role;
        this.object = role.withoutOid().describe();
    }

    List<Shortfall> run() {
        var answer = maintenance.ask(CatalogSync.STATEMENT_TIMEOUT, connection -> databasesOf(connection, role.name()));
        if (!(answer instanceof Sql.Answer.Value<List<DatabaseName>>(var databases))) {
            return List.of(Shortfall.of(object, answer.problem(), false));
        }
        var failures = new ArrayList<>(execute(maintenance, CREATE_NEW_OWNER));
        for (var database : failures.isEmpty() ? databases : List.<DatabaseName>of()) {
            try (var sql = connections.apply(database)) {
                failures.addAll(execute(sql, DISOWN));
            }
        }
        return failures.isEmpty() ? execute(maintenance, DROP) : failures;
    }

    private List<Shortfall> execute(Sql session, String block) {
        var stem = role.name().replaceAll("\\W", "");
        var newOwner = "dropped_%s_%s"
                .formatted(
                        stem.substring(0, Math.min(stem.length(), LONGEST_STEM)),
                        role.oid().orElseThrow());
        return ObjectDrop.execute(
                session,
                object,
                "DO " + Quoting.literal(block.formatted(Quoting.literal(newOwner), Quoting.literal(role.name()))));
    }

    /**
     * Every open database, because the role may own objects in each; none if the role does not exist. It also sets
     * NOLOGIN and terminates the role's sessions.
     */
    private static List<DatabaseName> databasesOf(Connection connection, String role) throws SQLException {
        try (var search = connection.prepareStatement("""
                SELECT d.datname FROM pg_catalog.pg_database d
                WHERE d.datallowconn AND EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = ?)
                """)) {
            search.setString(1, role);
            var databases = new ArrayList<DatabaseName>();
            try (var rows = search.executeQuery()) {
                while (rows.next()) {
                    CatalogNames.database(rows.getString(1)).ifPresent(databases::add);
                }
            }
            if (!databases.isEmpty()) {
                try (var statement = connection.createStatement()) {
                    statement.execute("ALTER ROLE " + Quoting.identifier(role) + " NOLOGIN");
                    statement.execute("SELECT pg_catalog.pg_terminate_backend(pid) FROM pg_catalog.pg_stat_activity"
                            + " WHERE usename = " + Quoting.literal(role));
                }
            }
            return databases;
        }
    }
}
