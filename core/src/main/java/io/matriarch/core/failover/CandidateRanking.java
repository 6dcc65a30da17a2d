package io.matriarch.core.failover;

import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.CandidateVerdict.Verdict;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.state.Zones;
import io.matriarch.protocol.wal.WalPosition;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Ranks the standbys for promotion. A candidate needs the primary's timeline history and a lag within the limit. The
 * most WAL wins; ties go to the smaller replay backlog, then the preferred zone, the declared priority and the lowest
 * sequence number. The last resorts come after all others.
 *
 * @param verdicts one for every instance but the primary, in the order in which ties are broken
 * @param lastResorts those that are promoted only if no other is eligible, the worst last
 * @param favored those that come before others with more WAL: in a switchover, which loses none, the members of the
 *     preferred zone
 */
public record CandidateRanking(
        List<CandidateVerdict> verdicts, List<InstanceId> lastResorts, List<InstanceId> favored) {

    static final String IN_PREFERRED_ZONE = "; in the preferred zone";

    private static final Comparator<CandidateVerdict> BEST_FIRST = Comparator.comparing(
                    (CandidateVerdict verdict) -> verdict.lagBytes().orElse(Long.MAX_VALUE), Comparator.reverseOrder())
            .thenComparing((CandidateVerdict verdict) -> verdict.received().orElse(Lsn.ZERO))
            .reversed();

    public CandidateRanking {
        verdicts = List.copyOf(verdicts);
        lastResorts = List.copyOf(lastResorts);
        favored = List.copyOf(favored);
    }

    /** Without favored members. */
    public CandidateRanking(List<CandidateVerdict> verdicts, List<InstanceId> lastResorts) {
        this(verdicts, lastResorts, List.of());
    }

    /**
     * The requirements for a candidate.
     *
     * @param newerThan reports have to have come after this moment
     * @param end the most WAL that the old primary is known to have had
     * @param mayLackBytes how far behind {@code end} a candidate may be; {@link Long#MAX_VALUE} when that does not
     *     matter
     * @param isFinal whether {@code end} is the final end of its WAL, so that an older report that reaches it still
     *     counts
     * @param planned whether the primary is healthy, so that a standby with any drawback is rejected
     */
    public record Requirements(Instant newerThan, Lsn end, long mayLackBytes, boolean isFinal, boolean planned) {}

    /** Judges every instance but the primary, in the order in which ties are broken. */
    public static CandidateRanking of(
            ClusterState state, Leadership leader, Observations observed, Requirements required) {
        var zones = Zones.of(state);
        var primary = PrimaryTimeline.applyTo(leader, state, observed);
        var verdicts = state.instances().values().stream()
                .filter(instance -> !instance.id().equals(leader.instance()))
                .sorted(Comparator.comparingLong((InstanceState instance) ->
                                observed.node(instance.id()).backlog())
                        .thenComparing(instance -> !zones.isPreferred(instance.id()))
                        .thenComparingInt(instance -> -instance.spec().priority()))
                .map(instance -> judge(state, primary, instance, observed, required))
                .toList();
        var favored = state.instances().keySet().stream()
                .filter(id -> required.planned() && zones.isPreferred(id))
                .toList();
        var ranking = new CandidateRanking(verdicts, LastResorts.of(state, observed), favored);
        var hasSound = ranking.bestWithoutLastResorts().isPresent()
                || (required.planned()
                        && LastResorts.pageDamage(observed, leader.instance()).isEmpty());
        return hasSound && required.mayLackBytes() != Long.MAX_VALUE ? ranking.withoutDamaged(observed) : ranking;
    }

    private CandidateRanking withoutDamaged(Observations observed) {
        return new CandidateRanking(
                verdicts.stream()
                        .map(v -> LastResorts.pageDamage(observed, v.instance())
                                .map(why -> v.with()
                                        .verdict(Verdict.REJECTED)
                                        .reason("has damaged pages: " + why)
                                        .build())
                                .orElse(v))
                        .toList(),
                lastResorts,
                favored);
    }

    /** The most WAL that any instance is known to have, or the primary to have had. */
    static Lsn lastKnownEnd(ClusterState state, Observations observed) {
        var trust = new WalTrust(state, observed);
        return state.instances().keySet().stream()
                .filter(id -> !observed.node(id).isOfAnotherSystem(state))
                .flatMap(id -> trust.lost(id).map(WalPosition::lsn).or(observed.node(id)::position).stream())
                .reduce(primaryEnd(state, observed), Lsn::max);
    }

    /** Only the primary's earlier position counts: another member may have been rewound since. */
    private static Lsn primaryEnd(ClusterState state, Observations observed) {
        return state.leader()
                .flatMap(leader -> observed.node(leader.instance()).lastEnd())
                .orElse(Lsn.ZERO);
    }

    /** The best that is eligible. */
    public Optional<CandidateVerdict> best() {
        return verdicts.stream()
                .filter(verdict -> verdict.verdict() == Verdict.ELIGIBLE)
                .min(Comparator.comparingInt((CandidateVerdict verdict) -> lastResorts.indexOf(verdict.instance()))
                        .thenComparing(verdict -> !favored.contains(verdict.instance()))
                        .thenComparing(BEST_FIRST));
    }

    /** The best that is eligible and no last resort. */
    Optional<CandidateVerdict> bestWithoutLastResorts() {
        return best().filter(verdict -> !lastResorts.contains(verdict.instance()));
    }

    public boolean isEligible(InstanceId instance) {
        return verdicts.stream().anyMatch(v -> v.instance().equals(instance) && v.verdict() == Verdict.ELIGIBLE);
    }

    /** The verdicts for the journal, with {@code chosen} marked. */
    public List<CandidateVerdict> choosing(InstanceId chosen) {
        return verdicts.stream()
                .map(v -> v.instance().equals(chosen) ? v.withVerdict(Verdict.CHOSEN) : v)
                .toList();
    }

    /** The reasons for a refusal: a line for each instance, or only for {@code wanted}. */
    public List<String> reasons(Optional<InstanceId> wanted) {
        return verdicts.isEmpty()
                ? List.of("the cluster has no other instance")
                : verdicts.stream()
                        .filter(verdict ->
                                wanted.isEmpty() || verdict.instance().equals(wanted.get()))
                        .map(verdict -> "%s: %s".formatted(verdict.instance(), verdict.reason()))
                        .toList();
    }

    private static CandidateVerdict judge(
            ClusterState state,
            Leadership leader,
            InstanceState instance,
            Observations observed,
            Requirements required) {
        var node = observed.node(instance.id());
        var received = node.readable();
        var lag = shared(leader, node).map(position -> required.end().bytesAheadOf(position));
        var objection = objectionToStorage(new WalTrust(state, observed), instance.id(), required, lag)
                .or(() -> objection(state, leader, instance, node, required, lag));
        return new CandidateVerdict(
                instance.id(),
                objection.isPresent() ? Verdict.REJECTED : Verdict.ELIGIBLE,
                objection.orElse("same system identifier and timeline history; replication lag within the limit"
                        + (Zones.of(state).isPreferred(instance.id()) ? IN_PREFERRED_ZONE : "")),
                received,
                node.postgres().flatMap(server -> server.timeline()),
                lag);
    }

    /**
     * Up to where its WAL is the primary's. On the previous timeline that is at most the switch point. Empty if that
     * point is unknown, because its position then says nothing.
     */
    private static Optional<Lsn> shared(Leadership leader, NodeView node) {
        if (!isBehindInTimeline(leader, node)) {
            return node.readable();
        }
        return leader.begins()
                .filter(_ -> node.postgres()
                        .flatMap(PostgresReport::timeline)
                        .filter(timeline ->
                                timeline.value() + 1 == leader.timeline().value())
                        .isPresent())
                .flatMap(fork -> node.readable().map(fork::min));
    }

    private static boolean isBehindInTimeline(Leadership leader, NodeView node) {
        return node.postgres()
                .flatMap(PostgresReport::timeline)
                .filter(timeline -> timeline.compareTo(leader.timeline()) < 0)
                .isPresent();
    }

    private static Optional<String> objection(
            ClusterState state,
            Leadership leader,
            InstanceState instance,
            NodeView node,
            Requirements required,
            Optional<Long> lag) {
        if (!instance.spec().role().mayBePromoted()) {
            return Optional.of("declared %s, which is never promoted"
                    .formatted(instance.spec().role().name().toLowerCase(java.util.Locale.ROOT)));
        }
        if (!instance.spec().mayBePromoted()) {
            return Optional.of("tagged nofailover");
        }
        var standing = new HostEligibility(state, instance);
        if (standing.needsConsent()
                || (required.planned() && standing.promotionDrawback().isPresent())) {
            return standing.promotionDrawback();
        }
        var isChosenCopy = required.mayLackBytes() == Long.MAX_VALUE
                && node.storage().kept().isPresent();
        if (instance.membership() == Membership.EXPECTED && !isChosenCopy) {
            return Optional.of("has never been seen streaming and caught up");
        }
        if (instance.task().isPresent()) {
            return Optional.of("has a task in progress (%s)"
                    .formatted(instance.task().get().kind().name().toLowerCase(java.util.Locale.ROOT)));
        }
        if (!node.isAttached()) {
            return Optional.of("its agent is unreachable");
        }
        if (!node.isRunningStandby()) {
            return Optional.of("its PostgreSQL is not running as a standby");
        }
        if (required.planned()
                && node.report().filter(AgentReport::cannotBePromoted).isPresent()) {
            return node.report().flatMap(AgentReport::ailment).map(AgentReport.HealthCondition::words);
        }
        var hasAll = required.isFinal() && lag.filter(bytes -> bytes == 0).isPresent();
        if (!hasAll && !node.reportedAfter(required.newerThan())) {
            return Optional.of("has not reported since the primary failed");
        }
        return objectionToHistory(state, leader, node, required, lag);
    }

    /** A failover may promote a damaged standby with the WAL that it can read, if that is enough. */
    private static Optional<String> objectionToStorage(
            WalTrust trust, InstanceId id, Requirements required, Optional<Long> lag) {
        var isEnough = !required.planned()
                && lag.filter(bytes -> bytes <= required.mayLackBytes()).isPresent();
        return trust.divergence(id)
                .filter(_ -> required.mayLackBytes() != Long.MAX_VALUE)
                .or(() -> trust.damage(id).filter(_ -> !isEnough));
    }

    private static Optional<String> objectionToHistory(
            ClusterState state, Leadership leader, NodeView node, Requirements required, Optional<Long> lag) {
        var server = node.postgres().orElseThrow();
        if (state.system().isPresent()
                && server.system()
                        .filter(id -> !state.system().get().equals(id))
                        .isPresent()) {
            return Optional.of("has a different system identifier");
        }
        var mayLackAnything = required.mayLackBytes() == Long.MAX_VALUE;
        if (isBehindInTimeline(leader, node) && (required.planned() || (lag.isEmpty() && !mayLackAnything))) {
            return Optional.of("is on timeline %s, but the primary was on timeline %s"
                    .formatted(server.timeline().orElseThrow(), leader.timeline()));
        }
        if (node.readable().isEmpty()) {
            return Optional.of("its WAL position is unknown");
        }
        return lag.filter(bytes -> bytes > required.mayLackBytes())
                .map(bytes -> "replication lag of %d bytes exceeds %s (%d bytes)"
                        .formatted(
                                bytes,
                                required.planned() ? "the switchover limit" : "pg_rpo",
                                required.mayLackBytes()));
    }
}
