package io.matriarch.simulator.mutant;

import static io.matriarch.simulator.mutant.Constants.EMPTY;
import static io.matriarch.simulator.mutant.Constants.FALSE;
import static io.matriarch.simulator.mutant.Constants.TRUE;
import static io.matriarch.simulator.mutant.Exposure.kept;
import static io.matriarch.simulator.mutant.Exposure.strike;
import static io.matriarch.simulator.mutant.Mutation.alwaysReturn;
import static io.matriarch.simulator.mutant.Mutation.callYields;
import static io.matriarch.simulator.mutant.Mutation.mapArgument;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.invariant.Invariant;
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
                        strike(1, 3, 40, new Fault.CutFromOrchestrators(Target.STANDBY))
                                .and(4, 8, 35, new Fault.CutFromEtcd(Target.LEADER)),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        alwaysReturn("cluster.Appeals#isUnanimous", TRUE),
                        alwaysReturn("agent.Failsafe#isEverybody", TRUE)),
                mutant(
                        "promise-counts-from-its-answer",
                        "the failsafe write deadline is counted from the acknowledgement instead of the request",
                        strike(1, 3, 40, new Fault.CutFromEtcd(Target.LEADER)),
                        Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                        mapArgument(
                                "agent.Failsafe#confirmed",
                                "agent.Singing#failsafeConfirmed",
                                2,
                                "simulator.mutant.LeaseHooks#aLeaseFromThen")),
                mutant(
                        "promised-and-takes-the-key",
                        "a member acquires the leader key while its failsafe acknowledgement is still valid",
                        anHeirWhileThePromiseHolds(),
                        Invariant.LEASE_AND_EPOCH_MOVE_FORWARD,
                        alwaysReturn("agent.Failsafe#abstains", FALSE)),
                mutant(
                        "promise-forgotten",
                        "a restarted agent forgets its failsafe acknowledgement",
                        anHeirWhileThePromiseHolds().and(13.5, 13.9, 0, new Fault.AgentKilled(Target.ALL)),
                        Invariant.LEASE_AND_EPOCH_MOVE_FORWARD,
                        callYields("agent.Accord#found", "agent.Pledge#abstains", EMPTY)),
                mutant(
                        "promised-before-it-is-written",
                        "a member sends a failsafe acknowledgement before persisting it",
                        kept("etcd-away"),
                        Invariant.PLEDGE_BEFORE_ANSWER,
                        alwaysReturn("agent.Failsafe#isSaved", TRUE)),
                mutant(
                        "chosen-without-etcd",
                        "a standby is chosen while etcd is unreachable, instead of restarting the primary in place",
                        strike(1, 3, 50, new Fault.EtcdQuorumLost())
                                .and(14, 20, 0, new Fault.PostmasterKilled(Target.LEADER)),
                        Invariant.NO_OPERATION_STUCK,
                        alwaysReturn("failover.WithoutEtcd#isEverybody", FALSE)),
                mutant(
                        "key-given-back-for-ever",
                        "an agent keeps trying to release the leader key after its lease has expired, and acknowledges no failsafe request",
                        kept("former-leader-promises"),
                        Invariant.NO_OPERATION_STUCK,
                        callYields("agent.LeaseKeeping#released", "agent.Holding#untilNanos", NEVER)));
    }

    /**
     * The primary depends on failsafe acknowledgements when it is cut off, and an operator forces a failover before
     * they expire.
     */
    private static Exposure.Scripted anHeirWhileThePromiseHolds() {
        return strike(1, 1.5, 40, new Fault.CutFromEtcd(Target.LEADER))
                .and(13, 13.1, 25, new Fault.NodeCutOff(Target.LEADER))
                .and(19.3, 19.6, 0, new Fault.ForcedFailover());
    }

    private static Mutant mutant(
            String name, String wrong, Exposure exposure, Invariant expected, Mutation... mutations) {
        return new Mutant(name, Family.FENCING_AND_LEASE, wrong, List.of(mutations), exposure, expected, MOST_SEEDS);
    }
}
