package io.matriarch.simulator.mutant;

import static io.matriarch.simulator.mutant.FaultScenario.fromCorpus;
import static io.matriarch.simulator.mutation.Constants.FALSE;
import static io.matriarch.simulator.mutation.Constants.TRUE;
import static io.matriarch.simulator.mutation.Constants.ZERO;
import static io.matriarch.simulator.mutation.Mutation.alwaysReturn;
import static io.matriarch.simulator.mutation.Mutation.callYields;

import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.mutation.Constant;
import io.matriarch.simulator.mutation.Mutation;
import java.util.List;

/** Bugs in how the synchronous set of a cluster that is not strict follows its standbys (ADR 66). */
final class StandbyLagMutants {
    private static final int MOST_SEEDS = 10;
    private static final String STANDBY = "agent.state.StandbyLag$Standby#";

    private StandbyLagMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "slow-standby-stays",
                        "a standby that streams stays synchronous however far it is behind",
                        "all-standbys-are-slow",
                        Invariant.OUTAGE_WITHIN_RTO,
                        alwaysReturn("core.replication.SyncStandbyChoice#lags", FALSE)),
                mutant(
                        "slow-standby-is-admitted",
                        "a standby becomes synchronous again although it is still behind",
                        "all-standbys-are-slow",
                        Invariant.NO_FLAPPING,
                        alwaysReturn(STANDBY + "mayBeAdmitted", TRUE)),
                mutant(
                        "only-the-heartbeat-shows-a-wait",
                        "the primary goes on alone only after a timeout that grows with pg_rto",
                        "standby-hangs-under-a-long-rto",
                        Invariant.OUTAGE_WITHIN_RTO,
                        alwaysReturn("agent.rules.SyncStandbyRules#standbysHoldCommits", FALSE)),
                mutant(
                        "flapping-standby-is-admitted-at-once",
                        "a standby is admitted as soon as it has caught up, however often it was dropped",
                        "only-standby-flaps",
                        Invariant.NO_FLAPPING,
                        alwaysReturn("agent.state.StandbyLag#admitAfter", ZERO)),
                mutant(
                        "stalls-do-not-add-up",
                        "a standby that catches up for a moment is forgiven all its lag",
                        "only-standby-stutters",
                        Invariant.NO_FLAPPING,
                        alwaysReturn(STANDBY + "recovered", new Constant.Whole(1_000_000_000_000L))),
                mutant(
                        "dropped-standby-still-counts",
                        "a former set stays in force until the WAL sender of a lost standby has timed out",
                        "primary-lost-after-a-standby",
                        Invariant.NO_OPERATION_STUCK,
                        alwaysReturn("agent.rules.SyncStandbyRules#needsMoreThanBefore", TRUE)),
                mutant(
                        "set-is-frozen-in-a-pause",
                        "the synchronous set does not change during pause --hands-off",
                        "standby-lost-in-a-hands-off-pause",
                        Invariant.OUTAGE_WITHIN_RTO,
                        alwaysReturn("agent.rules.HandsOff#maintainsSet", FALSE)),
                mutant(
                        "paused-primary-waits-for-a-failover",
                        "in a pause, commits wait for ever on a primary that reaches no standby",
                        "standbys-cut-off-in-a-pause",
                        Invariant.OUTAGE_WITHIN_RTO,
                        callYields(
                                "core.failover.LeaderCondition#whenAttached",
                                "protocol.state.ClusterState#paused",
                                FALSE)),
                mutant(
                        "no-decider-for-an-admission",
                        "without an orchestrator, no agent decides that a standby is synchronous again",
                        "standby-returns-unattended",
                        Invariant.NO_OPERATION_STUCK,
                        alwaysReturn("core.replication.SyncStandbyChoice#isDue", FALSE)));
    }

    private static Mutant mutant(String name, String wrong, String plan, Invariant expected, Mutation mutation) {
        return new Mutant(name, MutantFamily.QUORUM, wrong, List.of(mutation), fromCorpus(plan), expected, MOST_SEEDS);
    }
}
