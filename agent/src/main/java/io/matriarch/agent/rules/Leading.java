package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.ServerErrors;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.time.Duration;
import java.util.Optional;

/** Makes the server the primary of an epoch: first the WAL, then the leader key, then writes (A3). */
final class Leading {

    /** How long a crashed primary waits for the orchestrator to choose a failover before it restarts in place. */
    private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration CHECKPOINT_AGAIN = Duration.ofSeconds(1);

    private Leading() {}

    static void pursue(StepContext step, Lead goal) {
        // A backup from before a major upgrade has another system identifier.
        if (goal.restored().isEmpty()
                && goal.system().filter(step.server::isForeignTo).isPresent()) {
            step.blockedBy("the data directory has a different system identifier than the cluster: "
                    + step.server.data().orElseThrow().system());
        } else if (SiteLink.objection(step).isPresent()) {
            AgentDecider.inspectStopped(step);
            SiteLink.objection(step).ifPresent(step::blockedBy);
        } else if (awaitsRestoredData(step, goal)) {
            takeRestored(step, goal.restored().orElseThrow());
        } else if (WalIntegrity.olderCopy(step).isPresent()) {
            AgentDecider.inspectStopped(step);
            step.blockedBy("not started as primary");
        } else if (WalIntegrity.isReplaced(step)) {
            AgentDecider.inspectStopped(step);
            step.blockedBy(
                    "not started as primary: another member is on timeline %s, which has replaced this one; waiting for an orchestrator"
                            .formatted(step.server.storage().wal().successor().orElseThrow()));
        } else if (!step.server.isUp()) {
            fromStopped(step, goal);
        } else if (step.server.lastPoll().isWritable()) {
            asPrimary(step, goal);
        } else if (isRunningStandby(step)) {
            asStandby(step, goal);
        } else {
            // It is starting as primary; the key may be needed for another epoch meanwhile.
            LeaseRules.isHeldFor(step, goal);
        }
    }

    /** A running primary's leader key, its synchronous set and the {@link RpoGuard} do not wait for work on its catalog or configuration. */
    static void pursueWhileConfiguring(StepContext step) {
        if (!step.work.isOnlyConfiguring()
                || !step.server.isUp()
                || !step.server.lastPoll().isWritable()
                || !(step.persisted.assignment().orElse(null) instanceof Lead goal)
                || goal.upstream().isPresent()) {
            return;
        }
        step.clearObstacle();
        if (step.server.directory().isEmpty()) {
            // A checkpoint has ended, and the data directory is inspected again only after this work.
            if (step.mayWriteIn(goal.epoch())) {
                SyncStandbyRules.pursue(step, goal);
            }
        } else if (!awaitsRestoredData(step, goal)) {
            pursue(step, goal);
        }
    }

    /** Whether the assignment promotes restored data, and the data directory is still another one. */
    private static boolean awaitsRestoredData(StepContext step, Lead goal) {
        return goal.restored().isPresent()
                && !step.server
                        .data()
                        .flatMap(DataDirectory.Present::restoredBy)
                        .equals(goal.restored());
    }

    private static void takeRestored(StepContext step, OperationId restore) {
        if (step.server.isUp()) {
            step.begin(step.stop());
        } else if (step.server.directory().isEmpty()) {
            step.begin(new ServerWork.Inspect());
        } else if (step.mayTry()) {
            step.begin(new ServerWork.TakeRestored(restore));
        }
    }

    private static boolean isRunningStandby(StepContext step) {
        var seen = step.server.lastPoll();
        return !step.server.mayWrite()
                || (seen.state() == ServerState.RUNNING
                        && seen.role()
                                .filter(role -> role == ServerRole.STANDBY)
                                .isPresent());
    }

    private static void asPrimary(StepContext step, Lead goal) {
        checkpointNewTimeline(step);
        // It may have been promoted by hand before it had the required WAL.
        if (!step.mayWriteIn(goal.epoch())
                && lacksWal(goal, step.server.lastPoll().position())) {
            step.blockedBy("cannot become primary: missing WAL up to "
                    + goal.notBefore().orElseThrow());
            return;
        }
        if (!LeaseRules.isHeldFor(step, goal)) {
            return;
        }
        PersistedStateUpdater.clearKeptWal(step);
        SyncStandbyRules.pursue(step, goal);
        if (!step.server.converged() && step.work.isIdle() && step.mayTry()) {
            step.begin(new ServerWork.Converge());
        }
        if (Heartbeat.awaitsFirstWrite(step).isEmpty()) {
            DiscardPublication.pursue(step);
        }
    }

    /**
     * After a promotion pg_control names the old timeline until the next checkpoint, which takes PostgreSQL minutes. A
     * pg_rewind that reads it meanwhile finds nothing to do. Writes do not wait for this checkpoint.
     */
    private static void checkpointNewTimeline(StepContext step) {
        var written = step.server.lastPoll().timeline();
        var shown = step.server.data().map(DataDirectory.Present::checkpointTimeline);
        var behind = written.isPresent()
                && shown.filter(timeline -> timeline.compareTo(written.get()) < 0)
                        .isPresent();
        // The checkpointer releases the commits that wait for a lost standby, and reloads nothing during an immediate
        // checkpoint.
        var mayGoOnAlone = behind
                && Heartbeat.awaitsFirstWrite(step).isPresent()
                && !SyncPolicy.of(step.config.settings()).strict();
        if (behind
                && !mayGoOnAlone
                && step.work.isIdle()
                && step.work.background().isEmpty()
                && RejoinProgress.beginCheck(step, CHECKPOINT_AGAIN)) {
            step.begin(new ServerWork.Checkpoint());
        }
    }

    private static void asStandby(StepContext step, Lead goal) {
        var position = step.server.lastPoll().position().or(step.server.lastPoll()::replayed);
        if (lacksWal(goal, position)) {
            step.blockedBy("waiting for WAL up to %s before promotion; received: %s"
                    .formatted(
                            goal.notBefore().orElseThrow(),
                            position.map(Lsn::toString).orElse("none")));
        } else if (ServerErrors.needRestart(step.server.lastPoll())) {
            step.begin(step.stop());
        } else if (ReplayGate.isPassed(step, goal)
                && LeaseRules.isHeldFor(step, goal)
                && SyncStandbyRules.mayAcceptWrites(step, goal)
                && step.mayTry()
                && step.isGuarded()) {
            step.begin(new ServerWork.Promote(step.timings().promotion(), goal.timeline()));
        }
    }

    /** Whether the server lacks WAL that it needs for its promotion. */
    static boolean lacksWal(Lead goal, Optional<Lsn> position) {
        return goal.notBefore()
                .filter(needed -> position.filter(has -> has.isAtLeast(needed)).isEmpty())
                .isPresent();
    }

    private static void fromStopped(StepContext step, Lead goal) {
        if (!AgentDecider.inspectStopped(step)) {
            return;
        }
        switch (step.server.directory().orElseThrow()) {
            case DataDirectory.Absent() -> initialize(step, goal, "there is no data directory");
            case DataDirectory.Unusable(var why) -> initialize(step, goal, "the data directory is incomplete: " + why);
            case DataDirectory.Present whole -> start(step, goal, whole);
        }
    }

    private static void initialize(StepContext step, Lead goal, String lack) {
        if (!goal.mayInitialize()) {
            step.blockedBy(lack);
        } else if (LeaseRules.isHeldFor(step, goal) && step.mayTry()) {
            step.begin(new ServerWork.Initialize());
        }
    }

    private static void start(StepContext step, Lead goal, DataDirectory.Present whole) {
        if (awaitsDecision(step) || !step.mayTry()) {
            return;
        }
        var end = step.server.endOfWal();
        if (WalIntegrity.isLossAccepted(step, goal) || succeedsItsSuccessor(goal, whole)) {
            // A promotion begins a new timeline, to which the standbys can be rewound.
            step.begin(new ServerWork.StartAlone());
        } else if ((whole.standby() || end.isPresent()) && lacksWal(goal, end)) {
            step.blockedBy("cannot become primary: missing WAL up to "
                    + goal.notBefore().orElseThrow());
        } else if ((whole.standby() || WalIntegrity.mayStartPrimary(step, goal, false))
                && LeaseRules.isHeldFor(step, goal)) {
            if (whole.standby()) {
                step.begin(new ServerWork.StartAlone());
            } else if (SyncStandbyRules.mayAcceptWrites(step, goal)
                    && step.isGuarded()
                    && LeaseRules.isAffirmed(step, goal)
                    && WalIntegrity.mayStartPrimary(step, goal, true)) {
                step.begin(new ServerWork.StartPrimary());
            }
        }
    }

    /** A replaced primary is chosen when its successor is lost. That one may have been promoted, so this timeline must not go on. */
    private static boolean succeedsItsSuccessor(Lead goal, DataDirectory.Present whole) {
        return !whole.standby()
                && goal.history().isEmpty()
                && goal.restored().isEmpty()
                && goal.quorum().flatMap(Assignment.Quorum::revokedAt).isPresent()
                && goal.timeline()
                        .filter(reserved -> whole.timeline().compareTo(reserved) < 0)
                        .isPresent();
    }

    /**
     * After a crash the orchestrator may know a standby that has all WAL and is faster than crash recovery. The leader
     * key is kept meanwhile. Without a connected orchestrator there is no wait.
     */
    private static boolean awaitsDecision(StepContext step) {
        var waits = step.server.crashed()
                && !step.server.reassigned()
                && !TaskQueue.isRestarting(step)
                && !step.channels.isEmpty()
                && !step.isDue(step.server.sinceNanos() + DECISION_TIMEOUT.toNanos());
        if (waits) {
            step.blockedBy(
                    "PostgreSQL exited unexpectedly; waiting for the orchestrator to choose restart or failover");
        }
        return waits;
    }
}
