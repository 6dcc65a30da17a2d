package io.matriarch.agent.disk;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the writers that {@code default_transaction_read_only} does not: open transactions, and sessions that override it. They are
 * terminated. One that overrides it would connect again and write between two rounds, so its tables are also locked in SHARE mode, which
 * admits readers and writes no WAL. For one thread.
 */
final class WriteBarrier {

    private static final Logger LOG = LoggerFactory.getLogger(WriteBarrier.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Each locked database takes a connection. */
    private static final int MAX_DATABASES = 4;

    /** The agent's own sessions, and those of an operator who frees space. */
    private static final String EXEMPT =
            "(application_name = 'matriarch' AND usename = session_user) OR application_name = 'matriarch-maintenance'";

    /** A transaction has an ID from its first write on, except in a concurrent index build. */
    private static final String WRITES =
            "(backend_xid IS NOT NULL OR pid IN (SELECT pid FROM pg_stat_progress_create_index))"
                    + " AND wait_event IS DISTINCT FROM 'SyncRep'";

    private static final Pattern FREES_SPACE = Pattern.compile(
            "(?is)\\s*((drop|truncate|vacuum(?!.*\\bfull\\b)|checkpoint|set|begin|commit|end|rollback)\\b.*)?");

    /**
     * @param writes false for a commit that waits for a standby, which terminating would make visible too early
     * @param blocked by a lock of this barrier
     * @param tables the OIDs of the tables that it writes to, if its transaction began after writes were refused
     */
    private record Session(
            int pid,
            String database,
            boolean exempt,
            boolean client,
            boolean writes,
            boolean blocked,
            boolean dropsDatabase,
            Optional<String> tables) {}

    private record Holder(Sql sql, String pid) {}

    private final Sql server;
    private final Function<String, Sql> databases;
    private final Map<String, Holder> holders = new TreeMap<>();

    /** The time by which every backend has reloaded its configuration. */
    private Optional<String> since = Optional.empty();

    WriteBarrier(Sql server, Function<String, Sql> databases) {
        this.server = server;
        this.databases = databases;
    }

    static boolean freesSpace(String query) {
        return Stream.of(query.replaceAll("(?s)/\\*.*?\\*/|--[^\n]*", " ").split(";", -1))
                        .allMatch(FREES_SPACE.asMatchPredicate())
                && !query.isBlank();
    }

    void enforce() throws IOException {
        if (since.isEmpty()) {
            since = server.values(TIMEOUT, "SELECT now() + '100 ms'").stream().findFirst();
        }
        var sessions = server.ask(TIMEOUT, this::sessions).orThrow();
        var others = sessions.stream().filter(session -> !session.exempt()).toList();
        for (var session : others) {
            if (session.writes()) {
                LOG.debug("terminating backend {}, which writes to a full disk", session.pid());
                signal("pg_terminate_backend", session, WRITES);
            } else if (session.blocked() && session.client()) {
                signal("pg_cancel_backend", session, "wait_event_type = 'Lock'");
            }
        }
        if (sessions.stream().anyMatch(session -> session.exempt() && (session.blocked() || session.dropsDatabase()))) {
            unlock();
            return;
        }
        for (var session : others) {
            if (session.tables().isPresent()
                    && (holders.size() < MAX_DATABASES || holders.containsKey(session.database()))) {
                lock(session.database(), session.tables().get());
            }
        }
    }

    private void signal(String function, Session session, String still) throws IOException {
        server.values(
                TIMEOUT,
                "SELECT %s(pid) FROM pg_stat_activity WHERE pid = %d AND %s".formatted(function, session.pid(), still));
    }

    private List<Session> sessions(Connection connection) throws SQLException {
        var pids = holders.values().stream().map(Holder::pid).collect(Collectors.joining(","));
        var query = """
                SELECT pid, datname, %s AS exempt, query, backend_type = 'client backend' AS client,
                       %s AS writes,
                       CASE WHEN wait_event_type = 'Lock' THEN pg_blocking_pids(pid) && '{%s}' END AS blocked,
                       state = 'active' AND query ~* 'drop\\s+database' AS drops_database,
                       CASE WHEN backend_xid IS NOT NULL AND xact_start > %s THEN l.tables END AS tables
                FROM pg_stat_activity
                LEFT JOIN (SELECT pid, string_agg(relation::text, ',') AS tables FROM pg_locks WHERE mode = 'RowExclusiveLock' GROUP BY pid) l USING (pid)
                WHERE xact_start IS NOT NULL AND datname IS NOT NULL AND query IS NOT NULL
                  AND backend_type NOT IN ('autovacuum worker', 'parallel worker', 'walsender')""".formatted(EXEMPT, WRITES, pids, Quoting.literal(since.orElseThrow()));
        var sessions = new ArrayList<Session>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(query)) {
            while (rows.next()) {
                sessions.add(new Session(
                        rows.getInt("pid"),
                        rows.getString("datname"),
                        rows.getBoolean("exempt") || freesSpace(rows.getString("query")),
                        rows.getBoolean("client"),
                        rows.getBoolean("writes"),
                        rows.getBoolean("blocked"),
                        rows.getBoolean("drops_database"),
                        Optional.ofNullable(rows.getString("tables"))));
            }
        }
        return sessions;
    }

    /** A failure aborts the transaction with all its locks; later rounds take them again. */
    private void lock(String database, String oids) throws IOException {
        var holder = holders.get(database);
        var sql = holder == null ? databases.apply(database) : holder.sql();
        try {
            if (holder == null) {
                sql.values(TIMEOUT, "SET lock_timeout = 500; BEGIN");
                holders.put(
                        database,
                        new Holder(
                                sql,
                                sql.values(TIMEOUT, "SELECT pg_backend_pid()").getFirst()));
            }
            for (var table : sql.values(TIMEOUT, """
                    SELECT oid::regclass FROM pg_class
                    WHERE oid IN (%s) AND relkind IN ('r', 'p') AND relpersistence <> 't' AND relnamespace <> 'pg_catalog'::regnamespace""".formatted(oids))) {
                sql.values(TIMEOUT, "LOCK TABLE ONLY " + table + " IN SHARE MODE");
            }
        } catch (IOException failed) {
            holders.remove(database);
            sql.close();
            throw failed;
        }
    }

    private void unlock() {
        holders.values().forEach(holder -> holder.sql().close());
        holders.clear();
    }

    void lift() {
        unlock();
        since = Optional.empty();
    }
}
