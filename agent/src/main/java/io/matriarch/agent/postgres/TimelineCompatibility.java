package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Whether a server can stream from an upstream, judged by their timeline histories and WAL positions. Pure. */
public final class TimelineCompatibility {

    private TimelineCompatibility() {}

    /**
     * A server's timeline history and the end of its WAL.
     *
     * @param end the end of its last complete record
     * @param receives whether it is a standby, which may still receive more WAL
     */
    public record WalHistory(SystemIdentifier system, TimelineHistory history, Lsn end, boolean receives) {

        /** For a server that writes its own WAL, or where only the end matters. */
        public WalHistory(SystemIdentifier system, TimelineHistory history, Lsn end) {
            this(system, history, end, false);
        }
    }

    /** The range of WAL on one timeline. */
    public record TimelineRange(Timeline timeline, Lsn begin, Lsn end) {
        boolean beginsLike(TimelineRange other) {
            return timeline.equals(other.timeline) && begin.equals(other.begin);
        }
    }

    /**
     * {@code ours} can stream if all its WAL is in the upstream's history: it is on a timeline that the upstream was on
     * too, and did not leave before {@code ours} ends. Timelines are compared only by number and start; {@link
     * #sameUpTo} says which WAL still has to be compared.
     */
    public static Fit of(WalHistory ours, WalHistory leader) {
        if (!ours.system().equals(leader.system())) {
            return new Fit.Foreign(leader.system());
        }
        var mine = ranges(ours.history(), ours.end());
        var theirs = ranges(leader.history(), leader.end());
        var common = common(mine, theirs);
        if (common == 0) {
            return new Fit.Diverged(Lsn.ZERO, ours.end());
        }
        var myEnd = mine.get(common - 1).end();
        var theirEnd = theirs.get(common - 1).end();
        if (common == mine.size() && theirEnd.isAtLeast(myEnd)) {
            return new Fit.CanStream();
        }
        if (leader.receives() && common == theirs.size() && myEnd.isAtLeast(theirEnd)) {
            return new Fit.Ahead(theirEnd, ours.end());
        }
        var forkedAt = myEnd.isAtLeast(theirEnd) ? theirEnd : myEnd;
        if (!ours.history().current().equals(leader.history().current())) {
            return new Fit.Diverged(forkedAt, ours.end());
        }
        var alike = common == mine.size() && common == theirs.size();
        return new Fit.OtherFork(alike ? mine.get(common - 1).begin() : forkedAt, ours.end());
    }

    /** The position up to which {@code fit} claims that both servers have the same WAL; empty if it claims none. */
    public static Optional<Lsn> sameUpTo(Fit fit, WalHistory ours) {
        return switch (fit) {
            case Fit.CanStream _, Fit.InArchive _, Fit.BlocksCommits _ -> Optional.of(ours.end());
            case Fit.Diverged(var forkedAt, var _) -> Optional.of(forkedAt).filter(fork -> !fork.equals(Lsn.ZERO));
            case Fit.OtherFork _, Fit.Ahead _, Fit.WalRemoved _, Fit.Foreign _, Fit.Unknown _, Fit.Untold _ ->
                Optional.empty();
        };
    }

    /** The result if the WAL before {@link #sameUpTo} turns out to differ. */
    public static Fit.OtherFork forked(WalHistory ours, WalHistory leader) {
        var mine = ranges(ours.history(), ours.end());
        var common = common(mine, ranges(leader.history(), leader.end()));
        return new Fit.OtherFork(common == 0 ? Lsn.ZERO : mine.get(common - 1).begin(), ours.end());
    }

    /** The position up to which two servers have the same WAL, according to their timeline histories. */
    public static Lsn commonEnd(WalHistory ours, WalHistory theirs) {
        var mine = ranges(ours.history(), ours.end());
        var others = ranges(theirs.history(), theirs.end());
        var common = ours.system().equals(theirs.system()) ? common(mine, others) : 0;
        return common == 0
                ? Lsn.ZERO
                : mine.get(common - 1).end().min(others.get(common - 1).end()).min(ours.end());
    }

    private static int common(List<TimelineRange> mine, List<TimelineRange> theirs) {
        var common = 0;
        while (common < mine.size()
                && common < theirs.size()
                && mine.get(common).beginsLike(theirs.get(common))) {
            common++;
        }
        return common;
    }

    /** The range of WAL on each timeline of that history, oldest first. */
    public static List<TimelineRange> ranges(TimelineHistory history, Lsn end) {
        var ranges = new ArrayList<TimelineRange>();
        var begin = Lsn.ZERO;
        for (var ancestor : history.ancestors()) {
            ranges.add(new TimelineRange(ancestor.timeline(), begin, ancestor.leftAt()));
            begin = ancestor.leftAt();
        }
        ranges.add(new TimelineRange(history.current(), begin, end));
        return ranges;
    }
}
