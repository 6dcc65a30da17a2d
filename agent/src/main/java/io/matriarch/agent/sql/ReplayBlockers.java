package io.matriarch.agent.sql;

import io.matriarch.agent.system.Waiting;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes what blocks the replay of a standby. A query may do so for as long as {@code max_standby_streaming_delay} says, but a promotion,
 * and the start of a WAL receiver, come only after all received WAL is applied.
 *
 * @see <a href="https://www.postgresql.org/docs/15/hot-standby.html#HOT-STANDBY-CONFLICT">Handling Query Conflicts</a>
 */
public record ReplayBlockers(Sql sql, Waiting waiting) {

    private static final Logger LOG = LoggerFactory.getLogger(ReplayBlockers.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofMillis(500);

    /** One conflict is often followed by the next. */
    private static final Duration FOLLOW_UP = Duration.ofMillis(300);

    private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(30);

    /**
     * pg_locks names the holders of a lock; pg_blocking_pids does not know the startup process. Of a snapshot conflict it is only known that the session has a snapshot, and of a buffer pin
     * or a tablespace that it is in a transaction. From PostgreSQL 19 on the wait for a pin is called BufferCleanup.
     */
    private static final String TERMINATE = """
            SELECT a.pid, a.usename, a.datname, s.wait_event_type || '/' || s.wait_event, pg_catalog.pg_terminate_backend(a.pid)
            FROM pg_catalog.pg_stat_activity s, pg_catalog.pg_stat_activity a
            WHERE s.backend_type = 'startup' AND a.backend_type = 'client backend' AND a.pid <> pg_catalog.pg_backend_pid()
              AND CASE WHEN s.wait_event_type = 'Lock' THEN a.pid IN
                           (SELECT held.pid FROM pg_catalog.pg_locks wanted JOIN pg_catalog.pg_locks held USING (locktype, database, relation)
                            WHERE wanted.pid = s.pid AND NOT wanted.granted AND held.granted)
                       WHEN s.wait_event = 'RecoveryConflictSnapshot' THEN a.backend_xmin IS NOT NULL
                       WHEN s.wait_event IN ('BufferPin', 'BufferCleanup') OR s.wait_event LIKE 'RecoveryConflict%' THEN a.xact_start IS NOT NULL
                       ELSE false END""";

    private static final String RESUME =
            "SELECT pg_catalog.pg_wal_replay_resume() WHERE CASE WHEN pg_catalog.pg_is_in_recovery() THEN pg_catalog.pg_is_wal_replay_paused() END";

    private static final String HAS_APPLIED_ALL =
            "SELECT WHERE pg_catalog.pg_last_wal_replay_lsn() >= pg_catalog.pg_last_wal_receive_lsn()";

    /**
     * Resumes a paused replay, and terminates the sessions that block it in the next moments.
     *
     * @param reason what waits for the replay, for the log
     */
    public void clear(String reason) {
        resume(reason);
        waiting.until(waiting.deadline(FOLLOW_UP), BETWEEN_ROUNDS, () -> {
            terminate(reason);
            return isTrue(connection -> hasRow(connection, HAS_APPLIED_ALL));
        });
    }

    public void resume(String reason) {
        if (isTrue(connection -> hasRow(connection, RESUME))) {
            LOG.warn("resumed the paused WAL replay: {}", reason);
        }
    }

    /** Terminates the sessions that block the replay now, if any does. */
    public void terminate(String reason) {
        sql.ask(QUERY_TIMEOUT, connection -> {
            try (var statement = connection.createStatement();
                    var rows = statement.executeQuery(TERMINATE)) {
                while (rows.next()) {
                    LOG.warn(
                            "terminated backend {} (user {}, database {}) in a recovery conflict ({}): {}",
                            rows.getInt(1),
                            rows.getString(2),
                            rows.getString(3),
                            rows.getString(4),
                            reason);
                }
                return true;
            }
        });
    }

    private boolean isTrue(Sql.Query<Boolean> question) {
        return sql.ask(QUERY_TIMEOUT, question).toOptional().orElse(false);
    }

    private static boolean hasRow(Connection connection, String query) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(query)) {
            return rows.next();
        }
    }
}
