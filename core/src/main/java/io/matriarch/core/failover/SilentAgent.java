package io.matriarch.core.failover;

import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.Suspicion;
import io.matriarch.protocol.report.FrozenPrimary;
import io.matriarch.protocol.report.HostProbe;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;

/** How long a primary is waited for when only its agent or etcd has failed, so that it is frozen or runs on (ADR 61). */
record SilentAgent(ClusterState state, Leadership leader, Observations observed, Timings timings, Instant now) {

    /** What is left of {@code pg_rto} after a promotion. */
    Duration timeout() {
        return state.settings().rto().minus(timings.promotion());
    }

    boolean reportsFreeze() {
        return primary()
                .currentReport()
                .filter(report -> FrozenPrimary.isShownBy(report.postgres()))
                .isPresent();
    }

    /** A frozen postmaster's kernel accepts handshakes until its queue is full, and refuses none. */
    boolean mayBeFrozen(LeaderCondition.Unreachable gone) {
        var standbys = new SynchronousStandbys(state, leader, observed, timings, now);
        return leader.epoch().equals(state.epoch())
                && !standbys.isProbedAs(HostProbe.Result.REFUSED)
                && (gone.hostAnswers() || standbys.isProbedAs(HostProbe.Result.ACCEPTED));
    }

    /** Clients wait during a freeze, so the time that an earlier decider has waited counts too. */
    boolean isFrozenTooLong() {
        var since = state.suspicion().map(Suspicion::lastWellAt).orElse(now);
        return (hasLasted(since, timeout()) || isLeaseLongExpired()) && !isAboutToThaw(since);
    }

    /**
     * An agent that has just come back thaws as soon as a standby could be promoted, so it gets half of the time for a promotion. One that
     * has the leader key again needs only a moment.
     */
    private boolean isAboutToThaw(Instant frozenSince) {
        var attached = primary().contact().since();
        var hasReturned = attached.isAfter(observed.startedAt().plus(timings.tolerance()))
                && !hasLasted(attached, timings.tolerance())
                && !hasLasted(frozenSince, timeout().plus(timings.promotion().dividedBy(2)));
        var hasKeyAgain = observed.isHeldBy(leader.instance())
                && !hasLasted(observed.keySince(), timings.silence())
                && !hasLasted(frozenSince, state.settings().rto().minus(timings.silence()));
        return primary().isAttached() && (hasReturned || hasKeyAgain);
    }

    String reasonToWait() {
        if (primary().currentReport().filter(FrozenPrimary::isEarly).isPresent()) {
            return "the primary was frozen before its write deadline and its host is reachable: it has %d s to thaw"
                    .formatted(timeout().toSeconds());
        }
        return "the primary is frozen at its write deadline and its host is reachable: it has %d s to get the leader key back"
                .formatted(timeout().toSeconds());
    }

    /**
     * Whether other agents have been connected for the whole timeout, while the primary's has reached neither this
     * decider nor etcd.
     */
    boolean isAbsentTooLong() {
        return areOthersConnectedFor(timeout())
                && hasLasted(observed.startedAt(), timeout())
                && hasLasted(primary().lastHealthyAt().orElse(observed.startedAt()), timeout())
                && isLeaseLongExpired();
    }

    /** When all agents return, the primary's need not be the first. */
    boolean areOthersConnectedFor(Duration time) {
        return observed.attachedSince(state.instances().keySet())
                .filter(since -> hasLasted(since, time))
                .isPresent();
    }

    /** Whether the server runs as primary, and no failover has detached its standbys. */
    boolean reportsWritable() {
        return leader.epoch().equals(state.epoch())
                && primary().postgres().filter(PostgresReport::isWritable).isPresent();
    }

    /** Whether agents have come back within that time, after an absence of all in which no WAL progress could be seen. */
    boolean haveAgentsReturnedWithin(Duration time) {
        return !reportsFreeze()
                && leader.epoch().equals(state.epoch())
                && observed.attachedSince(state.instances().keySet())
                        .filter(since -> since.isAfter(observed.startedAt().plus(timings.tolerance())))
                        .filter(since -> !hasLasted(since, time))
                        .isPresent();
    }

    /** The last renewal was one TTL before the key expired. */
    private boolean isLeaseLongExpired() {
        return observed.key() instanceof LeaderKey.Absent
                && hasLasted(observed.keySince().minus(timings.lease().ttl()), timeout());
    }

    private boolean hasLasted(Instant since, Duration time) {
        return !now.isBefore(since.plus(time));
    }

    private NodeView primary() {
        return observed.node(leader.instance());
    }
}
