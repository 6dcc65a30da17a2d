package io.matriarch.simulator.mutant;

import static io.matriarch.simulator.mutant.FaultScenario.drawn;
import static io.matriarch.simulator.mutant.FaultScenario.fromCorpus;
import static io.matriarch.simulator.mutant.FaultScenario.scripted;
import static io.matriarch.simulator.mutation.Constants.EMPTY;
import static io.matriarch.simulator.mutation.Constants.EMPTY_LIST;
import static io.matriarch.simulator.mutation.Constants.FALSE;
import static io.matriarch.simulator.mutation.Constants.TRUE;
import static io.matriarch.simulator.mutation.Mutation.alwaysReturn;
import static io.matriarch.simulator.mutation.Mutation.callYields;
import static io.matriarch.simulator.mutation.Mutation.mapArgument;
import static io.matriarch.simulator.mutation.Mutation.mapResult;
import static io.matriarch.simulator.mutation.Mutation.readAnotherField;
import static io.matriarch.simulator.mutation.Mutation.replaceCall;
import static io.matriarch.simulator.mutation.Mutation.skipCall;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.mutation.Mutation;
import java.util.List;

/** Bugs in resending, persisting and deduplicating messages and events. */
final class ProtocolMutants {
    private static final int MOST_SEEDS = 60;

    private static final String ACTOR = "orchestrator.cluster.ClusterActor#";
    private static final String RECONCILER = "orchestrator.cluster.Reconciler#";
    private static final String HOOKS = "simulator.mutant.OrchestratorHooks#";

    private ProtocolMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "nothing-said-again",
                        "assignments are not resent after an agent reconnects",
                        scripted(1, 5, 15, new Fault.HostCrashed(Target.LEADER))
                                .and(1, 10, 15, new Fault.NetworkLossy(0.3)),
                        Invariant.CONVERGES_AFTER_HEALING,
                        replaceCall(
                                "orchestrator.node.NodeSupervisor#onAttached",
                                "java.util.Optional#ifPresent",
                                HOOKS + "saidOnce"),
                        replaceCall(
                                "orchestrator.node.NodeSupervisor#onAttached",
                                "java.util.Collection#forEach",
                                HOOKS + "allSaidOnce"),
                        replaceCall(
                                "orchestrator.node.NodeSupervisor#repeatAssignment",
                                "java.util.Optional#ifPresent",
                                HOOKS + "saidOnce")),
                mutant(
                        "work-said-once",
                        "an unfinished task is not resent to a restarted agent",
                        fromCorpus("work-outlives-an-agent"),
                        Invariant.NO_OPERATION_STUCK,
                        skipCall("orchestrator.node.NodeSupervisor#onAttached", "java.util.Collection#forEach")),
                mutant(
                        "loss-told-once",
                        "the loss of the primary's agent is reported only the first time",
                        fromCorpus("agent-gone-once-more"),
                        Invariant.NO_OPERATION_STUCK,
                        replaceCall(
                                "orchestrator.node.NodeSupervisor#onAttached",
                                "java.util.Optional#empty",
                                HOOKS + "asToldLast")),
                mutant(
                        "failure-said-to-be-done",
                        "a failed task is recorded as completed",
                        fromCorpus("what-has-failed-is-not-done"),
                        Invariant.NO_OPERATION_STUCK,
                        callYields(
                                "core.instance.TaskProgress#onOutcome",
                                "protocol.report.AgentReport$Outcome#failure",
                                EMPTY)),
                mutant(
                        "failed-restart-ignored",
                        "a parameter rollout completes although a restart failed",
                        fromCorpus("parameters-meet-a-full-disk"),
                        Invariant.NO_OPERATION_STUCK,
                        alwaysReturn("core.rollout.RolloutProgress#failure", EMPTY)),
                mutant(
                        "agent-left-behind",
                        "the agent of a removed instance keeps running",
                        drawn("calm"),
                        Invariant.NO_OPERATION_STUCK,
                        callYields(
                                "orchestrator.node.NodeSupervisor#onCommand",
                                "orchestrator.node.NodeCommand$Stop#retireAgent",
                                FALSE)),
                mutant(
                        "refused-off-the-record",
                        "refused commands are not journaled",
                        drawn("calm"),
                        Invariant.NO_OPERATION_STUCK,
                        alwaysReturn("protocol.command.Refusal#isWorthRecording", FALSE)),
                mutant(
                        "standbys-overlooked",
                        "the transaction that acquires the leader key does not check for a newer synchronous standby set",
                        drawn("calm"),
                        Invariant.LEASE_AND_EPOCH_MOVE_FORWARD,
                        replaceCall(
                                "etcd.lease.LeaderTransactions#take", "java.util.List#of", HOOKS + "withoutTheLast")),
                mutant(
                        "old-word-of-etcd",
                        "an etcd outage is not reported, so its last answer is treated as current",
                        scripted(1, 2, 30, new Fault.EtcdFrozen())
                                .and(14, 16, 0, new Fault.PostmasterKilled(Target.LEADER)),
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        alwaysReturn("etcd.watch.WatchRule#silence", EMPTY)),
                mutant(
                        "done-before-it-is-written",
                        "an agent reports a task as completed before persisting that, so a restarted agent would repeat it",
                        drawn("restart"),
                        Invariant.PLEDGE_BEFORE_ANSWER,
                        readAnotherField("agent.rules.Reporting#outcomes", "saved", "persisted")),
                mutant(
                        "older-word-overrules",
                        "a delayed assignment overrides a newer one of the same epoch",
                        fromCorpus("older-word-of-the-same-epoch"),
                        Invariant.NO_STALE_COMMAND_TAKES_EFFECT,
                        alwaysReturn("agent.rules.MessageHandler#isOvertaken", FALSE)),
                mutant(
                        "well-until-suspected",
                        "the journal records a primary as healthy until the moment it was suspected",
                        drawn("host-crashed"),
                        Invariant.THE_JOURNAL_TELLS_THE_TIMES,
                        callYields(
                                "core.cluster.ClusterReactions#suspect",
                                "core.observation.NodeView#lastHealthyAt",
                                EMPTY)),
                mutant(
                        "failover-begun-again",
                        "a second failover starts while one is in progress",
                        drawn("host-crashed"),
                        Invariant.NO_FLAPPING,
                        replaceCall(
                                "core.cluster.ClusterReactions#react",
                                "java.util.Optional#isPresent",
                                HOOKS + "isPresentUnlessAFailover"),
                        replaceCall(
                                "core.failover.FailoverPolicy#assess",
                                "java.util.Optional#isPresent",
                                HOOKS + "isPresentUnlessAFailover")),
                mutant(
                        "done-twice",
                        "an agent forgets which tasks it has performed",
                        scripted(2, 2.05, 0, new Fault.Restart(Target.STANDBY))
                                .and(2.06, 2.3, 6, new Fault.CutFromOrchestrators(Target.ALL)),
                        Invariant.NO_STALE_COMMAND_TAKES_EFFECT,
                        alwaysReturn("agent.state.PersistedState#hasDone", FALSE)),
                mutant(
                        "effect-before-persist",
                        "agents receive a decision before it is in the journal",
                        drawn("host-crashed"),
                        Invariant.REPLAY_IS_LIVE_STATE,
                        replaceCall(
                                ACTOR + "react",
                                "akka.persistence.typed.javadsl.EffectFactories#persist",
                                HOOKS + "actFirst")),
                mutant(
                        "effect-lost-at-replay",
                        "a recovered orchestrator does not resume unfinished operations",
                        drawn("orchestrator-crashed"),
                        Invariant.NO_OPERATION_STUCK,
                        skipCall(ACTOR + "onRecovered", RECONCILER + "direct"),
                        skipCall(RECONCILER + "react", RECONCILER + "direct"),
                        skipCall(RECONCILER + "carryOut", RECONCILER + "direct")),
                mutant(
                        "event-forgotten",
                        "an event changes the replayed state but not the live state",
                        drawn("restart"),
                        Invariant.REPLAY_IS_LIVE_STATE,
                        mapResult(ACTOR + "eventHandler", HOOKS + "forgetful")),
                mutant(
                        "work-never-ends",
                        "the completion of a task is never recorded",
                        drawn("restart"),
                        Invariant.NO_OPERATION_STUCK,
                        alwaysReturn("core.instance.TaskProgress#events", EMPTY_LIST)),
                mutant(
                        "change-never-given-up",
                        "a failover waits indefinitely for a candidate that is never promoted",
                        ElectionMutants.aCandidateCannotLead(),
                        Invariant.NO_OPERATION_STUCK,
                        alwaysReturn("core.leadership.CandidateProgress#failureOf", EMPTY)),
                mutant(
                        "acts-before-pledge",
                        "an agent acts in an epoch before persisting it",
                        drawn("host-crashed"),
                        Invariant.PLEDGE_BEFORE_ANSWER,
                        readAnotherField("agent.rules.StepContext#isEpochPersisted", "saved", "persisted")),
                mutant(
                        "answers-before-pledge",
                        "an agent acknowledges an epoch before persisting it",
                        drawn("host-crashed"),
                        Invariant.PLEDGE_BEFORE_ANSWER,
                        readAnotherField("agent.rules.Reporting#build", "saved", "persisted")),
                mutant(
                        "news-not-heard-first",
                        "reports that arrive during a journal write are read only after the decision is executed, so a recovered primary is demoted",
                        scripted(10, 10, 30, new Fault.JournalSlow(1.126))
                                .and(28, 32, 0, new Fault.PostmasterKilled(Target.LEADER)),
                        Invariant.LOSS_WITHIN_RPO,
                        alwaysReturn(ACTOR + "hasUnreadMessages", FALSE),
                        // The wait for etcd would let those reports through too.
                        alwaysReturn("orchestrator.cluster.DeciderKey#isReserved", TRUE),
                        alwaysReturn("agent.rules.MessageHandler#hasRecoveredAsPrimary", FALSE)),
                mutant(
                        "gives-way-though-it-is-back",
                        "a primary that was presumed failed is not told so, and is demoted although it accepts writes again",
                        drawn("postmaster-killed"),
                        Invariant.REPLAY_IS_LIVE_STATE,
                        alwaysReturn("core.cluster.Assignments#isThoughtLost", FALSE)),
                mutant(
                        "beginning-forgotten",
                        "the state omits which WAL a new primary received from the old one",
                        drawn("host-crashed"),
                        Invariant.REPLAY_IS_LIVE_STATE,
                        alwaysReturn("protocol.leadership.LeadershipChange$Failover#inherited", EMPTY)),
                mutant(
                        "watch-missed",
                        "changes that the etcd watch missed are never polled",
                        scripted(0.2, 0.8, 0, new Fault.EtcdWatchesLost())
                                .and(21, 21.5, 60, new Fault.HostCrashed(Target.LEADER)),
                        Invariant.OUTAGE_WITHIN_RTO,
                        skipCall(RECONCILER + "fulfil", "java.util.Optional#ifPresent"),
                        mapArgument(
                                "simulator.etcd.VirtualLeaderWatch$Watch#looked",
                                "simulator.time.VirtualTime#after",
                                0,
                                HOOKS + "never")),
                mutant(
                        "journal-without-key",
                        "the journal accepts the same sequence number from two orchestrators",
                        scripted(1, 3, 42, new Fault.TwoOrchestrators())
                                .and(5, 10, 30, new Fault.HostCrashed(Target.LEADER)),
                        Invariant.ONE_WRITER_PER_SEQUENCE_NUMBER,
                        callYields(
                                "simulator.runtime.VirtualDatabase#problem",
                                "java.util.NavigableMap#containsKey",
                                FALSE)));
    }

    private static Mutant mutant(
            String name, String wrong, FaultScenario exposure, Invariant expected, Mutation... mutations) {
        return new Mutant(name, MutantFamily.PROTOCOL, wrong, List.of(mutations), exposure, expected, MOST_SEEDS);
    }
}
