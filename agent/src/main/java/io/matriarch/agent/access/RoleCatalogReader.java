package io.matriarch.agent.access;

import io.matriarch.agent.sql.ScramVerifier;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.postgres.Secret;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.postgresql.util.PasswordUtil;

/** Reads the {@link RoleCatalog} in a session of the superuser. For one thread at a time. */
final class RoleCatalogReader {

    /** A role with CREATEROLE decides how many there are. */
    private static final int MOST_ROWS = 100_000;

    /** Each verifier takes milliseconds, so those of many roles take several readings. */
    private static final Duration FOR_PASSWORDS = Duration.ofSeconds(1);

    /** A role can store a verifier with any number of iterations. */
    private static final String AFFORDABLE = "SCRAM-SHA-256\\$\\d{1,6}:.*";

    /**
     * Names come as the bytes that PgBouncer compares, because one that is not valid in this database's encoding would fail the query. Of
     * many roles and databases only the pairs with a session are checked; PostgreSQL itself refuses a cold pool.
     */
    private static final String QUERY = """
            WITH RECURSIVE users AS (
                SELECT * FROM pg_authid WHERE rolname::text = ANY (?::text[]) OR (? AND rolcanlogin)),
            restricted AS (
                SELECT * FROM pg_database WHERE datname::text = ANY (?::text[]) AND (datacl IS NOT NULL OR datconnlimit = 0 OR NOT datallowconn)),
            groups (member, id) AS (
                SELECT oid, oid FROM users
                UNION SELECT g.member, m.roleid FROM groups g JOIN pg_auth_members m ON m.member = g.id),
            pairs (member, id) AS (
                SELECT u.oid, d.oid FROM users u, restricted d WHERE (SELECT count(*) FROM users) * (SELECT count(*) FROM restricted) <= 20000
                UNION SELECT usesysid, datid FROM pg_stat_get_activity(NULL)),
            facts (id, kind, name) AS (
                SELECT oid, CASE WHEN NOT rolcanlogin OR rolvaliduntil < now() OR (rolconnlimit = 0 AND NOT rolsuper)
                                 THEN 'locked' ELSE 'open' END, coalesce(left(rolpassword, 1024), '') FROM users
                UNION ALL SELECT member, 'group', pg_get_userbyid(id)::text FROM groups WHERE id <> member
                UNION ALL SELECT u.oid, 'closed', datname::text FROM pairs JOIN users u ON u.oid = member JOIN restricted d ON d.oid = id
                    WHERE NOT (datallowconn AND (datconnlimit <> 0 OR rolsuper) AND has_database_privilege(u.oid, d.oid, 'CONNECT')))
            SELECT encode(replace(pg_get_userbyid(id)::text, chr(92), repeat(chr(92), 2))::bytea, 'hex'), kind,
                   encode(replace(name, chr(92), repeat(chr(92), 2))::bytea, 'hex')
            FROM facts LIMIT\s""" + (MOST_ROWS + 1);

    private static final class Found {
        private final List<String> groups = new ArrayList<>();
        private final List<String> closed = new ArrayList<>();
        private boolean locked;
        private String verifier = "";
    }

    private record Comparison(String role, String verifier, Secret password) {}

    private final Ticker ticker;
    private Map<Comparison, Boolean> compared = new LinkedHashMap<>();

    /** Where the next reading begins to compare. */
    private String next = "";

    RoleCatalogReader(Ticker ticker) {
        this.ticker = ticker;
    }

    /** @param before the last reading */
    RoleCatalog read(Connection connection, AgentConfig config, RoleCatalog before) throws SQLException {
        var settings = config.settings();
        var found = query(connection, config);
        var specs = RoleCatalog.specs(settings);
        var roles = new ArrayList<PooledRole>();
        found.forEach((name, role) -> {
            // A declared lock has to end with its declaration, not with the next reading.
            var spec = specs.get(name);
            var locked = role.locked && (spec == null || !RoleCatalog.isLocked(spec));
            roles.add(new PooledRole(
                    name,
                    role.groups.stream().sorted().toList(),
                    locked,
                    role.closed.stream().sorted().toList()));
        });
        var mark = settings.databaseObjectsDigest();
        return new RoleCatalog(mark, mark.equals(before.mark()), roles, otherPassword(config, found, before));
    }

    private static Map<String, Found> query(Connection connection, AgentConfig config) throws SQLException {
        var settings = config.settings();
        var found = new TreeMap<String, Found>();
        try (var limit = connection.createStatement();
                var statement = connection.prepareStatement(QUERY)) {
            limit.execute("SET statement_timeout = '3s'");
            var users = RoleCatalog.declaredUsers(settings);
            statement.setArray(1, connection.createArrayOf("text", users.toArray()));
            statement.setBoolean(2, !settings.poolerAuthUsers().isEmpty());
            statement.setArray(
                    3,
                    connection.createArrayOf(
                            "text", InstanceRules.pooledDatabases(settings).toArray()));
            for (var row = statement.executeQuery(); row.next(); ) {
                if (row.getRow() > MOST_ROWS) {
                    throw new SQLException("there are more than %d roles and memberships".formatted(MOST_ROWS));
                }
                var role = found.computeIfAbsent(text(row, 1), _ -> new Found());
                switch (row.getString(2)) {
                    case "group" -> role.groups.add(text(row, 3));
                    case "closed" -> role.closed.add(text(row, 3));
                    default -> {
                        role.locked = row.getString(2).equals("locked");
                        role.verifier = text(row, 3);
                    }
                }
            }
        }
        return found;
    }

    private static String text(ResultSet row, int column) throws SQLException {
        return new String(HexFormat.of().parseHex(row.getString(column)), StandardCharsets.UTF_8);
    }

    @SuppressWarnings("ThreadPriorityCheck")
    private List<String> otherPassword(AgentConfig config, Map<String, Found> found, RoleCatalog before) {
        var end = Deadline.in(FOR_PASSWORDS, ticker);
        var results = new LinkedHashMap<Comparison, Boolean>();
        var names = new ArrayList<String>();
        var users = RoleCatalog.declaredUsers(config.settings());
        // In turn, or one role's expensive verifiers would use up the time of every reading.
        for (var name : Stream.concat(users.tailSet(next).stream(), users.headSet(next).stream())
                .toList()) {
            var password = config.rolePasswords().get(new RoleName(name));
            if (password == null) {
                continue;
            }
            var verifier = Objects.requireNonNullElseGet(found.get(name), Found::new).verifier;
            var comparison = new Comparison(name, verifier, password);
            var matches = compared.get(comparison);
            if (matches == null && !end.hasPassed()) {
                matches = matches(comparison);
                next = name + '\0';
                Thread.yield(); // the agent's other virtual threads share its carrier
            }
            if (matches != null) {
                results.put(comparison, matches);
            }
            if (matches == null ? before.otherPassword().contains(name) : !matches) {
                names.add(name);
            }
        }
        compared = results;
        return names.stream().sorted().toList();
    }

    @SuppressWarnings("deprecation") // PostgreSQL still stores MD5 hashes
    private static boolean matches(Comparison pair) {
        var password = pair.password().value();
        if (pair.password().isHash()) {
            return pair.verifier().equals(password);
        }
        if (pair.verifier().startsWith("md5")) {
            return pair.verifier().equals(PasswordUtil.encodeMd5(pair.role(), password.toCharArray()));
        }
        return pair.verifier().matches(AFFORDABLE)
                && ScramVerifier.parse(pair.verifier())
                        .filter(verifier -> verifier.accepts(password))
                        .isPresent();
    }
}
