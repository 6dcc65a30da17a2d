package io.matriarch.agent.rules;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.wal.RecordedHistory;
import java.time.Duration;
import java.util.Optional;

/**
 * Makes a running server publish which WAL was discarded for its timeline. A member of a standby cluster passes on what
 * its upstream publishes.
 *
 * @param done the last work that succeeded
 * @param notBeforeNanos after a failure
 */
record DiscardPublication(Optional<ServerWork> done, int failures, long notBeforeNanos) {

    static final DiscardPublication NONE = new DiscardPublication(Optional.empty(), 0, 0);

    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);
    private static final int MOST_DOUBLINGS = 9;

    /** For a server that has reached its assignment. */
    static void pursue(StepContext step) {
        step.sideFeature("the record of discarded WAL", () -> publish(step));
    }

    private static void publish(StepContext step) {
        var state = step.server.storage().publishing();
        var timeline = step.server.lastPoll().timeline();
        if (timeline.isEmpty() || !step.work.isIdle() || step.work.background().isPresent()) {
            return;
        }
        step.persisted
                .history()
                .flatMap(history -> work(step, history, timeline.get()))
                .filter(work -> !state.done.equals(Optional.of(work)))
                .filter(_ -> state.failures == 0 || step.isDue(state.notBeforeNanos))
                .ifPresent(step::begin);
    }

    private static Optional<ServerWork> work(StepContext step, RecordedHistory history, Timeline timeline) {
        if (history.followsUpstream()) {
            return Rebuilding.source(step).map(source -> new ServerWork.RelayGivenUp(timeline, source));
        }
        return history.givenUp()
                .filter(_ -> history.timeline().equals(timeline))
                .map(discardable -> new ServerWork.PublishGivenUp(timeline, discardable));
    }

    static void ended(StepContext step, ServerWork work, boolean done) {
        if (work instanceof ServerWork.PublishGivenUp || work instanceof ServerWork.RelayGivenUp) {
            var failures = step.server.storage().publishing().failures;
            var pause = FIRST_PAUSE.multipliedBy(1L << Math.min(failures, MOST_DOUBLINGS));
            var next = done
                    ? new DiscardPublication(Optional.of(work), 0, 0)
                    : new DiscardPublication(Optional.empty(), failures + 1, step.in(pause));
            ServerViewUpdater.storageChanged(step, step.server.storage().withPublishing(next));
        }
    }
}
