package io.matriarch.agent.state;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.Startup;
import java.time.Duration;
import java.util.Optional;

/**
 * For how long a standby has made no progress towards streaming although its upstream answers, and what was tried. Time
 * counts from one comparison with the upstream to another, so a deadline passes only on fresh evidence.
 *
 * @param lastedNanos from the first comparison without progress to the latest
 * @param sinceNanos when the first was; empty when the latest saw progress
 * @param replayed at the latest comparison
 * @param restarts because a deadline had passed
 * @param rewinds that succeeded, and after which it has not streamed
 * @param cloned whether a base backup was taken already: where that did not help, another will not
 */
public record Stall(
        long lastedNanos,
        Optional<Long> sinceNanos,
        Optional<Lsn> replayed,
        int restarts,
        int rewinds,
        boolean cloned) {

    public static final Stall NONE = new Stall(0, Optional.empty(), Optional.empty(), 0, 0, false);

    private static final int MOST_DOUBLINGS = 5;
    private static final int RESTARTS_BEFORE_CLONE = 4;
    private static final int REWINDS_BEFORE_CLONE = 2;

    /** After a comparison with the upstream. */
    public Stall after(Fit fit, PostgresReport seen, long now) {
        if (!isStalled(fit, seen)) {
            return new Stall(0, Optional.empty(), seen.replayed(), restarts, rewinds, cloned);
        }
        var since = sinceNanos.filter(_ -> seen.replayed().equals(replayed)).orElse(now);
        return new Stall(now - since, Optional.of(since), seen.replayed(), restarts, rewinds, cloned);
    }

    /** A pause is an operator's decision, and a recovery conflict has {@code max_standby_streaming_delay} as its deadline. */
    private static boolean isStalled(Fit fit, PostgresReport seen) {
        return switch (fit) {
            case Fit.CanStream _, Fit.InArchive _ -> !seen.replayIsBlocked() && !seen.startupIs(Startup.APPLYING);
            case Fit.Untold(var advancing) -> !advancing;
            // Nothing that is done here helps, or the next step follows at once.
            case Fit.Unknown _,
                    Fit.Ahead _,
                    Fit.Foreign _,
                    Fit.BlocksCommits _,
                    Fit.Diverged _,
                    Fit.OtherFork _,
                    Fit.WalRemoved _ -> false;
        };
    }

    /** @param first the deadline before the first restart; it doubles with each */
    public boolean exceeds(Duration first) {
        return lastedNanos >= first.toNanos() << Math.min(restarts, MOST_DOUBLINGS);
    }

    public boolean restartsDoNotHelp() {
        return restarts >= RESTARTS_BEFORE_CLONE && !cloned;
    }

    public boolean rewindsDoNotHelp() {
        return rewinds >= REWINDS_BEFORE_CLONE && !cloned;
    }

    /** The server was started: time counts anew. */
    public Stall started() {
        return new Stall(0, Optional.empty(), Optional.empty(), restarts, rewinds, cloned);
    }

    public Stall restarted() {
        return new Stall(0, Optional.empty(), Optional.empty(), restarts + 1, rewinds, cloned);
    }

    public Stall rewound() {
        return new Stall(0, Optional.empty(), Optional.empty(), 0, rewinds + 1, cloned);
    }

    public Stall afterClone() {
        return new Stall(0, Optional.empty(), Optional.empty(), restarts, 0, true);
    }

    /** A base backup has failed: the data that is there gets its restarts and rewinds again. */
    public Stall afterFailedClone() {
        return new Stall(0, Optional.empty(), Optional.empty(), 0, 0, cloned);
    }
}
