package io.matriarch.agent.job;

import io.matriarch.agent.catalog.RolePlanner;
import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.postgres.MemberSettings;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.sql.Sql;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Where a branch learns what production allows: from the member on its host, while that is up to date. A delayed or
 * {@code nostream} member never is, so its agent asks another member as the replication role, which can read neither
 * passwords nor other databases. The passwords are then the inventory's.
 */
final class BranchSource implements AutoCloseable {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    /** The primary commits a heartbeat write every second. A foreign upstream may be idle, and clocks may differ. */
    private static final String IS_CURRENT = """
        SELECT 1 WHERE NOT pg_is_in_recovery() OR now() - pg_last_xact_replay_timestamp() < interval '20 s'
                OR (pg_last_wal_replay_lsn() >= pg_last_wal_receive_lsn() AND EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'))""";

    private final JobRun run;
    private final Map<Secret, Secret> verifiers = new HashMap<>();

    /** The server that was up to date when it was last asked. */
    private @Nullable Server server;

    /** Production's state cannot be learned now. */
    static final class Unknown extends IOException {
        private static final long serialVersionUID = 1;

        Unknown(String why) {
            super(why);
        }
    }

    /** @param remote absent for the member on this host */
    private record Server(Optional<Upstream> remote, Sql sql) {}

    BranchSource(JobRun run) {
        this.run = run;
    }

    static List<String> values(Sql production, Duration timeout, String query) throws Unknown {
        return known(production.ask(timeout, connection -> Sql.values(connection, query)));
    }

    private static <T> T known(Sql.Answer<T> answer) throws Unknown {
        return answer.toOptional().orElseThrow(() -> new Unknown(answer.problem()));
    }

    /** The other methods ask the server that this one has found to be up to date. */
    BranchRoles.Catalog roles() throws Unknown {
        var current = find();
        var isLocal = current.remote().isEmpty();
        var catalog = known(current.sql().ask(QUERY_TIMEOUT, connection -> BranchRoles.read(connection, isLocal)));
        if (!isLocal) {
            var settings = run.latestSettings();
            var passwords = new TreeMap<String, Secret>();
            settings.rolePasswords().forEach((role, password) -> passwords.put(role.value(), password));
            passwords.put(Configuration.SUPERUSER, settings.postgresPassword());
            verifiers.keySet().retainAll(passwords.values());
            passwords.forEach((name, password) ->
                    catalog.roles().computeIfPresent(name, (_, role) -> role.with(verifier(password))));
        }
        return catalog;
    }

    /** Kept, because each new one has another salt, and would look like a change of the password. */
    private Secret verifier(Secret password) {
        return verifiers.computeIfAbsent(password, _ -> new Secret(RolePlanner.verifier(password)));
    }

    /** The connection limit of each database; 0 for one that refuses all connections. */
    SortedMap<String, Integer> databases() throws Unknown {
        return known(found().sql().ask(QUERY_TIMEOUT, BranchSource::databases));
    }

    static SortedMap<String, Integer> databases(Connection connection) throws SQLException {
        var limits = new TreeMap<String, Integer>();
        try (var statement = connection.createStatement();
                var row = statement.executeQuery(
                        "SELECT datname, CASE WHEN datallowconn AND datconnlimit >= -1 THEN datconnlimit ELSE 0 END FROM pg_database")) {
            while (row.next()) {
                limits.put(row.getString(1), row.getInt(2));
            }
        }
        return limits;
    }

    /** A new session for what all databases share. */
    Sql connect() throws Unknown {
        return connect(found().remote());
    }

    /** Empty where another member is asked. */
    Optional<Sql> connect(String database) throws Unknown {
        return found().remote().isPresent()
                ? Optional.empty()
                : Optional.of(sql(() -> Sql.Target.catalogOf(run.host().home(), run.latestSettings(), database)));
    }

    private Server found() throws Unknown {
        if (server == null) {
            throw new Unknown("no server is up to date");
        }
        return server;
    }

    private Server find() throws Unknown {
        var candidates = candidates();
        if (server != null && candidates.contains(server.remote()) && isCurrent(server.sql())) {
            return server;
        }
        close();
        for (var candidate : candidates) {
            var sql = connect(candidate);
            if (isCurrent(sql)) {
                server = new Server(candidate, sql);
                return server;
            }
            sql.close();
        }
        throw new Unknown(
                candidates.contains(Optional.<Upstream>empty())
                        ? "the member on this host is down, or has replayed no commit of the last 20 s"
                        : "no other member answers and is up to date");
    }

    private List<Optional<Upstream>> candidates() {
        var settings = run.latestSettings();
        if (MemberSettings.delay(settings).isEmpty() && !MemberSettings.isNostream(settings)) {
            return List.of(Optional.empty());
        }
        return settings.members().stream()
                .filter(member -> !member.instance().equals(settings.instance()))
                .map(member -> Optional.of(new Upstream(
                        member.instance().value(),
                        member.address(),
                        settings.cluster().port())))
                .toList();
    }

    private static boolean isCurrent(Sql sql) {
        return sql.ask(
                        QUERY_TIMEOUT,
                        connection -> !Sql.values(connection, IS_CURRENT).isEmpty())
                .toOptional()
                .orElse(false);
    }

    private Sql connect(@SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Upstream> remote) {
        var home = run.host().home();
        return sql(() -> remote.map(member -> Sql.Target.replicator(home, run.latestSettings(), member))
                .orElseGet(() -> Sql.Target.superuser(home, run.latestSettings())));
    }

    private Sql sql(Supplier<Sql.Target> target) {
        return new Sql(target, run.host().waiting().ticker());
    }

    @Override
    public void close() {
        if (server != null) {
            server.sql().close();
        }
        server = null;
    }
}
