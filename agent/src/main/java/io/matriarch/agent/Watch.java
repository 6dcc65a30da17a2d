package io.matriarch.agent;

import io.matriarch.protocol.Withers;
import io.matriarch.protocol.agent.AgentReport;
import java.util.Optional;

/**
 * The timers for polling PostgreSQL, saving the agent state file and reporting.
 *
 * @param observing the id of the poll under way
 * @param observedNanos when the last poll began
 * @param saving the save under way
 * @param sequence of the last report
 * @param told the last report
 * @param unheard since when publishing to etcd fails; empty while it works
 * @param wanted whether a report was requested
 */
@Withers
record Watch(
        Optional<Long> observing,
        long observedNanos,
        Optional<Saving> saving,
        long saveNotBefore,
        long sequence,
        Optional<AgentReport> told,
        long toldNanos,
        long publishedNanos,
        Optional<Long> unheard,
        Wanted wanted)
        implements WatchBuilder.With {

    static Watch fresh(long now) {
        return new Watch(
                Optional.empty(),
                now,
                Optional.empty(),
                now,
                0,
                Optional.empty(),
                now,
                now,
                Optional.empty(),
                Wanted.NO);
    }

    Watch looking(long id, long now) {
        var next = wanted == Wanted.AFTER_THE_NEXT_LOOK ? Wanted.AFTER_THIS_LOOK : wanted;
        return with().observing(Optional.of(id))
                .observedNanos(now)
                .wanted(next)
                .build();
    }

    Watch looked() {
        return withObserving(Optional.empty());
    }

    Watch saving(long id, Pledge pledge, long now) {
        return withSaving(Optional.of(new Saving(id, pledge, now)));
    }

    Watch saved(long notBefore) {
        return with().saving(Optional.empty()).saveNotBefore(notBefore).build();
    }

    Watch telling(AgentReport report, long now) {
        return with().sequence(report.sequence())
                .told(Optional.of(report))
                .toldNanos(now)
                .wanted(Wanted.NO)
                .build();
    }

    Watch want() {
        return withWanted(Wanted.AFTER_THE_NEXT_LOOK);
    }

    /** A write of the agent state file that is under way. */
    record Saving(long id, Pledge pledge, long sinceNanos) {}

    /** Whether a report was requested. It has to show a poll that began after the request. */
    enum Wanted {
        NO,
        /** Such a poll has begun. */
        AFTER_THIS_LOOK,
        AFTER_THE_NEXT_LOOK
    }
}
