package io.matriarch.agent.catalog;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.RoleDetails.Grant;
import io.matriarch.protocol.postgres.RoleSpec;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Plans the statements that give a role its declared memberships. Memberships and options that are not declared stay.
 *
 * @see <a href="https://www.postgresql.org/docs/16/sql-grant.html">GRANT on Roles</a>
 */
final class MembershipPlanner {

    /** Older servers let every member SET ROLE, and take INHERIT from the member's own attribute. */
    private static final int OPTIONS_SINCE = 16;

    private MembershipPlanner() {}

    /**
     * All memberships, by member. Of several grants of one role, the superuser's counts, because the agent grants as
     * the superuser.
     */
    static SortedMap<RoleName, SortedMap<RoleName, Grant>> read(Connection connection) throws SQLException {
        var grants = new TreeMap<RoleName, SortedMap<RoleName, Grant>>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("""
                        SELECT u.rolname, g.rolname, m.admin_option,
                               (pg_catalog.to_jsonb(m) ->> 'set_option')::boolean,
                               (pg_catalog.to_jsonb(m) ->> 'inherit_option')::boolean
                        FROM pg_catalog.pg_auth_members m
                        JOIN pg_catalog.pg_authid u ON u.oid = m.member
                        JOIN pg_catalog.pg_authid g ON g.oid = m.roleid
                        ORDER BY m.grantor = 10
                        """)) {
            while (rows.next()) {
                var grant = new Grant(
                        CatalogNames.role(rows.getString(2)),
                        Optional.of(rows.getBoolean(3)),
                        Optional.ofNullable(rows.getObject(4, Boolean.class)),
                        Optional.ofNullable(rows.getObject(5, Boolean.class)));
                grants.computeIfAbsent(CatalogNames.role(rows.getString(1)), _ -> new TreeMap<>())
                        .put(grant.role(), grant);
            }
        }
        return grants;
    }

    /**
     * The REVOKE and GRANT statements for one role.
     *
     * @param present its memberships, by granted role
     * @param major version of the server
     */
    static List<SqlStep> plan(RoleSpec spec, Map<RoleName, Grant> present, int major) {
        var steps = new ArrayList<SqlStep>();
        spec.detailsOrNone().revoked().orElse(List.of()).stream()
                .filter(present::containsKey)
                .forEach(role -> steps.add(
                        new SqlStep(object(spec), "REVOKE " + quoted(role) + " FROM " + quoted(spec.name()))));
        spec.memberOf()
                .forEach(role -> steps.addAll(
                        plan(spec, spec.detailsOrNone().grant(role), Optional.ofNullable(present.get(role)), major)));
        return steps;
    }

    private static List<SqlStep> plan(RoleSpec spec, Grant declared, Optional<Grant> present, int major) {
        var steps = new ArrayList<SqlStep>();
        var options = new ArrayList<String>();
        var role = quoted(declared.role());
        var admin = declared.admin()
                .filter(on -> !on.equals(present.flatMap(Grant::admin).orElse(false)));
        if (admin.orElse(false)) {
            options.add("ADMIN OPTION");
        } else if (admin.isPresent()) {
            steps.add(new SqlStep(object(spec), "REVOKE ADMIN OPTION FOR " + role + " FROM " + quoted(spec.name())));
        }
        for (var option : newer(spec, declared, present)) {
            if (major >= OPTIONS_SINCE) {
                options.add(option);
            } else {
                steps.add(SqlStep.refusal(object(spec), "%s of %s".formatted(option, declared.role()), OPTIONS_SINCE));
            }
        }
        if (present.isEmpty() || !options.isEmpty()) {
            steps.add(new SqlStep(
                    object(spec),
                    "GRANT " + role + " TO " + quoted(spec.name())
                            + (options.isEmpty() ? "" : " WITH " + String.join(", ", options))));
        }
        return steps;
    }

    /** The options of PostgreSQL 16 and later that differ from the declaration. */
    private static List<String> newer(RoleSpec spec, Grant declared, Optional<Grant> present) {
        var options = new ArrayList<String>();
        declared.set()
                .filter(on -> !on.equals(present.flatMap(Grant::set).orElse(true)))
                .ifPresent(on -> options.add(on ? "SET TRUE" : "SET FALSE"));
        declared.inherit()
                .filter(on -> !on.equals(present.flatMap(Grant::inherit).orElse(spec.inherit())))
                .ifPresent(on -> options.add(on ? "INHERIT TRUE" : "INHERIT FALSE"));
        return options;
    }

    private static String object(RoleSpec spec) {
        return "role " + spec.name();
    }

    private static String quoted(RoleName role) {
        return Quoting.identifier(role.value());
    }
}
