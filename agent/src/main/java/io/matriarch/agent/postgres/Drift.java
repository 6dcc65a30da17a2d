package io.matriarch.agent.postgres;

import io.matriarch.protocol.agent.ContentsReport.Shortfall;
import io.matriarch.protocol.agent.DriftReport;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.spec.DatabaseSpec;
import io.matriarch.runtime.Deadline;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What somebody has changed by hand inside a primary: the steps that {@link Convergence} would take, none of which is taken. */
final class Drift {

    private final Function<DatabaseName, Sql> connections;
    private final ServerSettings settings;
    private final List<Shortfall> known;
    private final List<SqlStep> steps = new ArrayList<>();

    /** @param known what could not be made before, and is told of elsewhere */
    Drift(Function<DatabaseName, Sql> connections, ServerSettings settings, List<Shortfall> known) {
        this.connections = connections;
        this.settings = settings;
        this.known = known;
    }

    DriftReport by(Deadline deadline) {
        var outside = look(Convergence.MAINTENANCE, deadline, this::outside);
        var problem = outside instanceof Sql.Answer.Value<List<DatabaseSpec>>(var databases)
                ? databases.stream()
                        .flatMap(spec -> inside(spec, deadline).stream())
                        .findFirst()
                : Optional.of(outside.problem());
        return new DriftReport(sentences(), problem);
    }

    /** Returns the databases that can be looked into; none on a standby, whose contents are those of its primary. */
    private List<DatabaseSpec> outside(Connection connection) throws SQLException {
        if (!Promoting.acceptsWrites(connection)) {
            return List.of();
        }
        steps.addAll(Convergence.forMembers(connection, settings));
        steps.addAll(Convergence.forRoles(connection, settings));
        var present = DatabaseConvergence.read(connection);
        var there = new ArrayList<DatabaseSpec>();
        for (var spec : settings.cluster().databases()) {
            steps.addAll(Convergence.forDatabase(connection, spec, present, settings.cluster()));
            Optional.ofNullable(present.get(spec.name()))
                    .filter(DatabaseConvergence.Present::open)
                    .ifPresent(_ -> there.add(spec));
        }
        return there;
    }

    private Optional<String> inside(DatabaseSpec spec, Deadline deadline) {
        var answer = look(
                spec.name(),
                deadline,
                connection -> steps.addAll(Convergence.inside(connection, spec, settings.cluster())));
        steps.addAll(DatabaseConvergence.planClosing(spec));
        return Optional.of(answer.problem())
                .filter(problem -> !problem.isEmpty())
                .map(problem -> "database " + spec.name() + ": " + problem);
    }

    private <T> Sql.Answer<T> look(DatabaseName database, Deadline deadline, Sql.Question<T> question) {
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
}
