package io.matriarch.agent;

import io.matriarch.failover.internal.FailoverDelay;
import io.matriarch.protocol.agent.Assignment.Follow;
import io.matriarch.protocol.agent.HostProbe;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.agent.PostgresReport;
import java.time.Duration;
import java.util.Optional;

/**
 * A standby that receives nothing tries a TCP handshake with its primary. Silence alone does not tell a lost host from a slow
 * disk; the host's kernel does. Times are monotonic nanoseconds.
 *
 * @param underWay the id of the probe that has not ended
 * @param last the result, until WAL is received again
 * @param site the results of probing the other site
 */
record PrimaryProbe(Optional<Long> underWay, Optional<HostProbe> last, long notBefore, SiteLink site) {

    private static final Duration SOONEST_LOOK = Duration.ofMillis(100);

    static PrimaryProbe none(long now) {
        return new PrimaryProbe(Optional.empty(), Optional.empty(), now, SiteLink.NONE);
    }

    static void siteChanged(Turn turn, SiteLink next) {
        turn.probe = new PrimaryProbe(turn.probe.underWay, turn.probe.last, turn.probe.notBefore, next);
    }

    static void pursue(Turn turn) {
        var primary = primary(turn).filter(_ -> untilOverdue(turn).isEmpty());
        if (primary.isEmpty()) {
            turn.probe = new PrimaryProbe(Optional.empty(), Optional.empty(), turn.now, turn.probe.site);
        } else if (turn.probe.underWay().isEmpty() && turn.isDue(turn.probe.notBefore())) {
            var id = turn.nextId();
            turn.probe = new PrimaryProbe(Optional.of(id), turn.probe.last(), turn.now, turn.probe.site);
            turn.act(new Action.Probe(
                    id,
                    primary.get().leaderAddress(),
                    primary.get().leaderPort(),
                    turn.timings().probe()));
        }
    }

    static void ended(Turn turn, Input.Probed probed) {
        if (turn.probe.underWay().equals(Optional.of(probed.id()))) {
            var next = awaitsReturn(turn, probed)
                    ? turn.now
                    : turn.in(turn.timings().probe());
            turn.probe = new PrimaryProbe(Optional.empty(), probed.result(), next, turn.probe.site);
        }
    }

    /** A primary that returns within {@code pg_failover_delay} has to be seen before that ends, so these probes have no pause. */
    private static boolean awaitsReturn(Turn turn, Input.Probed probed) {
        return probed.result().map(HostProbe::result).equals(Optional.of(HostProbe.Result.NO_ANSWER))
                && FailoverDelay.of(turn.config.settings()).isPositive();
    }

    /** {@code usual}, or less if a heartbeat of the primary is overdue before that. */
    static Duration lookWithin(Turn turn, Duration usual) {
        return primary(turn)
                .flatMap(_ -> untilOverdue(turn))
                .map(left -> left.compareTo(SOONEST_LOOK) < 0 ? SOONEST_LOOK : left)
                .filter(left -> left.compareTo(usual) < 0)
                .orElse(usual);
    }

    private static Optional<Follow> primary(Turn turn) {
        return turn.pledge.assignment().orElse(null) instanceof Follow follow
                        && follow.leaderReady()
                        && (follow.nameEpoch().isPresent() || follow.relay().isEmpty())
                        && !Member.isNostream(turn.config.instance(), turn.config.members())
                        && turn.server.isUp()
                        && !turn.server.mayWrite()
                ? Optional.of(follow)
                : Optional.empty();
    }

    /** How long after the last observation the next message is overdue; empty when it is already, or the standby does not stream. */
    private static Optional<Duration> untilOverdue(Turn turn) {
        var overdue = Duration.ofMillis(turn.timings().standbySilence().toMillis() * 3 / 4);
        return turn.server
                .seen()
                .upstream()
                .filter(PostgresReport.Upstream::streaming)
                .map(upstream -> overdue.minus(upstream.silence().orElse(Duration.ZERO)))
                .filter(Duration::isPositive);
    }
}
