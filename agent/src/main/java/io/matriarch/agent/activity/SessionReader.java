package io.matriarch.agent.activity;

import io.matriarch.agent.drain.OpenTransaction;
import io.matriarch.agent.system.Redaction;
import io.matriarch.protocol.activity.ProxyActivity;
import io.matriarch.protocol.activity.ServerActivity;
import io.matriarch.protocol.activity.Session;
import io.matriarch.protocol.activity.SessionOrigin;
import io.matriarch.protocol.activity.VacuumBlocker;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads the sessions of the local server, their lock waits, and what holds VACUUM back. It reads no view, because every role can queue a lock on one. */
public record SessionReader(InspectedServer server) {

    private static final int MOST_SESSIONS = 1_000;

    private static final String DATABASE = "(SELECT datname FROM pg_database WHERE oid = datid)";

    /** Whether a row of pg_stat_activity is one that an operator may end. */
    static final String IS_USERS = """
            (backend_type = '%s' OR backend_type IN ('client backend', 'parallel worker') AND %s
                AND (application_name <> 'matriarch' OR usesysid NOT IN (SELECT oid FROM pg_authid WHERE rolreplication)))""".formatted(Session.AUTOVACUUM, OpenTransaction.OF_CLIENT);

    /** The statements of Matriarch's own sessions can hold password verifiers. */
    private static final String SESSIONS = """
            SELECT pid, backend_type, NOT coalesce(%1$s, false) AS internal, %2$s AS role, %3$s AS database, %4$s AS application, state,
                wait_event_type || ':' || wait_event AS wait, backend_start, %5$s AS transaction_start, state_change,
                CASE WHEN coalesce(%6$s, true) THEN %7$s END AS statement,
                (SELECT pg_encoding_to_char(encoding) FROM pg_database WHERE oid = datid) AS encoding,
                host(client_addr) AS address, client_port, count(*) OVER () AS total
            FROM pg_stat_get_activity(NULL)
            WHERE pid <> pg_backend_pid() AND backend_start IS NOT NULL AND (datid IS NOT NULL OR backend_type IN ('walsender', 'startup'))
            ORDER BY pid = ANY ('{$BLOCKERS}'::int[]) DESC, wait_event_type IS NOT DISTINCT FROM 'Lock' DESC, %5$s, pid
            LIMIT %8$d""".formatted(
                    IS_USERS,
                    Row.bytesOf("pg_get_userbyid(usesysid)"),
                    Row.bytesOf(DATABASE),
                    Row.bytesOf("application_name"),
                    OpenTransaction.START,
                    OpenTransaction.OF_CLIENT,
                    Row.bytesOf("query"),
                    MOST_SESSIONS);

    private static final String TOTALS = """
            SELECT clock_timestamp() AS at, current_setting('max_connections')::int AS allowed,
                count(*) FILTER (WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()) AS connections
            FROM pg_stat_get_activity(NULL)""";

    /** A running VACUUM holds nothing back. Every statement does for a moment, and every standby a few transactions. */
    private static final String VACUUM_BLOCKERS = """
            SELECT kind, %s AS name, %s AS database, age, since FROM (
                SELECT CASE backend_type WHEN 'walsender' THEN 'standby' ELSE 'session' END AS kind,
                    CASE backend_type WHEN 'walsender' THEN application_name ELSE pid::text END AS name, %s AS database,
                    greatest(age(backend_xmin), age(backend_xid)) AS age, xact_start AS since
                FROM pg_stat_get_activity(NULL)
                WHERE (backend_type = 'walsender' AND datid IS NULL OR backend_type <> 'walsender' AND xact_start < now() - interval '1 s')
                    AND pid NOT IN (SELECT pid FROM pg_stat_get_progress_info('VACUUM'))
                UNION ALL SELECT 'slot', slot_name::text, NULL, greatest(age(xmin), age(catalog_xmin)), NULL FROM pg_get_replication_slots()
                UNION ALL SELECT 'prepared transaction', gid, datname, age(transaction), prepared
                    FROM pg_prepared_xact() LEFT JOIN pg_database d ON d.oid = dbid) all_kinds
            WHERE age >= CASE WHEN since IS NULL THEN 1000 ELSE 1 END ORDER BY age DESC, since LIMIT 10""".formatted(Row.bytesOf("name"), Row.bytesOf("database"), DATABASE);

    private record Read(Session session, int total) {}

    private record Sample(ServerActivity activity, LockWaits waits) {}

    public ServerActivity read() throws IOException {
        var sample = server.ask(SessionReader::sample);
        var waits = sample.waits().withNames(server);
        var activity = sample.activity();
        return activity.withSessions(activity.sessions().stream()
                .map(session -> session.waitEvent()
                                .filter(event -> event.startsWith("Lock:"))
                                .isPresent()
                        ? session.withLock(Optional.ofNullable(waits.get(session.pid())))
                        : session)
                .toList());
    }

    private static Sample sample(Connection connection) throws SQLException {
        var waits = LockWaits.read(connection, MOST_SESSIONS);
        var blockers = waits.blockers().map(String::valueOf).collect(Collectors.joining(","));
        var read = Row.all(
                connection,
                SESSIONS.replace("$BLOCKERS", blockers),
                row -> new Read(session(row), row.integer("total")));
        var sessions = read.stream().map(Read::session).toList();
        var omitted = read.isEmpty() ? 0 : read.getFirst().total() - read.size();
        var totals = Row.all(
                connection,
                TOTALS,
                row -> new ServerActivity(
                        row.time("at").orElseThrow(),
                        row.integer("connections"),
                        row.integer("allowed"),
                        sessions,
                        omitted,
                        List.of()));
        return new Sample(
                totals.getFirst()
                        .withVacuumBlockers(Row.all(connection, VACUUM_BLOCKERS, SessionReader::vacuumBlocker)),
                waits);
    }

    private static Session session(Row row) throws SQLException {
        var port = row.integer("client_port");
        return new Session(
                row.integer("pid"),
                row.string("backend_type"),
                row.is("internal"),
                row.name("role"),
                row.name("database"),
                row.name("application"),
                row.text("state"),
                row.text("wait"),
                row.time("backend_start").orElseThrow(),
                row.time("transaction_start"),
                row.time("state_change"),
                row.decoded("statement", row.text("encoding").orElse("UTF8")).map(Redaction::of),
                Optional.empty(),
                row.text("address").map(address -> ProxyActivity.Connection.endpoint(address, port)),
                SessionOrigin.UNKNOWN);
    }

    private static VacuumBlocker vacuumBlocker(Row row) throws SQLException {
        return new VacuumBlocker(
                row.string("kind"),
                row.name("name").orElse(""),
                row.name("database"),
                row.number("age"),
                row.time("since"));
    }
}
