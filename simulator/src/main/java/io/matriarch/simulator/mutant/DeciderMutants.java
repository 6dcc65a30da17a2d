package io.matriarch.simulator.mutant;

import static io.matriarch.simulator.mutant.FaultScenario.inQuorumMode;
import static io.matriarch.simulator.mutant.FaultScenario.scripted;
import static io.matriarch.simulator.mutation.Constants.EMPTY;
import static io.matriarch.simulator.mutation.Constants.NONE;
import static io.matriarch.simulator.mutation.Constants.NOTHING;
import static io.matriarch.simulator.mutation.Constants.TRUE;
import static io.matriarch.simulator.mutation.Mutation.alwaysReturn;
import static io.matriarch.simulator.mutation.Mutation.mapResult;
import static io.matriarch.simulator.mutation.Mutation.replaceCall;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.mutation.Constants;
import io.matriarch.simulator.mutation.Mutation;
import java.util.List;
import java.util.stream.Stream;

/** Bugs in the hand-over of the decider key between orchestrators and agents. */
final class DeciderMutants {

    private static final int MOST_SEEDS = 60;
    private static final String HOOKS = "simulator.mutant.DeciderHooks#";

    private DeciderMutants() {}

    static List<Mutant> all() {
        return Stream.concat(ofAgents().stream(), ofOrchestrators().stream()).toList();
    }

    private static List<Mutant> ofAgents() {
        return List.of(
                mutant(
                        "decider-key-not-compared",
                        "an agent acquires the decider key and logs decisions without comparing anything in etcd",
                        primaryLost(new Fault.OrchestratorsDown()),
                        Invariant.REPLAY_IS_LIVE_STATE,
                        mapResult("etcd.decider.DeciderProtocol#unchanged", HOOKS + "none")),
                mutant(
                        "decides-after-its-lease",
                        "an agent goes on deciding after it has lost the decider key",
                        primaryLost(new Fault.OrchestratorsDown())
                                .and(12, 13, 8, new Fault.AgentFrozen(Target.DECIDER)),
                        Invariant.REPLAY_IS_LIVE_STATE,
                        replaceCall(
                                "agent.decider.DeciderLoop#isLost",
                                "etcd.decider.DeciderView#isHeldWith",
                                HOOKS + "isHeldAtAll")),
                mutant(
                        "decision-logged-twice",
                        "a request that reaches etcd twice is applied twice, because the end of the decision log is not compared",
                        primaryLost(new Fault.OrchestratorsDown()).and(3, 3, 40, new Fault.EtcdAmbiguous(0.3)),
                        Invariant.REPLAY_IS_LIVE_STATE,
                        mapResult("etcd.decider.DeciderProtocol#unchanged", HOOKS + "withoutTheLog")),
                mutant(
                        "decides-on-a-restored-state",
                        "the agent of a replaced primary decides on the state in a restored etcd",
                        FaultScenario.fromCorpus("replaced-quorum-primary-boots-into-a-restored-etcd"),
                        Invariant.LEASE_AND_EPOCH_MOVE_FORWARD,
                        alwaysReturn("core.cluster.AgentReactions#isOutdated", Constants.FALSE),
                        alwaysReturn("agent.rules.AgentState#isReplaced", Constants.FALSE)),
                mutant(
                        "no-agent-takes-over",
                        "no agent acquires the free decider key",
                        primaryLost(new Fault.OrchestratorsDown()),
                        Invariant.OUTAGE_WITHIN_RTO,
                        alwaysReturn("core.cluster.DeciderNeed#of", EMPTY)));
    }

    private static List<Mutant> ofOrchestrators() {
        return List.of(
                mutant(
                        "epoch-not-reserved",
                        "an orchestrator acts on a leader change before etcd has stored it",
                        inQuorumMode(scripted(1, 1, 40, new Fault.OrchestratorsCutFromEtcd())
                                .and(1.1, 1.5, 0, new Fault.PostmasterKilled(Target.LEADER))),
                        Invariant.REPLAY_IS_LIVE_STATE,
                        alwaysReturn("orchestrator.cluster.DeciderKey#isReserved", TRUE)),
                mutant(
                        "old-order-repeated-after-a-stall",
                        "an orchestrator that has stood still repeats the primary's order from before the agents' decisions",
                        FaultScenario.fromCorpus("thawed-orchestrator-repeats-an-old-order"),
                        Invariant.LOSS_WITHIN_RPO,
                        alwaysReturn("orchestrator.cluster.StallDetector#takeStall", Constants.FALSE)),
                mutant(
                        "log-deleted-unimported",
                        "a returning orchestrator takes the decider key without importing the agents' decisions",
                        primaryLost(new Fault.OrchestratorsDown()),
                        Invariant.REPLAY_IS_LIVE_STATE,
                        alwaysReturn("orchestrator.cluster.DeciderKey#unimported", NONE)),
                mutant(
                        "decisions-imported-twice",
                        "an orchestrator forgets which of the agents' decisions it has imported",
                        primaryLost(new Fault.OrchestratorsDown()),
                        Invariant.REPLAY_IS_LIVE_STATE,
                        alwaysReturn("core.cluster.DecisionImport#imported", NONE)),
                mutant(
                        "old-primary-confirmed-after-a-successor",
                        "the old primary leads again although standbys have followed the candidate that was given up",
                        FaultScenario.fromCorpus("unrecorded-successor-has-committed"),
                        Invariant.LOSS_WITHIN_RPO,
                        alwaysReturn("core.failover.AbortedSuccessor#mayHaveCommitted", Constants.FALSE)),
                mutant(
                        "import-reopens-a-failover",
                        "an agent's start of a failover takes effect although the journal has completed it",
                        FaultScenario.fromCorpus("import-repeats-a-completed-failover"),
                        Invariant.REPLAY_IS_LIVE_STATE,
                        alwaysReturn("protocol.state.SettledDecisions#include", Constants.FALSE)),
                mutant(
                        "key-kept-without-hosts",
                        "an orchestrator that reaches no host keeps the decider key",
                        primaryLost(new Fault.OrchestratorsCutFromHosts()),
                        Invariant.OUTAGE_WITHIN_RTO,
                        alwaysReturn("orchestrator.cluster.DeciderKey#isWanted", TRUE)),
                mutant(
                        "decides-beside-an-agent",
                        "an orchestrator with an empty journal decides while an agent holds the decider key",
                        new FaultScenario.FromCorpus("empty-journal-meets-a-deciding-agent"),
                        Invariant.LEASE_AND_EPOCH_MOVE_FORWARD,
                        alwaysReturn("orchestrator.cluster.DeciderKey#isAhead", Constants.FALSE)),
                mutant(
                        "own-change-not-aborted",
                        "a leader change that lost its transaction in etcd is never aborted in the journal",
                        inQuorumMode(scripted(1, 1, 44, new Fault.OrchestratorsCutFromEtcd())
                                .and(1, 1.1, 40, new Fault.HostCrashed(Target.LEADER))),
                        Invariant.NO_OPERATION_STUCK,
                        alwaysReturn("core.cluster.DecisionImport#abortOwnChange", NOTHING)));
    }

    private static FaultScenario.Scripted primaryLost(Fault orchestrators) {
        return scripted(1, 1, 44, orchestrators).and(2, 4, 40, new Fault.HostCrashed(Target.LEADER));
    }

    private static Mutant mutant(
            String name, String wrong, FaultScenario exposure, Invariant expected, Mutation... mutations) {
        return new Mutant(name, MutantFamily.PROTOCOL, wrong, List.of(mutations), exposure, expected, MOST_SEEDS);
    }
}
