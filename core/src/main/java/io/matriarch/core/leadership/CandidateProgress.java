package io.matriarch.core.leadership;

import io.matriarch.core.failover.FailoverPolicy;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.evidence.PhaseDuration;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.TimelineNumbers;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Whether the candidate of a bootstrap, failover or switchover is promoted, and how long that may take. */
final class CandidateProgress {

    /** Aborted attempts after which the old primary gets a longer promotion timeout. */
    private static final int ATTEMPTS_PER_ROUND = 4;

    private final ClusterState state;
    private final Observations observed;
    private final Timings timings;
    private final Instant now;
    private final LeadershipChange change;
    private final InstanceId candidate;

    CandidateProgress(ClusterState state, Observations observed, Instant now, LeadershipChange change) {
        this.state = state;
        this.observed = observed;
        this.timings = Timings.of(state.settings());
        this.now = now;
        this.change = change;
        this.candidate = change.subject();
    }

    /** The timeline that the candidate writes; empty until it is promoted. */
    Optional<Timeline> promotedTimeline() {
        return promotedReport()
                .flatMap(report -> report.postgres().timeline())
                .or(() -> mayBePromotedUnreported() ? Optional.of(newestTimeline()) : Optional.empty());
    }

    /**
     * The report by which the candidate accepts writes in the epoch of the change. A server that was promoted and has
     * not answered since counts too, because it may have accepted some.
     */
    Optional<AgentReport> promotedReport() {
        var node = observed.node(candidate);
        return node.report()
                .filter(report -> node.isAttached())
                .filter(report ->
                        report.heldEpoch().filter(change.epoch()::equals).isPresent())
                .filter(report -> state.isStandby()
                        ? report.holdsKeyAsStandby()
                        : report.postgres().mayBeWritable());
    }

    /**
     * Why another candidate has to be tried. That is at once if another member has acquired the leader key, and never
     * while this one holds the key, unless its agent keeps reporting a standby. The timeout of a reachable candidate
     * counts from the last change of etcd's answer: it could not be promoted before, and two candidates would race for
     * the key once etcd is back.
     */
    Optional<String> failureOf(Instant deadline) {
        var other = otherKeyHolder();
        if (other.isPresent()) {
            return Optional.of(
                    "%s, the candidate of an aborted failover, has acquired the leader key".formatted(other.get()));
        }
        var unreadable = CandidateReplay.failure(state, observed, change);
        if (unreadable.isPresent() || CandidateReplay.advances(state, observed, change, now)) {
            return unreadable;
        }
        var node = observed.node(candidate);
        var holds = observed.isHeldBy(candidate);
        if (holds && (hasJustConnected(node) || !observed.reportsNoWrites(candidate, timings.silence(), now))) {
            return Optional.empty();
        }
        if (now.isBefore(deadline)) {
            return Optional.empty();
        }
        return Optional.of("%s did not become leader within %d s: %s"
                .formatted(candidate, promotionTimeout().toSeconds(), obstacle(node)));
    }

    /** The time without an orchestrator does not count. */
    Instant phaseStart() {
        return later(change.lastStepAt(), observed.startedAt());
    }

    Instant promotionDeadline(Instant since) {
        var start = observed.node(candidate).isAttached() ? later(since, observed.keySince()) : since;
        return start.plus(promotionTimeout());
    }

    private Duration promotionTimeout() {
        var usual = observed.isHeldBy(candidate)
                ? timings.promotion().plus(timings.restart())
                : mayKeyBeTaken() ? timings.promotion().plus(timings.lease().ttl()) : timings.promotion();
        return usual.multipliedBy(timeoutFactor());
    }

    /**
     * Whether the candidate has acquired the leader key and is unreachable. It may have accepted writes that the old
     * primary lacks, so it counts as promoted, and the failover policy handles its absence next.
     */
    private boolean mayBePromotedUnreported() {
        var node = observed.node(candidate);
        var since = later(node.contact().since(), later(observed.startedAt(), change.startedAt()));
        return !node.isAttached()
                && observed.recordedEpoch().equals(change.epoch())
                && !now.isBefore(since.plus(timings.silence()));
    }

    /**
     * A later timeline that no member reports has no WAL on any of them. A number below the reserved one may belong to
     * an aborted promotion.
     */
    private Timeline newestTimeline() {
        var reserved = TimelineNumbers.reserved(state);
        return Stream.concat(
                        state.leader().map(Leadership::timeline).stream(),
                        state.instances().keySet().stream()
                                .flatMap(id -> observed
                                        .node(id)
                                        .postgres()
                                        .flatMap(PostgresReport::timeline)
                                        .filter(own -> id.equals(candidate)
                                                || reserved.filter(next -> own.compareTo(next) < 0)
                                                        .isEmpty())
                                        .stream()))
                .max(Comparator.naturalOrder())
                .orElse(new Timeline(1));
    }

    /** It may receive its assignment only now, however long ago that was decided. */
    private boolean hasJustConnected(NodeView node) {
        return now.isBefore(node.contact().since().plus(timings.silence()));
    }

    /**
     * The factor on the promotion timeout. A candidate that is tried again gets more time with each aborted attempt,
     * because it may have much WAL to recover and starts over each time.
     */
    private long timeoutFactor() {
        var attempts = state.leader()
                .map(leader -> change.epoch().value() - leader.epoch().value())
                .orElse(1L);
        var isTriedAgain = state.suspicion()
                .filter(suspicion -> suspicion.triedInVain().contains(candidate))
                .isPresent();
        if (isTriedAgain) {
            return attempts;
        }
        // The old primary is not recorded as tried, and comes up again after each round of the others.
        return state.isLedBy(candidate) ? Math.max(1, attempts - ATTEMPTS_PER_ROUND) : 1;
    }

    /**
     * Another member that holds the leader key in a later epoch than the primary's. It may have accepted writes that
     * the candidate lacks.
     */
    private Optional<InstanceId> otherKeyHolder() {
        return FailoverPolicy.laterKeyHolder(state, observed)
                .filter(holder -> !holder.equals(candidate))
                .filter(holder -> !observed.reportsNoWrites(holder, timings.silence(), now));
    }

    private boolean mayKeyBeTaken() {
        return switch (observed.key()) {
            case LeaderKey.Held held -> !held.holder().equals(candidate.value());
            case LeaderKey.Absent _ -> false;
            case LeaderKey.Unknown _ -> true;
        };
    }

    private static String obstacle(NodeView node) {
        return node.isAttached()
                ? node.report().flatMap(AgentReport::obstacle).orElse("its agent reports no error")
                : "its agent is unreachable";
    }

    static Instant later(Instant one, Instant other) {
        return one.isBefore(other) ? other : one;
    }

    static PhaseDuration phase(PhaseDuration.Phase phase, Instant from, Instant to) {
        var duration = Duration.between(from, to);
        return new PhaseDuration(phase, duration.isNegative() ? Duration.ZERO : duration);
    }
}
