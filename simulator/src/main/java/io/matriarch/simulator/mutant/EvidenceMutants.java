package io.matriarch.simulator.mutant;

import static io.matriarch.simulator.mutant.FaultScenario.drawn;
import static io.matriarch.simulator.mutant.FaultScenario.fromCorpus;
import static io.matriarch.simulator.mutation.Constants.EMPTY;
import static io.matriarch.simulator.mutation.Constants.EMPTY_LIST;
import static io.matriarch.simulator.mutation.Constants.ZERO;
import static io.matriarch.simulator.mutation.Mutation.callYields;

import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.mutation.Mutation;
import java.util.List;

/** Bugs in the evidence that the journal records: the decision is right, but its reasons are missing or wrong. */
final class EvidenceMutants {
    private static final int MOST_SEEDS = 60;

    private EvidenceMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "suspected-for-nothing",
                        "a suspicion is journaled without evidence",
                        drawn("postmaster-killed"),
                        callYields(
                                "core.cluster.ClusterReactions#suspect",
                                "core.failover.FailoverPolicy#evidenceOf",
                                EMPTY_LIST)),
                mutant(
                        "silence-untold",
                        "the evidence states 0 ms for an agent that has not reported for seconds",
                        drawn("host-crashed"),
                        callYields(
                                "core.failover.LeaderEvidence#of",
                                "core.failover.LeaderCondition$Unreachable#silence",
                                ZERO)),
                mutant(
                        "end-of-wal-untold",
                        "the evidence omits the known end of a stopped primary's WAL",
                        drawn("postmaster-killed"),
                        callYields(
                                "core.failover.LeaderEvidence#of",
                                "core.failover.LeaderCondition$Stopped#endOfWal",
                                EMPTY)),
                mutant(
                        "refused-without-reasons",
                        "a refused failover omits why each standby was rejected",
                        fromCorpus("leader-lost-before-anybody-joined"),
                        callYields(
                                "core.cluster.ClusterReactions#onAssessment",
                                "core.failover.Assessment$Refuse#candidates",
                                EMPTY_LIST)),
                new Mutant(
                        "inputs-incomplete",
                        MutantFamily.PROTOCOL,
                        "the recorded inputs of a decision omit how far each instance's WAL goes",
                        List.of(callYields(
                                "core.observation.RecordedObservations#report",
                                "protocol.report.PostgresReport#position",
                                EMPTY)),
                        drawn("postmaster-killed"),
                        Invariant.REPLAY_IS_LIVE_STATE,
                        MOST_SEEDS));
    }

    private static Mutant mutant(String name, String wrong, FaultScenario exposure, Mutation mutation) {
        return new Mutant(
                name,
                MutantFamily.PROTOCOL,
                wrong,
                List.of(mutation),
                exposure,
                Invariant.PEOPLE_ARE_TOLD_WHAT_IS_SO,
                MOST_SEEDS);
    }
}
