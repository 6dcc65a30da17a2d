package io.matriarch.simulator.mutant;

import static io.matriarch.simulator.mutant.FaultScenario.drawn;
import static io.matriarch.simulator.mutant.FaultScenario.fromCorpus;
import static io.matriarch.simulator.mutant.FaultScenario.inQuorumMode;
import static io.matriarch.simulator.mutant.FaultScenario.scripted;
import static io.matriarch.simulator.mutation.Constants.EMPTY_LIST;
import static io.matriarch.simulator.mutation.Constants.FALSE;
import static io.matriarch.simulator.mutation.Constants.TRUE;
import static io.matriarch.simulator.mutation.Mutation.alwaysReturn;
import static io.matriarch.simulator.mutation.Mutation.callYields;
import static io.matriarch.simulator.mutation.Mutation.mapArgument;
import static io.matriarch.simulator.mutation.Mutation.mapResult;
import static io.matriarch.simulator.mutation.Mutation.replaceCall;
import static io.matriarch.simulator.mutation.Mutation.skipCall;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.OperatorCommand;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.mutation.Constant;
import io.matriarch.simulator.mutation.Mutation;
import java.util.List;

/** Bugs in quorum mode: in the synchronous standby set, and in the failover that detaches it. */
final class QuorumMutants {
    private static final int MOST_SEEDS = 60;

    private static final String RECORD = "protocol.leadership.StandbyRecord#";
    private static final String HOOKS = "simulator.mutant.QuorumHooks#";

    private QuorumMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "pledge-told-before-it-is-kept",
                        "a standby reports that it has detached before persisting the epoch",
                        scripted(1, 3, 30, new Fault.FsyncStalled(Target.STANDBY))
                                .and(4, 8, 30, new Fault.HostCrashed(Target.LEADER)),
                        Invariant.PLEDGE_BEFORE_ANSWER,
                        callYields(
                                "agent.rules.Reporting#isDetachedInEpoch",
                                "agent.rules.StepContext#isEpochPersisted",
                                TRUE),
                        mapArgument(
                                "agent.rules.Reporting#build",
                                "protocol.report.AgentReport#<init>",
                                9,
                                HOOKS + "theNewest")),
                mutant(
                        "pledged-and-still-receiving",
                        "a standby reports that it has detached while it still receives WAL from the old primary",
                        drawn("machine-stalled"),
                        Invariant.PLEDGE_BEFORE_ANSWER,
                        callYields("agent.rules.Reporting#isDetachedInEpoch", "agent.rules.ServerView#detached", TRUE),
                        callYields("agent.rules.Reporting#isDetachedInEpoch", "agent.state.RunningWork#isIdle", TRUE)),
                mutant(
                        "position-from-before-the-pledge",
                        "a detached standby reports the WAL position that it had before detaching",
                        // The primary is alive and takes writes.
                        scripted(2, 40, 0, new Fault.ForcedFailover()),
                        Invariant.PLEDGE_BEFORE_ANSWER,
                        skipCall(
                                "agent.rules.ServerViewUpdater#done",
                                "protocol.report.PostgresReport#withoutPosition")),
                mutant(
                        "told-before-it-is-recorded",
                        "synchronous_standby_names changes before etcd records the new set",
                        aStandbyComesAndGoes(),
                        Invariant.LOSS_WITHIN_RPO,
                        replaceCall(
                                "agent.rules.SyncStandbyRules#pursue",
                                "agent.rules.LeaseRules#record",
                                HOOKS + "tellFirst")),
                mutant(
                        "former-sets-struck-at-once",
                        "former synchronous standby sets are dropped as soon as a new set is recorded",
                        aStandbyComesAndGoes(),
                        Invariant.LOSS_WITHIN_RPO,
                        mapResult(RECORD + "towards", HOOKS + "withoutFormer")),
                mutant(
                        "former-sets-never-struck",
                        "former synchronous standby sets are never dropped, so every failover depends on them",
                        scripted(1, 5, 30, new Fault.HostCrashed(Target.STANDBY)),
                        Invariant.NO_OPERATION_STUCK,
                        alwaysReturn("agent.rules.SyncStandbyRules#isFlushedByQuorum", FALSE)),
                mutant(
                        "nothing-inherited",
                        "a new primary does not inherit the synchronous standby sets of the old one",
                        aLaggardRemains(),
                        Invariant.LOSS_WITHIN_RPO,
                        mapResult(RECORD + "succeeding", HOOKS + "withoutFormer")),
                mutant(
                        "debts-forgotten",
                        "a new primary drops the old primary's synchronous standby sets without confirmation",
                        fromCorpus("next-leader-lost-too"),
                        Invariant.LOSS_WITHIN_RPO,
                        callYields("etcd.lease.LeaseProtocol#record", "java.util.Optional#isPresent", TRUE),
                        callYields("etcd.lease.LeaseProtocol#record", "java.util.Optional#equals", TRUE)),
                mutant(
                        "others-have-it-too",
                        "every detached standby is assumed to have all WAL of the new primary",
                        aLaggardRemains(),
                        Invariant.LOSS_WITHIN_RPO,
                        callYields(
                                "core.failover.DetachedStandbys#withSameWal",
                                "core.failover.DetachedStandbys$Position#equals",
                                TRUE)),
                mutant(
                        "no-barrier",
                        "a former synchronous standby set is dropped before the new set has caught up",
                        aLaggardRemains(),
                        Invariant.LOSS_WITHIN_RPO,
                        alwaysReturn("agent.rules.SyncStandbyRules#isFlushedByQuorum", TRUE)),
                mutant(
                        "not-every-process-has-heard",
                        "a former synchronous standby set is dropped while a WAL sender still uses it",
                        aProcessKnowsTooLittle(),
                        Invariant.LOSS_WITHIN_RPO,
                        alwaysReturn("agent.rules.SyncStandbyRules#haveAllReloaded", TRUE)),
                mutant(
                        "stale-senders-never-matter",
                        "WAL senders that have not reloaded are ignored although more standbys have to acknowledge",
                        aProcessKnowsTooLittle(),
                        Invariant.LOSS_WITHIN_RPO,
                        alwaysReturn("agent.rules.SyncStandbyRules#needsMoreThanBefore", FALSE)),
                mutant(
                        "barrier-before-the-last-has-heard",
                        "commits that a WAL sender released under a former synchronous standby set are not waited for",
                        aStaleWalSenderReleasesACommitAndExits(),
                        Invariant.LOSS_WITHIN_RPO,
                        mapArgument(
                                "agent.rules.SyncStandbyRules#completeChange",
                                "agent.state.SyncStandbyState#reloaded",
                                0,
                                HOOKS + "theBarrier")),
                mutant(
                        "nobody-counts-by-both",
                        "the record ignores that a WAL sender may combine the quorum size of one set with the members of another",
                        aProcessKnowsTooLittle(),
                        Invariant.LOSS_WITHIN_RPO,
                        replaceCall(RECORD + "towards", "protocol.leadership.StandbySet#leastOf", HOOKS + "theFirst")),
                mutant(
                        "former-sets-not-counted",
                        "a failover detaches only the current synchronous standby set",
                        theNextLeaderOwesALaggardSomething(),
                        Invariant.THE_BEST_IS_PROMOTED,
                        replaceCall(RECORD + "isFencedBy", RECORD + "inForce", HOOKS + "onlyCurrent")),
                mutant(
                        "other-standbys-not-noticed",
                        "the leader key is acquired although the synchronous standby set changed after the standbys were detached",
                        aStandbyIsCountedAgainWhileEtcdIsAway(),
                        Invariant.LEASE_AND_EPOCH_MOVE_FORWARD,
                        replaceCall(
                                "etcd.lease.LeadershipRule#mayTake",
                                "etcd.lease.LeaderSnapshot#standbysRevision",
                                HOOKS + "asCounted")),
                mutant(
                        "one-pledge-too-few",
                        "detaching n-k of n synchronous standbys counts as enough",
                        drawn("host-crashed"),
                        Invariant.THE_BEST_IS_PROMOTED,
                        mapResult("protocol.leadership.StandbySet#detachmentsNeeded", HOOKS + "oneLess")),
                mutant(
                        "the-gone-are-counted",
                        "a failed standby stays in the synchronous standby set, and a failover depends on it",
                        drawn("host-crashed"),
                        Invariant.NO_OPERATION_STUCK,
                        callYields(
                                "core.replication.SyncStandbyChoice#there",
                                "core.replication.SyncStandbyChoice#isAbsent",
                                FALSE)),
                mutant(
                        "stopped-leader-succeeded-by-less",
                        "once a stopped primary has persisted the new epoch, a detached standby with less WAL is promoted",
                        // The standby with all WAL cannot be detached.
                        scripted(1.5, 2, 40, new Fault.ReplicationBroken(Target.STANDBY))
                                .and(2.1, 2.1, 40, new Fault.CutFromOrchestrators(Target.CANDIDATE))
                                .and(2.2, 2.7, 0, new Fault.PostmasterKilled(Target.LEADER)),
                        Invariant.THE_BEST_IS_PROMOTED,
                        alwaysReturn("core.failover.DetachedStandbys#hasAllWal", TRUE)),
                mutant(
                        "counted-without-a-pledge",
                        "a standby counts as detached as soon as it is asked to detach",
                        drawn("host-crashed"),
                        Invariant.THE_BEST_IS_PROMOTED,
                        alwaysReturn("core.failover.DetachedStandbys#hasDetached", TRUE)),
                mutant(
                        "pledge-of-an-earlier-epoch",
                        "a standby that detached for an earlier epoch counts as detached for the current one",
                        // The primary has reported its exit, misses the next epoch, and restarts in its own.
                        scripted(1, 1.5, 20, new Fault.JournalSlow(0.3))
                                .and(4, 4, 0, new Fault.PostmasterKilled(Target.LEADER))
                                .and(4.05, 4.3, 20, new Fault.CutFromOrchestrators(Target.LEADER)),
                        Invariant.THE_BEST_IS_PROMOTED,
                        callYields("core.failover.DetachedStandbys#hasDetached", "protocol.id.Epoch#isBefore", FALSE)),
                mutant(
                        "timeline-of-the-pledged-ignored",
                        "the detached standby with the highest LSN is promoted, regardless of its timeline",
                        aStandbyStaysWithTheOldLeader(),
                        Invariant.THE_BEST_IS_PROMOTED,
                        replaceCall(
                                "core.failover.DetachedStandbys$Position#compareTo",
                                "java.util.Comparator#compare",
                                HOOKS + "byPositionAlone")),
                mutant(
                        "writes-before-anybody-counts",
                        "a primary accepts writes before synchronous_standby_names is set",
                        // The next primary has to be started first.
                        scripted(2, 6, 0, new Fault.PostmasterKilled(Target.ALL)),
                        Invariant.LOSS_WITHIN_RPO,
                        alwaysReturn("agent.rules.SyncStandbyRules#mayAcceptWrites", TRUE),
                        callYields(
                                "agent.rules.StepContext#begin", "agent.rules.StepContext#appliesRecordedSet", TRUE)),
                mutant(
                        "least-advanced-of-the-pledged",
                        "the detached standby with the least WAL is promoted",
                        aLaggardRemains(),
                        Invariant.THE_BEST_IS_PROMOTED,
                        replaceCall(
                                "core.failover.DetachedStandbys#bestOf",
                                "java.util.stream.Stream#max",
                                HOOKS + "least"),
                        replaceCall(
                                "core.failover.DetachedStandbys#bestOf",
                                "core.failover.DetachedStandbys#noFurtherThan",
                                HOOKS + "allThatDetached")),
                mutant(
                        "name-without-epoch",
                        "a standby uses the same application_name in every epoch",
                        drawn("node-cut-off"),
                        Invariant.PLEDGE_BEFORE_ANSWER,
                        replaceCall(
                                "protocol.leadership.StandbyName#of", "java.util.Optional#map", HOOKS + "withoutEpoch"),
                        callYields("agent.rules.SyncStandbyRules#linksOfEpoch", "java.lang.String#endsWith", TRUE)),
                mutant(
                        "vouched-for-while-it-may-count-nobody",
                        "standby acknowledgements extend the write deadline while the empty synchronous standby set is still in force",
                        aLeaderThatHasOnlyBegunToCount(),
                        Invariant.LEASE_AND_EPOCH_MOVE_FORWARD,
                        callYields("agent.rules.Heartbeat#syncStandbys", "java.util.List#contains", FALSE)),
                mutant(
                        "canary-counts-from-its-answer",
                        "the write deadline is counted from the acknowledgement of a heartbeat write instead of its start",
                        // In quorum mode a primary has a deadline only where it cannot be waived, as in an adoption.
                        inQuorumMode(scripted(1, 1, 0, new Fault.Command(OperatorCommand.ADOPT))),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        mapArgument(
                                "agent.rules.Heartbeat#ended",
                                "agent.rules.Heartbeat#extendDeadline",
                                2,
                                "simulator.mutant.LeaseHooks#whenAnswered")),
                mutant(
                        "waits-for-nobody",
                        "synchronous replication is turned off when no standby is streaming",
                        scripted(1, 2, 40, new Fault.HostCrashed(Target.STANDBY))
                                .and(3, 4, 40, new Fault.HostCrashed(Target.CANDIDATE)),
                        Invariant.LOSS_WITHIN_RPO,
                        callYields(
                                "core.replication.SyncStandbyChoice#event",
                                "protocol.leadership.StandbySet#isEmpty",
                                FALSE)),
                mutant(
                        "always-strict",
                        "commits wait for a lost standby although pg_sync_strict is false",
                        fromCorpus("all-standbys-lost-unattended"),
                        Invariant.OUTAGE_WITHIN_RTO,
                        alwaysReturn("core.replication.SyncStandbyChoice#mayCommitAlone", FALSE)),
                mutant(
                        "empty-set-is-detached",
                        "a standby is promoted although the primary has committed without it",
                        fromCorpus("primary-lost-while-alone"),
                        Invariant.THE_BEST_IS_PROMOTED,
                        alwaysReturn("protocol.leadership.StandbySet#isFencedBy", TRUE)),
                mutant(
                        "one-byte-may-be-lost",
                        "pg_rpo 0 is treated as 1, so replication is asynchronous",
                        drawn("host-crashed"),
                        Invariant.LOSS_WITHIN_RPO,
                        alwaysReturn("protocol.spec.ClusterSettings#rpoBytes", new Constant.Whole(1))),
                mutant(
                        "lease-of-another-rto",
                        "all timeouts are derived from a pg_rto of 60 s",
                        drawn("host-crashed"),
                        Invariant.OUTAGE_WITHIN_RTO,
                        callYields(
                                "core.observation.Timings#derive",
                                "java.time.Duration#toSeconds",
                                new Constant.Whole(60))),
                mutant(
                        "nosync-acknowledges",
                        "commits wait for a standby that is tagged nosync",
                        new FaultScenario.WithOneOffline(drawn("host-crashed")),
                        Invariant.OUTAGE_WITHIN_RTO,
                        alwaysReturn("protocol.spec.InstanceSpec#mayBeSynchronous", TRUE)),
                mutant(
                        "offline-alone-acknowledges",
                        "a commit can be acknowledged by an offline standby alone",
                        new FaultScenario.OfSize(3, new FaultScenario.WithOneOffline(drawn("host-crashed"))),
                        Invariant.CONVERGES_AFTER_HEALING,
                        callYields(
                                "protocol.state.ClusterState#standbysOf",
                                "protocol.spec.InstanceSpec#mayBePromoted",
                                TRUE)),
                mutant(
                        "no-witness-asked",
                        "a primary that the orchestrator cannot reach is replaced although standbys receive its WAL",
                        scripted(1, 10, 30, new Fault.CutFromOrchestrators(Target.LEADER)),
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        alwaysReturn("core.failover.SynchronousStandbys#witnesses", EMPTY_LIST),
                        alwaysReturn("core.failover.QuorumFailover#isGone", TRUE),
                        alwaysReturn("core.failover.FailureScore#isEnough", TRUE)));
    }

    /**
     * The old primary misses its replacement and keeps writing, with one standby that no orchestrator reaches. The new
     * primary is lost before its only standby has caught up, and the other standby returns. Of the instances that do
     * not stream, the last is the new primary.
     */
    private static FaultScenario aStandbyStaysWithTheOldLeader() {
        return new FaultScenario.OfSize(
                4,
                scripted(1, 1, 30, new Fault.CutFromEtcd(Target.LEADER))
                        .and(1, 1, 30, new Fault.CutFromOrchestrators(Target.LEADER))
                        .and(1.1, 1.1, 2.2, new Fault.CutFromOrchestrators(Target.STANDBY))
                        .and(2.8, 2.8, 0.3, new Fault.ReplicationBroken(Target.CANDIDATE))
                        .and(3, 3, 0, new Fault.ForcedFailover())
                        .and(3.2, 3.8, 30, new Fault.HostCrashed(Target.STANDBY)));
    }

    /**
     * A standby returns, but the primary cannot record it in etcd before the others are detached and a candidate is
     * chosen. The candidate reaches etcd a little later, and learns late that its failover was aborted.
     */
    private static FaultScenario aStandbyIsCountedAgainWhileEtcdIsAway() {
        return new FaultScenario.OfSize(
                4,
                // Down for longer than wal_sender_timeout, so that the former sets are dropped first.
                scripted(1, 1, 15, new Fault.HostCrashed(Target.STANDBY))
                        .and(17.2, 17.2, 7, new Fault.CutFromEtcd(Target.LEADER))
                        .and(20, 20, 20, new Fault.CutFromOrchestrators(Target.LEADER))
                        .and(20, 20, 20, new Fault.CutFromOrchestrators(Target.STANDBY))
                        .and(20, 20, 4.6, new Fault.CutFromEtcd(Target.CANDIDATE))
                        .and(20.1, 20.1, 10, new Fault.JournalSlow(0.7))
                        .and(20.2, 20.3, 0, new Fault.ForcedFailover()));
    }

    /**
     * The primary loses etcd before it can drop the empty set there, and then everything but one standby. Only its
     * lease protects it, and an operator forces a failover when that expires.
     */
    private static FaultScenario aLeaderThatHasOnlyBegunToCount() {
        return new FaultScenario.OfSize(
                3,
                scripted(0.1, 0.15, 44, new Fault.CutFromEtcd(Target.LEADER))
                        .and(1, 1, 43, new Fault.CutFromOrchestrators(Target.LEADER))
                        .and(1, 1, 43, new Fault.CutFromOrchestrators(Target.STANDBY))
                        .and(1.1, 1.1, 43, new Fault.ReplicationBroken(Target.CANDIDATE))
                        .and(13, 15, 0, new Fault.ForcedFailover()));
    }

    /** The set shrinks and grows. */
    private static FaultScenario aStandbyComesAndGoes() {
        return scripted(1, 3, 12, new Fault.ReplicationBroken(Target.STANDBY));
    }

    /**
     * With three standbys, fewer acknowledgements are needed while one is down. When it returns, a WAL sender reloads
     * late, and then another standby is slow.
     */
    private static FaultScenario aProcessKnowsTooLittle() {
        return new FaultScenario.OfSize(
                4,
                scripted(1, 1.2, 15, new Fault.HostCrashed(Target.STANDBY))
                        .and(16, 16.5, 3, new Fault.WalSenderHung(Target.CANDIDATE))
                        .and(18, 19.2, 10, new Fault.FsyncStalled(Target.CANDIDATE)));
    }

    /**
     * The set grows from ANY 1 to ANY 2 while one WAL sender is stopped. Another standby confirms the barrier and stalls, so the next commit
     * reaches only the third. The stopped sender resumes, releases that commit by ANY 1, and exits because its standby has disconnected: two
     * standbys now have the barrier, and only one has the commit.
     */
    private static FaultScenario aStaleWalSenderReleasesACommitAndExits() {
        return new FaultScenario.OfSize(
                4,
                scripted(1, 1.2, 15, new Fault.HostCrashed(Target.STANDBY))
                        .and(16, 16.1, 3.5, new Fault.WalSenderHung(Target.CANDIDATE))
                        .and(18.5, 19, 10, new Fault.FsyncStalled(Target.CANDIDATE))
                        .and(19.3, 19.4, 10, new Fault.ReplicationBroken(Target.STANDBY)));
    }

    /** One standby lags behind the others at the failover. */
    private static FaultScenario aLaggardRemains() {
        return scripted(1, 2, 40, new Fault.ReplicationBroken(Target.STANDBY))
                .and(3, 5, 40, new Fault.HostCrashed(Target.LEADER));
    }

    /** One standby lacks WAL of the next primary, which is lost before that standby catches up. */
    private static FaultScenario theNextLeaderOwesALaggardSomething() {
        return scripted(0.8, 1.1, 40, new Fault.ReplicationBroken(Target.STANDBY))
                .and(1.2, 1.3, 40, new Fault.HostCrashed(Target.LEADER))
                .and(2.4, 2.9, 40, new Fault.HostCrashed(Target.LEADER));
    }

    private static Mutant mutant(
            String name, String wrong, FaultScenario exposure, Invariant expected, Mutation... mutations) {
        return new Mutant(
                name, MutantFamily.QUORUM, wrong, List.of(mutations), inQuorumMode(exposure), expected, MOST_SEEDS);
    }
}
