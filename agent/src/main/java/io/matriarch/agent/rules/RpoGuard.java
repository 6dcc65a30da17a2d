package io.matriarch.agent.rules;

import io.matriarch.agent.state.LeaseCall;
import io.matriarch.agent.state.ReplicationLag;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.host.MemberStatus;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import io.matriarch.protocol.report.PostgresReport.StandbyLink;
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
    private static final Duration RECORD_TIMEOUT = Duration.ofMillis(100);

    private static final Duration RECORD_AGAIN = Duration.ofMillis(100);
    private static final Duration HOLD_AGAIN = Duration.ofMillis(250);

    private RpoGuard() {}

    /** Checks the lag after each observation of the server, and brings the record in etcd up to date. */
    static void check(StepContext step) {
        if (!applies(step)) {
            step.lag = ReplicationLag.unknown(step.now);
            return;
        }
        var server = step.server.lastPoll();
        if (!server.isWritable()) {
            return;
        }
        if (server.position().isPresent() && (step.polled || step.lag.measured().isEmpty())) {
            var standbys = standbys(step);
            var flushed = server.standbys().stream()
                    .filter(link -> standbys.stream().anyMatch(id -> StandbyName.isOf(id, link.applicationName())))
                    .map(StandbyLink::flushed)
                    .flatMap(Optional::stream)
                    .reduce(Lsn::max);
            step.lag = step.lag.checked(
                    ReplicationLag.Check.after(
                            step.lag.measured(),
                            server.position().get(),
                            flushed,
                            step.config.settings().rpoBytes()),
                    step.now);
        }
        var wanted = step.lag.toRecord();
        if (wanted.isPresent()
                && !wanted.equals(step.lag.recorded())
                && step.isDue(step.lag.recordNotBefore())
                && LeaseRules.recordLag(step, wanted.get())) {
            step.lag = step.lag.recorded(Optional.empty(), step.now, step.now);
        }
    }

    static void answered(StepContext step, LeaseCall call, boolean confirmed) {
        if (call instanceof LeaseCall.RecordLag(var _, var ahead)) {
            step.lag = confirmed
                    ? step.lag.recorded(Optional.of(ahead), step.now, step.now)
                    : step.lag.recorded(Optional.empty(), step.now, step.in(RECORD_AGAIN));
        }
    }

    /** The key may come from an etcd that was emptied or restored, and lacks the record. */
    static void keyAcquired(StepContext step) {
        step.lag = step.lag.recorded(Optional.empty(), step.now, step.now);
    }

    /**
     * Holds commits if the lag is not on record in time. An earlier failure of other work does not delay that.
     *
     * @return whether commits have to be held
     */
    static boolean hold(StepContext step) {
        if (!isOverdue(step)) {
            return false;
        }
        var anyStandby = new StandbySet(1, standbys(step));
        if (!step.sync.isApplied(Epoch.NONE, anyStandby)
                && step.work.mayChangeSync()
                && step.isDue(step.lag.holdNotBefore())) {
            step.lag = step.lag.holdAgain(step.in(HOLD_AGAIN));
            step.begin(new ServerWork.Count(Epoch.NONE, anyStandby, false));
        }
        return true;
    }

    static Optional<HealthCondition> healthCondition(StepContext step) {
        if (!step.server.lastPoll().isWritable()) {
            return Optional.empty();
        }
        if (isOverdue(step)) {
            return Optional.of(HealthCondition.COMMITS_HELD);
        }
        return Optional.of(HealthCondition.LAG_ON_RECORD).filter(_ -> step.lag.isOnRecord());
    }

    private static boolean isOverdue(StepContext step) {
        return step.lag
                .exposedSince()
                .filter(since -> step.isDue(since + RECORD_TIMEOUT.toNanos()))
                .isPresent();
    }

    /** Without a promotable standby there is no failover to bound. */
    private static boolean applies(StepContext step) {
        return step.persisted.assignment().orElse(null) instanceof Lead lead
                && lead.quorum().isEmpty()
                && lead.upstream().isEmpty()
                && !standbys(step).isEmpty();
    }

    /** The promotable standbys; one that is cascaded also by the standby that it streams from, which is all that the primary sees of it. */
    private static SortedSet<InstanceId> standbys(StepContext step) {
        var standbys = new TreeSet<InstanceId>();
        for (Member member : step.config.members()) {
            if (member.mayBePromoted()
                    && !member.patroni().nofailover()
                    && !member.status().equals(Optional.of(MemberStatus.SORTS_DIFFERENTLY))
                    && !member.instance().equals(step.config.instance())) {
                standbys.add(member.instance());
                member.patroni().replicatefrom().ifPresent(standbys::add);
            }
        }
        standbys.remove(step.config.instance());
        return standbys;
    }
}
