package io.matriarch.agent.login;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.sql.UnixSocketFactory;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.postgres.DatabaseSpec;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.PoolerSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether PgBouncer can open new server connections for its users; those that it has would hide a failure for an hour. A user is logged in
 * as PgBouncer does it, but only when something has changed that a login depends on. For one thread.
 */
final class PooledUsers {

    private static final Logger LOG = LoggerFactory.getLogger(PooledUsers.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofMinutes(5);
    private static final int NAMED = 3;
    private static final String ROLES = """
            SELECT a.rolname, a.rolpassword,
                   CASE WHEN NOT a.rolcanlogin THEN 'the role has NOLOGIN'
                        WHEN a.rolvaliduntil < now() THEN 'its password has expired'
                        WHEN a.rolconnlimit = 0 AND NOT a.rolsuper THEN 'its connection limit is 0'
                        ELSE 'it may not connect to its database ' || d.closed END,
                   coalesce(d.open[1:20], '{}'),
                   concat(a.xmin, pg_conf_load_time(), ARRAY(SELECT xmin FROM pg_db_role_setting WHERE setrole IN (0, a.oid)))
            FROM pg_authid a, LATERAL (
                SELECT array_agg(name ORDER BY NOT own, name) FILTER (WHERE open) AS open, min(name) FILTER (WHERE own AND NOT open) AS closed
                FROM (SELECT datname::text AS name, datdba = a.oid OR datname = a.rolname AS own,
                             datallowconn AND (datconnlimit <> 0 OR a.rolsuper) AND has_database_privilege(a.oid, oid, 'CONNECT') AS open
                      FROM pg_database WHERE datname::text = ANY (?::text[])) pooled) d
            WHERE a.rolname::text = ANY (?::text[])""";

    /** @param version changes with the role, its settings and the server's configuration */
    private record Role(
            Optional<String> obstacle, List<String> databases, String version, Secret password, boolean socketExists) {}

    private record Check(Role role, Optional<String> problem, Optional<Deadline> retry) {}

    private final Home home;
    private final Ticker ticker;
    private final Map<String, Role> roles = new TreeMap<>();
    private final Map<String, Check> checks = new TreeMap<>();

    PooledUsers(Home home, Ticker ticker) {
        this.home = home;
        this.ticker = ticker;
    }

    void read(Connection connection, AgentConfig config) {
        var passwords = passwords(config);
        roles.clear();
        if (passwords.isEmpty()) {
            return;
        }
        var databases = config.settings().sidecars().pooler().orElseThrow().databases().stream()
                .filter(database -> config.settings().databases().stream()
                        .noneMatch(spec -> spec.name().equals(database.name()) && isClosed(spec)))
                .map(database -> database.name().value())
                .toList();
        var socketExists = Files.exists(socket(config));
        try (var statement = connection.prepareStatement(ROLES)) {
            statement.setArray(
                    1,
                    connection.createArrayOf(
                            "text", (databases.isEmpty() ? List.of("postgres") : databases).toArray()));
            statement.setArray(
                    2, connection.createArrayOf("text", passwords.keySet().toArray()));
            for (var row = statement.executeQuery(); row.next(); ) {
                var password = Objects.requireNonNull(passwords.remove(row.getString(1)));
                var differs = password.isHash() && !password.value().equals(row.getString(2));
                var obstacle = Optional.ofNullable(differs ? "its password is not the declared one" : row.getString(3));
                roles.put(
                        row.getString(1),
                        new Role(
                                obstacle,
                                List.of((String[]) row.getArray(4).getArray()),
                                row.getString(5),
                                password,
                                socketExists));
            }
            passwords.forEach((name, password) -> roles.put(
                    name, new Role(Optional.of("the role does not exist"), List.of(), "", password, socketExists)));
        } catch (SQLException failure) {
            LOG.warn("cannot read the roles of PgBouncer's users: {}", failure.getMessage());
        }
    }

    private static boolean isClosed(DatabaseSpec spec) {
        return !spec.detailsOrNone().open().orElse(true) || spec.connectionLimit() == 0;
    }

    private static Map<String, Secret> passwords(AgentConfig config) {
        var pooled = config.settings().sidecars().pooler().stream()
                .flatMap(pooler -> pooler.users().stream())
                .map(PoolerSpec.PooledUser::name)
                .toList();
        var passwords = new TreeMap<String, Secret>();
        for (var role : config.settings().roles()) {
            var password = config.rolePasswords().get(role.name());
            if (password != null && role.login() && role.connectionLimit() != 0 && pooled.contains(role.name())) {
                passwords.put(role.name().value(), password);
            }
        }
        // The role of auth_query need not be declared.
        config.rolePasswords().forEach((name, password) -> {
            if (config.settings().poolerAuthUsers().containsValue(name)) {
                passwords.put(name.value(), password);
            }
        });
        return passwords;
    }

    /** Names the users of the last reading that cannot log in. Many users take several calls. */
    Optional<String> check(AgentConfig config) {
        checks.entrySet().removeIf(check -> !check.getValue().role().equals(roles.get(check.getKey())));
        var end = Deadline.in(ROUND, ticker);
        roles.forEach((name, role) -> {
            var last = checks.get(name);
            if (!end.hasPassed()
                    && (last == null || last.retry().filter(Deadline::hasPassed).isPresent())) {
                logIn(config, name, role);
            }
        });
        var problems = checks.entrySet().stream()
                .flatMap(check -> check
                        .getValue()
                        .problem()
                        .map(why -> "user %s cannot log in through PgBouncer: %s".formatted(check.getKey(), why))
                        .stream())
                .toList();
        var more = problems.size() > NAMED ? "; nor can %d more".formatted(problems.size() - NAMED) : "";
        return problems.stream().limit(NAMED).reduce("%s; %s"::formatted).map(text -> text + more);
    }

    private void logIn(AgentConfig config, String name, Role role) {
        var problem = role.obstacle().or(() -> Optional.of("it may connect to none of the pooled databases"));
        for (var database : role.obstacle().isPresent() ? List.<String>of() : role.databases()) {
            var result = Login.overSocket(socket(config), name, TIMEOUT)
                    .with(role.password())
                    .to(database);
            if (result instanceof LoginResult.TimedOut
                    || result.isRefusedWith("57P03")
                    || result.isRefusedWith("53300")) {
                checks.put(name, new Check(role, Optional.empty(), Optional.of(Deadline.in(RETRY, ticker))));
                return;
            }
            problem = result instanceof LoginResult.Unreachable(var why)
                    ? Optional.of(socket(config) + ": " + why)
                    : result.problem();
            if (problem.isEmpty() || result.isRefusedWith("28P01")) {
                break;
            }
        }
        checks.put(name, new Check(role, problem, problem.map(_ -> Deadline.in(RETRY, ticker))));
    }

    private Path socket(AgentConfig config) {
        return UnixSocketFactory.socketIn(home.sockets(), config.settings().port());
    }
}
