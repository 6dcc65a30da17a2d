package io.matriarch.explain;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One incident in full.
 *
 * @param incident absent if the cluster has had none; all lists but {@code notes} are empty then
 * @param whyNoFailover set for a failure after which no other instance has become primary
 * @param notes what the record does not tell, and what to do next
 */
@JsonNaming(SnakeCaseStrategy.class)
public record Explanation(
        String cluster,
        Optional<Incident> incident,
        Optional<Trigger> trigger,
        Optional<String> whyNoFailover,
        List<Phase> phases,
        List<DecisionReport> decisions,
        List<Quarantined> quarantine,
        List<Line> events,
        List<String> notes,
        Optional<WhatIf> whatIf) {

    /** The first event, and what was observed then. */
    public record Trigger(long sequence, Instant at, String text, List<DecisionReport.Fact> evidence) {}

    /**
     * One bar of a waterfall. Phases follow each other without a gap.
     *
     * @param offsetSeconds since the incident began
     * @param outage whether it counts towards the outage
     */
    @JsonNaming(SnakeCaseStrategy.class)
    public record Phase(String name, String description, double offsetSeconds, double seconds, boolean outage) {}

    /**
     * WAL that an instance discarded in order to rejoin.
     *
     * @param transactions how many were committed in it; absent if the agent could not tell
     * @param listed the first of them
     * @param command prints its records on {@code instance}'s host
     */
    @JsonNaming(SnakeCaseStrategy.class)
    public record Quarantined(
            String instance,
            String directory,
            int timeline,
            Optional<String> fromLsn,
            Optional<String> toLsn,
            Optional<Long> transactions,
            List<Transaction> listed,
            Optional<Instant> lastCommitAt,
            Optional<String> command) {}

    /** A commit record; {@code xid} is 0 for COMMIT PREPARED. */
    @JsonNaming(SnakeCaseStrategy.class)
    public record Transaction(long xid, String lsn, Instant committedAt) {}

    /** An event as a sentence. */
    public record Line(long sequence, Instant at, String type, String text) {}
}
