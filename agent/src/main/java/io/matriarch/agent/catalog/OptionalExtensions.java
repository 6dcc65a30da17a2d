package io.matriarch.agent.catalog;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.postgres.DatabaseDetails;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DefaultParameters;
import io.matriarch.protocol.spec.NamedSetting;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Plans {@code pg_optional_extensions}. One whose files are missing is no failure, and a declared one is left to its declaration. */
record OptionalExtensions(ClusterSettings cluster) {

    static final DatabaseName TEMPLATE = new DatabaseName("template1");

    private static final String CREATABLE =
            "SELECT name FROM pg_catalog.pg_available_extensions WHERE installed_version IS NULL";
    private static final String HIDDEN_FROM_MONITORS = """
            SELECT nspname FROM pg_catalog.pg_extension JOIN pg_catalog.pg_namespace n ON n.oid = extnamespace
            WHERE extname = 'pg_stat_statements' AND NOT pg_catalog.has_schema_privilege('pg_monitor', n.oid, 'USAGE')""";

    /** With Pigsty's defaults, new databases inherit them from their template. */
    List<DatabaseName> databases() {
        if (wanted().isEmpty()) {
            return List.of();
        }
        return new DefaultParameters(cluster).arePigstys()
                ? List.of(TEMPLATE, Sql.MAINTENANCE)
                : List.of(Sql.MAINTENANCE);
    }

    List<SqlStep> plan(Connection connection, DatabaseName database) throws SQLException {
        var spec = cluster.database(database);
        var absent = spec.flatMap(declared -> declared.detailsOrNone().absent()).orElse(DatabaseDetails.Absent.NONE);
        var creatable = new TreeSet<>(Sql.values(connection, CREATABLE));
        absent.extensions().forEach(creatable::remove);
        spec.ifPresent(declared -> declared.extensions().forEach(creatable::remove));
        var schemas =
                new TreeSet<>(DatabasePlanner.readInside(connection).schemas().keySet());
        var hidden = new TreeSet<>(Sql.values(connection, HIDDEN_FROM_MONITORS));
        var steps = new ArrayList<SqlStep>();
        for (var entry : wanted()) {
            var schema = entry.substring(0, entry.indexOf('.'));
            var name = entry.substring(schema.length() + 1);
            if (creatable.contains(name) && !absent.schemas().contains(schema)) {
                var object = "extension " + name + " in " + database;
                if (schemas.add(schema)) {
                    steps.add(new SqlStep(object, "CREATE SCHEMA IF NOT EXISTS " + Quoting.identifier(schema)));
                }
                steps.add(new SqlStep(
                        object,
                        "CREATE EXTENSION IF NOT EXISTS %s SCHEMA %s CASCADE"
                                .formatted(Quoting.identifier(name), Quoting.identifier(schema))));
                if (name.equals(DefaultParameters.STATEMENTS) && !schema.equals("public")) {
                    hidden.add(schema);
                }
            }
        }
        if (database.equals(Sql.MAINTENANCE)) {
            hidden.forEach(schema -> steps.add(new SqlStep(
                    "schema " + database + "." + schema,
                    "GRANT USAGE ON SCHEMA %s TO pg_monitor".formatted(Quoting.identifier(schema)))));
        }
        return steps;
    }

    private List<String> wanted() {
        return cluster.value(NamedSetting.OPTIONAL_EXTENSIONS).orElse(List.of());
    }

    /** A database that was dropped or closed goes without them. */
    static boolean isOpen(Connection connection, DatabaseName database) throws SQLException {
        return !Sql.values(
                        connection,
                        "SELECT 1 FROM pg_catalog.pg_database WHERE datallowconn AND datname = "
                                + Quoting.literal(database.value()))
                .isEmpty();
    }
}
