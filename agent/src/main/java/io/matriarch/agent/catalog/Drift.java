package io.matriarch.agent.catalog;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.postgres.DatabaseSpec;
import io.matriarch.protocol.report.DatabaseObjectsReport.Shortfall;
import io.matriarch.protocol.spec.CatalogObject;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The manual changes inside a primary, as the statements that an {@code apply} would run. It runs none of them. */
public final class Drift {

    private final Function<DatabaseName, Sql> connections;
    private final ServerSettings settings;
    private final List<Shortfall> known;
    private final List<SqlStep> steps = new ArrayList<>();

    /** @param known earlier failures, which are reported elsewhere */
    public Drift(Function<DatabaseName, Sql> connections, ServerSettings settings, List<Shortfall> known) {
        this.connections = connections;
        this.settings = settings;
        this.known = known;
    }

    /** The differences for a plan, and those of {@code drops} that exist. */
    public DriftReport report(Deadline deadline, List<CatalogObject> drops) {
        var found = drops.isEmpty() ? Optional.<List<CatalogObject>>empty() : find(drops, deadline);
        var problem = compare(deadline, true);
        compareOptionalExtensions(deadline);
        return new DriftReport(
                sentences(),
                drops.isEmpty() || found.isPresent()
                        ? problem
                        : problem.or(() -> Optional.of("the objects to drop could not be looked up")),
                found);
    }

    /** The users' objects that differ, by name, including those that exist although they are declared absent. */
    List<String> objects(Deadline deadline) {
        compare(deadline, false);
        var absent = CatalogObject.absentIn(settings.cluster());
        var unwanted = absent.isEmpty()
                ? List.<CatalogObject>of()
                : find(absent, deadline).orElse(List.of());
        return Stream.concat(
                        steps.stream().map(SqlStep::object).distinct(),
                        unwanted.stream().map(object -> object.withoutOid().describe() + " (declared absent)"))
                .toList();
    }

    /** Returns why not everything could be compared. */
    private Optional<String> compare(Deadline deadline, boolean withMembers) {
        var outside = query(Sql.MAINTENANCE, deadline, connection -> outside(connection, withMembers));
        return outside instanceof Sql.Answer.Value<List<DatabaseSpec>>(var databases)
                ? databases.stream()
                        .flatMap(spec -> inside(spec, deadline).stream())
                        .findFirst()
                : Optional.of(outside.problem());
    }

    /** Empty unless a primary has answered for all of them. Nothing is found in a database that is missing or closed. */
    private Optional<List<CatalogObject>> find(List<CatalogObject> wanted, Deadline deadline) {
        var databases = query(
                        Sql.MAINTENANCE,
                        deadline,
                        connection -> Sql.acceptsWrites(connection)
                                ? Sql.values(
                                        connection, "SELECT datname FROM pg_catalog.pg_database WHERE datallowconn")
                                : List.<String>of())
                .toOptional()
                .orElse(List.of());
        if (databases.isEmpty()) {
            return Optional.empty();
        }
        var found = new ArrayList<CatalogObject>();
        var byDatabase = wanted.stream()
                .filter(object -> object.database()
                        .map(name -> databases.contains(name.value()))
                        .orElse(true))
                .collect(Collectors.groupingBy(
                        object -> object.database().orElse(Sql.MAINTENANCE), LinkedHashMap::new, Collectors.toList()));
        for (var group : byDatabase.entrySet()) {
            var answer = query(group.getKey(), deadline, connection -> {
                var some = new ArrayList<CatalogObject>();
                for (var object : group.getValue()) {
                    ObjectDrop.find(connection, object).ifPresent(some::add);
                }
                return some;
            });
            if (answer.toOptional().isEmpty()) {
                return Optional.empty();
            }
            found.addAll(answer.toOptional().get());
        }
        return Optional.of(found);
    }

    /** Returns the databases that accept connections; none on a standby, whose contents are those of its primary. */
    private List<DatabaseSpec> outside(Connection connection, boolean withMembers) throws SQLException {
        if (!Sql.acceptsWrites(connection)) {
            return List.of();
        }
        if (withMembers) {
            steps.addAll(CatalogSync.forMembers(connection, settings));
        }
        steps.addAll(CatalogSync.forRoles(connection, settings));
        var present = DatabasePlanner.read(connection);
        var there = new ArrayList<DatabaseSpec>();
        for (var spec : settings.cluster().databases()) {
            steps.addAll(CatalogSync.forDatabase(connection, spec, present, settings.cluster()));
            Optional.ofNullable(present.get(spec.name()))
                    .filter(DatabasePlanner.Present::open)
                    .ifPresent(_ -> there.add(spec));
        }
        return List.copyOf(there);
    }

    private Optional<String> inside(DatabaseSpec spec, Deadline deadline) {
        var answer = query(
                spec.name(),
                deadline,
                connection -> steps.addAll(CatalogSync.inside(connection, spec, settings.cluster())));
        steps.addAll(DatabasePlanner.planClosing(spec));
        return Optional.of(answer.problem())
                .filter(problem -> !problem.isEmpty())
                .map(problem -> "database " + spec.name() + ": " + problem);
    }

    private <T> Sql.Answer<T> query(DatabaseName database, Deadline deadline, Sql.Query<T> question) {
        if (deadline.hasPassed()) {
            return new Sql.Answer.TimedOut<>();
        }
        try (var sql = connections.apply(database)) {
            return sql.ask(deadline.left(), question);
        }
    }

    private List<String> sentences() {
        return steps.stream()
                .filter(step -> known.stream().noneMatch(lack -> lack.isOf(step.object())))
                .collect(Collectors.groupingBy(
                        SqlStep::object,
                        LinkedHashMap::new,
                        Collectors.mapping(SqlStep::withoutValues, Collectors.joining(", "))))
                .entrySet()
                .stream()
                .map(group -> group.getKey() + ": " + group.getValue())
                .toList();
    }

    /** Used only for a plan, because a session in template1 blocks CREATE DATABASE. */
    private void compareOptionalExtensions(Deadline deadline) {
        var extensions = new OptionalExtensions(settings.cluster());
        for (var database : extensions.databases()) {
            query(
                    database,
                    deadline,
                    connection -> Sql.acceptsWrites(connection) && steps.addAll(extensions.plan(connection, database)));
        }
    }
}
