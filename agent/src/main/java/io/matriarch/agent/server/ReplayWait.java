package io.matriarch.agent.server;

import io.matriarch.agent.installation.Installation;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.agent.postmaster.Postmaster;
import io.matriarch.agent.sql.ReplayBlockers;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.ServerProcesses;
import io.matriarch.agent.system.Signal;
import io.matriarch.agent.system.Waiting;
import io.matriarch.protocol.id.Lsn;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Drives the replay of a standby that is about to be promoted: ends a pause, a delay and recovery conflicts, and waits for a position. */
record ReplayWait(
        Sql sql, Installation installation, Postmaster postmaster, ServerProcesses processes, Waiting waiting) {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayWait.class);
    private static final String REASON = "the promotion waits for WAL replay";

    /** The agent takes new orders between two waits. */
    private static final Duration WAIT_LIMIT = Duration.ofMillis(250);

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(3);

    private static final String QUERY = """
            SELECT pg_catalog.pg_last_wal_replay_lsn()::text, pg_catalog.pg_is_wal_replay_paused(), coalesce(wait_event, ''),
                   wait_event_type = 'Lock' OR wait_event IN ('BufferPin', 'BufferCleanup') OR wait_event LIKE 'RecoveryConflict%'
              FROM pg_catalog.pg_stat_activity WHERE backend_type = 'startup'""";

    private record Status(Lsn replayed, boolean paused, String waitEvent, boolean conflict) {
        boolean waitsForWal() {
            return List.of("RecoveryWalStream", "RecoveryRetrieveRetryInterval", "RestoreCommand")
                    .contains(waitEvent);
        }
    }

    WalStorage.Replay until(Lsn target, ServerSettings settings) {
        var last = new AtomicReference<>(Optional.<Status>empty());
        waiting.until(waiting.deadline(WAIT_LIMIT), POLL_INTERVAL, () -> {
            var status = sql.ask(QUERY_TIMEOUT, ReplayWait::status).toOptional().flatMap(found -> found);
            var unchanged = last.getAndSet(status).equals(status);
            if (status.isEmpty()
                    || status.get().replayed().isAtLeast(target)
                    || (unchanged && status.get().waitsForWal())) {
                return true;
            }
            if (!unchanged) {
                unblock(status.get(), settings);
            }
            return false;
        });
        var status = Objects.requireNonNull(last.get());
        return new WalStorage.Replay(
                status.map(Status::replayed), status.filter(Status::waitsForWal).isPresent());
    }

    private void unblock(Status status, ServerSettings settings) {
        if (status.paused()) {
            new ReplayBlockers(sql, waiting).resume(REASON);
        } else if (status.conflict()) {
            new ReplayBlockers(sql, waiting).terminate(REASON);
        } else if (status.waitEvent().equals("RecoveryApplyDelay")) {
            try {
                installation.endDelay(settings);
                postmaster.signal(Signal.HUP);
            } catch (IOException e) {
                LOG.warn("cannot reset recovery_min_apply_delay: {}", e.toString());
            }
        } else if (status.waitsForWal()) {
            // It would sleep for wal_retrieve_retry_interval before it reads pg_wal again.
            postmaster.running().flatMap(processes::startupProcess).ifPresent(Signal.HUP::send);
        }
    }

    private static Optional<Status> status(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery(QUERY)) {
            return row.next()
                    ? Optional.of(new Status(
                            Lsn.parse(row.getString(1)), row.getBoolean(2), row.getString(3), row.getBoolean(4)))
                    : Optional.empty();
        }
    }
}
