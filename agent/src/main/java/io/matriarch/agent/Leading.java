package io.matriarch.agent;

import io.matriarch.agent.postgres.ServerErrors;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.internal.parameter.StandbyLimits;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.agent.PostgresReport.ServerRole;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.internal.sync.SyncPolicy;
import java.time.Duration;
import java.util.Optional;

/** Makes the server the primary of an epoch: first the WAL, then the leader key, then writes (A3). */
final class Leading {

    /** How long a crashed primary waits for the orchestrator to choose a failover before it restarts in place. */
    private static final Duration WORD_PATIENCE = Duration.ofSeconds(2);

    private static final Duration CHECKPOINT_AGAIN = Duration.ofSeconds(1);

    private Leading() {}

    static void pursue(Turn turn, Lead goal) {
        // A backup from before a major upgrade has another system identifier.
        if (goal.restored().isEmpty()
                && goal.system().filter(turn.server::isForeignTo).isPresent()) {
            turn.blockedBy("the data directory has a different system identifier than the cluster: "
                    + turn.server.data().orElseThrow().system());
        } else if (SiteLink.objection(turn).isPresent()) {
            AgentDecider.describe(turn);
            SiteLink.objection(turn).ifPresent(turn::blockedBy);
        } else if (isOfAnotherTime(turn, goal)) {
            takeRestored(turn, goal.restored().orElseThrow());
        } else if (WalIntegrity.olderCopy(turn).isPresent()) {
            AgentDecider.describe(turn);
            turn.blockedBy("not started as primary");
        } else if (WalIntegrity.isReplaced(turn)) {
            AgentDecider.describe(turn);
            turn.blockedBy(
                    "not started as primary: another member is on timeline %s, which has replaced this one; waiting for an orchestrator"
                            .formatted(turn.server.storage().wal().successor().orElseThrow()));
        } else if (!turn.server.isUp()) {
            fromDown(turn, goal);
        } else if (turn.server.seen().isWritable()) {
            asPrimary(turn, goal);
        } else if (isRunningStandby(turn)) {
            asStandby(turn, goal);
        } else {
            // It is starting as primary; the key may be needed for another epoch meanwhile.
            LeaseKeeping.isHeldFor(turn, goal);
        }
    }

    /** A running primary's leader key, its synchronous set and the {@link RpoGuard} do not wait for work on its catalog or configuration. */
    static void pursueWhileConfiguring(Turn turn) {
        if (!turn.duty.isOnlyConfiguring()
                || !turn.server.isUp()
                || !turn.server.seen().isWritable()
                || !(turn.pledge.assignment().orElse(null) instanceof Lead goal)
                || goal.upstream().isPresent()) {
            return;
        }
        turn.clearObstacle();
        if (turn.server.directory().isEmpty()) {
            // A checkpoint has ended, and the data directory is inspected again only after this work.
            if (turn.hasAuthorityFor(goal.epoch())) {
                Acknowledgements.pursue(turn, goal);
            }
        } else if (!isOfAnotherTime(turn, goal)) {
            pursue(turn, goal);
        }
    }

    /** Whether the assignment promotes restored data, and the data directory is still another one. */
    private static boolean isOfAnotherTime(Turn turn, Lead goal) {
        return goal.restored().isPresent()
                && !turn.server
                        .data()
                        .flatMap(DataDirectory.Present::restoredBy)
                        .equals(goal.restored());
    }

    private static void takeRestored(Turn turn, OperationId restore) {
        if (turn.server.isUp()) {
            turn.serve(turn.stop());
        } else if (turn.server.directory().isEmpty()) {
            turn.serve(new ServerWork.Inspect());
        } else if (turn.mayTry()) {
            turn.serve(new ServerWork.TakeRestored(restore));
        }
    }

    private static boolean isRunningStandby(Turn turn) {
        var seen = turn.server.seen();
        return !turn.server.mayWrite()
                || (seen.state() == ServerState.RUNNING
                        && seen.role()
                                .filter(role -> role == ServerRole.STANDBY)
                                .isPresent());
    }

    private static void asPrimary(Turn turn, Lead goal) {
        showTimelineInControl(turn);
        // It may have been promoted by hand before it had the required WAL.
        if (!turn.hasAuthorityFor(goal.epoch())
                && lacksWal(goal, turn.server.seen().position())) {
            turn.blockedBy("cannot become primary: missing WAL up to "
                    + goal.notBefore().orElseThrow());
            return;
        }
        if (!LeaseKeeping.isHeldFor(turn, goal)) {
            return;
        }
        PersistentState.keepsNothing(turn);
        Acknowledgements.pursue(turn, goal);
        if (!turn.server.converged() && turn.duty.isIdle() && turn.mayTry()) {
            turn.serve(new ServerWork.Converge());
        }
        if (Singing.awaitsFirstWrite(turn).isEmpty()) {
            Publishing.pursue(turn);
        }
    }

    /**
     * After a promotion pg_control names the old timeline until the next checkpoint, which takes PostgreSQL minutes. A
     * pg_rewind that reads it meanwhile finds nothing to do. Writes do not wait for this checkpoint.
     */
    private static void showTimelineInControl(Turn turn) {
        var written = turn.server.seen().timeline();
        var shown = turn.server.data().map(DataDirectory.Present::checkpointTimeline);
        var behind = written.isPresent()
                && shown.filter(timeline -> timeline.compareTo(written.get()) < 0)
                        .isPresent();
        // The checkpointer releases the commits that wait for a lost standby, and reloads nothing during an immediate
        // checkpoint.
        var mayGoOnAlone = behind
                && Singing.awaitsFirstWrite(turn).isPresent()
                && !SyncPolicy.of(turn.config.settings()).strict();
        if (behind
                && !mayGoOnAlone
                && turn.duty.isIdle()
                && turn.duty.side().isEmpty()
                && RepairProgress.beginCheck(turn, CHECKPOINT_AGAIN)) {
            turn.serve(new ServerWork.Checkpoint());
        }
    }

    private static void asStandby(Turn turn, Lead goal) {
        var position = turn.server.seen().position().or(turn.server.seen()::replayed);
        if (lacksWal(goal, position)) {
            turn.blockedBy("waiting for WAL up to %s before promotion; received: %s"
                    .formatted(
                            goal.notBefore().orElseThrow(),
                            position.map(Lsn::toString).orElse("none")));
        } else if (ServerErrors.needRestart(turn.server.seen())) {
            turn.serve(turn.stop());
        } else if (ReplayGate.isPassed(turn, goal)
                && LeaseKeeping.isHeldFor(turn, goal)
                && Acknowledgements.areReady(turn, goal)
                && turn.mayTry()
                && turn.isGuarded()) {
            turn.serve(new ServerWork.Promote(turn.timings().promotion(), goal.timeline()));
        }
    }

    /** Whether the server lacks WAL that it needs for its promotion. */
    static boolean lacksWal(Lead goal, Optional<Lsn> position) {
        return goal.notBefore()
                .filter(needed -> position.filter(has -> has.isAtLeast(needed)).isEmpty())
                .isPresent();
    }

    private static void fromDown(Turn turn, Lead goal) {
        if (!AgentDecider.describe(turn)) {
            return;
        }
        switch (turn.server.directory().orElseThrow()) {
            case DataDirectory.Absent() -> initialize(turn, goal, "there is no data directory");
            case DataDirectory.Unusable(var why) -> initialize(turn, goal, "the data directory is incomplete: " + why);
            case DataDirectory.Present whole -> start(turn, goal, whole);
        }
    }

    private static void initialize(Turn turn, Lead goal, String lack) {
        if (!goal.mayInitialize()) {
            turn.blockedBy(lack);
        } else if (LeaseKeeping.isHeldFor(turn, goal) && turn.mayTry()) {
            turn.serve(new ServerWork.Initialize());
        }
    }

    private static void start(Turn turn, Lead goal, DataDirectory.Present whole) {
        if (awaitsWord(turn) || !turn.mayTry()) {
            return;
        }
        var end = turn.server.endOfWal();
        if (WalIntegrity.isLossAccepted(turn, goal) || succeedsItsSuccessor(goal, whole)) {
            // A promotion begins a new timeline, to which the standbys can be rewound.
            turn.serve(new ServerWork.StartAlone());
        } else if ((whole.standby() || end.isPresent()) && lacksWal(goal, end)) {
            turn.blockedBy("cannot become primary: missing WAL up to "
                    + goal.notBefore().orElseThrow());
        } else if ((whole.standby() || WalIntegrity.mayStartPrimary(turn, goal, false))
                && LeaseKeeping.isHeldFor(turn, goal)) {
            if (whole.standby()) {
                turn.serve(new ServerWork.StartAlone());
            } else if (Acknowledgements.areReady(turn, goal)
                    && turn.isGuarded()
                    && LeaseKeeping.isAffirmed(turn, goal)
                    && WalIntegrity.mayStartPrimary(turn, goal, true)) {
                turn.serve(new ServerWork.StartPrimary());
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
    private static boolean awaitsWord(Turn turn) {
        var waits = turn.server.crashed()
                && !turn.server.bidden()
                && !Errands.isRestarting(turn)
                && !turn.channels.isEmpty()
                && !turn.isDue(turn.server.sinceNanos() + WORD_PATIENCE.toNanos());
        if (waits) {
            turn.blockedBy(
                    "PostgreSQL exited unexpectedly; waiting for the orchestrator to choose restart or failover");
        }
        return waits;
    }
}
