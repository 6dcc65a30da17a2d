package io.matriarch.simulator.mutant;

import static io.matriarch.simulator.mutant.FaultScenario.drawn;
import static io.matriarch.simulator.mutant.FaultScenario.fromCorpus;
import static io.matriarch.simulator.mutant.FaultScenario.scripted;
import static io.matriarch.simulator.mutation.Constants.EMPTY;
import static io.matriarch.simulator.mutation.Constants.FALSE;
import static io.matriarch.simulator.mutation.Constants.TRUE;
import static io.matriarch.simulator.mutation.Constants.ZERO;
import static io.matriarch.simulator.mutation.Mutation.alwaysReturn;
import static io.matriarch.simulator.mutation.Mutation.callYields;
import static io.matriarch.simulator.mutation.Mutation.mapArgument;
import static io.matriarch.simulator.mutation.Mutation.replaceCall;
import static io.matriarch.simulator.mutation.Mutation.skipCall;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.mutation.Mutation;
import java.util.List;

/** Bugs in rejoining and repairing instances, and in the limits on retries. */
final class RepairMutants {
    private static final int MOST_SEEDS = 60;

    private static final String HOOKS = "simulator.mutant.RepairHooks#";

    private RepairMutants() {}

    static List<Mutant> all() {
        return List.of(
                repair(
                        "rewind-skipped",
                        "a server with diverged WAL is started as a standby without a rewind",
                        scripted(1, 10, 20, new Fault.NodeCutOff(Target.LEADER)),
                        Invariant.CONVERGES_AFTER_HEALING,
                        mapArgument(
                                "agent.rules.Following#start", "agent.rules.Rebuilding#begin", 1, HOOKS + "asItIs")),
                repair(
                        "copied-without-need",
                        "a server with diverged WAL is cloned although a rewind would suffice",
                        scripted(1, 10, 20, new Fault.NodeCutOff(Target.LEADER)),
                        Invariant.NO_FLAPPING,
                        mapArgument("agent.rules.Following#start", "agent.rules.Rebuilding#begin", 1, HOOKS + "aCopy")),
                repair(
                        "promoted-on-received-wal",
                        "a standby is promoted before it has replayed what the decision relied on",
                        drawn("storage"),
                        Invariant.READABLE_COMMITS_SURVIVE,
                        alwaysReturn("agent.rules.ReplayGate#isPassed", TRUE)),
                repair(
                        "better-copy-overwritten",
                        "a standby is cloned from a primary that has lost WAL of its own",
                        fromCorpus("primary-boots-from-an-older-copy"),
                        Invariant.READABLE_COMMITS_SURVIVE,
                        alwaysReturn("protocol.wal.DiscardedWal#beyondDecision", FALSE)),
                repair(
                        "primary-started-unverified",
                        "a primary is started although its recovery will end early",
                        drawn("storage"),
                        Invariant.READABLE_COMMITS_SURVIVE,
                        alwaysReturn("agent.rules.WalIntegrity#mayStartPrimary", TRUE)),
                repair(
                        "timeline-number-shared",
                        "a candidate takes the next timeline number that is unused on its own server",
                        fromCorpus("ahead-on-another-fork"),
                        Invariant.DATA_IS_NEVER_DELETED_UNREPLACED,
                        alwaysReturn("core.cluster.Assignments#leastTimeline", EMPTY)),
                repair(
                        "empty-database-for-lost-data",
                        "a primary whose data directory is missing runs initdb",
                        fromCorpus("leader-comes-back-without-its-data"),
                        Invariant.DATA_IS_NEVER_DELETED_UNREPLACED,
                        callYields(
                                "agent.rules.Leading#initialize",
                                "protocol.agent.Assignment$Lead#mayInitialize",
                                TRUE)),
                repair(
                        "data-of-another-cluster",
                        "a primary starts on the data directory of another cluster",
                        fromCorpus("volume-of-another-cluster-leader"),
                        Invariant.DATA_IS_NEVER_DELETED_UNREPLACED,
                        alwaysReturn("agent.rules.ServerView#isForeignTo", FALSE)),
                repair(
                        "failures-never-forgotten",
                        "a standby's failure count is not reset when it streams again",
                        scripted(1, 2, 0, new Fault.PostmasterKilled(Target.STANDBY))
                                .and(8, 9, 0, new Fault.PostmasterKilled(Target.STANDBY))
                                .and(15, 16, 0, new Fault.PostmasterKilled(Target.STANDBY))
                                .and(22, 23, 0, new Fault.PostmasterKilled(Target.STANDBY))
                                .and(29, 30, 0, new Fault.PostmasterKilled(Target.STANDBY)),
                        Invariant.NO_FLAPPING,
                        skipCall("agent.rules.RejoinProgress#streams", "agent.rules.RejoinProgress#reset")),
                repair(
                        "fit-not-checked",
                        "a data directory on an old timeline is assumed to be able to stream",
                        scripted(1, 10, 20, new Fault.NodeCutOff(Target.LEADER)),
                        Invariant.CONVERGES_AFTER_HEALING,
                        mapArgument(
                                "agent.rules.ServerTasks#workEnded",
                                "agent.rules.RejoinProgress#compared",
                                2,
                                HOOKS + "anythingFits")),
                repair(
                        "slots-not-made",
                        "only the first primary creates replication slots for its standbys",
                        drawn("host-crashed"),
                        Invariant.CONVERGES_AFTER_HEALING,
                        replaceCall(
                                "agent.rules.Leading#asPrimary",
                                "agent.rules.ServerView#converged",
                                HOOKS + "alwaysAfterTheFirst"),
                        callYields("agent.rules.Following#stream", "agent.rules.ServerView#converged", TRUE)),
                repair(
                        "wal-kept-for-who-streams-from-another",
                        "a primary retains WAL indefinitely for a cascading standby",
                        fromCorpus("streams-by-way-of-another"),
                        Invariant.CONVERGES_AFTER_HEALING,
                        alwaysReturn("agent.postgres.WalRetainers#hasCascading", FALSE)),
                repair(
                        "streams-by-way-of-one-that-does-not-follow",
                        "a cascading standby keeps streaming from a standby that has yet to be cloned from the new primary",
                        fromCorpus("relay-replaced-after-a-promotion-by-hand"),
                        Invariant.DATA_IS_NEVER_DELETED_UNREPLACED,
                        callYields(
                                "core.observation.CascadingReplication#directUntilUpstreamStreams",
                                "core.observation.NodeView#hasStreamedFrom",
                                TRUE)),
                repair(
                        "wal-not-kept-for-the-absent",
                        "a new primary retains WAL only for standbys that are streaming",
                        drawn("host-crashed"),
                        Invariant.CONVERGES_AFTER_HEALING,
                        replaceCall(
                                "agent.rules.Leading#asPrimary",
                                "agent.rules.ServerView#converged",
                                HOOKS + "alwaysAfterTheFirst")),
                repair(
                        "standby-without-slots",
                        "a standby has no replication slots for the others to use after its promotion",
                        drawn("calm"),
                        Invariant.CONVERGES_AFTER_HEALING,
                        callYields("agent.rules.Following#stream", "agent.rules.ServerView#converged", TRUE)),
                repair(
                        "replaced-data-deleted-at-once",
                        "the old data directory is deleted before its replacement streams",
                        drawn("reinit"),
                        Invariant.DATA_IS_NEVER_DELETED_UNREPLACED,
                        callYields("agent.rules.Following#stream", "agent.rules.Following#isStreamingFrom", TRUE)),
                repair(
                        "never-copied",
                        "a failed rewind is never followed by a clone",
                        scripted(1, 10, 20, new Fault.NodeCutOff(Target.LEADER))
                                .and(1, 1, 60, new Fault.RewindFails(Target.ALL)),
                        Invariant.CONVERGES_AFTER_HEALING,
                        replaceCall(
                                "agent.rules.Following#fromStopped",
                                "agent.rules.Following#cloneWhenDue",
                                HOOKS + "copyAtFirstOnly")),
                repair(
                        "removed-wal-awaited",
                        "a standby keeps requesting WAL that the primary has removed",
                        drawn("wal-removed"),
                        Invariant.CONVERGES_AFTER_HEALING,
                        mapArgument(
                                "agent.rules.ServerTasks#workEnded",
                                "agent.rules.RejoinProgress#compared",
                                2,
                                HOOKS + "walIsNeverRemoved")),
                stability(
                        "handed-over-again-at-once",
                        "a new primary is switched over again immediately because its disk is also filling up",
                        fromCorpus("disks-run-full-one-after-the-other"),
                        Invariant.NO_FLAPPING,
                        callYields("core.disk.DiskFullSwitchover#isDue", "java.time.Instant#isBefore", FALSE)),
                stability(
                        "handed-over-to-nobody-better",
                        "a primary that is low on disk space is switched over to a standby with no more free space",
                        fromCorpus("no-room-anywhere"),
                        Invariant.THE_BEST_IS_PROMOTED,
                        alwaysReturn("core.disk.DiskFullSwitchover#hasSpace", TRUE)),
                stability(
                        "no-back-off",
                        "failed operations are retried immediately and indefinitely",
                        drawn("disk-full"),
                        Invariant.NO_FLAPPING,
                        alwaysReturn("agent.rules.StepContext#mayTry", TRUE)),
                stability(
                        "one-missed-heartbeat",
                        "a slightly late report marks an agent as unreachable",
                        drawn("calm"),
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        replaceCall(
                                "core.failover.LeaderCondition#of",
                                "core.observation.NodeView#contact",
                                "simulator.mutant.OrchestratorHooks#lostWhenLate"),
                        callYields(
                                "core.failover.LeaderCondition#whenDetached",
                                "core.observation.Timings#silence",
                                ZERO)),
                stability(
                        "lost-at-once",
                        "a brief interruption of streaming marks a standby as unavailable",
                        drawn("replication-broken"),
                        Invariant.NO_FLAPPING,
                        alwaysReturn("core.replication.MembershipProgress#hasStoppedStreaming", TRUE)),
                stability(
                        "restarted-for-ever",
                        "a primary that fails to start is restarted indefinitely and never replaced",
                        scripted(1, 3, 40, new Fault.ReplicationBroken(Target.ALL))
                                .and(4, 4, 34, new Fault.DiskFull(Target.LEADER))
                                .and(4.2, 5, 0, new Fault.PostmasterKilled(Target.LEADER)),
                        Invariant.NO_FLAPPING,
                        alwaysReturn("protocol.leadership.Suspicion#restartOrdered", FALSE)),
                repair(
                        "copy-acts-as-the-member",
                        "an agent starts on a machine that lacks the member's address",
                        fromCorpus("copy-of-the-primary-boots"),
                        Invariant.ONLY_MEMBERS_ACT,
                        alwaysReturn("agent.identity.Identity#lacksAddress", EMPTY)),
                repair(
                        "removed-host-starts",
                        "an agent ignores its removal in etcd",
                        fromCorpus("removed-host-returns"),
                        Invariant.ONLY_MEMBERS_ACT,
                        alwaysReturn("agent.identity.Identity#removalIn", EMPTY)),
                repair(
                        "receiver-reconnects-unchecked",
                        "a member of a standby cluster reconnects without a comparison",
                        fromCorpus("reinit-of-a-standby-leader"),
                        Invariant.DATA_IS_NEVER_DELETED_UNREPLACED,
                        alwaysReturn("agent.postgres.ReceiverGate#isOpen", TRUE)),
                repair(
                        "removed-and-runs-on",
                        "an instance counts as removed before its server has stopped",
                        drawn("calm"),
                        Invariant.NO_OPERATION_STUCK,
                        alwaysReturn("core.instance.TaskProgress#mayBeRemoved", TRUE)),
                stability(
                        "last-standby-taken",
                        "a standby is restarted for a parameter change while no other standby is streaming",
                        fromCorpus("parameters-leave-a-standby"),
                        Invariant.NO_OPERATION_STUCK,
                        alwaysReturn("core.rollout.RolloutProgress#isEnoughWithout", TRUE)),
                stability(
                        "absence-untold",
                        "a standby whose host is down is never recorded as unavailable",
                        scripted(1, 2, 30, new Fault.HostCrashed(Target.STANDBY)),
                        Invariant.CONVERGES_AFTER_HEALING,
                        alwaysReturn("core.replication.MembershipProgress#hasStoppedStreaming", FALSE)),
                stability(
                        "gives-way-to-the-absent",
                        "a primary is demoted for a switchover whose candidate has become unavailable",
                        fromCorpus("successor-gone-before-the-leader-stops"),
                        Invariant.NO_OPERATION_STUCK,
                        callYields(
                                "core.leadership.SwitchoverProgress#onPreparation",
                                "core.observation.Streaming#isConfirmedNow",
                                TRUE)),
                stability(
                        "refusal-repeated",
                        "the same refusal is journaled repeatedly",
                        scripted(1, 10, 32, new Fault.HostCrashed(Target.ALL)),
                        Invariant.NO_FLAPPING,
                        alwaysReturn("core.cluster.ClusterReactions#isUnrecorded", TRUE)));
    }

    private static Mutant repair(
            String name, String wrong, FaultScenario exposure, Invariant expected, Mutation... mutations) {
        return new Mutant(name, MutantFamily.REPAIR, wrong, List.of(mutations), exposure, expected, MOST_SEEDS);
    }

    private static Mutant stability(
            String name, String wrong, FaultScenario exposure, Invariant expected, Mutation... mutations) {
        return new Mutant(name, MutantFamily.STABILITY, wrong, List.of(mutations), exposure, expected, MOST_SEEDS);
    }
}
