package io.matriarch.agent;

import io.matriarch.lease.LeaderLease.Acquisition;
import io.matriarch.lease.LeaderLease.Claim;
import io.matriarch.lease.LeaderLease.LeaseHandle;
import io.matriarch.lease.LeaderLease.Recording;
import io.matriarch.lease.LeaderLease.Release;
import io.matriarch.lease.LeaderLease.Renewal;
import io.matriarch.lease.StoredStandbys;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.agent.Assignment.Quorum;
import io.matriarch.protocol.agent.PostgresReport.ServerRole;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.cluster.StandbyRecord;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.internal.discard.LastLeader;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** Acquires, renews and releases the leader key, and fences a server that may no longer accept writes (A1). */
final class LeaseKeeping {

    private static final Duration HELD_RETRY = Duration.ofMillis(20);
    private static final Duration UNKNOWN_RETRY = Duration.ofMillis(100);
    private static final Duration STALE_RETRY = Duration.ofSeconds(1);
    private static final Duration RESUME_RETRY = Duration.ofMillis(50);

    /** A call that has not returned by then is taken as lost; its own timeout is far shorter. */
    private static final Duration CALL_LIMIT = Duration.ofSeconds(10);

    private static final Duration FIRST_CONTACT = Duration.ofSeconds(30);

    private static final String UNREACHABLE = "etcd is unreachable: ";
    private static final String UNCONFIRMED = "cannot confirm the previous agent's lease with etcd: ";
    private static final String RELEASED = "released the leader key because PostgreSQL was unavailable for too long";

    private LeaseKeeping() {}

    /**
     * A1: kills a server that is past its write deadline and cannot stay frozen, or that must not go on for another
     * reason.
     */
    static void fence(Turn turn) {
        var server = turn.server;
        if (server.doomed() && HandsOff.sparesProcesses(turn)) {
            ServerNews.stopped(turn);
            return;
        }
        if (server.doomed()) {
            turn.kill();
            return;
        }
        if (server.mayWrite()
                && (WriteDeadline.isTimeToKill(turn)
                        || Resignation.isDue(turn)
                        || SiteLink.isSuperseded(turn)
                        || isSucceededUnproven(turn)
                        || isSucceededUnpledged(turn)
                        || isSucceededWhileMaking(turn)
                        || isSucceededWhilePromoting(turn)
                        || isSucceededWhileStarting(turn))) {
            turn.kill();
        }
    }

    /**
     * Another member is to be primary while this one starts as primary. The successor would lack what this server
     * accepts before a shutdown reaches it.
     */
    private static boolean isSucceededWhileStarting(Turn turn) {
        var seen = turn.server.seen();
        return !turn.isToLead()
                && (turn.duty.isAt(ServerWork.StartPrimary.class)
                        || (seen.state() == ServerState.STARTING
                                && seen.role()
                                        .filter(role -> role == ServerRole.PRIMARY)
                                        .isPresent()));
    }

    /** A promotion cannot be canceled, and may complete after its timeout. The next primary would lack what this server acknowledges then. */
    private static boolean isSucceededWhilePromoting(Turn turn) {
        return !turn.isToLead()
                && turn.holding.handle().isPresent()
                && !turn.server.seen().isWritable()
                && (turn.duty.isAt(ServerWork.Promote.class)
                        || (turn.server.directory().isPresent()
                                && turn.server.seen().role().equals(Optional.of(ServerRole.STANDBY))));
    }

    /**
     * Another member is to be primary, and the disk does not take the agent state file. It would not take a shutdown
     * checkpoint either.
     */
    private static boolean isSucceededUnpledged(Turn turn) {
        if (turn.isToLead() || turn.isPledged() || !turn.server.seen().isWritable()) {
            return false;
        }
        var saving = turn.watch.saving();
        return Singing.commitsAreLate(turn)
                || (saving.isPresent()
                        ? turn.isDue(saving.get().sinceNanos()
                                + turn.timings().silence().toNanos())
                        : turn.watch.saveNotBefore() - turn.now > 0);
    }

    /**
     * Another member is to be primary, and work on the catalog of this hanging server could delay the shutdown for
     * minutes.
     */
    private static boolean isSucceededWhileMaking(Turn turn) {
        return !turn.isToLead() && turn.duty.isAt(ServerWork.Converge.class) && turn.serverHangs();
    }

    /**
     * Another member is to be primary in a later epoch, and etcd does not confirm the previous agent's lease. If that
     * has expired, the successor does not wait, so there is no time for the grace or for a shutdown.
     */
    private static boolean isSucceededUnproven(Turn turn) {
        var holding = turn.holding;
        return !holding.confirmed()
                && holding.refusal().isPresent()
                && !turn.isToLead()
                && holding.handle()
                        .filter(left -> left.epoch().isBefore(turn.pledge.accepted()))
                        .isPresent();
    }

    /** Makes the next call that is due, one at a time. */
    static void keep(Turn turn) {
        var holding = turn.holding;
        if (holding.call().isPresent()) {
            if (!turn.isDue(holding.call().get().sinceNanos() + CALL_LIMIT.toNanos())) {
                return;
            }
            turn.holding = holding.idle();
        }
        // An unanswered acquisition may have succeeded, and the next primary would wait for that lease to expire.
        var held = holding.handle().or(holding::unanswered);
        if (held.isPresent() && isToBeReleased(turn)) {
            if (turn.isDue(holding.releaseNotBefore())) {
                release(turn, held.get());
            }
            return;
        }
        if (holding.handle().isEmpty()) {
            takeAgain(turn);
            return;
        }
        var handle = holding.handle().get();
        if (!holding.confirmed()) {
            if (turn.isDue(holding.calledNanos() + RESUME_RETRY.toNanos())) {
                call(turn, new LeaseCall.Resume(handle));
            }
        } else if ((holding.isValidAt(turn.now) || turn.isVouchedFor())
                && !isBeingEnded(turn)
                && (Isolation.needsRenewal(turn)
                        || turn.isDueBeforeTheNextLook(holding.calledNanos()
                                + turn.config.lease().renewEvery().toNanos()))) {
            call(turn, new LeaseCall.Renew(handle));
        } else if (turn.server.deadline().isFrozen() && !holding.isValidAt(turn.now)) {
            takeAgain(turn);
        }
    }

    /** A primary that has demoted itself may want to start again before etcd has confirmed the release. */
    private static void release(Turn turn, LeaseHandle handle) {
        if (turn.isToLead()) {
            turn.holding = turn.holding.unproven();
        }
        call(turn, new LeaseCall.Release(handle));
    }

    /**
     * The server is being killed because another member is or may become primary. If a stalled disk delays that, the
     * lease has to expire. The pause between two kills counts too, because a lease may outlast one attempt.
     */
    private static boolean isBeingEnded(Turn turn) {
        var isBeingKilled = turn.duty.kill().isPresent() || !turn.hasCome(turn.duty.killNotBefore());
        return isBeingKilled && (!turn.isToLead() || Resignation.isDue(turn));
    }

    /** A primary that has outlived its lease acquires the key again as soon as etcd lets it. */
    private static void takeAgain(Turn turn) {
        var goal = turn.pledge.assignment();
        var isKept = turn.server.isUp()
                && turn.duty.kill().isEmpty()
                && turn.server.deadline().freezeNanos() > 0;
        if (goal.isPresent()
                && goal.get() instanceof Lead lead
                && (turn.isVouchedFor() || isKept)
                && turn.server.mayWrite()) {
            ask(turn, lead);
        }
    }

    /** Only once the server cannot accept writes: until then the key tells other members that it may. */
    private static boolean isToBeReleased(Turn turn) {
        return !turn.server.mayWrite()
                && (!turn.isToLead() || Resignation.isDue(turn) || WalIntegrity.isReplaced(turn));
    }

    /**
     * Whether the server may accept writes in the epoch of {@code goal}. If not, the key is requested when that is due,
     * and the last refusal becomes the obstacle.
     */
    static boolean isHeldFor(Turn turn, Lead goal) {
        if (turn.hasAuthorityFor(goal.epoch())) {
            return true;
        }
        turn.holding.refusal().ifPresent(turn::blockedBy);
        ask(turn, goal);
        return false;
    }

    /** Whether it lacks the key for a reason that says nothing about its assignment: etcd does not answer, or it has released the key itself. */
    static boolean lacksKeyUnrefused(Turn turn) {
        return turn.holding
                .refusal()
                .filter(why -> Stream.of(UNREACHABLE, UNCONFIRMED, RELEASED).anyMatch(why::startsWith))
                .isPresent();
    }

    /** Requests the leader key for {@code goal}, if an attempt is due. */
    static void ask(Turn turn, Lead goal) {
        var holding = turn.holding;
        var resuming = holding.handle().isPresent() && !holding.confirmed();
        if (holding.call().isEmpty()
                && !resuming
                && !WriteDeadline.isBeingArmed(turn)
                && !isBeingEnded(turn)
                && !Failsafe.abstains(turn)
                && turn.isDue(holding.acquireNotBefore())) {
            call(turn, new LeaseCall.Acquire(goal.epoch(), claim(turn, goal)));
        }
    }

    /**
     * Whether a primary that has stopped may start again. A failover may have been decided by the WAL that it had then,
     * and would lose its later writes. So etcd has to record first that it goes on, unless the orchestrator has ordered
     * the restart or all members have acknowledged a failsafe request. In quorum mode the synchronous standbys prevent
     * that loss.
     */
    static boolean isAffirmed(Turn turn, Lead goal) {
        var lease = turn.holding.handle();
        if (turn.server.affirmed() || goal.quorum().isPresent() || lease.isEmpty() || turn.isVouchedFor()) {
            return true;
        }
        if (turn.holding.call().isEmpty() && turn.isDue(turn.holding.recordNotBefore())) {
            call(turn, new LeaseCall.Affirm(lease.get()));
        }
        return false;
    }

    private static Claim claim(Turn turn, Lead goal) {
        var quorum = goal.quorum();
        return new Claim(
                quorum.map(Quorum::standbys),
                quorum.flatMap(Quorum::revokedAt),
                quorum.flatMap(Quorum::held),
                false,
                goal.standbyEpoch(),
                leastRecorded(turn, goal));
    }

    /**
     * Only etcd's record stops a primary that was replaced while it was away. So an etcd that has lost it may grant the key only to a primary that
     * still runs under its write deadline, or on an assignment that is known to be current.
     */
    private static Epoch leastRecorded(Turn turn, Lead goal) {
        if (WriteDeadline.isUnproven(turn)) {
            return goal.epoch();
        }
        if (goal.mayInitialize()
                || turn.server.seen().isWritable()
                || turn.server.assignment().isCurrent(turn.now)) {
            return Epoch.NONE;
        }
        var isForgotten = turn.pledge
                .stored()
                .lastLeader()
                .flatMap(LastLeader::unconfirmedFrom)
                .isPresent();
        return isForgotten ? goal.epoch() : Epoch.NONE.next();
    }

    /**
     * Records another synchronous standby set. Does nothing while a call is under way; the caller tries again in a
     * later step.
     */
    static void record(Turn turn, StandbyRecord next, long seenRevision) {
        var holding = turn.holding;
        var recently = holding.recordNotBefore();
        if (holding.call().isEmpty() && holding.isFor(next.epoch(), turn.now) && turn.isDue(recently)) {
            call(turn, new LeaseCall.RecordStandbys(holding.handle().orElseThrow(), next, seenRevision));
        }
    }

    /** Records whether the standbys may lag by more than {@code pg_rpo}; false while the key is not held or another call is under way. */
    static boolean recordLag(Turn turn, boolean ahead) {
        var possible = turn.holding.call().isEmpty() && turn.holding.isFor(turn.pledge.accepted(), turn.now);
        if (possible) {
            call(turn, new LeaseCall.RecordLag(turn.holding.handle().orElseThrow(), ahead));
        }
        return possible;
    }

    private static void call(Turn turn, LeaseCall what) {
        var id = turn.nextId();
        turn.holding = turn.holding.calling(id, what, turn.now);
        turn.act(new Action.Call(id, what));
    }

    static void answered(Turn turn, Input.Answered answered) {
        var call = turn.holding.call().filter(c -> c.id() == answered.id());
        if (call.isEmpty()) {
            return;
        }
        turn.holding = turn.holding.idle();
        Isolation.etcdAnswered(turn, answered.answer());
        if (turn.server.isDown()
                && answered.sentNanos() - turn.server.sinceNanos() >= 0
                && hasAffirmed(turn, call.get().call(), answered.answer())) {
            ServerNews.restartAffirmed(turn);
        }
        if (call.get().call() instanceof LeaseCall.Affirm && !turn.server.affirmed()) {
            turn.holding = turn.holding.withRecordNotBefore(turn.in(UNKNOWN_RETRY));
        }
        switch (answered.answer()) {
            case LeaseAnswer.Acquired(var acquisition) -> acquired(turn, acquisition, answered.sentNanos());
            case LeaseAnswer.Renewed(var renewal) -> renewed(turn, renewal, answered.sentNanos());
            case LeaseAnswer.Recorded(var recording) -> recorded(turn, recording);
            case LeaseAnswer.LagRecorded(var confirmed) ->
                RpoGuard.answered(turn, call.get().call(), confirmed);
            case LeaseAnswer.Released(var release) -> released(turn, release);
        }
    }

    /** For a restart that was ordered it is enough to have tried. */
    private static boolean hasAffirmed(Turn turn, LeaseCall call, LeaseAnswer answer) {
        return answer instanceof LeaseAnswer.Renewed(Renewal.Unknown _)
                ? Errands.isRestarting(turn)
                : call instanceof LeaseCall.Affirm || call instanceof LeaseCall.Acquire;
    }

    private static void acquired(Turn turn, Acquisition acquisition, long sent) {
        switch (acquisition) {
            case Acquisition.Taken(var lease, var standbys, var etcdWasEmpty) -> {
                PersistentState.tookKey(turn, etcdWasEmpty);
                RpoGuard.keyAcquired(turn);
                Acknowledgements.readFromEtcd(turn, standbys);
                turn.holding = turn.holding.taken(
                        lease, authorityOf(turn, sent, turn.config.lease().ttl()));
            }
            case Acquisition.HeldBy(var holder) -> {
                end(turn);
                turn.holding = turn.holding.refused("the leader key is held by " + holder, turn.in(HELD_RETRY));
            }
            case Acquisition.OtherStandbys() ->
                turn.holding = turn.holding.refused(
                        "the synchronous standby set of the old primary has changed since it was fenced",
                        turn.in(STALE_RETRY));
            case Acquisition.StaleEpoch(var recorded) -> {
                // An etcd that has lost its record is asked again after the next heartbeat write.
                if (!recorded.isBefore(turn.pledge.accepted())
                        || turn.pledge.waiver().isEmpty()) {
                    end(turn);
                }
                turn.holding = turn.holding.refused(
                        recorded.isBefore(turn.pledge.accepted())
                                ? "etcd has lost the record of epoch %s; waiting for an orchestrator to confirm it"
                                        .formatted(turn.pledge.accepted())
                                : "epoch %s is stale: epoch %s is recorded in etcd"
                                        .formatted(turn.pledge.accepted(), recorded),
                        turn.in(STALE_RETRY));
            }
            case Acquisition.Unknown(var why, var lease) -> {
                turn.holding = turn.holding.refused(
                        isFirstContact(turn) ? "connecting to etcd" : UNREACHABLE + why, turn.in(UNKNOWN_RETRY));
                lease.ifPresent(perhaps -> turn.holding = turn.holding.unanswered(perhaps));
            }
        }
    }

    private static void renewed(Turn turn, Renewal renewal, long sent) {
        switch (renewal) {
            case Renewal.Renewed(var ttl, var standbys) -> {
                Acknowledgements.readFromEtcd(turn, standbys);
                // The next renewal is not due in this step, or a slow etcd would never get the lag or the standbys
                // recorded.
                turn.holding = turn.holding.renewed(
                        authorityOf(turn, sent, ttl),
                        turn.now - turn.config.lease().renewEvery().toNanos());
            }
            case Renewal.Lost(var why) -> lose(turn, why);
            case Renewal.Forgotten(var why) -> forgotten(turn, why);
            case Renewal.Unknown(var why)
            when !turn.holding.confirmed() ->
                turn.holding = turn.holding.refused(UNCONFIRMED + why, turn.holding.acquireNotBefore());
            // The write deadline stays as it is, and the next renewal comes at its usual time.
            case Renewal.Unknown _ -> {}
        }
    }

    /**
     * etcd has lost the key. Before the write deadline no other member can have become primary, so this one goes on
     * while it writes the key again. A failover in quorum mode does not wait for that deadline, so the key is written
     * only while standbys acknowledge; the next renewal checks again.
     */
    private static void forgotten(Turn turn, String why) {
        if (turn.pledge.assignment().orElse(null) instanceof Lead lead
                && turn.server.mayWrite()
                && turn.hasAuthorityFor(lead.epoch())
                && turn.holding
                        .handle()
                        .filter(lease -> lease.epoch().equals(lead.epoch()))
                        .isPresent()
                && !isBeingEnded(turn)) {
            if (Singing.awaitsStandbys(turn)) {
                return;
            }
            var first = claim(turn, lead);
            call(
                    turn,
                    new LeaseCall.Acquire(
                            lead.epoch(), new Claim(first.standbys(), Optional.empty(), Optional.empty(), true)));
        } else {
            PersistentState.etcdForgotItsEpoch(turn);
            lose(turn, why);
        }
    }

    private static void lose(Turn turn, String why) {
        lose(turn);
        turn.holding = turn.holding.refused("the leader key was lost: " + why, turn.now);
    }

    private static void recorded(Turn turn, Recording recording) {
        switch (recording) {
            case Recording.Recorded(var standbys) -> Acknowledgements.readFromEtcd(turn, Optional.of(standbys));
            case Recording.NotRecorded(var standbys)
            when isOfALaterLeader(turn, standbys) -> {
                end(turn);
                turn.holding =
                        turn.holding.refused("the leader key was lost: etcd has a primary of a later epoch", turn.now);
            }
            case Recording.NotRecorded(var standbys) -> {
                Acknowledgements.readFromEtcd(turn, standbys);
                turn.holding = turn.holding.withRecordNotBefore(turn.in(UNKNOWN_RETRY));
            }
            // The next renewal reads the record.
            case Recording.Unknown _ -> turn.holding = turn.holding.withRecordNotBefore(turn.in(UNKNOWN_RETRY));
        }
    }

    private static boolean isOfALaterLeader(Turn turn, Optional<StoredStandbys> standbys) {
        return turn.holding
                .handle()
                .filter(ours -> standbys.filter(
                                stored -> ours.epoch().isBefore(stored.record().epoch()))
                        .isPresent())
                .isPresent();
    }

    private static void released(Turn turn, Release release) {
        switch (release) {
            case Release.Released() -> {
                end(turn);
                if (turn.isToLead()) {
                    turn.holding = turn.holding.refused(
                            RELEASED, turn.in(turn.config.lease().ttl()));
                }
            }
            case Release.Unknown(var why) -> {
                turn.holding = turn.holding.withReleaseNotBefore(turn.in(UNKNOWN_RETRY));
                var expired =
                        turn.holding.untilNanos() + turn.config.lease().margin().toNanos();
                turn.holding.handle().filter(_ -> turn.hasCome(expired)).ifPresent(lease -> {
                    end(turn);
                    // An etcd that comes back refreshes every lease, so this one is still released.
                    turn.holding = turn.holding.unanswered(lease);
                });
            }
        }
    }

    /** This leadership is over, whatever standbys have acknowledged. */
    private static void end(Turn turn) {
        lose(turn);
        Acknowledgements.leadershipEnded(turn);
        Singing.leadershipEnded(turn);
        WriteDeadline.leadershipEnded(turn);
    }

    private static void lose(Turn turn) {
        turn.holding = turn.holding.lost(turn.now);
    }

    /** The write deadline counts from when the call was sent, because etcd may have started the TTL at once. */
    static long authorityOf(Turn turn, long sent, Duration ttl) {
        return sent + ttl.minus(turn.config.lease().margin()).toNanos();
    }

    /** The lease, while it is valid. */
    static Optional<LeaseHandle> valid(Turn turn) {
        return turn.holding.isValidAt(turn.now) ? turn.holding.handle() : Optional.empty();
    }

    /** The first calls of a new JVM take longer than a lease call may. */
    private static boolean isFirstContact(Turn turn) {
        return turn.pledge.assignment().orElse(null) instanceof Lead goal
                && goal.mayInitialize()
                && !turn.hasCome(turn.server.sinceNanos() + FIRST_CONTACT.toNanos());
    }
}
