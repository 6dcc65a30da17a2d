package io.matriarch.agent;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.sync.StandbyLag;
import io.matriarch.lease.StoredStandbys;
import io.matriarch.protocol.agent.AgentReport.Ailment;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.agent.Assignment.Quorum;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.agent.PostgresReport.StandbyLink;
import io.matriarch.protocol.agent.StandbyName;
import io.matriarch.protocol.cluster.StandbyRecord;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.internal.site.SitePair;
import io.matriarch.protocol.internal.sync.SyncPolicy;
import io.matriarch.protocol.internal.sync.SynchronousReads;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Changes the synchronous standby set (docs/quorum.md). The new set is recorded in etcd, then applied to PostgreSQL.
 * The former set leaves the record once no process uses it and a quorum of the new set has all WAL that was
 * acknowledged before.
 */
final class Acknowledgements {

    private Acknowledgements() {}

    /** @param standbys empty when etcd has no record */
    static void readFromEtcd(Turn turn, Optional<StoredStandbys> standbys) {
        turn.acknowledging = turn.acknowledging.recorded(standbys);
    }

    static void adopted(Turn turn, boolean async) {
        turn.acknowledging = turn.acknowledging.withFoundAsync(async);
    }

    static void leadershipEnded(Turn turn) {
        turn.acknowledging = turn.acknowledging.unrecorded();
    }

    /** Measures the standbys' lag at each poll of a primary that is not in strict mode. */
    static void measureLag(Turn turn) {
        var server = turn.server.seen();
        if (!(turn.pledge.assignment().orElse(null) instanceof Lead goal)
                || goal.quorum().isEmpty()
                || SyncPolicy.of(turn.config.settings()).strict()) {
            turn.acknowledging = turn.acknowledging.withLag(StandbyLag.NONE);
        } else if (turn.seen && server.isWritable() && server.position().isPresent()) {
            var others = turn.config.members().stream()
                    .map(Member::instance)
                    .filter(id -> !id.equals(turn.config.instance()))
                    .toList();
            turn.acknowledging = turn.acknowledging.withLag(turn.acknowledging
                    .lag()
                    .polled(
                            goal.epoch(),
                            others,
                            goal.quorum().get().standbys(),
                            server.standbys(),
                            server.position().get(),
                            turn.now));
        }
    }

    /** A heartbeat write shows only its own wait, and the next is not sent before it has returned. */
    static boolean standbysHoldCommits(Turn turn) {
        return turn.acknowledging
                .recordedFor(turn.acknowledging.lag().epoch())
                .filter(stored ->
                        turn.acknowledging.lag().holdsCommits(stored.record().current()))
                .isPresent();
    }

    /** {@code synchronous_standby_names} may have any value now. */
    static void forgetApplied(Turn turn) {
        turn.acknowledging = turn.acknowledging.unapplied();
    }

    static void began(Turn turn, ServerWork work) {
        if (work.leadsElsewhere()) {
            forgetApplied(turn);
        }
    }

    /** Some work writes a configuration without synchronous standbys. */
    static void done(Turn turn, ServerWork work) {
        var clears = work instanceof ServerWork.Initialize
                || work instanceof ServerWork.TakeRestored
                || (work instanceof ServerWork.StartStandby start
                        && start.leader().epoch().isEmpty())
                || (work instanceof ServerWork.Follow follow
                        && follow.leader().epoch().isEmpty());
        if (clears) {
            turn.acknowledging = turn.acknowledging.countsNobody();
        }
    }

    /** A change that did not succeed may still have reached some of PostgreSQL's processes. */
    static void countEnded(Turn turn, ServerWork.Count count, WorkResult.Counted result) {
        turn.acknowledging = result.outcome() instanceof Outcome.Done
                ? turn.acknowledging.applied(count.epoch(), count.standbys(), result.barrier())
                : turn.acknowledging.unapplied();
    }

    /**
     * Whether the server may be promoted or started as primary: {@code synchronous_standby_names} has to match etcd's
     * record for its epoch from the first commit. That holds also when the assignment has no set, because other members
     * rely on the record. Until etcd has answered, as in failsafe mode, PostgreSQL keeps its setting.
     */
    static boolean areReady(Turn turn, Lead goal) {
        var stored = turn.acknowledging.recordedFor(goal.epoch());
        if (stored.isPresent()) {
            return isTold(turn, stored.get().record());
        }
        if (goal.quorum().isPresent()) {
            turn.blockedBy("the synchronous standby set is not available from etcd for epoch " + goal.epoch());
            begin(turn, goal, goal.quorum().get().standbys());
            return false;
        }
        return !turn.acknowledging.known() || isTold(turn, StandbyRecord.settled(goal.epoch(), StandbySet.NONE));
    }

    /**
     * Turns synchronous replication on in a standby leader, with a name that no standby has. Its promotion would otherwise have to wait for the
     * checkpoint that proves this, while the clients of both sites are held.
     */
    static void prepareForSiteSwitch(Turn turn) {
        var settings = turn.config.settings();
        var nobody = new StandbySet(1, new TreeSet<>(List.of(turn.config.instance())));
        if (settings.rpoBytes() == 0
                && SitePair.isIn(settings)
                && turn.duty.isIdle()
                && turn.mayTry()
                && !turn.acknowledging.counts(Epoch.NONE, nobody)) {
            turn.serve(new ServerWork.Count(Epoch.NONE, nobody, true));
        }
    }

    /** The primary's next step towards the assigned set, which may be empty. */
    static void pursue(Turn turn, Lead goal) {
        if (WriteDeadline.isBeingArmed(turn)) {
            return;
        }
        var stored = turn.acknowledging.recordedFor(goal.epoch());
        if (stored.isEmpty()) {
            goal.quorum()
                    .ifPresentOrElse(
                            quorum -> begin(turn, goal, quorum.standbys()), () -> waitForNobody(turn, goal.epoch()));
            return;
        }
        var record = stored.get().record();
        var wanted = goal.quorum().map(quorum -> wanted(turn, quorum, record)).orElse(StandbySet.NONE);
        if (!record.current().equals(wanted)) {
            // With the empty set a failover waits only for the lease, so the lease must outlast the standbys'
            // extension.
            if (!wanted.isEmpty() || turn.isLeasedForAsLong()) {
                LeaseKeeping.record(
                        turn,
                        record.towards(wanted, turn.config.instance()),
                        stored.get().revision());
            }
        } else if (record.isSettled() && record.current().isEmpty() && RpoGuard.hold(turn)) {
            return;
        } else if (isTold(turn, record) && !record.isSettled()) {
            arrive(turn, record, stored.get().revision());
        }
    }

    /** The empty set can come from a decider whose state is outdated, so the primary follows it only if it sees the reason itself. */
    private static StandbySet wanted(Turn turn, Quorum quorum, StandbyRecord record) {
        return quorum.standbys().isEmpty() && !mayGoOnAlone(turn, record) ? record.current() : quorum.standbys();
    }

    /** While the empty set is still in force, no heartbeat write shows whether commits wait, and no guarantee is given up. */
    private static boolean mayGoOnAlone(Turn turn, StandbyRecord record) {
        return !SyncPolicy.of(turn.config.settings()).strict()
                && (Singing.ailment(turn).equals(Optional.of(Ailment.COMMITS_WAIT))
                        || record.inForce().contains(StandbySet.NONE)
                        || turn.config.members().stream()
                                .filter(member -> record.current().standbys().contains(member.instance()))
                                .allMatch(member -> member.delay().isPresent()
                                        || member.patroni().nosync()
                                        || member.patroni().syncPriority() == 0));
    }

    /**
     * The server may still have the set of an earlier epoch, whose standbys stream under other names by now. A new
     * agent in failsafe mode leaves a set of quorum mode alone, because etcd may still have it, and releases held
     * commits only once a standby has caught up.
     */
    private static void waitForNobody(Turn turn, Epoch epoch) {
        var isCertain = turn.holding.isFor(epoch, turn.now) || turn.acknowledging.known();
        var mayHold = isCertain || turn.acknowledging.foundAsync();
        if (mayHold && !RpoGuard.hold(turn) && (isCertain || turn.lag.hasCaughtUp())) {
            isTold(turn, StandbyRecord.settled(epoch, StandbySet.NONE));
        }
    }

    /**
     * A set that was applied before the server accepted writes is applied again, because only a primary yields a
     * barrier. Processes that had not reloaded may have acknowledged commits beyond the barrier. So the new set needs
     * all WAL up to the position at which the last process had reloaded.
     */
    private static void arrive(Turn turn, StandbyRecord record, long revision) {
        var applied = turn.acknowledging.applied();
        var barrier = applied.flatMap(Acknowledging.Applied::barrier);
        if (barrier.isEmpty()) {
            tell(turn, record);
            return;
        }
        if (applied.flatMap(Acknowledging.Applied::end).isEmpty() && haveAllHeard(turn, record, barrier.get())) {
            turn.acknowledging = turn.acknowledging.heard(turn.server.seen().position());
        }
        var end = needsMoreThanBefore(record)
                ? turn.acknowledging.applied().flatMap(Acknowledging.Applied::end)
                : barrier;
        if (end.isPresent() && isHeld(turn, record, end.get())) {
            LeaseKeeping.record(turn, record.arrived(), revision);
        }
    }

    /**
     * Records the first set of an epoch, whose previous set is empty or unknown. That needs the leader key; failsafe
     * acknowledgements are not enough.
     */
    private static void begin(Turn turn, Lead goal, StandbySet wanted) {
        if (!turn.holding.isFor(goal.epoch(), turn.now)) {
            LeaseKeeping.ask(turn, goal);
            return;
        }
        var revision =
                turn.acknowledging.recorded().map(StoredStandbys::revision).orElse(0L);
        LeaseKeeping.record(turn, StandbyRecord.succeeding(Optional.empty(), goal.epoch(), wanted), revision);
    }

    private static boolean isTold(Turn turn, StandbyRecord record) {
        if (turn.acknowledging.counts(record.epoch(), record.current())) {
            return true;
        }
        tell(turn, record);
        return false;
    }

    /**
     * A server that is starting cannot apply the set yet. Failed attempts would leave a backoff that delays it once it
     * can.
     */
    private static void tell(Turn turn, StandbyRecord record) {
        var comesUp = turn.server.isUp() && turn.server.seen().state() == ServerState.STARTING;
        if (!comesUp && ServerTasks.mayCount(turn)) {
            var first = record.former().contains(StandbySet.NONE) && !turn.acknowledging.waitsIn(record.epoch());
            turn.serve(new ServerWork.Count(record.epoch(), record.current(), first));
        }
    }

    /**
     * Only then does a WAL sender that has not reloaded matter (L2). Otherwise it needs k standbys or more that have flushed a commit behind the
     * barrier, and the senders of those have reloaded. Behind the empty set may be any earlier one, whose senders were not waited for.
     */
    private static boolean needsMoreThanBefore(StandbyRecord record) {
        return record.former().stream()
                .anyMatch(set ->
                        Math.max(1, set.acknowledgements()) < record.current().acknowledgements());
    }

    /**
     * Whether every process that releases waiting commits uses the new set. A standby's acknowledgement of WAL beyond
     * the barrier proves that for its own WAL sender.
     */
    private static boolean haveAllHeard(Turn turn, StandbyRecord record, Lsn barrier) {
        var isLater = turn.server
                .seen()
                .position()
                .filter(end -> end.isAtLeast(barrier))
                .isPresent();
        return isLater && counted(turn, record).allMatch(link -> has(link, barrier));
    }

    /** Whether a quorum of the new set has all the WAL up to {@code end}. */
    private static boolean isHeld(Turn turn, StandbyRecord record, Lsn end) {
        var members = new TreeSet<String>();
        record.current().standbys().forEach(id -> members.add(StandbyName.of(id, Optional.of(record.epoch()))));
        var holding = counted(turn, record)
                .filter(link -> members.contains(link.applicationName()) && has(link, end))
                // A standby passes /sync once the former sets are gone.
                .filter(link -> !SynchronousReads.arePromised(turn.config.settings())
                        || link.replayed().filter(lsn -> lsn.isAtLeast(end)).isPresent())
                .map(StandbyLink::applicationName)
                .distinct()
                .count();
        return holding >= record.current().acknowledgements();
    }

    private static Stream<StandbyLink> counted(Turn turn, StandbyRecord record) {
        var suffix = "@" + record.epoch();
        return turn.server.seen().standbys().stream()
                .filter(link -> link.applicationName().endsWith(suffix));
    }

    private static boolean has(StandbyLink link, Lsn barrier) {
        return link.flushed().filter(lsn -> lsn.isAtLeast(barrier)).isPresent();
    }
}
