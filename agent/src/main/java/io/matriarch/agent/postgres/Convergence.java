package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.protocol.agent.ContentsReport.Shortfall;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DatabaseSpec;
import io.matriarch.protocol.spec.DefaultPrivilege;
import io.matriarch.protocol.spec.MetricsSpec;
import io.matriarch.protocol.spec.RoleSpec;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Brings slots, roles and databases to what is declared. Doing it twice changes nothing. */
final class Convergence {

    static final Duration PATIENCE = Duration.ofMinutes(5);
    /** From which all others are made. */
    static final DatabaseName MAINTENANCE = new DatabaseName("postgres");

    /** Extensions without a declared schema go where every role finds them, whatever the database has for its own sessions. */
    private static final SqlStep PUBLIC_FIRST = new SqlStep(
            "search_path",
            "SELECT pg_catalog.set_config('search_path', 'public, ' || pg_catalog.current_setting('search_path'), false)");

    private static final SqlStep AS_ITS_SESSIONS = new SqlStep("search_path", "RESET search_path");

    /** A standby may be told to lead at any moment, which waits for this. */
    private static final Duration PATIENCE_OF_STANDBY = Duration.ofSeconds(1);

    private final Function<DatabaseName, Sql> connections;
    private final Sql maintenance;
    private Optional<List<Shortfall>> shortfalls = Optional.empty();

    /**
     * @param maintenance a connection of the superuser to the database {@code postgres}
     * @param connections opens one to another database
     */
    Convergence(Sql maintenance, Function<DatabaseName, Sql> connections) {
        this.maintenance = maintenance;
        this.connections = connections;
    }

    /** Of a primary: slots, roles and databases. */
    Outcome ofPrimary(ServerSettings settings) {
        return outcome(settings, maintenance.ask(PATIENCE, connection -> converge(connection, settings)), true);
    }

    /** Of a standby: slots. All else comes with the WAL. */
    Outcome ofStandby(ServerSettings settings) {
        var answer = maintenance.ask(PATIENCE_OF_STANDBY, connection -> slots(connection, settings, false));
        return outcome(settings, answer, false);
    }

    /** What could not be made; empty when nobody can tell. */
    Optional<List<Shortfall>> shortfalls() {
        return shortfalls;
    }

    private Outcome outcome(ServerSettings settings, Sql.Answer<List<Shortfall>> answer, boolean databases) {
        return switch (answer) {
            case Sql.Answer.Value<List<Shortfall>>(var failed) -> {
                var failures = new ArrayList<Shortfall>(failed);
                if (databases) {
                    settings.cluster().databases().forEach(spec -> failures.addAll(database(spec, settings)));
                    failures.addAll(new Dropping(maintenance, connections)
                            .of(settings.cluster().inside().farewells()));
                }
                shortfalls = Optional.of(failures);
                yield failures.isEmpty()
                        ? new Outcome.Done()
                        : new Outcome.Failed(
                                failures.stream().map(Shortfall::sentence).collect(Collectors.joining("; ")));
            }
            case Sql.Answer.TimedOut<List<Shortfall>>() ->
                new Outcome.TimedOut(
                        databases
                                ? "the declared roles and databases were not applied within " + Durations.text(PATIENCE)
                                : "the replication slots were not created within "
                                        + Durations.text(PATIENCE_OF_STANDBY));
            case Sql.Answer.Rejected<List<Shortfall>> rejected -> new Outcome.Failed(rejected.problem());
            case Sql.Answer.Unreachable<List<Shortfall>> unreachable -> new Outcome.Failed(unreachable.problem());
        };
    }

    private static List<Shortfall> slots(Connection connection, ServerSettings settings, boolean primary)
            throws SQLException {
        return SqlStep.execute(connection, forSlots(connection, settings, primary));
    }

    private static List<Shortfall> converge(Connection connection, ServerSettings settings) throws SQLException {
        // Standbys wait for these.
        var failures = new ArrayList<Shortfall>(SqlStep.execute(connection, forMembers(connection, settings)));
        failures.addAll(SqlStep.execute(connection, forRoles(connection, settings)));
        return failures;
    }

    static List<SqlStep> forSlots(Connection connection, ServerSettings settings, boolean primary) throws SQLException {
        return SlotConvergence.plan(connection, settings, primary);
    }

    /** What members of a primary need to stream and to rewind: slots and the replication role. */
    static List<SqlStep> forMembers(Connection connection, ServerSettings settings) throws SQLException {
        var steps = new ArrayList<>(forSlots(connection, settings, true));
        var replicator = settings.cluster().inside().replicationRole();
        var roles = RoleConvergence.read(connection);
        // The primary that was to set it may have failed first.
        settings.passwordChange()
                .ifPresent(_ -> steps.addAll(RoleConvergence.planSuperuser(roles, settings.postgresPassword())));
        steps.addAll(RoleConvergence.planReplicator(
                replicator,
                roles,
                RoleConvergence.withheld(connection, replicator),
                settings.replicationPassword(),
                major(connection)));
        return steps;
    }

    /** The steps to the declared roles. */
    static List<SqlStep> forRoles(Connection connection, ServerSettings settings) throws SQLException {
        return RoleConvergence.plan(
                settings.cluster().allRoles(),
                grantees(settings.cluster()),
                RoleConvergence.read(connection),
                settings.rolePasswords(),
                major(connection));
    }

    /** The steps to a database, none of them inside. */
    static List<SqlStep> forDatabase(
            Connection connection,
            DatabaseSpec spec,
            Map<DatabaseName, DatabaseConvergence.Present> present,
            ClusterSettings cluster)
            throws SQLException {
        return DatabaseConvergence.plan(spec, present, guests(spec.name(), cluster), major(connection));
    }

    /** The steps inside a database. */
    static List<SqlStep> inside(Connection connection, DatabaseSpec spec, ClusterSettings cluster) throws SQLException {
        // Before the schemas, which are made with them.
        var steps = new ArrayList<>(PrivilegeConvergence.plan(
                spec.name(),
                cluster.inside().privileges(),
                creators(spec, cluster),
                PrivilegeConvergence.read(connection)));
        steps.addAll(DatabaseConvergence.planInside(spec, DatabaseConvergence.readInside(connection)));
        if (!PasswordLookup.isThere(connection, spec.name(), cluster)) {
            steps.addAll(PasswordLookup.plan(spec.name(), cluster));
        }
        return steps;
    }

    private static List<RoleName> grantees(ClusterSettings cluster) {
        return cluster.inside().privileges().stream()
                .map(DefaultPrivilege::grantee)
                .distinct()
                .toList();
    }

    /** Made and filled before the next one, whose template it may be. */
    private List<Shortfall> database(DatabaseSpec spec, ServerSettings settings) {
        var cluster = settings.cluster();
        var answer = maintenance.ask(PATIENCE, connection -> make(spec, cluster, connection));
        if (!(answer instanceof Sql.Answer.Value<Made>(var made))) {
            return List.of(new Shortfall("database " + spec.name() + ": " + answer.problem()));
        }
        var failures = new ArrayList<>(made.failures());
        if (made.open()) {
            var baseline = Optional.ofNullable(settings.baselines().get(spec.name()))
                    .filter(_ -> made.lacksBaseline())
                    .map(sql -> DatabaseConvergence.planBaseline(spec, sql))
                    .orElse(List.of());
            failures.addAll(fill(spec, cluster, baseline));
            failures.addAll(maintain(spec, DatabaseConvergence.planClosing(spec)));
        }
        return failures;
    }

    /** @param open whether one gets in to fill it */
    private record Made(List<Shortfall> failures, boolean open, boolean lacksBaseline) {}

    private static Made make(DatabaseSpec spec, ClusterSettings cluster, Connection connection) throws SQLException {
        var present = DatabaseConvergence.read(connection);
        return new Made(
                SqlStep.execute(connection, forDatabase(connection, spec, present, cluster)),
                DatabaseConvergence.isOpen(spec, present),
                DatabaseConvergence.lacksBaseline(spec, present));
    }

    private static int major(Connection connection) throws SQLException {
        return connection.getMetaData().getDatabaseMajorVersion();
    }

    private List<Shortfall> maintain(DatabaseSpec spec, List<SqlStep> steps) {
        var answer = maintenance.ask(PATIENCE, connection -> SqlStep.execute(connection, steps));
        return answer.toOptional()
                .orElseGet(() -> List.of(new Shortfall("database " + spec.name() + ": " + answer.problem())));
    }

    /** Members, which rewind, exporters, and a pooler that asks for passwords. */
    private static List<RoleName> guests(DatabaseName database, ClusterSettings cluster) {
        return Stream.of(
                        Stream.of(cluster.inside().replicationRole()),
                        cluster.allRoles().stream().map(RoleSpec::name).filter(MetricsSpec.ROLE.name()::equals),
                        Optional.ofNullable(cluster.askers().get(database)).stream())
                .flatMap(guests -> guests)
                .toList();
    }

    private List<Shortfall> fill(DatabaseSpec spec, ClusterSettings cluster, List<SqlStep> baseline) {
        try (var sql = connections.apply(spec.name())) {
            var answer = sql.ask(PATIENCE, connection -> {
                var failures = new ArrayList<>(SqlStep.execute(connection, List.of(PUBLIC_FIRST)));
                failures.addAll(SqlStep.execute(connection, inside(connection, spec, cluster)));
                failures.addAll(SqlStep.execute(connection, List.of(AS_ITS_SESSIONS)));
                failures.addAll(SqlStep.execute(connection, baseline));
                return failures;
            });
            return answer.toOptional()
                    .orElseGet(() -> new ArrayList<>(
                            List.of(new Shortfall("database " + spec.name() + ": " + answer.problem()))));
        }
    }

    /** Who is expected to make something in a database: its owner, the superuser, and whoever may create wherever he likes. */
    private static Set<RoleName> creators(DatabaseSpec spec, ClusterSettings cluster) {
        var creators = new LinkedHashSet<RoleName>();
        creators.add(new RoleName(Configuration.SUPERUSER));
        spec.owner().ifPresent(creators::add);
        for (var privilege : cluster.inside().privileges()) {
            if (privilege.privileges().contains("CREATE")) {
                creators.add(privilege.grantee());
                cluster.roles().stream()
                        .filter(role -> role.memberOf().contains(privilege.grantee()))
                        .map(RoleSpec::name)
                        .forEach(creators::add);
            }
        }
        return creators;
    }
}
