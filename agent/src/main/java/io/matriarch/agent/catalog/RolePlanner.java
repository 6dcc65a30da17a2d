package io.matriarch.agent.catalog;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.ScramVerifier;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.RoleDetails;
import io.matriarch.protocol.postgres.RoleDetails.Grant;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.spec.DatabaseSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PasswordUtil;

/**
 * Plans the statements that turn the existing roles into the declared ones. It drops no role, and revokes no membership
 * unless that is declared.
 */
public final class RolePlanner {

    /** Roles that declared ones are usually members of, with what they are members of themselves. */
    public static final SortedMap<RoleName, List<RoleName>> BUILT_IN = builtIn();

    private static final List<RoleName> OWN =
            List.of(new RoleName(Configuration.SUPERUSER), DatabaseSettings.DEFAULT_REPLICATOR);

    private static final List<String> FUNCTIONS_OF_REWIND = List.of(
            "pg_ls_dir(text, boolean, boolean)",
            "pg_stat_file(text, boolean)",
            "pg_read_binary_file(text)",
            "pg_read_binary_file(text, bigint, bigint, boolean)");

    private RolePlanner() {}

    /**
     * An existing role.
     *
     * @param grants of which roles it is a member
     */
    public record Present(
            boolean login,
            boolean superuser,
            boolean createDatabase,
            boolean createRole,
            boolean inherit,
            boolean replication,
            boolean bypassRowSecurity,
            int connectionLimit,
            Optional<String> verifier,
            SortedMap<RoleName, Grant> grants,
            Optional<String> comment,
            SortedMap<String, String> settings,
            Instant validUntil) {}

    /** All roles by name. */
    static SortedMap<RoleName, Present> read(Connection connection) throws SQLException {
        var roles = new TreeMap<RoleName, Present>();
        var grants = MembershipPlanner.read(connection);
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("""
                        SELECT a.rolname, a.rolcanlogin, a.rolsuper, a.rolcreatedb, a.rolcreaterole, a.rolinherit,
                               a.rolreplication, a.rolbypassrls, a.rolconnlimit, a.rolpassword,
                               pg_catalog.shobj_description(a.oid, 'pg_authid'),
                               (SELECT s.setconfig FROM pg_catalog.pg_db_role_setting s
                                WHERE s.setrole = a.oid AND s.setdatabase = 0),
                               CASE WHEN pg_catalog.isfinite(a.rolvaliduntil)
                                    THEN extract(epoch FROM a.rolvaliduntil)::bigint END
                        FROM pg_catalog.pg_authid a
                        """)) {
            while (rows.next()) {
                var name = CatalogNames.role(rows.getString(1));
                roles.put(
                        name,
                        new Present(
                                rows.getBoolean(2),
                                rows.getBoolean(3),
                                rows.getBoolean(4),
                                rows.getBoolean(5),
                                rows.getBoolean(6),
                                rows.getBoolean(7),
                                rows.getBoolean(8),
                                rows.getInt(9),
                                Optional.ofNullable(rows.getString(10)),
                                grants.getOrDefault(name, Collections.emptySortedMap()),
                                Optional.ofNullable(rows.getString(11)),
                                SessionSettings.of(rows.getArray(12)),
                                Optional.ofNullable(rows.getObject(13, Long.class))
                                        .map(Instant::ofEpochSecond)
                                        .orElse(RoleDetails.FOREVER)));
            }
        }
        return roles;
    }

    /** The functions that pg_rewind needs and the replication role may not call. */
    static List<String> missingRewindFunctions(Connection connection, RoleName replicator) throws SQLException {
        var missingRewindFunctions = new ArrayList<String>();
        if (!Sql.values(connection, "SELECT pg_catalog.current_database()").contains(Sql.MAINTENANCE.value())) {
            // A grant in template1 would be copied to every new database.
            return missingRewindFunctions;
        }
        try (var statement = connection.prepareStatement("""
                SELECT pg_catalog.has_function_privilege(r.oid, 'pg_catalog.' || ?, 'EXECUTE')
                FROM pg_catalog.pg_roles r WHERE r.rolname = ?
                """)) {
            for (var function : FUNCTIONS_OF_REWIND) {
                statement.setString(1, function);
                statement.setString(2, replicator.value());
                try (var row = statement.executeQuery()) {
                    if (!row.next() || !row.getBoolean(1)) {
                        missingRewindFunctions.add(function);
                    }
                }
            }
        }
        return missingRewindFunctions;
    }

    /**
     * What the members need of the replication role: to stream, and to read files for a rewind.
     *
     * @param missingRewindFunctions functions that it may not call yet
     */
    static List<SqlStep> planReplicator(
            RoleName name,
            Map<RoleName, Present> present,
            List<String> missingRewindFunctions,
            Secret password,
            int major) {
        var spec = new RoleSpec(
                name,
                1,
                true,
                false,
                false,
                false,
                true,
                true,
                false,
                -1,
                List.of(new RoleName("pg_monitor")),
                Optional.empty());
        var steps = new ArrayList<>(plan(spec, present.get(name), Optional.of(password), major));
        for (var function : missingRewindFunctions) {
            steps.add(new SqlStep(
                    "role " + name,
                    "GRANT EXECUTE ON FUNCTION pg_catalog." + function + " TO " + Quoting.identifier(name.value())));
        }
        return steps;
    }

    /** Only its password. */
    static List<SqlStep> planSuperuser(Map<RoleName, Present> present, Secret password) {
        var name = new RoleName(Configuration.SUPERUSER);
        return isPasswordOf(present.get(name), password) ? List.of() : List.of(setPassword(name, password));
    }

    /** Only the passwords, and only of roles that exist. */
    static List<SqlStep> planPasswords(Map<RoleName, Present> present, SortedMap<RoleName, Secret> passwords) {
        return passwords.entrySet().stream()
                .filter(role -> present.containsKey(role.getKey()) && !OWN.contains(role.getKey()))
                .filter(role -> !isPasswordOf(present.get(role.getKey()), role.getValue()))
                .map(role -> setPassword(role.getKey(), role.getValue()))
                .toList();
    }

    private static SqlStep setPassword(RoleName role, Secret password) {
        return new SqlStep(
                "role " + role,
                "ALTER ROLE " + Quoting.identifier(role.value()) + " PASSWORD " + Quoting.literal(verifier(password)));
    }

    /**
     * The statements for all declared roles: first the roles, then their memberships.
     *
     * @param mentioned roles that other statements will grant something to
     * @param major version of the server
     */
    public static List<SqlStep> plan(
            List<RoleSpec> declared,
            List<RoleName> mentioned,
            Map<RoleName, Present> present,
            Map<RoleName, Secret> passwords,
            int major) {
        var steps = new ArrayList<SqlStep>();
        var grants = new ArrayList<SqlStep>();
        for (var spec : neededBuiltIns(declared, mentioned, present)) {
            split(plan(spec, null, Optional.empty(), major), steps, grants);
        }
        for (var spec : declared) {
            if (OWN.contains(spec.name())) {
                steps.add(refusal(spec));
                continue;
            }
            split(
                    plan(spec, present.get(spec.name()), Optional.ofNullable(passwords.get(spec.name())), major),
                    steps,
                    grants);
        }
        steps.addAll(grants);
        return steps;
    }

    /** Altering Matriarch's own roles could lock the agent out. */
    private static SqlStep refusal(RoleSpec spec) {
        return SqlStep.refusal("role " + spec.name(), "this role belongs to Matriarch and cannot be declared");
    }

    private static void split(List<SqlStep> from, List<SqlStep> steps, List<SqlStep> grants) {
        from.forEach(step -> (step.statement().startsWith("GRANT ") ? grants : steps).add(step));
    }

    private static List<RoleSpec> neededBuiltIns(
            List<RoleSpec> declared, List<RoleName> mentioned, Map<RoleName, Present> present) {
        var wanted = new TreeSet<RoleName>();
        mentioned.forEach(role -> addWithAncestors(role, wanted));
        declared.forEach(spec -> spec.memberOf().forEach(group -> addWithAncestors(group, wanted)));
        declared.forEach(spec -> wanted.remove(spec.name()));
        return wanted.stream()
                .filter(name -> !present.containsKey(name))
                .map(name -> new RoleSpec(
                        name,
                        0,
                        false,
                        false,
                        false,
                        false,
                        true,
                        false,
                        false,
                        -1,
                        BUILT_IN.getOrDefault(name, List.of()),
                        Optional.empty()))
                .toList();
    }

    private static void addWithAncestors(RoleName name, Set<RoleName> wanted) {
        var ancestors = BUILT_IN.get(name);
        if (ancestors != null && wanted.add(name)) {
            ancestors.forEach(ancestor -> addWithAncestors(ancestor, wanted));
        }
    }

    private static List<SqlStep> plan(RoleSpec spec, @Nullable Present present, Optional<Secret> password, int major) {
        var object = "role " + spec.name();
        var role = Quoting.identifier(spec.name().value());
        var steps = new ArrayList<SqlStep>();
        if (present == null) {
            steps.add(new SqlStep(object, "CREATE ROLE " + role + attributes(spec)));
        } else if (!matches(spec, present)) {
            steps.add(new SqlStep(object, "ALTER ROLE " + role + attributes(spec)));
        }
        password.filter(secret -> !isPasswordOf(present, secret))
                .ifPresent(secret -> steps.add(setPassword(spec.name(), secret)));
        spec.comment()
                .filter(comment ->
                        present == null || !present.comment().orElse("").equals(comment))
                .ifPresent(comment ->
                        steps.add(new SqlStep(object, "COMMENT ON ROLE " + role + " IS " + Quoting.literal(comment))));
        steps.addAll(SessionSettings.plan(
                object,
                "ALTER ROLE " + role,
                spec.detailsOrNone().parameters(),
                present == null ? Collections.emptySortedMap() : present.settings()));
        spec.detailsOrNone()
                .validUntil()
                .map(until -> until.truncatedTo(ChronoUnit.SECONDS))
                .filter(until -> !until.equals(present == null ? RoleDetails.FOREVER : present.validUntil()))
                .map(until -> until.equals(RoleDetails.FOREVER) ? "infinity" : until.toString())
                .ifPresent(until -> steps.add(
                        new SqlStep(object, "ALTER ROLE " + role + " VALID UNTIL " + Quoting.literal(until))));
        steps.addAll(
                MembershipPlanner.plan(spec, present == null ? Collections.emptySortedMap() : present.grants(), major));
        return steps;
    }

    public static String verifier(Secret secret) {
        return secret.isHash() ? secret.value() : ScramVerifier.of(secret.value());
    }

    private static boolean isPasswordOf(@Nullable Present present, Secret secret) {
        if (present == null) {
            return false;
        }
        return secret.isHash()
                ? present.verifier().equals(Optional.of(secret.value()))
                : present.verifier()
                        .flatMap(ScramVerifier::parse)
                        .filter(verifier -> verifier.accepts(secret.value()))
                        .isPresent();
    }

    private static boolean matches(RoleSpec spec, Present present) {
        return spec.login() == present.login()
                && spec.superuser() == present.superuser()
                && spec.createDatabase() == present.createDatabase()
                && spec.createRole() == present.createRole()
                && spec.inherit() == present.inherit()
                && spec.replication() == present.replication()
                && spec.bypassRowSecurity() == present.bypassRowSecurity()
                && spec.connectionLimit() == present.connectionLimit();
    }

    private static String attributes(RoleSpec spec) {
        return option(spec.login(), "LOGIN")
                + option(spec.superuser(), "SUPERUSER")
                + option(spec.createDatabase(), "CREATEDB")
                + option(spec.createRole(), "CREATEROLE")
                + option(spec.inherit(), "INHERIT")
                + option(spec.replication(), "REPLICATION")
                + option(spec.bypassRowSecurity(), "BYPASSRLS")
                + " CONNECTION LIMIT "
                + spec.connectionLimit();
    }

    private static String option(boolean on, String word) {
        return on ? " " + word : " NO" + word;
    }

    private static SortedMap<RoleName, List<RoleName>> builtIn() {
        var roles = new LinkedHashMap<String, List<String>>();
        roles.put("dbrole_readonly", List.of());
        roles.put("dbrole_readwrite", List.of("dbrole_readonly"));
        roles.put("dbrole_admin", List.of("dbrole_readwrite", "pg_monitor"));
        roles.put("dbrole_offline", List.of());
        var named = new TreeMap<RoleName, List<RoleName>>();
        roles.forEach((role, groups) ->
                named.put(new RoleName(role), groups.stream().map(RoleName::new).toList()));
        return Collections.unmodifiableSortedMap(named);
    }

    /** The declared passwords; with {@code pg_pwd_enc: md5}, their hashes. The exporters' role keeps SCRAM. */
    static SortedMap<RoleName, Secret> passwords(ServerSettings settings) {
        var passwords = new TreeMap<>(settings.rolePasswords());
        if (settings.cluster().value(NamedSetting.PASSWORD_METHOD).orElseThrow().equals("md5")) {
            passwords.replaceAll((role, secret) ->
                    secret.isHash() || role.equals(MetricsSpec.ROLE.name()) ? secret : md5(role, secret));
        }
        return passwords;
    }

    @SuppressWarnings("deprecation") // MD5 is what the inventory asks for
    private static Secret md5(RoleName role, Secret password) {
        return new Secret(PasswordUtil.encodeMd5(role.value(), password.value().toCharArray()));
    }
}
