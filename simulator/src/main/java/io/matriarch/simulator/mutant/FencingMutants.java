package io.matriarch.simulator.mutant;

import static io.matriarch.simulator.mutant.FaultScenario.drawn;
import static io.matriarch.simulator.mutant.FaultScenario.fromCorpus;
import static io.matriarch.simulator.mutant.FaultScenario.scripted;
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
import io.matriarch.simulator.mutation.Constant;
import io.matriarch.simulator.mutation.Mutation;
import java.util.List;

/** Bugs in fencing, the lease and the write deadline. */
final class FencingMutants {
    private static final int MOST_SEEDS = 60;

    /** So far in the future that a deadline never comes. */
    private static final long NEVER_NANOS = Long.MAX_VALUE / 4;

    private static final String HOOKS = "simulator.mutant.LeaseHooks#";

    private FencingMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "no-fence",
                        "PostgreSQL is not frozen when its write deadline passes",
                        scripted(1, 10, 30, new Fault.CutFromEtcd(Target.LEADER))
                                .withoutFailsafe(),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        alwaysReturn("agent.state.LeaseState#deadlineNanos", new Constant.Whole(NEVER_NANOS))),
                mutant(
                        "promoted-by-hand-unnoticed",
                        "a manually promoted standby accepts writes without a lease",
                        fromCorpus("promoted-by-hand"),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        callYields(
                                "agent.rules.ServerViewUpdater#observedUp",
                                "protocol.report.PostgresReport#isWritable",
                                FALSE)),
                mutant(
                        "no-deadman",
                        "the watchdog process does not stop PostgreSQL when the agent is frozen",
                        aFrozenAgentOutOfReach(),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        alwaysReturn("agent.deadman.WatchdogDeadline#hasPassed", FALSE)),
                mutant(
                        "writes-before-the-deadman",
                        "a server accepts writes before the watchdog process has its write deadline",
                        drawn("host-crashed"),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        alwaysReturn("agent.rules.StepContext#isGuarded", TRUE),
                        callYields("agent.rules.StepContext#begin", "java.util.Optional#isEmpty", FALSE)),
                mutant(
                        "deadline-from-the-wrong-clock",
                        "the watchdog process is given a wall-clock deadline, which its own clock never reaches",
                        aFrozenAgentOutOfReach(),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        mapArgument(
                                "agent.rules.StepContext#end",
                                "agent.state.Action$MoveDeadline#<init>",
                                0,
                                HOOKS + "byTheWallClock"),
                        mapArgument(
                                "agent.rules.AgentDecider#absorb",
                                "agent.rules.StepContext#acknowledged",
                                0,
                                HOOKS + "fromTheWallClock")),
                mutant(
                        "deadman-hears-good-news-only",
                        "the watchdog process is told when the write deadline is extended, but not when it is shortened",
                        drawn("machine-stalled"),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        replaceCall("agent.rules.StepContext#end", "java.util.Optional#equals", HOOKS + "isNoLater"),
                        skipCall("agent.rules.StepContext#deadlinePassed", "agent.rules.StepContext#restartDeadline")),
                mutant(
                        "killed-for-a-switchover",
                        "a healthy primary is killed as soon as a switchover starts",
                        drawn("switchover"),
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        callYields(
                                "agent.rules.LeaseRules#isSucceededWhileStarting",
                                "agent.state.RunningWork#isRunning",
                                TRUE)),
                mutant(
                        "starts-though-another-shall-lead",
                        "a starting primary is not killed when another instance is to be promoted",
                        fromCorpus("restarted-and-replaced"),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        alwaysReturn("agent.rules.LeaseRules#isSucceededWhileStarting", FALSE)),
                mutant(
                        "grace-longer-than-what-was-left",
                        "a restarted agent grants a primary the full grace period, regardless of the remaining lease time",
                        scripted(1, 3, 35, new Fault.CutFromEtcd(Target.LEADER))
                                .and(7, 9, 0, new Fault.AgentKilled(Target.LEADER))
                                .withoutFailsafe(),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        replaceCall(
                                "agent.state.LeaseState#grace",
                                "agent.deadman.WatchdogDeadline$Armed#untilNanos",
                                HOOKS + "muchLater")),
                mutant(
                        "whole-grace-without-a-deadman",
                        "a restarted agent that cannot learn the remaining lease time grants a primary the full grace period",
                        fromCorpus("agent-and-deadman-killed"),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        callYields("agent.state.LeaseState#grace", "java.util.Optional#isPresent", FALSE),
                        callYields("agent.rules.WriteDeadline#atStart", "java.util.Optional#isEmpty", FALSE)),
                mutant(
                        "lease-not-remembered",
                        "a restarted agent forgets its lease and never releases the leader key",
                        fromCorpus("agent-killed-as-it-gives-way"),
                        Invariant.NO_OPERATION_STUCK,
                        skipCall(
                                "agent.rules.PersistedStateUpdater#copyLease", "agent.state.PersistedState#withLease")),
                mutant(
                        "margin-zero",
                        "the write deadline has no margin, so a primary with a slightly slow clock outlives its lease",
                        scripted(0.5, 1, 44, new Fault.ClockRate(Target.LEADER, 0.88))
                                .and(2, 15, 29, new Fault.CutFromEtcd(Target.LEADER))
                                .withoutFailsafe(),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        callYields("agent.rules.LeaseRules#deadlineAfter", "protocol.etcd.LeaseTimings#margin", ZERO)),
                mutant(
                        "clock-from-the-answer",
                        "the write deadline is counted from the keepalive response instead of the request",
                        anAnswerThatWaitedForAFrozenAgent(),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        mapArgument(
                                "agent.rules.LeaseRules#answered",
                                "agent.rules.LeaseRules#renewed",
                                2,
                                HOOKS + "whenAnswered"),
                        mapArgument(
                                "agent.rules.LeaseRules#answered",
                                "agent.rules.LeaseRules#acquired",
                                2,
                                HOOKS + "whenAnswered")),
                mutant(
                        "key-kept-after-demotion",
                        "the leader key is still renewed after the primary was demoted",
                        drawn("switchover"),
                        Invariant.OUTAGE_WITHIN_RTO,
                        alwaysReturn("agent.rules.LeaseRules#isToBeReleased", FALSE)),
                mutant(
                        "key-released-before-stop",
                        "the leader key is released while PostgreSQL still accepts writes",
                        drawn("switchover"),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        callYields("agent.rules.LeaseRules#isToBeReleased", "agent.rules.ServerView#mayWrite", FALSE)),
                mutant(
                        "resume-unchecked",
                        "a restarted agent assumes that its previous lease is valid without asking etcd",
                        scripted(1, 3, 35, new Fault.CutFromEtcd(Target.LEADER))
                                .and(7, 12, 0, new Fault.AgentKilled(Target.LEADER))
                                .withoutFailsafe(),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        mapArgument(
                                "agent.state.LeaseState#atStart",
                                "agent.state.LeaseState#<init>",
                                2,
                                HOOKS + "confirmed"),
                        mapArgument(
                                "agent.state.LeaseState#atStart",
                                "agent.state.LeaseState#<init>",
                                3,
                                HOOKS + "aLeaseFromNow")),
                mutant(
                        "grace-without-end",
                        "an agent leaves a running primary writable indefinitely while etcd is unreachable",
                        scripted(1, 3, 35, new Fault.CutFromEtcd(Target.LEADER))
                                .and(4, 10, 0, new Fault.AgentKilled(Target.LEADER))
                                .withoutFailsafe(),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        mapArgument(
                                "agent.state.LeaseState#atStart",
                                "agent.state.LeaseState#<init>",
                                4,
                                HOOKS + "forGood")),
                mutant(
                        "stale-epoch-accepted",
                        "an agent executes commands of a stale epoch",
                        anOldOrderAfterTheNew(),
                        Invariant.NO_STALE_COMMAND_TAKES_EFFECT,
                        callYields("agent.rules.MessageHandler#assign", "protocol.id.Epoch#isBefore", FALSE)),
                mutant(
                        "epoch-not-compared-in-etcd",
                        "the leader key can be acquired for an epoch below the one that etcd records",
                        anOldLeaderThatNobodyCanTell(),
                        Invariant.LEASE_AND_EPOCH_MOVE_FORWARD,
                        callYields("etcd.lease.LeadershipRule#mayTake", "protocol.id.Epoch#isBefore", FALSE),
                        callYields("etcd.lease.LeadershipRule#mayTake", "protocol.id.Epoch#equals", FALSE),
                        // The other members would otherwise stop it before it asks etcd.
                        alwaysReturn("agent.rules.WalIntegrity#isReplaced", FALSE)),
                mutant(
                        "key-taken-from-its-holder",
                        "the leader key is acquired although another instance holds it",
                        scripted(1, 10, 30, new Fault.CutFromOrchestrators(Target.LEADER))
                                .and(1, 10, 0, new Fault.ForcedFailover()),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        callYields("etcd.lease.LeadershipRule#holderAmong", "java.lang.String#equals", TRUE)),
                mutant(
                        "deleted-key-is-lost",
                        "a primary stops when its leader key is deleted, although its lease is valid and no other instance was promoted",
                        fromCorpus("leader-key-deleted"),
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        alwaysReturn("etcd.lease.LeadershipRule#isDeleted", FALSE)),
                mutant(
                        "fenced-and-forgotten",
                        "the orchestrator never reconnects to a host that it fenced over SSH",
                        fromCorpus("agent-cannot-be-started"),
                        Invariant.CONVERGES_AFTER_HEALING,
                        skipCall(
                                "orchestrator.node.NodeSupervisor#onFenceCompleted",
                                "orchestrator.node.NodeSupervisor#open")),
                mutant(
                        "promoted-without-key",
                        "a standby is promoted without the leader key",
                        drawn("single-fault"),
                        Invariant.KEY_BEFORE_PROMOTION,
                        callYields("agent.rules.Leading#asStandby", "agent.rules.LeaseRules#isHeldFor", TRUE),
                        callYields("agent.rules.StepContext#begin", "agent.rules.StepContext#mayWriteIn", TRUE)),
                mutant(
                        "silence-of-etcd-is-a-yes",
                        "a keepalive that timed out counts as successful",
                        drawn("cut-from-etcd"),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        replaceCall(
                                "agent.rules.LeaseRules#answered",
                                "agent.state.LeaseAnswer$Renewed#renewal",
                                HOOKS + "silenceIsConsent")),
                mutant(
                        "silence-of-etcd-is-a-no",
                        "a single keepalive that timed out ends the lease",
                        scripted(1, 5, 30, new Fault.CutFromEtcd(Target.LEADER)),
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        replaceCall(
                                "agent.rules.LeaseRules#answered",
                                "agent.state.LeaseAnswer$Renewed#renewal",
                                HOOKS + "silenceIsRefusal")));
    }

    /** No orchestrator can reach the host to replace the agent. */
    private static FaultScenario aFrozenAgentOutOfReach() {
        return scripted(1, 3, 42, new Fault.CutFromOrchestrators(Target.LEADER))
                .and(4, 10, 34, new Fault.AgentFrozen(Target.LEADER));
    }

    /** The answer of a keepalive arrives at an agent that is frozen, and is read long after. */
    private static FaultScenario anAnswerThatWaitedForAFrozenAgent() {
        return scripted(0.5, 1, 44, new Fault.NetworkSlow(300))
                .and(2, 3, 42, new Fault.CutFromOrchestrators(Target.LEADER))
                .and(5, 9, 6, new Fault.AgentFrozen(Target.LEADER))
                .and(9.2, 10.8, 34, new Fault.CutFromEtcd(Target.LEADER));
    }

    /**
     * The assignment for the first change, from an orchestrator that has since died, is delayed by the partition and
     * arrives after that for the second.
     */
    private static FaultScenario anOldOrderAfterTheNew() {
        return scripted(1, 1, 20, new Fault.NodeCutOff(Target.LEADER))
                .and(1.5, 2.5, 0, new Fault.ForcedFailover())
                .and(4, 5, 1, new Fault.OrchestratorCrashed())
                .and(13, 16, 0, new Fault.Switchover());
    }

    /**
     * The old primary still has its first assignment and reaches etcd again, just as the primary of the second epoch
     * dies.
     */
    private static FaultScenario anOldLeaderThatNobodyCanTell() {
        return scripted(0.5, 1, 44, new Fault.CutFromOrchestrators(Target.LEADER))
                .and(1.1, 1.5, 24, new Fault.CutFromEtcd(Target.LEADER))
                .and(27, 30, 20, new Fault.HostCrashed(Target.LEADER));
    }

    private static Mutant mutant(
            String name, String wrong, FaultScenario exposure, Invariant expected, Mutation... mutations) {
        return new Mutant(
                name, MutantFamily.FENCING_AND_LEASE, wrong, List.of(mutations), exposure, expected, MOST_SEEDS);
    }
}
