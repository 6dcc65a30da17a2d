package io.matriarch.agent.job;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.protocol.postgres.Secret;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The roles of a branch beside production's. A role has production's attributes, password and expiry, and only the
 * memberships that it has on both. One that production lacks keeps its objects, and can do nothing.
 */
final class BranchRoles {

    private static final List<String> ATTRIBUTES =
            List.of("LOGIN", "SUPERUSER", "CREATEDB", "CREATEROLE", "REPLICATION", "BYPASSRLS", "INHERIT");
    private static final String NEVER = "infinity";

    /** The expiry is written the same in every time zone and date style. */
    @SuppressWarnings("InlineFormatString") // beside the other query
    private static final String ROLES = """
        SELECT rolname, rolcanlogin, rolsuper, rolcreatedb, rolcreaterole, rolreplication, rolbypassrls, rolinherit,
            rolconnlimit, %s,
            CASE WHEN isfinite(rolvaliduntil) THEN to_char(rolvaliduntil AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS.US "UTC"')
                ELSE coalesce(rolvaliduntil::text, 'infinity') END
        FROM %s WHERE rolname !~ '^pg_'""";

    /** Before PostgreSQL 16 there is one grant of a role to a member, and it has only the admin option. */
    private static final String MEMBERSHIPS = """
        SELECT pg_get_userbyid(roleid), pg_get_userbyid(member),
            CASE WHEN to_jsonb(m) -> 'set_option' IS NOT NULL THEN pg_get_userbyid(grantor) END,
            admin_option, (to_jsonb(m) ->> 'inherit_option')::bool, (to_jsonb(m) ->> 'set_option')::bool
        FROM pg_auth_members m""";

    private static final List<String> OPTIONS = List.of("ADMIN", "INHERIT", "SET");

    private BranchRoles() {}

    /** @param verifier the stored form of its password */
    record Role(List<String> attributes, int connectionLimit, Optional<Secret> verifier, String validUntil) {

        private static final Role DROPPED = new Role(List.of(), -1, Optional.empty(), NEVER);

        Role with(Secret other) {
            return new Role(attributes, connectionLimit, Optional.of(other), validUntil);
        }

        /** Whether a session that began as this role may have more than {@code next} allows. */
        private boolean exceeds(Role next) {
            return !next.attributes.containsAll(attributes)
                    || !verifier.equals(next.verifier)
                    || (next.connectionLimit == 0 && connectionLimit != 0)
                    || (!next.validUntil.equals(NEVER) && !next.validUntil.equals(validUntil));
        }
    }

    /** @param grantor known from PostgreSQL 16 on */
    record Grant(String role, String member, Optional<String> grantor, List<String> options) {

        private boolean has(String option) {
            return options.contains(option) || (grantor.isEmpty() && !option.equals("ADMIN"));
        }
    }

    /** The roles of one server, by name. */
    record Catalog(SortedMap<String, Role> roles, List<Grant> grants) {}

    /** @param withPasswords takes a superuser */
    static Catalog read(Connection connection, boolean withPasswords) throws SQLException {
        var roles = new TreeMap<String, Role>();
        var grants = new ArrayList<Grant>();
        try (var statement = connection.createStatement()) {
            var query =
                    withPasswords ? ROLES.formatted("rolpassword", "pg_authid") : ROLES.formatted("NULL", "pg_roles");
            for (var row = statement.executeQuery(query); row.next(); ) {
                roles.put(
                        row.getString(1),
                        new Role(
                                switchedOn(row, 2, ATTRIBUTES),
                                row.getInt(9),
                                Optional.ofNullable(row.getString(10)).map(Secret::new),
                                row.getString(11)));
            }
            for (var row = statement.executeQuery(MEMBERSHIPS); row.next(); ) {
                grants.add(new Grant(
                        row.getString(1),
                        row.getString(2),
                        Optional.ofNullable(row.getString(3)),
                        switchedOn(row, 4, OPTIONS)));
            }
        }
        return new Catalog(roles, grants);
    }

    private static List<String> switchedOn(ResultSet row, int firstColumn, List<String> names) throws SQLException {
        var on = new ArrayList<String>();
        for (var i = 0; i < names.size(); i++) {
            if (row.getBoolean(firstColumn + i)) {
                on.add(names.get(i));
            }
        }
        return on;
    }

    /** The statements that make the branch follow, and end the sessions that still have what was revoked. */
    static List<String> plan(Catalog branch, Catalog production) {
        var statements = new ArrayList<String>();
        var affected = new TreeSet<String>();
        branch.roles().forEach((name, role) -> {
            var next = production.roles().getOrDefault(name, Role.DROPPED);
            if (name.equals(Configuration.SUPERUSER)) {
                // The agent logs in as this one.
                next = new Role(role.attributes(), role.connectionLimit(), next.verifier(), next.validUntil());
            }
            if (!next.equals(role)) {
                statements.add(alter(name, next));
            }
            if (role.exceeds(next)) {
                affected.add(name);
            }
        });
        var allowed = production.grants().stream()
                .collect(Collectors.groupingBy(grant -> List.of(grant.role(), grant.member())));
        for (var grant : branch.grants()) {
            var revocations =
                    revocations(grant, allowed.getOrDefault(List.of(grant.role(), grant.member()), List.of()));
            if (statements.addAll(revocations)) {
                affected.add(grant.member());
            }
        }
        if (!affected.isEmpty()) {
            statements.add(terminate(withMembers(affected, branch.grants())));
        }
        return statements;
    }

    /** While production's roles are not known, only the superuser logs in. */
    static List<String> lock(Catalog branch) {
        var names = branch.roles().entrySet().stream()
                .filter(role -> role.getValue().attributes().contains("LOGIN"))
                .map(Map.Entry::getKey)
                .filter(name -> !name.equals(Configuration.SUPERUSER))
                .toList();
        var statements = new ArrayList<String>();
        names.forEach(name -> statements.add("ALTER ROLE %s NOLOGIN".formatted(Quoting.identifier(name))));
        if (!names.isEmpty()) {
            statements.add(terminate(names));
        }
        return statements;
    }

    private static String alter(String name, Role role) {
        return "ALTER ROLE %s %s CONNECTION LIMIT %d PASSWORD %s VALID UNTIL %s"
                .formatted(
                        Quoting.identifier(name),
                        ATTRIBUTES.stream()
                                .map(word -> role.attributes().contains(word) ? word : "NO" + word)
                                .collect(Collectors.joining(" ")),
                        role.connectionLimit(),
                        role.verifier()
                                .map(verifier -> Quoting.literal(verifier.value()))
                                .orElse("NULL"),
                        Quoting.literal(role.validUntil()));
    }

    private static List<String> revocations(Grant grant, List<Grant> inProduction) {
        var what = "%s FROM %s%s CASCADE"
                .formatted(
                        Quoting.identifier(grant.role()),
                        Quoting.identifier(grant.member()),
                        grant.grantor()
                                .map(grantor -> " GRANTED BY " + Quoting.identifier(grantor))
                                .orElse(""));
        if (inProduction.isEmpty()) {
            return List.of("REVOKE " + what);
        }
        return grant.options().stream()
                .filter(option -> inProduction.stream().noneMatch(other -> other.has(option)))
                .map(option -> "REVOKE %s OPTION FOR %s".formatted(option, what))
                .toList();
    }

    /** A session keeps the role that it has taken with SET ROLE, whatever is revoked afterwards. */
    private static SortedSet<String> withMembers(SortedSet<String> roles, List<Grant> grants) {
        var all = new TreeSet<>(roles);
        for (var grew = true; grew; ) {
            grew = all.addAll(grants.stream()
                    .filter(grant -> all.contains(grant.role()))
                    .map(Grant::member)
                    .toList());
        }
        return all;
    }

    private static String terminate(Collection<String> users) {
        return "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'client backend'"
                + " AND pid <> pg_backend_pid() AND usename IN (%s)"
                        .formatted(users.stream().map(Quoting::literal).collect(Collectors.joining(", ")));
    }
}
