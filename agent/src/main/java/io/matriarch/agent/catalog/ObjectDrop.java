package io.matriarch.agent.catalog;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.report.DatabaseObjectsReport.Shortfall;
import io.matriarch.protocol.spec.CatalogObject;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Drops an object only if it has both the name and the OID that the order gives, so a second attempt cannot reach a successor. */
final class ObjectDrop {

    private final Sql maintenance;
    private final Function<DatabaseName, Sql> connections;

    ObjectDrop(Sql maintenance, Function<DatabaseName, Sql> connections) {
        this.maintenance = maintenance;
        this.connections = connections;
    }

    sealed interface Result {

        /** Dropped now, or before: by a primary that could not report it, or by hand. */
        record Gone() implements Result {}

        record Renamed() implements Result {}

        record Failed(List<Shortfall> why) implements Result {}
    }

    /** The object of that name, with its OID. The connection is to its database. */
    static Optional<CatalogObject> find(Connection connection, CatalogObject declared) throws SQLException {
        var query =
                "SELECT oid FROM (%s) o WHERE name = %s".formatted(catalog(declared), Quoting.literal(declared.name()));
        return Sql.values(connection, query).stream().findFirst().map(oid -> declared.withOid(Long.parseLong(oid)));
    }

    private static List<String> presentName(Connection connection, CatalogObject object) throws SQLException {
        return Sql.values(
                connection,
                "SELECT name FROM (%s) o WHERE oid::bigint = %s"
                        .formatted(catalog(object), object.oid().orElseThrow()));
    }

    private static String catalog(CatalogObject object) {
        return switch (object.kind()) {
            case EXTENSION -> "SELECT oid, extname AS name FROM pg_catalog.pg_extension";
            case SCHEMA -> "SELECT oid, nspname AS name FROM pg_catalog.pg_namespace";
            case DATABASE -> "SELECT oid, datname AS name FROM pg_catalog.pg_database";
            case ROLE -> "SELECT oid, rolname AS name FROM pg_catalog.pg_roles";
        };
    }

    Result drop(CatalogObject object) {
        if (object.database().isEmpty()) {
            return drop(object, maintenance);
        }
        try (var sql = connections.apply(object.database().get())) {
            return drop(object, sql);
        }
    }

    private Result drop(CatalogObject target, Sql session) {
        var object = target.withoutOid().describe();
        var answer = session.ask(CatalogSync.STATEMENT_TIMEOUT, connection -> presentName(connection, target));
        if (!(answer instanceof Sql.Answer.Value<List<String>>(var names))) {
            return new Result.Failed(List.of(Shortfall.of(object, answer.problem(), false)));
        }
        if (!names.contains(target.name())) {
            return names.isEmpty() ? new Result.Gone() : new Result.Renamed();
        }
        var name = Quoting.identifier(target.name());
        var failures = switch (target.kind()) {
            // Without CASCADE: the plan has not named what depends on them.
            case EXTENSION -> execute(session, object, "DROP EXTENSION " + name);
            case SCHEMA -> execute(session, object, "DROP SCHEMA " + name);
            case DATABASE ->
                execute(
                        session,
                        object,
                        "DO " + Quoting.literal(noTemplate(name)),
                        "DROP DATABASE " + name + " WITH (FORCE)");
            case ROLE -> new RoleDrop(maintenance, connections, target).run();
        };
        return failures.isEmpty() ? new Result.Gone() : new Result.Failed(failures);
    }

    /** PostgreSQL refuses to drop a template database. */
    private static String noTemplate(String database) {
        return "BEGIN ALTER DATABASE %s IS_TEMPLATE false; EXCEPTION WHEN invalid_catalog_name THEN NULL; END"
                .formatted(database);
    }

    static List<Shortfall> execute(Sql session, String object, String... statements) {
        var steps = Stream.of(statements).map(sql -> new SqlStep(object, sql)).toList();
        var answer = session.ask(CatalogSync.STATEMENT_TIMEOUT, connection -> SqlStep.execute(connection, steps));
        return answer.toOptional().orElseGet(() -> List.of(Shortfall.of(object, answer.problem(), false)));
    }
}
