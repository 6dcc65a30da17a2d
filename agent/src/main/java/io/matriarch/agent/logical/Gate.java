package io.matriarch.agent.logical;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.etcd.runtime.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Closes a database for applications. A client can override a read-only default, and CONNECT is checked only at login, so it takes both,
 * and the end of their sessions.
 *
 * @param spared the roles that may still connect
 */
record Gate(String database, List<String> spared) {

    private static final String READ_ONLY = "default_transaction_read_only";

    private List<List<String>> grants(Session session) throws IOException {
        return session.rows("""
                SELECT CASE grantee WHEN 0 THEN '' ELSE pg_get_userbyid(grantee) END, bool_or(is_grantable)
                FROM pg_database, aclexplode(coalesce(datacl, acldefault('d', datdba)))
                WHERE datname = %s AND privilege_type = 'CONNECT' GROUP BY 1 ORDER BY 1""".formatted(Quoting.literal(database)));
    }

    private static String role(String name) {
        return name.isEmpty() ? "PUBLIC" : Quoting.identifier(name);
    }

    private String grant(String role) {
        return "GRANT CONNECT ON DATABASE %s TO %s".formatted(Quoting.identifier(database), role(role));
    }

    private String revoke(String role) {
        return "REVOKE CONNECT ON DATABASE %s FROM %s CASCADE".formatted(Quoting.identifier(database), role(role));
    }

    /** The statements that undo {@link #closing}. */
    List<String> reopening(Session session) throws IOException {
        var setting = session.value("""
                SELECT split_part(setting, '=', 2) FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) setting
                WHERE datname = %s AND setrole = 0 AND split_part(setting, '=', 1) = '%s'""".formatted(Quoting.literal(database), READ_ONLY));
        var statements = new ArrayList<>(spared.stream().map(this::revoke).toList());
        grants(session)
                .forEach(row -> statements.add(
                        grant(row.getFirst()) + (row.getLast().equals("t") ? " WITH GRANT OPTION" : "")));
        statements.add("ALTER DATABASE %s %s"
                .formatted(
                        Quoting.identifier(database),
                        setting.isEmpty()
                                ? "RESET " + READ_ONLY
                                : "SET %s = %s".formatted(READ_ONLY, Quoting.literal(setting))));
        return statements;
    }

    boolean admitsOthers(Session session) throws IOException {
        return !spared.containsAll(grants(session).stream().map(List::getFirst).toList());
    }

    /** For one transaction. */
    String closing(Session session) throws IOException {
        return Stream.of(
                        grants(session).stream().map(List::getFirst).map(this::revoke),
                        spared.stream().map(this::grant),
                        Stream.of("ALTER DATABASE %s SET %s = on".formatted(Quoting.identifier(database), READ_ONLY)))
                .flatMap(statements -> statements)
                .collect(Collectors.joining("; "));
    }

    /** One statement of those from {@link #reopening}, which a role that was dropped meanwhile does not fail. */
    static String tolerant(List<String> reopening) {
        return "DO "
                + Quoting.literal(reopening.stream()
                        .map("BEGIN %s; EXCEPTION WHEN undefined_object THEN NULL; END; "::formatted)
                        .collect(Collectors.joining("", "BEGIN ", "END")));
    }

    /** A login that has passed the check of CONNECT holds this lock until it shows in {@code pg_stat_activity}. */
    static void awaitLogins(Session session, LinkHost host, Deadline deadline) throws IOException {
        var logins = """
                SELECT virtualtransaction FROM pg_locks WHERE classid = 'pg_database'::regclass AND mode = 'RowExclusiveLock'
                AND objid = (SELECT oid FROM pg_database WHERE datname = current_database())""";
        var earlier = session.column(logins);
        if (!earlier.isEmpty()
                && !host.until(
                        deadline, Duration.ofMillis(2), () -> Collections.disjoint(earlier, session.column(logins)))) {
            throw new IOException("a login that began before the database was closed has not ended");
        }
    }
}
