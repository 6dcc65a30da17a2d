package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.TimelineCompatibility.TimelineRange;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.LastLeader;
import io.matriarch.protocol.wal.RecordedHistory;
import io.matriarch.protocol.wal.WalPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Whether decisions allow discarding all commits that a member has and its upstream lacks (ADR 49). Pure.
 *
 * @param theirs the timeline history of the primary, or of the upstream of a standby cluster
 */
public record DiscardRule(
        TimelineCompatibility.WalHistory ours, TimelineCompatibility.WalHistory theirs, Grounds grounds, Facts facts) {

    /**
     * What the agent knows of the decisions.
     *
     * @param history from its assignment
     * @param last from its state file
     * @param reinit whether an operator has asked to discard the whole data directory
     */
    public record Grounds(Optional<RecordedHistory> history, Optional<LastLeader> last, boolean reinit) {}

    /** What has to be read from the WAL or from the other server. */
    public interface Facts {

        /** The end of the local record that begins at {@code start}; empty if it cannot be read. */
        Optional<Lsn> recordEnd(Lsn start);

        /** {@code wal} with its commits, if they can be counted. */
        DiscardedWal counted(DiscardedWal wal);

        /** Whether two promotions have taken the same timeline ID at the same position. */
        boolean isOfAnotherPromotion();

        /**
         * The discarded WAL that the other server has published; empty while that is not known for its present
         * timeline.
         */
        Optional<DiscardableWal> published();
    }

    /** @param fit the result of comparing the two, their WAL included */
    public WalStorage.Discard assess(Fit fit) {
        return switch (fit) {
            case Fit.CanStream _, Fit.InArchive _, Fit.BlocksCommits _, Fit.WalRemoved _ ->
                new WalStorage.Discard.Known(Optional.empty(), Optional.empty());
            case Fit.Diverged(var fork, var _) -> after(fork, false);
            case Fit.OtherFork(var fork, var _) -> after(fork, facts.isOfAnotherPromotion());
            case Fit.Ahead(var there, var _) -> after(there, false);
            case Fit.Foreign(var system) ->
                new WalStorage.Discard.Unknown("the upstream has a different system identifier: " + system);
            case Fit.Unknown(var why, var _) -> new WalStorage.Discard.Unknown(why);
            case Fit.Untold _ -> new WalStorage.Discard.Unknown("the end of the local WAL is unknown");
        };
    }

    private WalStorage.Discard after(Lsn fork, boolean isOfAnotherPromotion) {
        var lost = TimelineCompatibility.ranges(ours.history(), ours.end()).stream()
                .filter(stretch -> !fork.isAtLeast(stretch.end()))
                .toList();
        var timeline =
                lost.isEmpty() ? ours.history().current() : lost.getFirst().timeline();
        var wal = facts.counted(new DiscardedWal(timeline, fork, ours.end(), Optional.empty(), Optional.empty(), true));
        var shared = new ArrayList<>(TimelineCompatibility.ranges(theirs.history(), theirs.end()));
        if (isOfAnotherPromotion) {
            shared.removeLast();
        }
        var decided = grounds.history().flatMap(RecordedHistory::givenUp);
        var own = decided.filter(this::knowsLastStart).orElseGet(() -> DiscardableWal.nothing(ours.system()));
        if (wal.commits().equals(Optional.of(0L)) || covers(own, fork, lost, shared)) {
            return known(wal.permitted());
        }
        if (grounds.reinit()) {
            return known(wal);
        }
        if (grounds.history().filter(RecordedHistory::followsUpstream).isPresent()) {
            return wroteItself()
                    ? known(wal)
                    : facts.published()
                            .map(upstream ->
                                    known(covers(own.and(upstream), fork, lost, shared) ? wal.permitted() : wal))
                            .orElseGet(() -> new WalStorage.Discard.Unpublished(wal));
        }
        if (decided.isEmpty()) {
            return new WalStorage.Discard.Unknown("no orchestrator has said yet which WAL was given up");
        }
        if (grounds.history()
                        .orElseThrow()
                        .timeline()
                        .compareTo(theirs.history().current())
                < 0) {
            return new WalStorage.Discard.Unknown("no orchestrator has told of the leader's timeline yet");
        }
        return theirs.receives() ? new WalStorage.Discard.Unknown("the leader has not been promoted") : known(wal);
    }

    private boolean knowsLastStart(DiscardableWal discardable) {
        return grounds.last()
                .flatMap(LastLeader::unconfirmedFrom)
                .map(start -> discardable
                        .from(ours.history().current())
                        .filter(from -> !start.isAtLeast(from))
                        .isPresent())
                .orElse(true);
    }

    /**
     * No upstream's decision can discard what this cluster has acknowledged. Once the cluster has followed an upstream
     * to a later timeline, that upstream has all of it.
     */
    private boolean wroteItself() {
        return !ours.receives()
                || grounds.last()
                        .flatMap(LastLeader::ownTimeline)
                        .filter(own -> own.compareTo(ours.history().current()) >= 0)
                        .isPresent();
    }

    /**
     * Nothing may be discarded of the timeline that the other server is on. A position counts only on a timeline of its
     * history: another fork with the same number has other WAL there. A whole timeline includes its ancestors that the
     * journal does not know.
     */
    private boolean covers(DiscardableWal discardable, Lsn fork, List<TimelineRange> lost, List<TimelineRange> shared) {
        var inherited = Optional.<Lsn>empty();
        for (var stretch : lost.reversed()) {
            var isShared = shared.stream()
                    .anyMatch(other -> other.timeline().equals(stretch.timeline())
                            && other.begin().equals(stretch.begin()));
            var named = discardable.from(stretch.timeline());
            var from = named.isPresent() ? named : inherited;
            inherited = from.filter(Lsn.ZERO::equals);
            var isCovered = inherited.isPresent()
                    || (isShared
                            && from.filter(position -> hasNoRecordBetween(fork.max(stretch.begin()), position))
                                    .isPresent());
            if (!isCovered
                    || (isShared && stretch.timeline().equals(theirs.history().current()))) {
                return false;
            }
        }
        return discardable.system().equals(ours.system());
    }

    /** A position on which a decision relied may lie inside a record. The next timeline then begins before that record. */
    private boolean hasNoRecordBetween(Lsn start, Lsn position) {
        return start.isAtLeast(position)
                || (WalPosition.maySplitRecord(position)
                        && facts.recordEnd(start).filter(position::isAtLeast).isEmpty());
    }

    private static WalStorage.Discard known(DiscardedWal wal) {
        return new WalStorage.Discard.Known(Optional.of(wal), Optional.empty());
    }
}
