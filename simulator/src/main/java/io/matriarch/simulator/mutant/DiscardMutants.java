package io.matriarch.simulator.mutant;

import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.mutation.Constants;
import io.matriarch.simulator.mutation.Mutation;
import java.util.List;

/** The rewinds by which ordinary commands destroyed acknowledged commits in earlier releases. */
final class DiscardMutants {
    private static final int MOST_SEEDS = 5;
    private static final String RULE = "agent.postgres.DiscardRule#";
    private static final Mutation FOLLOWS_ANY_UPSTREAM = Mutation.replaceCall(
            RULE + "after", "protocol.wal.DiscardableWal#and", "simulator.mutant.RepairHooks#everythingDiscardable");
    private static final Mutation FORGETS_OWN_WRITES = Mutation.alwaysReturn(RULE + "wroteItself", Constants.FALSE);

    private DiscardMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "kept-timeline-not-spent",
                        "the adoption of a standby cluster overlooks the later timeline of a member that keeps its data",
                        "adopted-standby-cluster-reuses-a-timeline",
                        Invariant.DATA_IS_NEVER_DELETED_UNREPLACED,
                        Mutation.callYields(
                                "core.journal.FoundCluster#adopted",
                                "core.journal.FoundCluster#highestTimeline",
                                Constants.EMPTY)),
                mutant(
                        "promotion-gives-up-a-left-out-timeline",
                        "a promotion takes the timeline of a member that was left out for one of the upstream",
                        "promotion-after-a-primary-was-left-out",
                        Invariant.COMMITS_VANISH_ONLY_BY_DECISION,
                        Mutation.alwaysReturn("protocol.wal.ForcedAdoption#mayPrecede", Constants.FALSE)),
                mutant(
                        "restored-etcd-is-trusted",
                        "a replaced primary starts although another member shows it its successor",
                        "replaced-primary-boots-into-a-restored-etcd",
                        Invariant.LEASE_AND_EPOCH_MOVE_FORWARD,
                        Mutation.alwaysReturn("agent.rules.WalIntegrity#unknownSuccessor", Constants.EMPTY)),
                mutant(
                        "existing-data-is-bootstrapped",
                        "after remove the declared primary leads, however stale, and the others are rewound to it",
                        "remove-and-apply-after-a-failover",
                        // The stale primary acknowledges a write before any member is rewound.
                        Invariant.NO_WRITE_ON_AN_OLD_TIMELINE,
                        Mutation.alwaysReturn("core.journal.JournalRecovery#react", Constants.EMPTY),
                        Mutation.alwaysReturn(RULE + "covers", Constants.TRUE)),
                mutant(
                        "old-journal-undoes-a-promotion",
                        "an old journal adopts a promoted cluster as a standby cluster, and it is rewound",
                        "old-journal-after-a-promotion",
                        Invariant.COMMITS_VANISH_ONLY_BY_DECISION,
                        Mutation.alwaysReturn("core.journal.FoundCluster#isPromoted", Constants.FALSE),
                        FORGETS_OWN_WRITES,
                        FOLLOWS_ANY_UPSTREAM),
                mutant(
                        "standby-cluster-follows-a-rebuilt-upstream",
                        "a standby cluster discards WAL that its upstream has not given up",
                        "upstream-rebuilt-from-backups",
                        Invariant.COMMITS_VANISH_ONLY_BY_DECISION,
                        FOLLOWS_ANY_UPSTREAM),
                mutant(
                        "standby-cluster-discards-its-own-writes",
                        "a promoted cluster that is created again with pg_upstream is rewound",
                        "promoted-cluster-created-again-as-a-standby",
                        Invariant.COMMITS_VANISH_ONLY_BY_DECISION,
                        FORGETS_OWN_WRITES,
                        FOLLOWS_ANY_UPSTREAM));
    }

    private static Mutant mutant(String name, String wrong, String plan, Invariant expected, Mutation... mutations) {
        return new Mutant(
                name,
                MutantFamily.REPAIR,
                wrong,
                List.of(mutations),
                FaultScenario.fromCorpus(plan),
                expected,
                MOST_SEEDS);
    }
}
