package io.matriarch.agent.catalog;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.slot.SlotPlanner;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.agent.system.Durations;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.DatabaseSpec;
import io.matriarch.protocol.postgres.DefaultPrivilege;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.report.DatabaseObjectsReport.Shortfall;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.spec.ClusterSettings;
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

/**
 * Maintains slots and Matriarch's own roles, and plans the statements for the declared roles and databases, which only
 * a {@link CatalogPass} runs. It is idempotent.
 */
public final class CatalogSync {

    static final Duration STATEMENT_TIMEOUT = Duration.ofMinutes(5);

    /** A standby may be promoted at any moment, and the promotion waits for this. */
    private static final Duration STANDBY_TIMEOUT = Duration.ofSeconds(1);

    private final Function<DatabaseName, Sql> connections;
    private final Sql maintenance;
    private Optional<List<Shortfall>> shortfalls = Optional.empty();

    /**
     * @param maintenance a connection of the superuser to the database {@code postgres}
     * @param connections opens one to another database
     */
    public CatalogSync(Sql maintenance, Function<DatabaseName, Sql> connections) {
        this.maintenance = maintenance;
        this.connections = connections;
    }

    /** On a primary: slots, Matriarch's own roles, and the pending order, if any. */
    public Outcome ofPrimary(ServerSettings settings, CatalogWork work) {
        var done = new ArrayList<SqlStep>();
        // First, because standbys wait for the slots and the replication role.
        var answer = maintenance.ask(STATEMENT_TIMEOUT, connection -> {
            List<Shortfall> failures = new ArrayList<>(slots(connection, settings, true));
            failures.addAll(SqlStep.execute(connection, forReplicator(connection, settings), done::add));
            return failures;
        });
        if (!(answer instanceof Sql.Answer.Value<List<Shortfall>>(var failed))) {
            return outcome(answer, true);
        }
        var failures = new ArrayList<>(failed);
        failures.addAll(work.execute(maintenance, this::sessionIn, settings));
        var exporter = maintenance.ask(
                STATEMENT_TIMEOUT,
                connection -> SqlStep.execute(connection, forExporter(connection, settings), done::add));
        work.ownRolesApplied(settings, done);
        if (!(exporter instanceof Sql.Answer.Value<List<Shortfall>>(var more))) {
            return outcome(exporter, true);
        }
        more.stream().filter(failure -> !failures.contains(failure)).forEach(failures::add);
        return outcome(new Sql.Answer.Value<List<Shortfall>>(failures), true);
    }

    /** No timeout ends a login that waits for a lock, so each attempt would leave a backend behind. */
    private Sql sessionIn(DatabaseName database) {
        var locked = maintenance.ask(
                STATEMENT_TIMEOUT, connection -> Sql.values(connection, CatalogGuard.WITH_LOCKED_CATALOG));
        var session = connections.apply(database);
        return locked.toOptional().orElse(List.of()).contains(database.value())
                ? session.blocked("another transaction locks database %s or one of its catalogs; see pg_locks"
                        .formatted(database))
                : session;
    }

    /** On a standby: only slots. Everything else comes with the WAL. */
    public Outcome ofStandby(ServerSettings settings) {
        return outcome(maintenance.ask(STANDBY_TIMEOUT, connection -> slots(connection, settings, false)), false);
    }

    /** What could not be applied; empty if that is unknown. */
    public Optional<List<Shortfall>> shortfalls() {
        return shortfalls;
    }

    private Outcome outcome(Sql.Answer<List<Shortfall>> answer, boolean databases) {
        return switch (answer) {
            case Sql.Answer.Value<List<Shortfall>>(var failures) -> {
                shortfalls = Optional.of(failures);
                yield failures.isEmpty()
                        ? new Outcome.Done()
                        : new Outcome.Failed(
                                failures.stream().map(Shortfall::sentence).collect(Collectors.joining("; ")));
            }
            case Sql.Answer.TimedOut<List<Shortfall>>() ->
                new Outcome.TimedOut(
                        databases
                                ? "the declared roles and databases were not applied within "
                                        + Durations.text(STATEMENT_TIMEOUT)
                                : "the replication slots were not created within " + Durations.text(STANDBY_TIMEOUT));
            case Sql.Answer.Rejected<List<Shortfall>> rejected -> new Outcome.Failed(rejected.problem());
            case Sql.Answer.Unreachable<List<Shortfall>> unreachable -> new Outcome.Failed(unreachable.problem());
        };
    }

    private static List<Shortfall> slots(Connection connection, ServerSettings settings, boolean primary)
            throws SQLException {
        return SqlStep.execute(connection, forSlots(connection, settings, primary));
    }

    public static List<SqlStep> forSlots(Connection connection, ServerSettings settings, boolean primary)
            throws SQLException {
        return SlotPlanner.plan(connection, settings, primary);
    }

    /** What members of a primary need to stream and to rewind: slots and the replication role. */
    public static List<SqlStep> forMembers(Connection connection, ServerSettings settings) throws SQLException {
        var steps = new ArrayList<>(forSlots(connection, settings, true));
        steps.addAll(forReplicator(connection, settings));
        return steps;
    }

    private static List<SqlStep> forReplicator(Connection connection, ServerSettings settings) throws SQLException {
        var steps = new ArrayList<SqlStep>();
        var replicator = settings.cluster().databaseSettings().replicationRole();
        var roles = RolePlanner.read(connection);
        // The primary that was to set the superuser's password may have failed first.
        settings.passwordChange()
                .ifPresent(_ -> steps.addAll(RolePlanner.planSuperuser(roles, settings.postgresPassword())));
        steps.addAll(RolePlanner.planReplicator(
                replicator,
                roles,
                RolePlanner.missingRewindFunctions(connection, replicator),
                settings.replicationPassword(),
                major(connection)));
        return steps;
    }

    /** A rotation waits for its password. {@link CatalogGuard} creates the pooler's role and function. */
    private static List<SqlStep> forExporter(Connection connection, ServerSettings settings) throws SQLException {
        var cluster = settings.cluster();
        if (cluster.sidecars().metrics().isEmpty()) {
            return List.of();
        }
        return RolePlanner.plan(
                List.of(cluster.role(MetricsSpec.ROLE.name()).orElse(MetricsSpec.ROLE)),
                List.of(),
                RolePlanner.read(connection),
                RolePlanner.passwords(settings),
                major(connection));
    }

    /** The statements for the declared roles. */
    static List<SqlStep> forRoles(Connection connection, ServerSettings settings) throws SQLException {
        return RolePlanner.plan(
                settings.cluster().allRoles(),
                grantees(settings.cluster()),
                RolePlanner.read(connection),
                RolePlanner.passwords(settings),
                major(connection));
    }

    /** The statements that create or alter a database, without its contents. */
    static List<SqlStep> forDatabase(
            Connection connection,
            DatabaseSpec spec,
            Map<DatabaseName, DatabasePlanner.Present> present,
            ClusterSettings cluster)
            throws SQLException {
        var steps = DatabasePlanner.plan(spec, present, guests(spec.name(), cluster), major(connection));
        if (!present.containsKey(spec.name()) && DatabasePlanner.needsLibc(connection, spec)) {
            var creation = steps.getFirst();
            steps.set(0, new SqlStep(creation.object(), creation.statement() + " LOCALE_PROVIDER libc"));
        }
        return steps;
    }

    /** The statements to run inside a database. */
    static List<SqlStep> inside(Connection connection, DatabaseSpec spec, ClusterSettings cluster) throws SQLException {
        // Before the schemas, so that the default privileges apply to them.
        var steps = new ArrayList<>(PrivilegePlanner.plan(
                spec.name(),
                cluster.databaseSettings().privileges(),
                creators(spec, cluster),
                PrivilegePlanner.read(connection)));
        steps.addAll(DatabasePlanner.planInside(spec, DatabasePlanner.readInside(connection)));
        if (!PasswordLookupFunction.isUpToDate(connection, spec.name(), cluster)) {
            steps.addAll(PasswordLookupFunction.plan(spec.name(), cluster));
        }
        return steps;
    }

    /** The roles that get a privilege or own something. */
    private static List<RoleName> grantees(ClusterSettings cluster) {
        var ofDatabases = cluster.databases().stream()
                .flatMap(database -> Stream.of(
                        database.owner().stream(),
                        database.detailsOrNone().guests().stream().flatMap(List::stream),
                        database.detailsOrNone().schemaOwners().stream().flatMap(owners -> owners.values().stream())))
                .flatMap(roles -> roles);
        return Stream.concat(
                        cluster.databaseSettings().privileges().stream().map(DefaultPrivilege::grantee), ofDatabases)
                .distinct()
                .toList();
    }

    private static int major(Connection connection) throws SQLException {
        return connection.getMetaData().getDatabaseMajorVersion();
    }

    /**
     * The roles that may always connect: the replication role for pg_rewind, the exporters' role, and PgBouncer's
     * auth_user.
     */
    public static List<RoleName> guests(DatabaseName database, ClusterSettings cluster) {
        return Stream.of(
                        Stream.of(cluster.databaseSettings().replicationRole()),
                        cluster.allRoles().stream().map(RoleSpec::name).filter(MetricsSpec.ROLE.name()::equals),
                        Optional.ofNullable(cluster.poolerAuthUsers().get(database)).stream())
                .flatMap(guests -> guests)
                .toList();
    }

    /**
     * The roles that are expected to create objects in a database: its owner, the superuser, and those with the default
     * privilege CREATE.
     */
    private static Set<RoleName> creators(DatabaseSpec spec, ClusterSettings cluster) {
        var creators = new LinkedHashSet<RoleName>();
        creators.add(new RoleName(Configuration.SUPERUSER));
        spec.owner().ifPresent(creators::add);
        for (var privilege : cluster.databaseSettings().privileges()) {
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
