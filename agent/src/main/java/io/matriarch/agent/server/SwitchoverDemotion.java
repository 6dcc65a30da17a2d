package io.matriarch.agent.server;

import io.matriarch.agent.postmaster.Postmaster;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.Processes;
import io.matriarch.agent.system.ServerProcesses;
import io.matriarch.agent.system.Signal;
import io.matriarch.agent.system.Waiting;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.state.SitePair;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Demotes a primary in a switchover, up to the point where it only has to be killed: no session writes any more, and
 * the successor has flushed all WAL.
 *
 * <p>PostgreSQL's own shutdown takes several times as long, and clients wait for it: it writes a checkpoint, sends all
 * WAL to every standby, and with an archive also switches, sends and archives the last segment. The successor needs
 * none of that.
 */
final class SwitchoverDemotion {

    private static final Duration QUERY_TIMEOUT = Duration.ofMillis(500);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(1);
    /** Parallel workers exit only while the postmaster runs. */
    private static final Duration PARALLEL_WORKER_TIMEOUT = Duration.ofMillis(100);

    private static final Duration BACKEND_EXIT_TIMEOUT = Duration.ofMillis(300);
    private static final Duration SHIPPING_TIMEOUT = Duration.ofSeconds(1);

    /** After a full page, the next record begins behind the header of the next page. */
    private static final int PAGE_BYTES = 8192;

    private static final int PAGE_HEADER_BYTES = 40;

    /**
     * The processes that write nothing for a client, and this session. Before PostgreSQL 18 no view shows a backend
     * that is still logging in, so all other children of the postmaster are terminated.
     */
    private static final String SPARED_PROCESSES = """
            SELECT pid FROM pg_catalog.pg_stat_activity
            WHERE pid = pg_catalog.pg_backend_pid()
               OR backend_type IN ('walsender', 'checkpointer', 'background writer', 'walwriter', 'archiver',
                                   'autovacuum launcher', 'logical replication launcher', 'io worker', 'walsummarizer')""";

    /** Also flushes asynchronous commits. */
    private static final String FLUSH = """
            SELECT pg_catalog.pg_logical_emit_message(true, 'matriarch', '')""";

    private final Postmaster postmaster;
    private final ServerProcesses processes;
    private final Sql sql;
    private final Waiting waiting;

    /** @param sql a connection of the superuser whose commits wait for no standby */
    SwitchoverDemotion(Postmaster postmaster, ServerProcesses processes, Sql sql, Waiting waiting) {
        this.postmaster = postmaster;
        this.processes = processes;
        this.sql = sql;
        this.waiting = waiting;
    }

    /** Returns the end of WAL; empty if this has failed, and the server has to be shut down. */
    Optional<Lsn> handOverTo(InstanceId successor) {
        if (!streams(successor, Lsn.ZERO)) {
            return Optional.empty();
        }
        waiting.until(
                waiting.deadline(PARALLEL_WORKER_TIMEOUT),
                POLL_INTERVAL,
                () -> kept().filter(kept -> end(kept).stream().noneMatch(SwitchoverDemotion::isParallelWorker))
                        .isPresent());
        postmaster.signal(Signal.STOP);
        // From here on no process is forked, so a client that keeps reconnecting gets no session.
        var end = kept().filter(kept -> waiting.until(
                        waiting.deadline(BACKEND_EXIT_TIMEOUT),
                        POLL_INTERVAL,
                        () -> end(kept).isEmpty()))
                .filter(_ -> !successor.equals(SitePair.LINK)
                        || sql.ask(SHIPPING_TIMEOUT, SwitchoverDemotion::logRunningTransactions)
                                .toOptional()
                                .orElse(false))
                .flatMap(_ -> shippedTo(successor));
        if (end.isEmpty()) {
            postmaster.signal(Signal.CONT);
        }
        return end;
    }

    /**
     * A demoted site restarts without an upstream, and opens only at a record of running transactions whose subtransactions have not
     * overflowed. With prepared transactions, only a shutdown checkpoint ensures that.
     */
    private static boolean logRunningTransactions(Connection connection) throws SQLException {
        if (!Sql.values(connection, "SELECT gid FROM pg_catalog.pg_prepared_xacts LIMIT 1")
                .isEmpty()) {
            return false;
        }
        Sql.values(
                connection,
                connection.getMetaData().getDatabaseMajorVersion() >= 16
                        ? "SELECT pg_catalog.pg_log_standby_snapshot()"
                        : "CHECKPOINT");
        return true;
    }

    private Optional<Lsn> shippedTo(InstanceId successor) {
        var deadline = waiting.deadline(SHIPPING_TIMEOUT);
        while (!deadline.hasPassed() && postmaster.running().isPresent()) {
            var end = sql.ask(QUERY_TIMEOUT, SwitchoverDemotion::flushed).toOptional();
            if (end.isPresent()
                    && waiting.until(deadline, POLL_INTERVAL, () -> streams(successor, end.get()))
                    && isEndOfWal(end.get())) {
                return end;
            }
        }
        return Optional.empty();
    }

    /** Sends SIGTERM to each process that could write, and returns those that were still running. */
    private List<Processes.Stat> end(Set<Long> kept) {
        var main = postmaster.running().orElse(0L);
        var others = processes.childrenOf(main).stream()
                .filter(child -> child.parent() == main && !kept.contains(child.pid()) && !isCollector(child))
                .toList();
        others.forEach(child -> Signal.TERM.send(child.pid()));
        return others;
    }

    /** The logging collector (syslogger from PostgreSQL 19 on), and 14's statistics collector, are in no view, write no WAL, and ignore SIGTERM. */
    private static boolean isCollector(Processes.Stat process) {
        var title = ServerProcesses.title(process.pid());
        return title.endsWith(": logger") || title.endsWith(": syslogger") || title.endsWith(": stats collector");
    }

    private static boolean isParallelWorker(Processes.Stat process) {
        return ServerProcesses.title(process.pid()).contains(": parallel worker ");
    }

    private Optional<Set<Long>> kept() {
        return sql.ask(QUERY_TIMEOUT, SwitchoverDemotion::kept).toOptional();
    }

    private static Set<Long> kept(Connection connection) throws SQLException {
        var pids = new TreeSet<Long>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(SPARED_PROCESSES)) {
            while (rows.next()) {
                pids.add(rows.getLong(1));
            }
        }
        return pids;
    }

    /** Whether no record follows {@code end}. PostgreSQL writes some of its own from time to time. */
    private boolean isEndOfWal(Lsn end) {
        return sql.ask(QUERY_TIMEOUT, connection -> position(connection, "insert"))
                .toOptional()
                .filter(next -> next.value() - end.value() <= (end.value() % PAGE_BYTES == 0 ? PAGE_HEADER_BYTES : 0))
                .isPresent();
    }

    private boolean streams(InstanceId standby, Lsn atLeast) {
        return sql.ask(QUERY_TIMEOUT, connection -> streams(connection, standby, atLeast))
                .toOptional()
                .orElse(false);
    }

    private static boolean streams(Connection connection, InstanceId standby, Lsn atLeast) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT application_name, flush_lsn::text"
                        + " FROM pg_catalog.pg_stat_replication WHERE state = 'streaming' AND flush_lsn IS NOT NULL")) {
            while (rows.next()) {
                if (StandbyName.isOf(standby, rows.getString(1)) && lsn(rows, 2).isAtLeast(atLeast)) {
                    return true;
                }
            }
            return false;
        }
    }

    private static Lsn flushed(Connection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(FLUSH);
        }
        return position(connection, "flush");
    }

    /** @param which insert or flush */
    private static Lsn position(Connection connection, String which) throws SQLException {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery("SELECT pg_catalog.pg_current_wal_%s_lsn()::text".formatted(which))) {
            row.next();
            return lsn(row, 1);
        }
    }

    private static Lsn lsn(ResultSet row, int column) throws SQLException {
        return Lsn.parse(row.getString(column));
    }
}
