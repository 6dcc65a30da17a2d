package io.matriarch.agent;

import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.RecordedHistory;
import java.time.Duration;
import java.util.Optional;

/**
 * Makes a running server publish which WAL was discarded for its timeline. A member of a standby cluster passes on what
 * its upstream publishes.
 *
 * @param done the last work that succeeded
 * @param notBeforeNanos after a failure
 */
record Publishing(Optional<ServerWork> done, int failures, long notBeforeNanos) {

    static final Publishing NONE = new Publishing(Optional.empty(), 0, 0);

    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);
    private static final int MOST_DOUBLINGS = 9;

    /** For a server that has reached its assignment. */
    static void pursue(Turn turn) {
        turn.sideFeature("the record of discarded WAL", () -> publish(turn));
    }

    private static void publish(Turn turn) {
        var state = turn.server.storage().publishing();
        var timeline = turn.server.seen().timeline();
        if (timeline.isEmpty() || !turn.duty.isIdle() || turn.duty.side().isPresent()) {
            return;
        }
        turn.pledge
                .history()
                .flatMap(history -> work(turn, history, timeline.get()))
                .filter(work -> !state.done.equals(Optional.of(work)))
                .filter(_ -> state.failures == 0 || turn.isDue(state.notBeforeNanos))
                .ifPresent(turn::serve);
    }

    private static Optional<ServerWork> work(Turn turn, RecordedHistory history, Timeline timeline) {
        if (history.followsUpstream()) {
            return Rebuilding.source(turn).map(source -> new ServerWork.RelayGivenUp(timeline, source));
        }
        return history.givenUp()
                .filter(_ -> history.timeline().equals(timeline))
                .map(givenUp -> new ServerWork.PublishGivenUp(timeline, givenUp));
    }

    static void ended(Turn turn, ServerWork work, boolean done) {
        if (work instanceof ServerWork.PublishGivenUp || work instanceof ServerWork.RelayGivenUp) {
            var failures = turn.server.storage().publishing().failures;
            var pause = FIRST_PAUSE.multipliedBy(1L << Math.min(failures, MOST_DOUBLINGS));
            var next = done
                    ? new Publishing(Optional.of(work), 0, 0)
                    : new Publishing(Optional.empty(), failures + 1, turn.in(pause));
            ServerNews.storageChanged(turn, turn.server.storage().withPublishing(next));
        }
    }
}
