package io.matriarch.simulator.mutant;

import static io.matriarch.simulator.mutant.FaultScenario.fromCorpus;
import static io.matriarch.simulator.mutant.FaultScenario.scripted;
import static io.matriarch.simulator.mutation.Constants.EMPTY;
import static io.matriarch.simulator.mutation.Constants.FALSE;
import static io.matriarch.simulator.mutation.Constants.TRUE;
import static io.matriarch.simulator.mutation.Mutation.alwaysReturn;
import static io.matriarch.simulator.mutation.Mutation.callYields;
import static io.matriarch.simulator.mutation.Mutation.mapArgument;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.mutation.Constant;
import io.matriarch.simulator.mutation.Mutation;
import java.util.List;

/** Bugs in failsafe mode, in the primary and in the members that acknowledge its requests. */
final class FailsafeMutants {
    private static final int MOST_SEEDS = 60;
    private static final Constant NEVER = new Constant.Whole(Long.MAX_VALUE / 4);

    private FailsafeMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "one-has-not-consented",
                        "a primary continues without etcd although one member has not acknowledged its failsafe request",
                        scripted(1, 3, 40, new Fault.CutFromOrchestrators(Target.STANDBY))
                                .and(4, 8, 35, new Fault.CutFromEtcd(Target.LEADER)),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        alwaysReturn("core.leadership.FailsafeRelay#isUnanimous", TRUE),
                        alwaysReturn("agent.rules.Failsafe#includesAllMembers", TRUE)),
                mutant(
                        "promise-counts-from-its-answer",
                        "the failsafe write deadline is counted from the acknowledgement instead of the request",
                        scripted(1, 3, 40, new Fault.CutFromEtcd(Target.LEADER)),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        mapArgument(
                                "agent.rules.Failsafe#confirmed",
                                "agent.rules.Heartbeat#failsafeConfirmed",
                                2,
                                "simulator.mutant.LeaseHooks#aLeaseFromThen")),
                mutant(
                        "promised-and-takes-the-key",
                        "a member acquires the leader key while its failsafe acknowledgement is still valid",
                        aSuccessorWhileFailsafeHolds(),
                        Invariant.LEASE_AND_EPOCH_MOVE_FORWARD,
                        alwaysReturn("agent.rules.Failsafe#forbidsLeaderKey", FALSE)),
                mutant(
                        "promise-forgotten",
                        "a restarted agent forgets its failsafe acknowledgement",
                        aSuccessorWhileFailsafeHolds().and(13.5, 13.9, 0, new Fault.AgentKilled(Target.ALL)),
                        Invariant.LEASE_AND_EPOCH_MOVE_FORWARD,
                        callYields("agent.state.FailsafeState#atStart", "agent.state.PersistedState#abstains", EMPTY)),
                mutant(
                        "promised-before-it-is-written",
                        "a member sends a failsafe acknowledgement before persisting it",
                        fromCorpus("etcd-away"),
                        Invariant.PLEDGE_BEFORE_ANSWER,
                        alwaysReturn("agent.rules.Failsafe#isSaved", TRUE)),
                mutant(
                        "chosen-without-etcd",
                        "a standby is chosen while etcd is unreachable, instead of restarting the primary in place",
                        scripted(1, 3, 50, new Fault.EtcdQuorumLost())
                                .and(14, 20, 0, new Fault.PostmasterKilled(Target.LEADER)),
                        Invariant.NO_OPERATION_STUCK,
                        alwaysReturn("core.failover.FailsafeMode#isEtcdDownForAll", FALSE)),
                mutant(
                        "key-given-back-for-ever",
                        "an agent keeps trying to release the leader key after its lease has expired, and acknowledges no failsafe request",
                        fromCorpus("former-leader-promises"),
                        Invariant.NO_OPERATION_STUCK,
                        callYields("agent.rules.LeaseRules#released", "agent.state.LeaseState#untilNanos", NEVER)));
    }

    /**
     * The primary depends on failsafe acknowledgements when it is cut off, and an operator forces a failover before
     * they expire.
     */
    private static FaultScenario.Scripted aSuccessorWhileFailsafeHolds() {
        return scripted(1, 1.5, 40, new Fault.CutFromEtcd(Target.LEADER))
                .and(13, 13.1, 25, new Fault.NodeCutOff(Target.LEADER))
                .and(19.3, 19.6, 0, new Fault.ForcedFailover());
    }

    private static Mutant mutant(
            String name, String wrong, FaultScenario exposure, Invariant expected, Mutation... mutations) {
        return new Mutant(
                name, MutantFamily.FENCING_AND_LEASE, wrong, List.of(mutations), exposure, expected, MOST_SEEDS);
    }
}
