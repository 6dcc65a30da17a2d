package io.matriarch.agent.rules;

import io.matriarch.agent.state.Action;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.LeaseAnswer;
import io.matriarch.agent.state.LeaseCall;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.Claim;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.etcd.lease.LeaderLease.Recording;
import io.matriarch.etcd.lease.LeaderLease.Release;
import io.matriarch.etcd.lease.LeaderLease.Renewal;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.agent.Assignment.Quorum;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.wal.LastLeader;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** Acquires, renews and releases the leader key, and fences a server that may no longer accept writes (A1). */
final class LeaseRules {

    private static final Duration HELD_RETRY = Duration.ofMillis(20);
    private static final Duration UNKNOWN_RETRY = Duration.ofMillis(100);
    private static final Duration STALE_RETRY = Duration.ofSeconds(1);
    private static final Duration RESUME_RETRY = Duration.ofMillis(50);

    /** A call that has not returned by then is taken as lost; its own timeout is far shorter. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration FIRST_CONTACT = Duration.ofSeconds(30);

    private static final String UNREACHABLE = "etcd is unreachable: ";
    private static final String UNCONFIRMED = "cannot confirm the previous agent's lease with etcd: ";
    private static final String RELEASED = "released the leader key because PostgreSQL was unavailable for too long";

    private LeaseRules() {}

    /**
     * A1: kills a server that is past its write deadline and cannot stay frozen, or that must not go on for another
     * reason.
     */
    static void fence(StepContext step) {
        var server = step.server;
        if (server.mustKill() && HandsOff.sparesProcesses(step)) {
            ServerViewUpdater.stopped(step);
            return;
        }
        if (server.mustKill()) {
            step.kill();
            return;
        }
        if (server.mayWrite()
                && (WriteDeadline.isTimeToKill(step)
                        || SelfDemotion.isDue(step)
                        || SiteLink.isSuperseded(step)
                        || isSucceededWithUnconfirmedLease(step)
                        || isSucceededWithUnsavedEpoch(step)
                        || isSucceededWhileConverging(step)
                        || isSucceededWhilePromoting(step)
                        || isSucceededWhileStarting(step))) {
            step.kill();
        }
    }

    /**
     * Another member is to be primary while this one starts as primary. The successor would lack what this server
     * accepts before a shutdown reaches it.
     */
    private static boolean isSucceededWhileStarting(StepContext step) {
        var seen = step.server.lastPoll();
        return !step.isToLead()
                && (step.work.isRunning(ServerWork.StartPrimary.class)
                        || (seen.state() == ServerState.STARTING
                                && seen.role()
                                        .filter(role -> role == ServerRole.PRIMARY)
                                        .isPresent()));
    }

    /** A promotion cannot be canceled, and may complete after its timeout. The next primary would lack what this server acknowledges then. */
    private static boolean isSucceededWhilePromoting(StepContext step) {
        return !step.isToLead()
                && step.lease.handle().isPresent()
                && !step.server.lastPoll().isWritable()
                && (step.work.isRunning(ServerWork.Promote.class)
                        || (step.server.directory().isPresent()
                                && step.server.lastPoll().role().equals(Optional.of(ServerRole.STANDBY))));
    }

    /**
     * Another member is to be primary, and the disk does not take the agent state file. It would not take a shutdown
     * checkpoint either.
     */
    private static boolean isSucceededWithUnsavedEpoch(StepContext step) {
        if (step.isToLead()
                || step.isEpochPersisted()
                || !step.server.lastPoll().isWritable()) {
            return false;
        }
        var saving = step.reporting.saving();
        return Heartbeat.commitsAreLate(step)
                || (saving.isPresent()
                        ? step.isDue(saving.get().sinceNanos()
                                + step.timings().silence().toNanos())
                        : step.reporting.saveNotBefore() - step.now > 0);
    }

    /**
     * Another member is to be primary, and work on the catalog of this hanging server could delay the shutdown for
     * minutes.
     */
    private static boolean isSucceededWhileConverging(StepContext step) {
        return !step.isToLead() && step.work.isRunning(ServerWork.Converge.class) && step.serverHangs();
    }

    /**
     * Another member is to be primary in a later epoch, and etcd does not confirm the previous agent's lease. If that
     * has expired, the successor does not wait, so there is no time for the grace or for a shutdown.
     */
    private static boolean isSucceededWithUnconfirmedLease(StepContext step) {
        var leaseState = step.lease;
        return !leaseState.confirmed()
                && leaseState.refusal().isPresent()
                && !step.isToLead()
                && leaseState
                        .handle()
                        .filter(left -> left.epoch().isBefore(step.persisted.accepted()))
                        .isPresent();
    }

    /** Makes the next call that is due, one at a time. */
    static void maintain(StepContext step) {
        var leaseState = step.lease;
        if (leaseState.call().isPresent()) {
            if (!step.isDue(leaseState.call().get().sinceNanos() + CALL_TIMEOUT.toNanos())) {
                return;
            }
            step.lease = leaseState.idle();
        }
        // An unanswered acquisition may have succeeded, and the next primary would wait for that lease to expire.
        var held = leaseState.handle().or(leaseState::unanswered);
        if (held.isPresent() && isToBeReleased(step)) {
            if (step.isDue(leaseState.releaseNotBefore())) {
                release(step, held.get());
            }
            return;
        }
        if (leaseState.handle().isEmpty()) {
            reacquire(step);
            return;
        }
        var handle = leaseState.handle().get();
        if (!leaseState.confirmed()) {
            if (step.isDue(leaseState.calledNanos() + RESUME_RETRY.toNanos())) {
                call(step, new LeaseCall.Resume(handle));
            }
        } else if ((leaseState.isValidAt(step.now) || step.isDeadlineExtended())
                && !isBeingFenced(step)
                && (Isolation.needsRenewal(step)
                        || step.isDueBeforeNextPoll(leaseState.calledNanos()
                                + step.config.lease().renewEvery().toNanos()))) {
            call(step, new LeaseCall.Renew(handle));
        } else if (step.server.deadline().isFrozen() && !leaseState.isValidAt(step.now)) {
            reacquire(step);
        }
    }

    /** A primary that has demoted itself may want to start again before etcd has confirmed the release. */
    private static void release(StepContext step, LeaseHandle handle) {
        if (step.isToLead()) {
            step.lease = step.lease.unproven();
        }
        call(step, new LeaseCall.Release(handle));
    }

    /**
     * The server is being killed because another member is or may become primary. If a stalled disk delays that, the
     * lease has to expire. The pause between two kills counts too, because a lease may outlast one attempt.
     */
    private static boolean isBeingFenced(StepContext step) {
        var isBeingKilled = step.work.kill().isPresent() || !step.hasCome(step.work.killNotBefore());
        return isBeingKilled && (!step.isToLead() || SelfDemotion.isDue(step));
    }

    /** A primary that has outlived its lease acquires the key again as soon as etcd lets it. */
    private static void reacquire(StepContext step) {
        var goal = step.persisted.assignment();
        var isKept = step.server.isUp()
                && step.work.kill().isEmpty()
                && step.server.deadline().freezeNanos() > 0;
        if (goal.isPresent()
                && goal.get() instanceof Lead lead
                && (step.isDeadlineExtended() || isKept)
                && step.server.mayWrite()) {
            acquire(step, lead);
        }
    }

    /** Only once the server cannot accept writes: until then the key tells other members that it may. */
    private static boolean isToBeReleased(StepContext step) {
        return !step.server.mayWrite()
                && (!step.isToLead() || SelfDemotion.isDue(step) || WalIntegrity.isReplaced(step));
    }

    /**
     * Whether the server may accept writes in the epoch of {@code goal}. If not, the key is requested when that is due,
     * and the last refusal becomes the obstacle.
     */
    static boolean isHeldFor(StepContext step, Lead goal) {
        if (step.mayWriteIn(goal.epoch())) {
            return true;
        }
        step.lease.refusal().ifPresent(step::blockedBy);
        acquire(step, goal);
        return false;
    }

    /** Whether it lacks the key for a reason that says nothing about its assignment: etcd does not answer, or it has released the key itself. */
    static boolean lacksKeyUnrefused(StepContext step) {
        return step.lease
                .refusal()
                .filter(why -> Stream.of(UNREACHABLE, UNCONFIRMED, RELEASED).anyMatch(why::startsWith))
                .isPresent();
    }

    /** Requests the leader key for {@code goal}, if an attempt is due. */
    static void acquire(StepContext step, Lead goal) {
        var leaseState = step.lease;
        var resuming = leaseState.handle().isPresent() && !leaseState.confirmed();
        if (leaseState.call().isEmpty()
                && !resuming
                && !WriteDeadline.isBeingArmed(step)
                && !isBeingFenced(step)
                && !Failsafe.forbidsLeaderKey(step)
                && step.isDue(leaseState.acquireNotBefore())) {
            call(step, new LeaseCall.Acquire(goal.epoch(), claim(step, goal)));
        }
    }

    /**
     * Whether a primary that has stopped may start again. A failover may have been decided by the WAL that it had then,
     * and would lose its later writes. So etcd has to record first that it goes on, unless the orchestrator has ordered
     * the restart or all members have acknowledged a failsafe request. In quorum mode the synchronous standbys prevent
     * that loss.
     */
    static boolean isAffirmed(StepContext step, Lead goal) {
        var lease = step.lease.handle();
        if (step.server.affirmed() || goal.quorum().isPresent() || lease.isEmpty() || step.isDeadlineExtended()) {
            return true;
        }
        if (step.lease.call().isEmpty() && step.isDue(step.lease.recordNotBefore())) {
            call(step, new LeaseCall.Affirm(lease.get()));
        }
        return false;
    }

    private static Claim claim(StepContext step, Lead goal) {
        var quorum = goal.quorum();
        return new Claim(
                quorum.map(Quorum::standbys),
                quorum.flatMap(Quorum::revokedAt),
                quorum.flatMap(Quorum::held),
                false,
                goal.standbyEpoch(),
                leastRecorded(step, goal));
    }

    /**
     * Only etcd's record stops a primary that was replaced while it was away. So an etcd that has lost it may grant the key only to a primary that
     * still runs under its write deadline, or on an assignment that is known to be current.
     */
    private static Epoch leastRecorded(StepContext step, Lead goal) {
        if (WriteDeadline.isUnproven(step)) {
            return goal.epoch();
        }
        if (goal.mayInitialize()
                || step.server.lastPoll().isWritable()
                || step.server.assignment().isCurrent(step.now)) {
            return Epoch.NONE;
        }
        var isForgotten = step.persisted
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
    static void record(StepContext step, StandbyRecord next, long seenRevision) {
        var leaseState = step.lease;
        var recently = leaseState.recordNotBefore();
        if (leaseState.call().isEmpty() && leaseState.isFor(next.epoch(), step.now) && step.isDue(recently)) {
            call(step, new LeaseCall.RecordStandbys(leaseState.handle().orElseThrow(), next, seenRevision));
        }
    }

    /** Records whether the standbys may lag by more than {@code pg_rpo}; false while the key is not held or another call is under way. */
    static boolean recordLag(StepContext step, boolean ahead) {
        var possible = step.lease.call().isEmpty() && step.lease.isFor(step.persisted.accepted(), step.now);
        if (possible) {
            call(step, new LeaseCall.RecordLag(step.lease.handle().orElseThrow(), ahead));
        }
        return possible;
    }

    private static void call(StepContext step, LeaseCall what) {
        var id = step.nextId();
        step.lease = step.lease.calling(id, what, step.now);
        step.act(new Action.Call(id, what));
    }

    static void answered(StepContext step, Input.LeaseAnswered answered) {
        var call = step.lease.call().filter(c -> c.id() == answered.id());
        if (call.isEmpty()) {
            return;
        }
        step.lease = step.lease.idle();
        Isolation.etcdAnswered(step, answered.answer());
        if (step.server.isDown()
                && answered.sentNanos() - step.server.sinceNanos() >= 0
                && hasAffirmed(step, call.get().call(), answered.answer())) {
            ServerViewUpdater.restartAffirmed(step);
        }
        if (call.get().call() instanceof LeaseCall.Affirm && !step.server.affirmed()) {
            step.lease = step.lease.withRecordNotBefore(step.in(UNKNOWN_RETRY));
        }
        switch (answered.answer()) {
            case LeaseAnswer.Acquired(var acquisition) -> acquired(step, acquisition, answered.sentNanos());
            case LeaseAnswer.Renewed(var renewal) -> renewed(step, renewal, answered.sentNanos());
            case LeaseAnswer.Recorded(var recording) -> recorded(step, recording);
            case LeaseAnswer.LagRecorded(var confirmed) ->
                RpoGuard.answered(step, call.get().call(), confirmed);
            case LeaseAnswer.Released(var release) -> released(step, release);
        }
    }

    /** For a restart that was ordered it is enough to have tried. */
    private static boolean hasAffirmed(StepContext step, LeaseCall call, LeaseAnswer answer) {
        return answer instanceof LeaseAnswer.Renewed(Renewal.Unknown _)
                ? TaskQueue.isRestarting(step)
                : call instanceof LeaseCall.Affirm || call instanceof LeaseCall.Acquire;
    }

    private static void acquired(StepContext step, Acquisition acquisition, long sent) {
        switch (acquisition) {
            case Acquisition.Taken(var lease, var standbys, var etcdWasEmpty) -> {
                PersistedStateUpdater.acquiredKey(step, etcdWasEmpty);
                RpoGuard.keyAcquired(step);
                SyncStandbyRules.readFromEtcd(step, standbys);
                step.lease = step.lease.taken(
                        lease, deadlineAfter(step, sent, step.config.lease().ttl()));
            }
            case Acquisition.HeldBy(var holder) -> {
                end(step);
                step.lease = step.lease.refused("the leader key is held by " + holder, step.in(HELD_RETRY));
            }
            case Acquisition.OtherStandbys() ->
                step.lease = step.lease.refused(
                        "the synchronous standby set of the old primary has changed since it was fenced",
                        step.in(STALE_RETRY));
            case Acquisition.StaleEpoch(var recorded) -> {
                // An etcd that has lost its record is asked again after the next heartbeat write.
                if (!recorded.isBefore(step.persisted.accepted())
                        || step.persisted.waiver().isEmpty()) {
                    end(step);
                }
                step.lease = step.lease.refused(
                        recorded.isBefore(step.persisted.accepted())
                                ? "etcd has lost the record of epoch %s; waiting for an orchestrator to confirm it"
                                        .formatted(step.persisted.accepted())
                                : "epoch %s is stale: epoch %s is recorded in etcd"
                                        .formatted(step.persisted.accepted(), recorded),
                        step.in(STALE_RETRY));
            }
            case Acquisition.Unknown(var why, var lease) -> {
                step.lease = step.lease.refused(
                        isFirstContact(step) ? "connecting to etcd" : UNREACHABLE + why, step.in(UNKNOWN_RETRY));
                lease.ifPresent(perhaps -> step.lease = step.lease.unanswered(perhaps));
            }
        }
    }

    private static void renewed(StepContext step, Renewal renewal, long sent) {
        switch (renewal) {
            case Renewal.Renewed(var ttl, var standbys) -> {
                SyncStandbyRules.readFromEtcd(step, standbys);
                // The next renewal is not due in this step, or a slow etcd would never get the lag or the standbys
                // recorded.
                step.lease = step.lease.renewed(
                        deadlineAfter(step, sent, ttl),
                        step.now - step.config.lease().renewEvery().toNanos());
            }
            case Renewal.Lost(var why) -> lose(step, why);
            case Renewal.Forgotten(var why) -> forgotten(step, why);
            case Renewal.Unknown(var why)
            when !step.lease.confirmed() ->
                step.lease = step.lease.refused(UNCONFIRMED + why, step.lease.acquireNotBefore());
            // The write deadline stays as it is, and the next renewal comes at its usual time.
            case Renewal.Unknown _ -> {}
        }
    }

    /**
     * etcd has lost the key. Before the write deadline no other member can have become primary, so this one goes on
     * while it writes the key again. A failover in quorum mode does not wait for that deadline, so the key is written
     * only while standbys acknowledge; the next renewal checks again.
     */
    private static void forgotten(StepContext step, String why) {
        if (step.persisted.assignment().orElse(null) instanceof Lead lead
                && step.server.mayWrite()
                && step.mayWriteIn(lead.epoch())
                && step.lease
                        .handle()
                        .filter(lease -> lease.epoch().equals(lead.epoch()))
                        .isPresent()
                && !isBeingFenced(step)) {
            if (Heartbeat.awaitsStandbys(step)) {
                return;
            }
            var first = claim(step, lead);
            call(
                    step,
                    new LeaseCall.Acquire(
                            lead.epoch(), new Claim(first.standbys(), Optional.empty(), Optional.empty(), true)));
        } else {
            PersistedStateUpdater.etcdForgotItsEpoch(step);
            lose(step, why);
        }
    }

    private static void lose(StepContext step, String why) {
        lose(step);
        step.lease = step.lease.refused("the leader key was lost: " + why, step.now);
    }

    private static void recorded(StepContext step, Recording recording) {
        switch (recording) {
            case Recording.Recorded(var standbys) -> SyncStandbyRules.readFromEtcd(step, Optional.of(standbys));
            case Recording.NotRecorded(var standbys)
            when isOfALaterLeader(step, standbys) -> {
                end(step);
                step.lease =
                        step.lease.refused("the leader key was lost: etcd has a primary of a later epoch", step.now);
            }
            case Recording.NotRecorded(var standbys) -> {
                SyncStandbyRules.readFromEtcd(step, standbys);
                step.lease = step.lease.withRecordNotBefore(step.in(UNKNOWN_RETRY));
            }
            // The next renewal reads the record.
            case Recording.Unknown _ -> step.lease = step.lease.withRecordNotBefore(step.in(UNKNOWN_RETRY));
        }
    }

    private static boolean isOfALaterLeader(StepContext step, Optional<StoredStandbys> standbys) {
        return step.lease
                .handle()
                .filter(ours -> standbys.filter(
                                stored -> ours.epoch().isBefore(stored.record().epoch()))
                        .isPresent())
                .isPresent();
    }

    private static void released(StepContext step, Release release) {
        switch (release) {
            case Release.Released() -> {
                end(step);
                if (step.isToLead()) {
                    step.lease = step.lease.refused(
                            RELEASED, step.in(step.config.lease().ttl()));
                }
            }
            case Release.Unknown(var why) -> {
                step.lease = step.lease.withReleaseNotBefore(step.in(UNKNOWN_RETRY));
                var expired =
                        step.lease.untilNanos() + step.config.lease().margin().toNanos();
                step.lease.handle().filter(_ -> step.hasCome(expired)).ifPresent(lease -> {
                    end(step);
                    // An etcd that comes back refreshes every lease, so this one is still released.
                    step.lease = step.lease.unanswered(lease);
                });
            }
        }
    }

    /** This leadership is over, whatever standbys have acknowledged. */
    private static void end(StepContext step) {
        lose(step);
        SyncStandbyRules.leadershipEnded(step);
        Heartbeat.leadershipEnded(step);
        WriteDeadline.leadershipEnded(step);
    }

    private static void lose(StepContext step) {
        step.lease = step.lease.lost(step.now);
    }

    /** The write deadline counts from when the call was sent, because etcd may have started the TTL at once. */
    static long deadlineAfter(StepContext step, long sent, Duration ttl) {
        return sent + ttl.minus(step.config.lease().margin()).toNanos();
    }

    /** The lease, while it is valid. */
    static Optional<LeaseHandle> valid(StepContext step) {
        return step.lease.isValidAt(step.now) ? step.lease.handle() : Optional.empty();
    }

    /** The first calls of a new JVM take longer than a lease call may. */
    private static boolean isFirstContact(StepContext step) {
        return step.persisted.assignment().orElse(null) instanceof Lead goal
                && goal.mayInitialize()
                && !step.hasCome(step.server.sinceNanos() + FIRST_CONTACT.toNanos());
    }
}
