package io.matriarch.agent.postgres.internal;

import io.matriarch.agent.postgres.Fitness;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.DiscardedWal;
import io.matriarch.protocol.internal.RecordedHistory;
import io.matriarch.protocol.internal.WalPosition;
import java.util.Optional;
import java.util.function.Function;

/** Whether the WAL that only one member has was given up by a decision on record. Pure. */
public final class DiscardRule {

    private DiscardRule() {}

    /**
     * What {@code ours} would discard to follow {@code theirs}.
     *
     * @param fit the result of comparing the two, their WAL included
     * @param firstRecordEnd where our record ends that begins at a position; empty if it cannot be read
     */
    public static WalStorage.Discard assess(
            Fit fit,
            Fitness.Past ours,
            Fitness.Past theirs,
            Optional<RecordedHistory> recorded,
            Function<Lsn, Optional<Lsn>> firstRecordEnd) {
        Function<Lsn, WalStorage.Discard> diverged = fork -> {
            var beyond = recorded.filter(history -> isPromotedShort(fork, ours, theirs, history, firstRecordEnd)
                            || hasLostOwnWal(ours, theirs, history))
                    .isPresent();
            return beyond && theirs.receives()
                    ? new WalStorage.Discard.Unknown("the leader has not been promoted")
                    : new WalStorage.Discard.Known(
                            Optional.of(new DiscardedWal(
                                    timelineAfter(fork, ours.history()),
                                    fork,
                                    ours.end(),
                                    Optional.empty(),
                                    Optional.empty(),
                                    beyond)),
                            Optional.empty());
        };
        return switch (fit) {
            case Fit.CanStream _, Fit.InArchive _, Fit.BlocksCommits _, Fit.WalRemoved _ ->
                new WalStorage.Discard.Known(Optional.empty(), Optional.empty());
            case Fit.Diverged(var fork, var _) -> diverged.apply(fork);
            case Fit.OtherFork(var fork, var _) -> diverged.apply(fork);
            case Fit.Ahead(var there, var _) -> diverged.apply(there);
            case Fit.Foreign(var system) ->
                new WalStorage.Discard.Unknown("the upstream has a different system identifier: " + system);
            case Fit.Unknown(var why) -> new WalStorage.Discard.Unknown(why);
            case Fit.Untold _ -> new WalStorage.Discard.Unknown("the end of the local WAL is unknown");
        };
    }

    /** The primary's timeline begins before the position on record, and a whole record between the two is here. */
    private static boolean isPromotedShort(
            Lsn fork,
            Fitness.Past ours,
            Fitness.Past theirs,
            RecordedHistory history,
            Function<Lsn, Optional<Lsn>> firstRecordEnd) {
        var begin = theirs.history().begin();
        return history.reliedOn()
                .filter(required -> !begin.isAtLeast(required) && !begin.isAtLeast(ours.end()) && fork.equals(begin))
                .filter(required -> !WalPosition.maySplitRecord(required)
                        || firstRecordEnd
                                .apply(begin)
                                .filter(required::isAtLeast)
                                .isPresent())
                .isPresent();
    }

    /** This standby has received WAL of the primary's timeline that the primary no longer has. */
    private static boolean hasLostOwnWal(Fitness.Past ours, Fitness.Past theirs, RecordedHistory history) {
        var isOlder = theirs.history().current().compareTo(history.timeline()) < 0;
        return ours.receives()
                && ours.history().current().equals(history.timeline())
                && (isOlder || ours.history().equals(theirs.history()));
    }

    private static Timeline timelineAfter(Lsn position, TimelineHistory history) {
        return history.ancestors().stream()
                .filter(ancestor -> !position.isAtLeast(ancestor.leftAt()))
                .map(TimelineHistory.Ancestor::timeline)
                .findFirst()
                .orElse(history.current());
    }
}
