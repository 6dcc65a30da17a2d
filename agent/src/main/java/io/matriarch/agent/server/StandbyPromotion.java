package io.matriarch.agent.server;

import io.matriarch.agent.installation.Installation;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postmaster.Postmaster;
import io.matriarch.agent.slot.PromotionSlot;
import io.matriarch.agent.sql.ReplayBlockers;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.Durations;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.ServerProcesses;
import io.matriarch.agent.system.Signal;
import io.matriarch.agent.system.Waiting;
import io.matriarch.etcd.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Promotes a running standby, by the promote file and SIGUSR1.
 *
 * <p>A standby whose primary is gone sleeps for {@code wal_retrieve_retry_interval} between connection attempts. It
 * notes a promotion request, but sleeps to the end of that interval while clients wait. A second signal wakes it.
 */
final class StandbyPromotion {

    private static final Logger LOG = LoggerFactory.getLogger(StandbyPromotion.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    /** Most promotions are over by then. */
    private static final Duration BLOCKER_CHECK_INTERVAL = Duration.ofMillis(150);

    /**
     * A promotion waits for the {@link PromotionSlot} for at most its timeout divided by this. It usually takes
     * milliseconds.
     */
    private static final int RESERVING_SHARE = 10;

    private final Path promoteFile;
    private final ServerFiles files;
    private final Installation installation;
    private final Postmaster postmaster;
    private final ServerProcesses processes;
    private final Sql sql;
    private final Waiting waiting;
    private boolean taken;
    private Deadline nextCheck;

    StandbyPromotion(
            Path data,
            ServerFiles files,
            Installation installation,
            Postmaster postmaster,
            ServerProcesses processes,
            Sql sql,
            Waiting waiting) {
        this.promoteFile = data.resolve("promote");
        this.files = files;
        this.installation = installation;
        this.postmaster = postmaster;
        this.processes = processes;
        this.sql = sql;
        this.waiting = waiting;
        this.nextCheck = waiting.deadline(BLOCKER_CHECK_INTERVAL);
    }

    /** Done once the server accepts writes, also if it already did. */
    Outcome promote(Duration timeout) {
        var deadline = waiting.deadline(timeout);
        if (installation.isStandby()) {
            var reserved = sql.ask(timeout.dividedBy(RESERVING_SHARE), PromotionSlot::reserve);
            if (reserved.toOptional().isEmpty()) {
                LOG.warn(
                        "cannot create the replication slot that retains pre-promotion WAL for disconnected replicas: {}",
                        reserved.problem());
            }
            try {
                files.touch(promoteFile);
            } catch (IOException e) {
                return new Outcome.Failed("cannot write the promote file: " + e.getMessage());
            }
            postmaster.signal(Signal.USR1);
        }
        var writable = waiting.until(
                deadline, POLL_INTERVAL, () -> postmaster.running().isEmpty() || isPromoted(deadline));
        if (postmaster.running().isEmpty()) {
            return new Outcome.Failed("PostgreSQL exited during promotion");
        }
        return writable
                ? new Outcome.Done()
                : new Outcome.TimedOut("promotion took more than " + Durations.text(timeout));
    }

    /** The end of recovery removes standby.signal just before it allows writes, so no query is needed until then. */
    private boolean isPromoted(Deadline deadline) {
        if (installation.isStandby()) {
            wakeOnce();
            if (nextCheck.hasPassed()) {
                new ReplayBlockers(sql, waiting).terminate("the promotion waits for WAL replay");
                nextCheck = waiting.deadline(BLOCKER_CHECK_INTERVAL);
            }
            return false;
        }
        return sql.ask(deadline.leftOrAtLeast(POLL_INTERVAL), Sql::acceptsWrites)
                .toOptional()
                .orElse(false);
    }

    /**
     * PostgreSQL deletes the promote file when it notes the request. An earlier signal would be merged with the first.
     */
    private void wakeOnce() {
        if (!taken && !Files.exists(promoteFile)) {
            taken = true;
            postmaster.running().flatMap(processes::startupProcess).ifPresent(Signal.HUP::send);
        }
    }
}
