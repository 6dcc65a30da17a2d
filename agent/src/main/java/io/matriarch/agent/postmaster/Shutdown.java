package io.matriarch.agent.postmaster;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.system.Durations;
import io.matriarch.agent.system.Processes;
import io.matriarch.agent.system.ServerProcesses;
import io.matriarch.agent.system.Signal;
import io.matriarch.agent.system.Waiting;
import io.matriarch.etcd.runtime.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a server: by a fast shutdown, then an immediate one, then SIGKILL.
 *
 * <p>A fast shutdown writes its checkpoint and then waits without a limit until every standby has received all WAL. So
 * once the checkpoint is on disk and one standby has everything, the others get {@link #LAGGING_STANDBY_GRACE}. Their WAL
 * senders then get SIGTERM: the shutdown stays clean, and they fetch the rest from the next primary.
 *
 * <p>When the checkpoint is on disk and no process writes, sends or archives any more, the postmaster only has to free
 * its memory. That takes half a second on a busy machine, during which there is no primary, so it is killed if a
 * successor waits. Otherwise it gets a moment to exit, which saves pg_stat_statements.
 *
 * <p>A fast shutdown also waits until all WAL is archived or archiving has failed three times, which takes minutes if
 * the repository is unreachable. The archiver gets {@link #ARCHIVE_GRACE} once nothing else is left. The next primary
 * archives the rest; in a major upgrade {@code UpgradeWalArchiving} does.
 */
public final class Shutdown {

    private static final Logger LOG = LoggerFactory.getLogger(Shutdown.class);
    private static final Duration LAGGING_STANDBY_GRACE = Duration.ofSeconds(1);
    private static final Duration ARCHIVE_GRACE = Duration.ofSeconds(2);
    private static final Duration RESTARTPOINT_GRACE = Duration.ofMinutes(5);
    private static final Duration LAST_MOMENT = Duration.ofMillis(500);
    private static final Duration BETWEEN_CHECKS = Duration.ofMillis(100);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
    private static final Duration IMMEDIATE_TIMEOUT = Duration.ofSeconds(2);

    /** The checkpointer ends once it has written the checkpoint and the statistics. */
    private static final List<String> LAST_TO_WORK = List.of(": checkpointer", ": walsender ", ": archiver");

    private final Postmaster postmaster;
    private final ServerProcesses processes;
    private final BooleanSupplier cleanOnDisk;
    private final Waiting waiting;

    /** @param cleanOnDisk whether pg_control says that the shutdown's checkpoint has been written */
    public Shutdown(Postmaster postmaster, ServerProcesses processes, BooleanSupplier cleanOnDisk, Waiting waiting) {
        this.postmaster = postmaster;
        this.processes = processes;
        this.cleanOnDisk = cleanOnDisk;
        this.waiting = waiting;
    }

    /**
     * @param hasSuccessorToArchive false before a major upgrade: a copy that is cut short could not be repeated in time
     * @param awaitsLinking while it holds, a standby gets {@link #RESTARTPOINT_GRACE} beyond {@code timeout} to flush its buffers
     */
    public Outcome within(
            Duration timeout, boolean successorWaits, boolean hasSuccessorToArchive, BooleanSupplier awaitsLinking) {
        if (postmaster.running().isEmpty()) {
            return postmaster.kill();
        }
        var deadline = waiting.deadline(timeout);
        var sendersBefore = senders().size();
        // The postmaster may have been left stopped (SIGSTOP).
        postmaster.signal(Signal.CONT);
        postmaster.signal(Signal.INT);
        var someFinishedAt = waiting.deadline(Duration.ofDays(1));
        var anyFinished = false;
        var onlyArchives = Optional.<Deadline>empty();
        while (!deadline.hasPassed()) {
            var nextCheck = waiting.deadline(min(BETWEEN_CHECKS, deadline.leftOrAtLeast(Duration.ZERO)));
            if (waiting.until(
                    nextCheck, POLL_INTERVAL, () -> postmaster.running().isEmpty() || isOver())) {
                if (!successorWaits) {
                    postmaster.awaitExit(waiting.deadline(IMMEDIATE_TIMEOUT));
                }
                return postmaster.kill();
            }
            var left = senders();
            if (!anyFinished && left.size() < sendersBefore) {
                anyFinished = true;
                someFinishedAt = waiting.deadline(LAGGING_STANDBY_GRACE);
            }
            if (!left.isEmpty()
                    && (someFinishedAt.hasPassed() || isLastMoment(deadline))
                    && cleanOnDisk.getAsBoolean()) {
                LOG.warn("shutting down without waiting for standbys that do not receive WAL: {}", left);
                left.forEach(sender -> Signal.TERM.send(sender.pid()));
            }
            if (hasSuccessorToArchive && onlyArchives.isEmpty() && isOnlyArchiving()) {
                onlyArchives = Optional.of(waiting.deadline(ARCHIVE_GRACE));
            }
            if (onlyArchives.filter(Deadline::hasPassed).isPresent()) {
                LOG.info("shutting down without waiting for the archiver; the remaining WAL is archived later");
                return immediately();
            }
        }
        if (awaitsLinking.getAsBoolean()) {
            LOG.info(
                    "the major upgrade needs a clean shutdown: waiting up to {} more",
                    Durations.text(RESTARTPOINT_GRACE));
            waiting.until(
                    waiting.deadline(RESTARTPOINT_GRACE),
                    BETWEEN_CHECKS,
                    () -> !awaitsLinking.getAsBoolean()
                            || postmaster.running().isEmpty()
                            || cleanOnDisk.getAsBoolean());
            if (cleanOnDisk.getAsBoolean()) {
                return immediately();
            }
        }
        LOG.warn("the fast shutdown took more than {}: shutting down immediately", Durations.text(timeout));
        return immediately();
    }

    private Outcome immediately() {
        postmaster.signal(Signal.QUIT);
        postmaster.awaitExit(waiting.deadline(IMMEDIATE_TIMEOUT));
        return postmaster.kill();
    }

    /** The kernel's list of children may omit one while another exits, so all processes are scanned to confirm. */
    private boolean isOver() {
        return cleanOnDisk.getAsBoolean() && areIdle(children()) && areIdle(processes.all());
    }

    private static boolean areIdle(List<Processes.Stat> some) {
        return some.stream()
                .map(process -> ServerProcesses.title(process.pid()))
                .noneMatch(title -> LAST_TO_WORK.stream().anyMatch(title::contains));
    }

    private List<Processes.Stat> children() {
        return postmaster.running().map(processes::childrenOf).orElse(List.of());
    }

    private List<Processes.Stat> senders() {
        return titled(": walsender ");
    }

    /** From PostgreSQL 18 on the checkpointer outlives the archiver, so pg_control has to say that its work is done. */
    private boolean isOnlyArchiving() {
        return !titled(": archiver").isEmpty() && senders().isEmpty() && cleanOnDisk.getAsBoolean();
    }

    private List<Processes.Stat> titled(String part) {
        return children().stream()
                .filter(process -> ServerProcesses.title(process.pid()).contains(part))
                .toList();
    }

    private static boolean isLastMoment(Deadline deadline) {
        return deadline.left().compareTo(LAST_MOMENT) < 0;
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
