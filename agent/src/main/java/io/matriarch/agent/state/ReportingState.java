package io.matriarch.agent.state;

import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.value.Withers;
import java.util.Optional;

/**
 * The timers for polling PostgreSQL, saving the agent state file and reporting.
 *
 * @param pollId the id of the poll under way
 * @param polledNanos when the last poll began
 * @param saving the save under way
 * @param sequence of the last report
 * @param lastReport the last report
 * @param publishFailsSince since when publishing to etcd fails; empty while it works
 * @param wanted whether a report was requested
 */
@Withers
public record ReportingState(
        Optional<Long> pollId,
        long polledNanos,
        Optional<Saving> saving,
        long saveNotBefore,
        long sequence,
        Optional<AgentReport> lastReport,
        long reportedNanos,
        long publishedNanos,
        Optional<Long> publishFailsSince,
        Wanted wanted)
        implements ReportingStateBuilder.With {

    public static ReportingState fresh(long now) {
        return new ReportingState(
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

    public ReportingState polling(long id, long now) {
        var next = wanted == Wanted.AFTER_THE_NEXT_POLL ? Wanted.AFTER_THIS_POLL : wanted;
        return with().pollId(Optional.of(id)).polledNanos(now).wanted(next).build();
    }

    public ReportingState polled() {
        return withPollId(Optional.empty());
    }

    public ReportingState saving(long id, PersistedState persisted, long now) {
        return withSaving(Optional.of(new Saving(id, persisted, now)));
    }

    public ReportingState saved(long notBefore) {
        return with().saving(Optional.empty()).saveNotBefore(notBefore).build();
    }

    public ReportingState reported(AgentReport report, long now) {
        return with().sequence(report.sequence())
                .lastReport(Optional.of(report))
                .reportedNanos(now)
                .wanted(Wanted.NO)
                .build();
    }

    public ReportingState requested() {
        return withWanted(Wanted.AFTER_THE_NEXT_POLL);
    }

    /** A write of the agent state file that is under way. */
    public record Saving(long id, PersistedState persisted, long sinceNanos) {}

    /** Whether a report was requested. It has to show a poll that began after the request. */
    public enum Wanted {
        NO,
        /** Such a poll has begun. */
        AFTER_THIS_POLL,
        AFTER_THE_NEXT_POLL
    }
}
