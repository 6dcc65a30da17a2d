package io.matriarch.core.failover;

import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.CandidateVerdict.Verdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.leadership.SharedWal;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.spec.ZonePolicy;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.state.Zones;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The standbys that have detached for an epoch, and which of them may be promoted in it, by the last reports of
 * connected agents. A standby counts only with its WAL position, because the most advanced has to be known.
 */
public final class DetachedStandbys {

    /** Several times what a healthy standby takes to detach. */
    private static final Duration ZONE_WAIT = Duration.ofMillis(500);

    private final ClusterState state;
    private final InstanceId oldPrimary;
    private final Observations observed;
    private final Epoch epoch;
    private final List<InstanceId> lastResorts;
    private final Zones zones;
    private final WalTrust trust;
    private final TreeMap<InstanceId, Position> detached = new TreeMap<>();
    /** Where the WAL of the old primary ends, if that has stopped and persisted the epoch itself. */
    private final Optional<Position> end;

    /** Where the WAL of a standby ends. On a later timeline it has all that was acknowledged on an earlier one. */
    private record Position(Timeline timeline, Lsn lsn) implements Comparable<Position> {
        private static final Comparator<Position> ORDER =
                Comparator.comparing(Position::timeline).thenComparing(Position::lsn);

        @Override
        public int compareTo(Position other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * @param oldPrimary the primary from which they detach
     * @param epoch the epoch that they have to have persisted
     */
    public DetachedStandbys(ClusterState state, InstanceId oldPrimary, Observations observed, Epoch epoch) {
        this.state = state;
        this.oldPrimary = oldPrimary;
        this.observed = observed;
        this.epoch = epoch;
        this.lastResorts = LastResorts.of(state, observed);
        this.zones = Zones.of(state);
        this.trust = new WalTrust(state, observed);
        for (var id : state.instances().keySet()) {
            if (!id.equals(oldPrimary)
                    && hasDetached(observed.node(id))
                    && trust.lost(id).isEmpty()
                    && trust.missingData(id).isEmpty()) {
                position(observed.node(id)).ifPresent(position -> detached.put(id, position));
            }
        }
        end = Optional.of(observed.node(oldPrimary))
                .filter(this::hasDetached)
                .filter(_ -> trust.isEndOfWal(oldPrimary))
                .filter(node ->
                        node.postgres().filter(PostgresReport::isStopped).isPresent())
                .flatMap(DetachedStandbys::position)
                .filter(position -> state.leader()
                        .filter(leader -> leader.instance().equals(oldPrimary))
                        .filter(leader -> leader.timeline().equals(position.timeline()))
                        .isPresent());
    }

    private boolean hasDetached(NodeView node) {
        return node.isAttached()
                && node.report()
                        .flatMap(report -> report.pledged())
                        .filter(persisted -> !persisted.isBefore(epoch))
                        .isPresent();
    }

    private static Optional<Position> position(NodeView node) {
        return node.postgres()
                .flatMap(server -> server.timeline()
                        .flatMap(timeline -> server.position().map(lsn -> new Position(timeline, lsn))));
    }

    public SortedSet<InstanceId> instances() {
        return new TreeSet<>(detached.keySet());
    }

    /** Whether every reachable standby has detached. */
    public boolean includeAllReachable() {
        return state.instances().keySet().stream()
                .filter(id -> !id.equals(oldPrimary) && observed.node(id).isAttached())
                .allMatch(detached::containsKey);
    }

    /**
     * Whether the choice is put off for a reachable standby that has not detached yet. Enough others may have, but with a zone policy that one
     * can be the preferred candidate, or the only synchronous standby of another zone for the next primary. It can also be the only one without damaged pages,
     * be needed for {@code pg_sync_node_count}, or have been named by an operator.
     */
    public boolean awaitsOthers(LeadershipChange.Revocation change, Instant now) {
        var hasDamaged = detached.keySet().stream()
                .anyMatch(id -> LastResorts.pageDamage(observed, id).isPresent()
                        || HostEligibility.of(state, id).promotionDrawback().isPresent());
        return (hasDamaged
                        || change.candidate()
                                .filter(id -> !detached.containsKey(id))
                                .isPresent()
                        || SyncPolicy.of(state.settings()).nodeCount().isPresent()
                        || !zones.policy().equals(ZonePolicy.NONE))
                && !includeAllReachable()
                && now.isBefore(change.startedAt().plus(ZONE_WAIT));
    }

    /** The standby to promote. It has every commit that the old primary has acknowledged. */
    public Optional<InstanceId> best(StandbyRecord standbys) {
        var complete = complete(standbys);
        // One of the preferred zone need not be synchronous, and then only the count of detached standbys can qualify
        // it.
        return complete.filter(id -> isNamed(id) || zones.policy().preferred().isEmpty() || zones.isPreferred(id))
                .or(() -> mostAdvanced(standbys).filter(id -> complete.isEmpty() || zones.isPreferred(id)))
                .or(() -> complete);
    }

    /** An operator's choice decides only between standbys with the same WAL. */
    private boolean isNamed(InstanceId id) {
        return state.change().orElse(null) instanceof LeadershipChange.Revocation change
                && change.candidate().equals(Optional.of(id));
    }

    /**
     * Whether the old primary has stopped and persisted the epoch. It then acknowledges nothing more, however many
     * standbys have detached, and no commit lies beyond the end of its WAL. That proves nothing if {@code standbys} is
     * the set of a later, aborted candidate, which may have acknowledged more.
     */
    public boolean isEndOfWalKnown(StandbyRecord standbys) {
        return end.isPresent()
                && state.leader()
                        .filter(leader -> leader.epoch().equals(standbys.epoch()))
                        .isPresent();
    }

    /** The same, whether or not the journal knows the timeline on which its WAL ends. */
    public boolean hasOldPrimaryStopped(StandbyRecord standbys) {
        var node = observed.node(oldPrimary);
        return hasDetached(node)
                && trust.isEndOfWal(oldPrimary)
                && node.postgres().filter(PostgresReport::isStopped).isPresent()
                && state.leader()
                        .filter(leader -> leader.epoch().equals(standbys.epoch()))
                        .isPresent();
    }

    /** The best of its synchronous standbys that have all of its WAL. No other has to detach. */
    private Optional<InstanceId> complete(StandbyRecord standbys) {
        if (!isEndOfWalKnown(standbys)) {
            return Optional.empty();
        }
        return detached.entrySet().stream()
                .filter(standby -> hasAllWal(standby.getValue()))
                .map(Map.Entry::getKey)
                .filter(id -> standbys.inForce().stream()
                        .anyMatch(set -> set.standbys().contains(id)))
                .filter(id ->
                        observed.node(id).isRunningStandby() && objection(id).isEmpty())
                .min(Comparator.comparingInt((InstanceId id) -> lastResorts.indexOf(id))
                        .thenComparing(id -> !isNamed(id))
                        .thenComparingLong(id -> observed.node(id).backlog())
                        .thenComparing(id -> !zones.isPreferred(id))
                        .thenComparingInt(id -> -priority(id)));
    }

    private boolean hasAllWal(Position position) {
        return end.filter(last -> last.timeline().equals(position.timeline()) && position.compareTo(last) >= 0)
                .isPresent();
    }

    /**
     * The most advanced eligible standby, once enough have detached that are not ahead of it: it then has every
     * acknowledged commit. Running standbys are preferred, because they are promoted at once, and last resorts avoided.
     * An ineligible standby counts towards the quorum too. One that is ahead of the candidate does not count, but does
     * not block it.
     */
    private Optional<InstanceId> mostAdvanced(StandbyRecord standbys) {
        var eligible = new TreeMap<>(detached);
        eligible.keySet()
                .removeIf(id -> objection(id).isPresent() || mayBeOfAnotherFork(state, observed, id, standbys));
        var running = new TreeMap<>(eligible);
        running.keySet().removeIf(id -> !observed.node(id).isRunningStandby());
        return bestOf(without(lastResorts, running), standbys)
                .or(() -> bestOf(without(LastResorts.failedCandidates(state), running), standbys))
                .or(() -> bestOf(running, standbys))
                .or(() -> bestOf(eligible, standbys));
    }

    private static Map<InstanceId, Position> without(List<InstanceId> some, Map<InstanceId, Position> all) {
        var others = new TreeMap<>(all);
        others.keySet().removeAll(some);
        return others;
    }

    private Optional<InstanceId> bestOf(Map<InstanceId, Position> eligible, StandbyRecord standbys) {
        var best = eligible.entrySet().stream()
                .max(Map.Entry.<InstanceId, Position>comparingByValue()
                        .thenComparing(entry -> isNamed(entry.getKey()))
                        .thenComparingLong(
                                entry -> -observed.node(entry.getKey()).backlog())
                        .thenComparing(entry -> zones.isPreferred(entry.getKey()))
                        .thenComparingInt(entry -> priority(entry.getKey()))
                        .thenComparing(Map.Entry.comparingByKey(Comparator.reverseOrder())));
        return best.isPresent()
                        && standbys.isFencedBy(noFurtherThan(best.get().getValue()).stream()
                                .filter(id -> !mayBeClonedPredecessor(state, observed, oldPrimary, id, standbys))
                                .toList())
                ? best.map(Map.Entry::getKey)
                : Optional.empty();
    }

    /**
     * A manual promotion or a restore may reuse the timeline number of another primary. A standby has the last
     * primary's WAL if it was synchronous or was seen streaming from it. For any other, the number proves nothing.
     */
    static boolean mayBeOfAnotherFork(
            ClusterState state, Observations observed, InstanceId id, StandbyRecord standbys) {
        var wasSynchronous =
                standbys.inForce().stream().anyMatch(set -> set.standbys().contains(id));
        return !wasSynchronous
                && state.leader()
                        .filter(leader -> leader.epoch().equals(standbys.epoch()))
                        .filter(leader -> observed.node(id).hasStreamedFrom(leader))
                        .isEmpty();
    }

    /**
     * The predecessor of the old primary counts in its place because it has every commit. A clone from a backup or a
     * standby may have taken those from it.
     */
    static boolean mayBeClonedPredecessor(
            ClusterState state, Observations observed, InstanceId oldPrimary, InstanceId id, StandbyRecord standbys) {
        return standbys.former().stream().anyMatch(set -> set.standbys().containsAll(List.of(oldPrimary, id)))
                && state.instance(id)
                        .filter(member -> member.membership() == Membership.JOINED)
                        .isEmpty()
                && state.leader()
                        .flatMap(Leadership::begins)
                        .filter(fork -> observed.node(id)
                                .position()
                                .filter(end -> end.isAtLeast(fork))
                                .isPresent())
                        .isEmpty();
    }

    private int priority(InstanceId id) {
        return state.instance(id).map(instance -> instance.spec().priority()).orElse(0);
    }

    private Collection<InstanceId> noFurtherThan(Position position) {
        return detached.entrySet().stream()
                .filter(entry -> entry.getValue().compareTo(position) <= 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    private Optional<String> objection(InstanceId id) {
        var instance = state.instance(id);
        if (instance.filter(found -> found.spec().mayBePromoted()).isEmpty()) {
            return Optional.of("its role or the nofailover tag excludes promotion");
        }
        if (HostEligibility.of(state, id).needsConsent()) {
            return HostEligibility.of(state, id).promotionDrawback();
        }
        if (instance.flatMap(InstanceState::task).isPresent()) {
            return Optional.of("has a task in progress");
        }
        if (observed.node(id).isOfAnotherSystem(state)) {
            return Optional.of("has the data of another major version or cluster");
        }
        if (state.majorUpgrade().filter(upgrade -> upgrade.holds(id)).isPresent()) {
            return Optional.of("is kept stopped by a major upgrade");
        }
        return isStandby(observed.node(id)) || isStoppedPredecessor(id)
                ? trust.objection(id)
                : Optional.of("its PostgreSQL is not a standby");
    }

    /** Whether it is a stopped primary whose timeline a decision has ended. Any other may have been promoted by hand. */
    private boolean isStoppedPredecessor(InstanceId id) {
        return observed.node(id).postgres().filter(PostgresReport::isStopped).isPresent()
                && position(observed.node(id))
                        .flatMap(last -> state.givenUp()
                                .flatMap(givenUp -> givenUp.from(last.timeline()))
                                .filter(fork ->
                                        !fork.equals(Lsn.ZERO) && last.lsn().isAtLeast(fork)))
                        .isPresent();
    }

    /** A stopped standby is first started without an upstream. */
    private static boolean isStandby(NodeView node) {
        return node.isRunningStandby()
                || node.postgres()
                        .filter(server ->
                                server.state() == ServerState.STOPPED || server.state() == ServerState.CRASHED)
                        .flatMap(server -> server.role())
                        .filter(role -> role == ServerRole.STANDBY)
                        .isPresent();
    }

    /** A verdict on every instance but the old primary. */
    public List<CandidateVerdict> verdicts(InstanceId chosen) {
        return state.instances().keySet().stream()
                .filter(id -> !id.equals(oldPrimary))
                .map(id -> verdict(id, chosen))
                .toList();
    }

    private CandidateVerdict verdict(InstanceId id, InstanceId chosen) {
        var node = observed.node(id);
        var has = Optional.ofNullable(detached.get(id));
        var most = detached.values().stream().max(Comparator.naturalOrder()).map(Position::lsn);
        var objection = has.isPresent()
                ? objection(id)
                : trust.objection(id).or(() -> Optional.of("has not detached for epoch " + epoch));
        return new CandidateVerdict(
                id,
                id.equals(chosen) ? Verdict.CHOSEN : objection.isPresent() ? Verdict.REJECTED : Verdict.ELIGIBLE,
                objection.orElse("detached from the old primary"
                        + (id.equals(chosen) ? " and has the most WAL" : "")
                        + LastResorts.pageDamage(observed, id)
                                .map(_ -> "; has damaged pages, so it is the last resort")
                                .orElse("")
                        + (zones.isPreferred(id) ? CandidateRanking.IN_PREFERRED_ZONE : "")),
                node.position(),
                node.postgres().flatMap(server -> server.timeline()),
                has.flatMap(position -> most.map(end -> end.bytesAheadOf(position.lsn()))));
    }

    /** The position of each detached member, on which the choice rests. */
    public List<Evidence> evidence(Instant now) {
        var all = new TreeMap<>(detached);
        end.ifPresent(last -> all.put(oldPrimary, last));
        return all.entrySet().stream()
                .<Evidence>map(entry -> new Evidence.Pledged(
                        entry.getKey(), epoch, entry.getValue().lsn(), now))
                .toList();
    }

    /** The WAL that {@code next} has from the old primary alone, if it was seen streaming from it. */
    public Optional<SharedWal> sharedBy(InstanceId next) {
        return state.leader()
                .filter(leader -> observed.node(next).hasStreamedFrom(leader))
                .flatMap(leader -> Optional.ofNullable(detached.get(next))
                        .filter(has -> has.timeline().equals(leader.timeline()))
                        .map(has -> new SharedWal(leader.epoch(), has.timeline(), has.lsn())
                                .with(withSameWal(has, next, leader))));
    }

    /**
     * The other standbys that have exactly that WAL from the old primary, and the old primary itself if it has stopped
     * there.
     */
    private List<InstanceId> withSameWal(Position end, InstanceId next, Leadership leader) {
        var others = new ArrayList<>(detached.entrySet().stream()
                .filter(other ->
                        !other.getKey().equals(next) && other.getValue().equals(end))
                .map(Map.Entry::getKey)
                .filter(id -> observed.node(id).hasStreamedFrom(leader)
                        && trust.objection(id).isEmpty())
                .toList());
        this.end.filter(end::equals).ifPresent(_ -> others.add(oldPrimary));
        return others;
    }

    /**
     * The synchronous set of {@code next}: the other detached standbys that may acknowledge, because they are
     * reachable. If there are none, all that may acknowledge, so that commits wait for the first to connect.
     */
    public StandbySet standbysOf(InstanceId next) {
        var others = state.instances().values().stream()
                .filter(instance -> instance.spec().mayBeSynchronous())
                .map(InstanceState::id)
                .filter(id -> !id.equals(next))
                .toList();
        var there = others.stream()
                .filter(detached::containsKey)
                .filter(id ->
                        !state.instance(id).orElseThrow().hostOrNone().phase().keepsStopped())
                .filter(id -> trust.divergence(id).isEmpty())
                .filter(id -> !observed.node(id).isOfAnotherSystem(state))
                .toList();
        return there.isEmpty()
                ? zones.restrict(next, state.quorumOf(others))
                : state.standbysOf(zones.synchronousFor(next, there));
    }
}
