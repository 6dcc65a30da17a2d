package io.matriarch.simulator.mutant;

import static io.matriarch.simulator.mutant.FaultScenario.drawn;
import static io.matriarch.simulator.mutant.FaultScenario.fromCorpus;
import static io.matriarch.simulator.mutation.Constants.EMPTY;
import static io.matriarch.simulator.mutation.Constants.FALSE;
import static io.matriarch.simulator.mutation.Constants.ZERO;
import static io.matriarch.simulator.mutation.Mutation.alwaysReturn;
import static io.matriarch.simulator.mutation.Mutation.callYields;

import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.mutation.Mutation;
import java.util.List;

/** Bugs that omit a delay or a check before an action. */
final class BackoffMutants {
    private static final int MOST_SEEDS = 60;

    private BackoffMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "suspected-after-one-heartbeat",
                        "a primary is suspected as soon as the connection to its agent is lost",
                        drawn("agent-broken"),
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        callYields(
                                "core.failover.LeaderCondition#whenDetached",
                                "core.observation.Timings#silence",
                                ZERO)),
                mutant(
                        "fenced-without-a-pause",
                        "fencing that fails immediately is retried without a delay",
                        fromCorpus("fence-fails"),
                        Invariant.NO_FLAPPING,
                        callYields(
                                "orchestrator.cluster.NodeSupervisors#fence", "java.util.Optional#isPresent", FALSE)),
                mutant(
                        "looks-without-a-pause",
                        "an agent runs health checks without a delay between them",
                        drawn("calm"),
                        Invariant.NO_FLAPPING,
                        alwaysReturn("agent.rules.Reporting#interval", ZERO)),
                mutant(
                        "connects-without-a-pause",
                        "a host on which the agent cannot start is retried without a delay",
                        fromCorpus("fence-fails"),
                        Invariant.NO_FLAPPING,
                        callYields("orchestrator.node.NodeSupervisor#onLost", "orchestrator.node.Backoff#delay", ZERO)),
                mutant(
                        "parameters-everywhere-at-once",
                        "a parameter rollout completes before every instance has reloaded",
                        drawn("parameters-changed"),
                        Invariant.NO_OPERATION_STUCK,
                        callYields("core.rollout.RolloutProgress#missing", "java.util.stream.Stream#findFirst", EMPTY)),
                mutant(
                        "guarded-data-deleted",
                        "the data of an instance is deleted although pg_safeguard forbids it",
                        drawn("calm"),
                        Invariant.NO_OPERATION_STUCK,
                        callYields("core.plan.Guards#safeguard", "protocol.spec.ClusterSettings#isGuarded", FALSE)));
    }

    private static Mutant mutant(
            String name, String wrong, FaultScenario exposure, Invariant expected, Mutation mutation) {
        return new Mutant(name, MutantFamily.PROTOCOL, wrong, List.of(mutation), exposure, expected, MOST_SEEDS);
    }
}
