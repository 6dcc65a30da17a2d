package io.matriarch.agent.postgres;

import io.matriarch.protocol.agent.ContentsReport.Shortfall;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.spec.Farewell;
import io.matriarch.protocol.spec.Farewell.Kind;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Drops what is declared to be absent, each once. That it was done is written into the database itself, as a setting of the maintenance
 * database: it follows a failover and a restored backup, so that nobody drops a second time what was made anew.
 */
final class Dropping {

    private static final String DONE = "matriarch.dropped";

    private final Sql maintenance;
    private final Function<DatabaseName, Sql> connections;

    Dropping(Sql maintenance, Function<DatabaseName, Sql> connections) {
        this.maintenance = maintenance;
        this.connections = connections;
    }

    /** Returns what failed. */
    List<Shortfall> of(List<Farewell> declared) {
        if (declared.isEmpty()) {
            return List.of();
        }
        var answer = maintenance.ask(Convergence.PATIENCE, Dropping::done);
        if (!(answer instanceof Sql.Answer.Value<List<String>>(var before))) {
            return List.of(new Shortfall("roles and databases to drop: " + answer.problem()));
        }
        // What is not declared any more may be declared anew one day, under another date.
        var done = new TreeSet<String>();
        declared.stream().map(Dropping::mark).filter(before::contains).forEach(done::add);
        var failures = new ArrayList<Shortfall>();
        for (var farewell : declared) {
            if (!done.contains(mark(farewell))) {
                var failed = drop(farewell);
                if (failed.isEmpty()) {
                    done.add(mark(farewell));
                    failed = inMaintenance(List.of(new SqlStep(
                            "the drop record of " + farewell.name(),
                            "ALTER DATABASE postgres SET " + DONE + " TO "
                                    + Quoting.literal(String.join("\n", done)))));
                }
                failures.addAll(failed);
            }
        }
        return failures;
    }

    private static String mark(Farewell farewell) {
        return farewell.kind() + " " + farewell.name()
                + farewell.since().map(since -> " " + since).orElse("");
    }

    private static List<String> done(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery("""
                        SELECT s.setconfig FROM pg_catalog.pg_db_role_setting s
                        JOIN pg_catalog.pg_database d ON d.oid = s.setdatabase AND s.setrole = 0
                        WHERE d.datname = 'postgres'
                        """)) {
            return row.next()
                    ? SessionSettings.of(row.getArray(1))
                            .getOrDefault(DONE, "")
                            .lines()
                            .toList()
                    : List.of();
        }
    }

    private List<Shortfall> drop(Farewell farewell) {
        var object = (farewell.kind() == Kind.DATABASE ? "database " : "role ") + farewell.name();
        var name = Quoting.identifier(farewell.name());
        return switch (farewell.kind()) {
            case DATABASE ->
                inMaintenance(List.of(
                        new SqlStep(object, "DO " + Quoting.literal(noTemplate(name))),
                        new SqlStep(object, "DROP DATABASE IF EXISTS " + name + " WITH (FORCE)")));
            case ROLE -> {
                var answer =
                        maintenance.ask(Convergence.PATIENCE, connection -> databasesOf(connection, farewell.name()));
                if (!(answer instanceof Sql.Answer.Value<List<DatabaseName>>(var databases))) {
                    yield List.of(new Shortfall(object + ": " + answer.problem()));
                }
                var failures = new ArrayList<Shortfall>();
                databases.forEach(database -> failures.addAll(disown(object, name, database)));
                if (failures.isEmpty()) {
                    failures.addAll(inMaintenance(List.of(new SqlStep(object, "DROP ROLE IF EXISTS " + name))));
                }
                yield failures;
            }
        };
    }

    /** PostgreSQL drops no template. */
    private static String noTemplate(String database) {
        return "BEGIN ALTER DATABASE %s IS_TEMPLATE false; EXCEPTION WHEN invalid_catalog_name THEN NULL; END"
                .formatted(database);
    }

    /** Every database, since it may own something in each; none when there is no such role. Its sessions end, and none begins. */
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

    /** What it owns goes to the superuser; what was granted to it is revoked. */
    private List<Shortfall> disown(String object, String name, DatabaseName database) {
        try (var sql = connections.apply(database)) {
            var answer = sql.ask(
                    Convergence.PATIENCE,
                    connection -> SqlStep.execute(
                            connection,
                            List.of(
                                    new SqlStep(object, "REASSIGN OWNED BY " + name + " TO " + Configuration.SUPERUSER),
                                    new SqlStep(object, "DROP OWNED BY " + name))));
            return answer.toOptional()
                    .orElseGet(() -> List.of(new Shortfall(object + " in " + database + ": " + answer.problem())));
        }
    }

    private List<Shortfall> inMaintenance(List<SqlStep> steps) {
        var answer = maintenance.ask(Convergence.PATIENCE, connection -> SqlStep.execute(connection, steps));
        return answer.toOptional()
                .orElseGet(() -> List.of(
                        new Shortfall(steps.stream().map(SqlStep::object).collect(Collectors.joining(", ")) + ": "
                                + answer.problem())));
    }
}
