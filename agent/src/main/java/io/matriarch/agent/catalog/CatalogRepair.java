package io.matriarch.agent.catalog;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.DatabaseSpec;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The statements that give Matriarch's roles back what users have taken from them. Each plan is empty while nothing is missing. */
final class CatalogRepair {

    /**
     * The functions that rejoining, slot copies and pg_rewind use. PUBLIC or pg_monitor may call them unless that is
     * revoked.
     */
    private static final String FUNCTIONS = """
            'current_setting', 'set_config', 'pg_control_checkpoint', 'pg_current_wal_insert_lsn', 'pg_get_replication_slots',
            'pg_is_in_recovery', 'pg_ls_waldir', 'pg_stat_get_activity', 'pg_stat_get_wal_senders', 'pg_tablespace_location'""";

    private static final String RELATIONS = "'pg_replication_slots', 'pg_stat_replication', 'pg_tablespace'";

    /** The agent's own sessions count against a database's limit, although they are not refused. */
    private static final int MIN_CONNECTIONS = 20;

    /** ALTER ROLE refuses to rename the session's own user. */
    private static final String SUPERUSER = """
            SELECT format('UPDATE pg_authid SET rolname = %L WHERE rolname = session_user', 'postgres')
                WHERE to_regrole('postgres') IS NULL
            UNION ALL SELECT 'ALTER ROLE postgres LOGIN SUPERUSER' FROM pg_roles
                WHERE rolname = 'postgres' AND NOT (rolcanlogin AND rolsuper)""";

    private final ServerSettings settings;
    private final ClusterSettings cluster;
    private final RoleName replicator;

    CatalogRepair(ServerSettings settings) {
        this.settings = settings;
        cluster = settings.cluster();
        replicator = cluster.databaseSettings().replicationRole();
    }

    /** Cheap, and changes with the catalog rows that the plans depend on. No row unless the session is a superuser's. */
    String fingerprintQuery() {
        return """
                SELECT concat(session_user, pg_conf_load_time(),
                    array(SELECT xmin FROM pg_authid WHERE rolname IN (%s)),
                    array(SELECT xmin FROM pg_database WHERE datname IN ('postgres', 'template1')),
                    array(SELECT xmin FROM pg_proc WHERE proname IN (%s, 'pg_ls_dir', 'pg_stat_file', 'pg_read_binary_file')),
                    array(SELECT xmin FROM pg_class WHERE relname IN (%s)),
                    array(SELECT xmin FROM pg_auth_members WHERE roleid = 'pg_monitor'::regrole),
                    array(SELECT xmin FROM pg_db_role_setting WHERE setconfig::text ~ 'preload_libraries|event_triggers'),
                    array(SELECT xmin FROM pg_event_trigger))
                FROM pg_roles WHERE rolname = session_user AND rolsuper""".formatted(
                        Stream.concat(
                                        Stream.of(new RoleName(Configuration.SUPERUSER), replicator),
                                        sidecarRoles().stream().map(RoleSpec::name))
                                .map(CatalogRepair::literal)
                                .collect(Collectors.joining(", ")),
                        FUNCTIONS,
                        RELATIONS);
    }

    /** Each is planned after the one before has been executed. */
    List<Sql.Query<List<SqlStep>>> plans() {
        return List.of(
                connection -> steps(connection, "role postgres", SUPERUSER), this::database, this::roles, this::grants);
    }

    private List<SqlStep> database(Connection connection) throws SQLException {
        var declaredLimit = cluster.databases().stream()
                .filter(spec -> spec.name().equals(Sql.MAINTENANCE))
                .mapToInt(DatabaseSpec::connectionLimit)
                .findFirst()
                .orElse(-1);
        return steps(connection, "database postgres", """
                WITH d AS (SELECT * FROM pg_database WHERE datname = 'postgres')
                SELECT 'CREATE DATABASE postgres TEMPLATE template0' WHERE NOT EXISTS (SELECT FROM d)
                UNION ALL SELECT 'ALTER DATABASE postgres ALLOW_CONNECTIONS true' FROM d WHERE NOT datallowconn
                UNION ALL SELECT 'ALTER DATABASE postgres CONNECTION LIMIT -1' FROM d WHERE datconnlimit BETWEEN 0 AND %d AND datconnlimit <> %d""".formatted(MIN_CONNECTIONS - 1, declaredLimit));
    }

    private List<SqlStep> roles(Connection connection) throws SQLException {
        var present = RolePlanner.read(connection);
        var major = connection.getMetaData().getDatabaseMajorVersion();
        var steps = new ArrayList<>(RolePlanner.planReplicator(
                replicator,
                present,
                RolePlanner.missingRewindFunctions(connection, replicator),
                settings.replicationPassword(),
                major));
        steps.addAll(RolePlanner.plan(sidecarRoles(), List.of(), present, RolePlanner.passwords(settings), major));
        return steps;
    }

    /** A {@code pool_auth_user} is not among them: it is a user's role, and may be an application's own. */
    private List<RoleSpec> sidecarRoles() {
        return cluster.allRoles().stream()
                .filter(role ->
                        cluster.sidecars().metrics().isPresent() && role.name().equals(MetricsSpec.ROLE.name()))
                .toList();
    }

    private List<SqlStep> grants(Connection connection) throws SQLException {
        var steps = new ArrayList<>(login(connection, replicator, Sql.MAINTENANCE));
        steps.addAll(steps(connection, "role " + replicator, """
                WITH r AS (SELECT * FROM pg_roles WHERE rolname = %s AND current_database() = 'postgres')
                SELECT format('GRANT EXECUTE ON FUNCTION %%s TO %%I', p.oid::regprocedure, rolname) FROM r, pg_proc p
                    WHERE pronamespace = 'pg_catalog'::regnamespace AND NOT has_function_privilege(r.oid, p.oid, 'EXECUTE')
                    AND proname IN (%s)
                UNION ALL SELECT format('GRANT SELECT ON %%s TO %%I', name, rolname)
                    FROM r, unnest(ARRAY[%s]) name
                    WHERE NOT has_table_privilege(r.oid, name, 'SELECT')
                UNION ALL SELECT format('GRANT USAGE ON SCHEMA pg_catalog TO %%I', rolname) FROM r
                    WHERE NOT has_schema_privilege(r.oid, 'pg_catalog', 'USAGE')""".formatted(literal(replicator), FUNCTIONS, RELATIONS)));
        if (cluster.sidecars().metrics().isPresent()) {
            steps.addAll(login(connection, MetricsSpec.ROLE.name(), Sql.MAINTENANCE));
        }
        return steps;
    }

    /** Inside a database in which the pooler looks up passwords. */
    List<SqlStep> passwordLookup(Connection connection, DatabaseName database) throws SQLException {
        return PasswordLookupFunction.isUpToDate(connection, database, cluster)
                ? List.of()
                : PasswordLookupFunction.plan(database, cluster);
    }

    /** Exempts the replication role from libraries and triggers that run at login. The list of libraries is not empty, because pg_dump writes invalid SQL for that. */
    List<SqlStep> exemptions(Connection connection) throws SQLException {
        return steps(connection, "role " + replicator, """
                SELECT format('ALTER ROLE %%I IN DATABASE postgres SET %%s = %%s', rolname, name, setting)
                FROM pg_roles r, pg_database d, (VALUES ('session_preload_libraries', 'plpgsql'), ('event_triggers', 'off')) s (name, setting)
                WHERE rolname = %s AND datname = 'postgres' AND current_setting(name, true) IS NOT NULL
                    AND NOT EXISTS (SELECT FROM pg_db_role_setting
                        WHERE setrole = r.oid AND setdatabase = d.oid AND name || '=' || setting = ANY (setconfig))""".formatted(literal(replicator)));
    }

    private List<SqlStep> login(Connection connection, RoleName role, DatabaseName database) throws SQLException {
        var neverExpires = cluster.role(role)
                .flatMap(spec -> spec.detailsOrNone().validUntil())
                .isEmpty();
        return steps(connection, "role " + role, """
                WITH r AS (SELECT * FROM pg_roles WHERE rolname = %s)
                SELECT format('ALTER ROLE %%I VALID UNTIL %%L', rolname, 'infinity') FROM r WHERE %s AND rolvaliduntil < 'infinity'
                UNION ALL SELECT format('GRANT CONNECT ON DATABASE %%I TO %%I', datname, rolname) FROM r, pg_database d
                    WHERE datname = %s AND NOT has_database_privilege(r.oid, d.oid, 'CONNECT')""".formatted(
                        literal(role), neverExpires, Quoting.literal(database.value())));
    }

    private static String literal(RoleName role) {
        return Quoting.literal(role.value());
    }

    private static List<SqlStep> steps(Connection connection, String object, String query) throws SQLException {
        return Sql.values(connection, query).stream()
                .map(statement -> new SqlStep(object, statement))
                .toList();
    }
}
