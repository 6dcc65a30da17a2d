package io.matriarch.simulator.mutant;

import static io.matriarch.simulator.mutant.FaultScenario.drawn;
import static io.matriarch.simulator.mutant.FaultScenario.scripted;
import static io.matriarch.simulator.mutation.Constants.EMPTY;
import static io.matriarch.simulator.mutation.Constants.EMPTY_LIST;
import static io.matriarch.simulator.mutation.Constants.FALSE;
import static io.matriarch.simulator.mutation.Constants.NONE;
import static io.matriarch.simulator.mutation.Constants.TRUE;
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

/** Bugs in deciding whether to fail over, and to which standby. */
final class ElectionMutants {
    private static final int MOST_SEEDS = 60;

    private static final String POLICY = "core.failover.FailoverPolicy#";
    private static final String ASYNC = "core.failover.AsyncFailover#";
    private static final String RANKING = "core.failover.CandidateRanking#";
    private static final String HOOKS = "simulator.mutant.OrchestratorHooks#";

    private ElectionMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "hanging-commits-unnoticed",
                        "a primary with stalled disk I/O counts as healthy as long as it answers queries",
                        scripted(1, 3, 44, new Fault.FsyncStalled(Target.LEADER)),
                        Invariant.OUTAGE_WITHIN_RTO,
                        alwaysReturn("agent.rules.Heartbeat#commitsHangFor", FALSE)),
                mutant(
                        "preference-ignored",
                        "of two standbys with the same WAL, the one with the lower failover_priority is promoted",
                        new FaultScenario.WithOneOffline(drawn("host-crashed")),
                        Invariant.THE_BEST_IS_PROMOTED,
                        alwaysReturn("protocol.spec.InstanceSpec#priority", NONE)),
                mutant(
                        "nofailover-promoted",
                        "a standby that is tagged nofailover is promoted",
                        new FaultScenario.WithOneOffline(drawn("host-crashed")),
                        Invariant.THE_BEST_IS_PROMOTED,
                        callYields(RANKING + "objection", "protocol.spec.InstanceSpec#mayBePromoted", TRUE)),
                mutant(
                        "offline-promoted",
                        "a standby that is declared offline is promoted",
                        new FaultScenario.WithOneOffline(scripted(1, 2, 40, new Fault.HostCrashed(Target.CANDIDATE))
                                .and(6, 8, 40, new Fault.HostCrashed(Target.LEADER))),
                        Invariant.THE_BEST_IS_PROMOTED,
                        alwaysReturn("protocol.spec.DeclaredRole#mayBePromoted", TRUE)),
                mutant(
                        "laggiest-promoted",
                        "the standby with the least WAL is promoted",
                        aLaggardAndTheLeaderDies(),
                        Invariant.THE_BEST_IS_PROMOTED,
                        skipCall(RANKING + "<clinit>", "java.util.Comparator#reversed")),
                mutant(
                        "timeline-ignored",
                        "a standby that was left behind on an old timeline is promoted",
                        scripted(1, 2, 60, new Fault.CutFromPeers(Target.STANDBY))
                                .and(3, 4, 10, new Fault.HostCrashed(Target.LEADER))
                                .and(18, 20, 40, new Fault.HostCrashed(Target.LEADER))
                                .and(32, 34, 25, new Fault.HostCrashed(Target.LEADER)),
                        Invariant.THE_BEST_IS_PROMOTED,
                        alwaysReturn(RANKING + "isBehindInTimeline", FALSE)),
                mutant(
                        "stale-positions",
                        "WAL positions reported before the primary failed are treated as current",
                        aLaggardAndTheLeaderDies(),
                        Invariant.THE_BEST_IS_PROMOTED,
                        callYields(RANKING + "objection", "core.observation.NodeView#reportedAfter", TRUE),
                        callYields(ASYNC + "isWaitingForReports", "core.observation.NodeView#reportedAfter", TRUE)),
                mutant(
                        "nobody-is-waited-for",
                        "the first standby that reports is promoted, without waiting for the others",
                        aLaggardAndTheLeaderDies(),
                        Invariant.THE_BEST_IS_PROMOTED,
                        alwaysReturn(ASYNC + "isWaitingForReports", FALSE)),
                mutant(
                        "lag-cap-ignored",
                        "a standby is promoted regardless of its replication lag",
                        scripted(0.5, 1, 90, new Fault.ReplicationBroken(Target.ALL))
                                .and(66, 70, 40, new Fault.HostCrashed(Target.LEADER)),
                        Invariant.LOSS_WITHIN_RPO,
                        alwaysReturn(
                                "core.failover.CandidateRanking$Requirements#mayLackBytes",
                                new Constant.Whole(Long.MAX_VALUE))),
                mutant(
                        "crashed-leader-not-compared",
                        "after a PostgreSQL crash, a standby is promoted that lacks some of the primary's WAL",
                        scripted(1, 3, 40, new Fault.ReplicationBroken(Target.ALL))
                                .and(10, 20, 0, new Fault.PostmasterKilled(Target.LEADER)),
                        Invariant.LOSS_WITHIN_RPO,
                        mapArgument(ASYNC + "whenStopped", ASYNC + "rank", 2, HOOKS + "anyLack")),
                mutant(
                        "complete-standby-passed-over",
                        "a crashed primary is restarted in place although a standby has all of its WAL",
                        drawn("postmaster-killed"),
                        Invariant.THE_BEST_IS_PROMOTED,
                        alwaysReturn(RANKING + "bestWithoutLastResorts", EMPTY)),
                mutant(
                        "silence-is-death",
                        "a primary that the orchestrator cannot reach is replaced although it holds the leader key",
                        scripted(1, 5, 35, new Fault.CutFromOrchestrators(Target.LEADER))
                                .and(1, 5, 35, new Fault.CutFromPeers(Target.LEADER)),
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        replaceCall(ASYNC + "whenUnreachable", "core.observation.Observations#key", HOOKS + "unheld")),
                mutant(
                        "served-standbys-ignored",
                        "standbys that still receive WAL are ignored as evidence that the primary is running",
                        aLeaderThatOutlivesItsLease(),
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        alwaysReturn("core.failover.Fencing#standbysStillServed", EMPTY_LIST)),
                mutant(
                        "restart-taken-for-a-loss",
                        "a primary is replaced while an operator restarts it",
                        scripted(1, 10, 0, new Fault.Restart(Target.LEADER)),
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        alwaysReturn("core.failover.LeaderCondition#isBeingRestarted", FALSE)),
                mutant(
                        "fence-left-out",
                        "a primary whose host is reachable is replaced without fencing over SSH",
                        anAgentThatStaysAway(),
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        callYields(
                                ASYNC + "whenLeaseExpired",
                                "core.failover.LeaderCondition$Unreachable#hostAnswers",
                                FALSE),
                        alwaysReturn("core.failover.Fencing#standbysStillServed", EMPTY_LIST)),
                mutant(
                        "fence-without-answer-is-done",
                        "fencing that timed out counts as successful",
                        theLeaseRunsOutWhileLoginsHang(),
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        replaceCall(
                                "orchestrator.cluster.NodeObservations#add",
                                "orchestrator.node.NodeEvent$FenceEnded#outcome",
                                HOOKS + "hopeful")),
                mutant(
                        "fence-remembered",
                        "an instance that was fenced once and has rejoined is not fenced again",
                        aLeaderIsFencedComesBackAndFreezesAgain(),
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        skipCall("core.observation.NodeView#attached", "core.observation.NodeViewBuilder#fencedAt")),
                mutant(
                        "absent-candidate",
                        "a standby whose agent is unreachable is promoted on its last report",
                        theCandidateDiesInAPause(),
                        Invariant.THE_BEST_IS_PROMOTED,
                        callYields(RANKING + "objection", "core.observation.NodeView#isAttached", TRUE)),
                mutant(
                        "end-of-wal-too-low",
                        "the end of a crashed primary's WAL is reported too low",
                        drawn("postmaster-killed"),
                        Invariant.LOSS_WITHIN_RPO,
                        mapArgument(
                                "agent.rules.Reporting#stopped",
                                "protocol.report.PostgresReport#<init>",
                                4,
                                "simulator.mutant.LeaseHooks#aLittleLess")),
                mutant(
                        "heir-overlooked",
                        "the orchestrator misses that the candidate of an aborted failover has acquired the leader key",
                        anAbortedCandidateTakesTheKey(),
                        Invariant.LOSS_WITHIN_RPO,
                        alwaysReturn("core.failover.PrimaryConfirmation#laterKeyHolder", EMPTY)),
                mutant(
                        "force-overrules-fencing",
                        "an operator can force a failover although the old primary may still accept writes",
                        aLeaderThatOutlivesItsLease().and(13, 17, 0, new Fault.ForcedFailover()),
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        alwaysReturn(POLICY + "signsOfLife", EMPTY)),
                mutant(
                        "pause-ignored",
                        "a failover is decided although the cluster is paused",
                        scripted(1, 3, 40, new Fault.Pause()).and(4, 10, 30, new Fault.HostCrashed(Target.LEADER)),
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        alwaysReturn(POLICY + "whenPaused", EMPTY)),
                mutant(
                        "same-candidate-for-ever",
                        "a candidate whose promotion failed is chosen again",
                        aCandidateCannotLead(),
                        Invariant.THE_BEST_IS_PROMOTED,
                        alwaysReturn("protocol.leadership.Suspicion#triedInVain", EMPTY_LIST)),
                mutant(
                        "switchover-loses-wal",
                        "the candidate of a switchover does not wait for all of the primary's WAL",
                        // The last acknowledged commits do not leave the primary before it stops.
                        scripted(3, 4, 30, new Fault.WalSenderHung(Target.ALL)).and(4.5, 5, 0, new Fault.Switchover()),
                        Invariant.LOSS_WITHIN_RPO,
                        alwaysReturn("agent.rules.Leading#lacksWal", FALSE)));
    }

    /** The leader key expires ten seconds later; the lagging standby is within {@code pg_rpo}. */
    private static FaultScenario aLaggardAndTheLeaderDies() {
        return scripted(1, 2, 20, new Fault.ReplicationBroken(Target.STANDBY))
                .and(3, 6, 30, new Fault.HostCrashed(Target.LEADER));
    }

    /** By its slow clock the write deadline has not passed, and it reaches neither etcd nor an orchestrator. */
    private static FaultScenario.Scripted aLeaderThatOutlivesItsLease() {
        return scripted(0.5, 0.9, 44, new Fault.ClockRate(Target.LEADER, 0.5))
                .and(1, 3, 40, new Fault.CutFromEtcd(Target.LEADER))
                .and(1, 3, 40, new Fault.CutFromOrchestrators(Target.LEADER));
    }

    /** The primary's agent dies just before its lease expires, and before it has stopped the server. */
    private static FaultScenario theLeaseRunsOutWhileLoginsHang() {
        return scripted(1, 1, 42, new Fault.CutFromEtcd(Target.LEADER))
                .and(6.5, 8.2, 0, new Fault.AgentKilled(Target.LEADER))
                .withoutFailsafe()
                .and(0.5, 0.9, 40, new Fault.LoginsBroken(Target.LEADER, true));
    }

    /** The host answers, so the frozen primary is fenced over SSH after the wait for its agent. */
    private static FaultScenario anAgentThatStaysAway() {
        return scripted(1, 3, 40, new Fault.AgentBroken(Target.LEADER));
    }

    /** The switchover makes it primary again, because the first of equally advanced standbys is chosen. */
    private static FaultScenario aLeaderIsFencedComesBackAndFreezesAgain() {
        return scripted(1, 1, 24, new Fault.AgentBroken(Target.LEADER))
                .and(36, 38, 0, new Fault.Switchover())
                .and(45, 45, 34, new Fault.AgentBroken(Target.LEADER));
    }

    /** The candidate has reported after the primary's loss, and dies before anything is decided. */
    private static FaultScenario theCandidateDiesInAPause() {
        return scripted(1, 2, 38, new Fault.Pause())
                .and(3, 5, 60, new Fault.HostCrashed(Target.LEADER))
                .and(20, 25, 40, new Fault.HostCrashed(Target.CANDIDATE));
    }

    /**
     * Two candidates wait for the key while etcd is down, and the first cannot be told that its failover was aborted.
     */
    private static FaultScenario anAbortedCandidateTakesTheKey() {
        return scripted(1, 1, 60, new Fault.CutFromEtcd(Target.LEADER))
                .and(3, 3, 0, new Fault.PostmasterKilled(Target.LEADER))
                .and(4, 4, 22, new Fault.EtcdQuorumLost())
                .and(5, 5, 50, new Fault.CutFromOrchestrators(Target.CANDIDATE));
    }

    /** The candidate has all WAL, and cannot reach etcd to acquire the leader key. */
    static FaultScenario aCandidateCannotLead() {
        return scripted(0.5, 1, 44, new Fault.CutFromEtcd(Target.CANDIDATE))
                .and(2, 4, 0, new Fault.PostmasterKilled(Target.LEADER));
    }

    private static Mutant mutant(
            String name, String wrong, FaultScenario exposure, Invariant expected, Mutation... mutations) {
        return new Mutant(name, MutantFamily.ELECTION, wrong, List.of(mutations), exposure, expected, MOST_SEEDS);
    }
}
