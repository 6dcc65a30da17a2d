package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.internal.server.Durations;
import io.matriarch.agent.postgres.internal.server.Postmaster;
import io.matriarch.agent.postgres.internal.server.ReplayBlockers;
import io.matriarch.agent.postgres.internal.server.ServerFiles;
import io.matriarch.agent.postgres.internal.server.ServerProcesses;
import io.matriarch.agent.postgres.internal.server.Signal;
import io.matriarch.agent.postgres.internal.server.Sql;
import io.matriarch.agent.postgres.internal.slot.PromotionSlot;
import io.matriarch.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Promotes a running standby, by the promote file and SIGUSR1.
 *
 * <p>A standby whose leader is gone sleeps between two attempts to reach it ({@code wal_retrieve_retry_interval}). Told to promote, it notes
 * that, and sleeps on to the end of that interval before it does anything about it; clients wait meanwhile. A second signal wakes it.
 */
final class Promoting {

    private static final Logger LOG = LoggerFactory.getLogger(Promoting.class);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(2);

    /** Most promotions are over by then. */
    private static final Duration BETWEEN_CHECKS = Duration.ofMillis(150);

    /** The part of its time that a promotion gives to the {@link PromotionSlot}, which usually takes milliseconds, before it goes on without. */
    private static final int RESERVING_SHARE = 10;

    private final Path order;
    private final ServerFiles files;
    private final Installation installation;
    private final Postmaster postmaster;
    private final ServerProcesses processes;
    private final Sql sql;
    private final Waiting waiting;
    private boolean taken;
    private Deadline nextCheck;

    Promoting(
            Path data,
            ServerFiles files,
            Installation installation,
            Postmaster postmaster,
            ServerProcesses processes,
            Sql sql,
            Waiting waiting) {
        this.order = data.resolve("promote");
        this.files = files;
        this.installation = installation;
        this.postmaster = postmaster;
        this.processes = processes;
        this.sql = sql;
        this.waiting = waiting;
        this.nextCheck = waiting.deadline(BETWEEN_CHECKS);
    }

    /** Done when writes are accepted; also when they were before. */
    Outcome within(Duration patience) {
        var deadline = waiting.deadline(patience);
        if (installation.isStandby()) {
            var reserved = sql.ask(patience.dividedBy(RESERVING_SHARE), PromotionSlot::reserve);
            if (reserved.toOptional().isEmpty()) {
                LOG.warn(
                        "cannot create the replication slot that retains pre-promotion WAL for disconnected replicas: {}",
                        reserved.problem());
            }
            try {
                files.touch(order);
            } catch (IOException e) {
                return new Outcome.Failed("cannot write the promote file: " + e.getMessage());
            }
            postmaster.signal(Signal.USR1);
        }
        var writable = waiting.until(
                deadline, BETWEEN_LOOKS, () -> postmaster.running().isEmpty() || isPromoted(deadline));
        if (postmaster.running().isEmpty()) {
            return new Outcome.Failed("PostgreSQL exited during promotion");
        }
        return writable
                ? new Outcome.Done()
                : new Outcome.TimedOut("promotion took more than " + Durations.text(patience));
    }

    /** The end of recovery takes standby.signal away, and lets writes in a moment later: nobody need be asked before. */
    private boolean isPromoted(Deadline deadline) {
        if (installation.isStandby()) {
            wakeOnce();
            if (nextCheck.hasPassed()) {
                new ReplayBlockers(sql, waiting).terminate("the promotion waits for WAL replay");
                nextCheck = waiting.deadline(BETWEEN_CHECKS);
            }
            return false;
        }
        return sql.ask(deadline.leftOrAtLeast(BETWEEN_LOOKS), Sql::acceptsWrites)
                .toOptional()
                .orElse(false);
    }

    /** The file is gone as soon as the order is noted, and a signal before that would be one with the first. */
    private void wakeOnce() {
        if (!taken && !Files.exists(order)) {
            taken = true;
            postmaster.running().flatMap(processes::recovery).ifPresent(Signal.HUP::send);
        }
    }
}
