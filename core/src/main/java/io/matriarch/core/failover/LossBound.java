package io.matriarch.core.failover;

import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.CandidateVerdict.Verdict;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import java.util.Optional;

/**
 * What a failover may lose. An asynchronous primary gets further ahead of its best promotable standby than {@code pg_rpo} only once it has
 * recorded that in etcd (docs/concepts.md). So without that record, what it wrote unreported is within {@code pg_rpo} of that standby.
 */
public final class LossBound {

    private LossBound() {}

    /** Why a failover might lose more than {@code pg_rpo}, however near a candidate is to the WAL that was reported. */
    public static Optional<String> objection(ClusterState state, Leadership leader, Observations observed) {
        var endIsReported = server(leader, observed)
                        .flatMap(PostgresReport::position)
                        .isPresent()
                && new WalTrust(state, observed).damage(leader.instance()).isEmpty();
        return isOnRecord(leader, observed) && !endIsReported && !state.isStandby() && !state.isQuorum()
                ? Optional.of(
                        "%s recorded in etcd that its standbys may lag by more than pg_rpo (%d bytes), and the end of its WAL is unknown; bring it back, or accept the loss with `matriarch failover %s --force`"
                                .formatted(leader.instance(), state.settings().rpoBytes(), state.name()))
                : Optional.empty();
    }

    /** The verdicts while there is an {@link #objection}. */
    static CandidateRanking rejecting(CandidateRanking ranking) {
        var verdicts = ranking.verdicts().stream()
                .map(v -> v.verdict() == Verdict.ELIGIBLE
                        ? v.with()
                                .verdict(Verdict.REJECTED)
                                .reason("its lag may exceed pg_rpo")
                                .build()
                        : v)
                .toList();
        return new CandidateRanking(verdicts, ranking.lastResorts(), ranking.favored());
    }

    /** {@code failover} with its possible loss, where it replaces a primary by a standby. */
    public static FailoverStarted stated(ClusterState state, Observations observed, FailoverStarted failover) {
        var lag = failover.candidates().stream()
                .filter(verdict -> verdict.instance().equals(failover.to()))
                .findFirst()
                .flatMap(CandidateVerdict::lagBytes);
        return state.leader()
                .filter(leader -> !state.isStandby() && !leader.instance().equals(failover.to()))
                .filter(_ -> !observed.isHeldBy(failover.to()))
                .map(leader -> failover.losing(lag.map(bytes -> loss(state, leader, observed, failover.to(), bytes))
                        .orElseGet(() -> new PossibleLoss(0, Optional.empty()))))
                .orElse(failover);
    }

    private static PossibleLoss loss(
            ClusterState state, Leadership leader, Observations observed, InstanceId candidate, long lagBytes) {
        if (server(leader, observed).filter(PostgresReport::isStopped).isPresent()
                && new WalTrust(state, observed).isEndOfWal(leader.instance())) {
            return PossibleLoss.exactly(lagBytes);
        }
        if (state.isQuorum()
                || isOnRecord(leader, observed)
                || isEtcdEmptied(observed)
                || observed.node(candidate).storage().kept().isPresent()) {
            return new PossibleLoss(lagBytes, Optional.empty());
        }
        var has = observed.node(candidate).readable().orElse(Lsn.ZERO);
        var best = state.instances().keySet().stream()
                .filter(id ->
                        !id.equals(leader.instance()) && !observed.node(id).isOfAnotherSystem(state))
                .flatMap(id -> observed.node(id).lastEnd().stream())
                .reduce(has, Lsn::max);
        var unreported = best.bytesAheadOf(has) + state.settings().rpoBytes();
        return new PossibleLoss(lagBytes, Optional.of(Math.max(lagBytes, unreported)));
    }

    /** The epoch stays in etcd when a lease expires. If that is gone, a valid leader key and a record of lag may have gone with it. */
    static boolean isEtcdEmptied(Observations observed) {
        return observed.key() instanceof LeaderKey.Absent absent
                && absent.epoch().equals(Epoch.NONE);
    }

    private static boolean isOnRecord(Leadership leader, Observations observed) {
        return observed.key().ahead().filter(leader.instance().value()::equals).isPresent();
    }

    private static Optional<PostgresReport> server(Leadership leader, Observations observed) {
        return observed.node(leader.instance()).currentReport().map(AgentReport::postgres);
    }
}
