package io.matriarch.agent.catalog;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.agent.sql.SuperuserSession;
import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.catalog.CatalogOrder.Retry;
import io.matriarch.protocol.catalog.CatalogReport;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.postgres.DatabaseSpec;
import io.matriarch.protocol.report.DatabaseObjectsReport.Shortfall;
import io.matriarch.protocol.spec.CatalogObject;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One attempt at a {@link CatalogOrder}. The first runs every statement that the declaration needs. A later one runs only those that have
 * failed, so that an extension which waits for its package does not keep reverting what users change meanwhile.
 */
final class CatalogPass {

    private static final String ROLES = "roles";

    /** Extensions without a declared schema go where every role finds them, whatever the database has for its own sessions. */
    private static final String PUBLIC_FIRST = SuperuserSession.USE_DATABASE_SEARCH_PATH
            + "; SELECT pg_catalog.set_config('search_path',"
            + " pg_catalog.concat('public, ', pg_catalog.current_setting('search_path')), false)";

    private final Sql maintenance;
    private final Function<DatabaseName, Sql> connections;
    private final ServerSettings settings;
    private final CatalogOrder order;
    private final boolean afterInitdb;

    private final List<String> changes = new ArrayList<>();
    private final List<Shortfall> failures = new ArrayList<>();
    private final Set<Retry> retries = new LinkedHashSet<>();
    private final List<CatalogObject> dropped = new ArrayList<>();
    private final List<CatalogObject> failedDrops = new ArrayList<>();

    /** @param afterInitdb whether no database has anything of a user yet */
    CatalogPass(
            Sql maintenance,
            Function<DatabaseName, Sql> connections,
            ServerSettings settings,
            CatalogOrder order,
            boolean afterInitdb) {
        this.maintenance = maintenance;
        this.connections = connections;
        this.settings = settings;
        this.order = order;
        this.afterInitdb = afterInitdb;
    }

    record Result(CatalogReport.Progress progress, List<Shortfall> failures) {}

    Result run() {
        // A database may be closed to connections below, and a role can be dropped only once its databases have their
        // new owners.
        order.drops().stream().filter(object -> object.database().isPresent()).forEach(this::drop);
        attempt(ROLES, ROLES, maintenance, connection -> execute(ROLES, connection, roles(connection)));
        if (order.cause() != CatalogOrder.Cause.RESTORE) {
            optionalExtensions(OptionalExtensions.TEMPLATE);
            settings.cluster().databases().forEach(this::database);
            optionalExtensions(Sql.MAINTENANCE);
        }
        order.drops().stream().filter(object -> object.database().isEmpty()).forEach(this::drop);
        return new Result(
                new CatalogReport.Progress(order.leaving(failedDrops, List.copyOf(retries)), changes, dropped),
                List.copyOf(failures));
    }

    private List<SqlStep> roles(Connection connection) throws SQLException {
        return order.cause() == CatalogOrder.Cause.RESTORE
                ? RolePlanner.planPasswords(RolePlanner.read(connection), RolePlanner.passwords(settings))
                : CatalogSync.forRoles(connection, settings);
    }

    /** Created and filled before the next one, whose template it may be. */
    private void database(DatabaseSpec spec) {
        var outside = "database " + spec.name();
        var inside = "contents of " + outside;
        if (!isDue(outside) && !isDue(inside)) {
            return;
        }
        var answer = maintenance.ask(CatalogSync.STATEMENT_TIMEOUT, connection -> {
            var before = DatabasePlanner.read(connection);
            execute(outside, connection, CatalogSync.forDatabase(connection, spec, before, settings.cluster()));
            return new Made(
                    !before.containsKey(spec.name()),
                    Optional.ofNullable(DatabasePlanner.read(connection).get(spec.name())));
        });
        if (!(answer instanceof Sql.Answer.Value<Made>(var made))) {
            failures.add(Shortfall.of(outside, answer.problem(), false));
            keep(outside);
            keep(inside);
        } else if (made.present().isEmpty()) {
            // Unless its creation is tried again, it was dropped or renamed by hand.
            if (retries.stream().anyMatch(retry -> retry.part().equals(outside))) {
                keep(inside);
            }
        } else if (made.present().get().open()) {
            try (var sql = connections.apply(spec.name())) {
                attempt(inside, outside, sql, connection -> fill(inside, connection, spec, made));
            }
            attempt(
                    inside,
                    outside,
                    maintenance,
                    connection -> execute(inside, connection, DatabasePlanner.planClosing(spec)));
        }
    }

    private record Made(boolean isNew, Optional<DatabasePlanner.Present> present) {}

    private void fill(String part, Connection connection, DatabaseSpec spec, Made made) throws SQLException {
        if (made.isNew() || afterInitdb) {
            execute(part, connection, DatabasePlanner.planDrops(spec, DatabasePlanner.readInside(connection)));
        }
        execute(part, connection, CatalogSync.inside(connection, spec, settings.cluster()));
        var optional = new OptionalExtensions(settings.cluster());
        if (made.isNew() && spec.template().isEmpty() && optional.databases().contains(OptionalExtensions.TEMPLATE)) {
            // A database with its own encoding or locale comes from template0.
            execute(part, connection, optional.plan(connection, spec.name()));
        }
        var baseline = settings.baselines().get(spec.name());
        if (baseline != null
                && made.present().filter(DatabasePlanner::lacksBaseline).isPresent()) {
            // The connection is closed after the baseline.
            Sql.values(connection, SuperuserSession.USE_DATABASE_SEARCH_PATH);
            execute(part, "baseline of " + spec.name(), connection, DatabasePlanner.planBaseline(spec, baseline));
        }
    }

    private void optionalExtensions(DatabaseName database) {
        var extensions = new OptionalExtensions(settings.cluster());
        var part = "optional extensions of database " + database;
        if (extensions.databases().contains(database)
                && isDue(part)
                && maintenance
                        .ask(
                                CatalogSync.STATEMENT_TIMEOUT,
                                connection -> OptionalExtensions.isOpen(connection, database))
                        .toOptional()
                        .orElse(true)) {
            try (var sql = connections.apply(database)) {
                attempt(
                        part,
                        part,
                        sql,
                        connection -> execute(part, connection, extensions.plan(connection, database)));
            }
        }
    }

    private void drop(CatalogObject object) {
        switch (new ObjectDrop(maintenance, connections).drop(object)) {
            case ObjectDrop.Result.Gone _ -> dropped.add(object);
            case ObjectDrop.Result.Renamed _ -> changes.add(object.describe() + ": kept, because it has been renamed");
            case ObjectDrop.Result.Failed(var why) -> {
                failures.addAll(why);
                failedDrops.add(object);
            }
        }
    }

    @FunctionalInterface
    private interface Work {
        void on(Connection connection) throws SQLException;
    }

    private void attempt(String part, String object, Sql session, Work work) {
        if (!isDue(part)) {
            return;
        }
        var answer = session.ask(CatalogSync.STATEMENT_TIMEOUT, connection -> {
            work.on(connection);
            return true;
        });
        if (answer.toOptional().isEmpty()) {
            failures.add(Shortfall.of(object, answer.problem(), false));
            keep(part);
        }
    }

    private void execute(String part, Connection connection, List<SqlStep> steps) throws SQLException {
        for (var step : steps) {
            if (step.createsExtension()) {
                Sql.values(connection, PUBLIC_FIRST);
            }
            execute(part, step.object() + ": " + step.withoutValues(), connection, List.of(step));
            if (step.createsExtension()) {
                Sql.values(connection, SuperuserSession.PIN_SEARCH_PATH);
            }
        }
    }

    /** @param name under which the steps are recorded and retried as one */
    private void execute(String part, String name, Connection connection, List<SqlStep> steps) throws SQLException {
        var retry = new Retry(part, Optional.of(name));
        if (due(part).noneMatch(due -> due.statement().isEmpty() || due.equals(retry))) {
            return;
        }
        var failed = SqlStep.execute(connection, steps);
        if (failed.isEmpty()) {
            changes.add(name);
        } else {
            failures.addAll(failed);
            retries.add(retry);
        }
    }

    /** What was due in a part that could not be tried stays due, and nothing more. */
    private void keep(String part) {
        due(part).forEach(retries::add);
    }

    private boolean isDue(String part) {
        return due(part).findAny().isPresent();
    }

    private Stream<Retry> due(String part) {
        return order.retries().orElse(List.of(new Retry(part, Optional.empty()))).stream()
                .filter(retry -> retry.part().equals(part));
    }
}
