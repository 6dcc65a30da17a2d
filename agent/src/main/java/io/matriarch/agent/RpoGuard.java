package io.matriarch.agent;

import io.matriarch.protocol.agent.AgentReport.Ailment;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.agent.PostgresReport.StandbyLink;
import io.matriarch.protocol.agent.StandbyName;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.internal.host.MemberStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Makes {@code pg_rpo} a bound in async mode (docs/concepts.md). A primary whose replication lag nears it records that in etcd, so that no
 * automatic failover follows; while it cannot, its commits wait for a standby.
 */
final class RpoGuard {

    /** How long etcd may take before commits are held. */
    private static final Duration RECORD_PATIENCE = Duration.ofMillis(100);

    private static final Duration RECORD_AGAIN = Duration.ofMillis(100);
    private static final Duration HOLD_AGAIN = Duration.ofMillis(250);

    private RpoGuard() {}

    /** Checks the lag after each observation of the server, and brings the record in etcd up to date. */
    static void check(Turn turn) {
        if (!applies(turn)) {
            turn.lag = ReplicationLag.unknown(turn.now);
            return;
        }
        var server = turn.server.seen();
        if (!server.isWritable()) {
            return;
        }
        if (server.position().isPresent() && (turn.seen || turn.lag.measured().isEmpty())) {
            var standbys = standbys(turn);
            var flushed = server.standbys().stream()
                    .filter(link -> standbys.stream().anyMatch(id -> StandbyName.isOf(id, link.applicationName())))
                    .map(StandbyLink::flushed)
                    .flatMap(Optional::stream)
                    .reduce(Lsn::max);
            turn.lag = turn.lag.checked(
                    ReplicationLag.Check.after(
                            turn.lag.measured(),
                            server.position().get(),
                            flushed,
                            turn.config.settings().rpoBytes()),
                    turn.now);
        }
        var wanted = turn.lag.toRecord();
        if (wanted.isPresent()
                && !wanted.equals(turn.lag.recorded())
                && turn.isDue(turn.lag.recordNotBefore())
                && LeaseKeeping.recordLag(turn, wanted.get())) {
            turn.lag = turn.lag.recorded(Optional.empty(), turn.now, turn.now);
        }
    }

    static void answered(Turn turn, LeaseCall call, boolean confirmed) {
        if (call instanceof LeaseCall.RecordLag(var _, var ahead)) {
            turn.lag = confirmed
                    ? turn.lag.recorded(Optional.of(ahead), turn.now, turn.now)
                    : turn.lag.recorded(Optional.empty(), turn.now, turn.in(RECORD_AGAIN));
        }
    }

    /** The key may come from an etcd that was emptied or restored, and lacks the record. */
    static void keyAcquired(Turn turn) {
        turn.lag = turn.lag.recorded(Optional.empty(), turn.now, turn.now);
    }

    /**
     * Holds commits if the lag is not on record in time. An earlier failure of other work does not delay that.
     *
     * @return whether commits have to be held
     */
    static boolean hold(Turn turn) {
        if (!isOverdue(turn)) {
            return false;
        }
        var anyStandby = new StandbySet(1, standbys(turn));
        if (!turn.acknowledging.counts(Epoch.NONE, anyStandby)
                && turn.duty.mayCount()
                && turn.isDue(turn.lag.holdNotBefore())) {
            turn.lag = turn.lag.holdAgain(turn.in(HOLD_AGAIN));
            turn.serve(new ServerWork.Count(Epoch.NONE, anyStandby, false));
        }
        return true;
    }

    static Optional<Ailment> ailment(Turn turn) {
        if (!turn.server.seen().isWritable()) {
            return Optional.empty();
        }
        if (isOverdue(turn)) {
            return Optional.of(Ailment.COMMITS_HELD);
        }
        return Optional.of(Ailment.LAG_ON_RECORD).filter(_ -> turn.lag.isOnRecord());
    }

    private static boolean isOverdue(Turn turn) {
        return turn.lag
                .exposedSince()
                .filter(since -> turn.isDue(since + RECORD_PATIENCE.toNanos()))
                .isPresent();
    }

    /** Without a promotable standby there is no failover to bound. */
    private static boolean applies(Turn turn) {
        return turn.pledge.assignment().orElse(null) instanceof Lead lead
                && lead.quorum().isEmpty()
                && lead.upstream().isEmpty()
                && !standbys(turn).isEmpty();
    }

    /** The promotable standbys; one that is cascaded also by the standby that it streams from, which is all that the primary sees of it. */
    private static SortedSet<InstanceId> standbys(Turn turn) {
        var standbys = new TreeSet<InstanceId>();
        for (Member member : turn.config.members()) {
            if (member.mayLead()
                    && !member.patroni().nofailover()
                    && !member.status().equals(Optional.of(MemberStatus.SORTS_DIFFERENTLY))
                    && !member.instance().equals(turn.config.instance())) {
                standbys.add(member.instance());
                member.patroni().replicatefrom().ifPresent(standbys::add);
            }
        }
        standbys.remove(turn.config.instance());
        return standbys;
    }
}
