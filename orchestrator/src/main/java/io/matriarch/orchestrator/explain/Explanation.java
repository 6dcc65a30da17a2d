package io.matriarch.orchestrator.explain;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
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
@Schema("Explanation")
@JsonNaming(SnakeCaseStrategy.class)
public record Explanation(
        @Is(ClusterName.class) String cluster,
        Optional<Incident> incident,
        Optional<Trigger> trigger,
        Optional<String> whyNoFailover,
        List<Phase> phases,
        List<DecisionReport> decisions,
        List<Quarantined> quarantine,
        List<Line> events,
        List<String> notes,
        Optional<WhatIf> whatIf) {

    /** The first event of an incident. */
    @Schema("Trigger")
    public record Trigger(long sequence, Instant at, String text, List<DecisionReport.Fact> evidence) {}

    /**
     * One bar of a waterfall. Phases follow each other without a gap.
     *
     * @param offsetSeconds since the incident began
     * @param outage whether it counts towards the outage
     */
    @Schema("Phase")
    @JsonNaming(SnakeCaseStrategy.class)
    public record Phase(
            @OneOf({
                "detect",
                "wait",
                "fence",
                "confirm",
                "refused",
                "restart",
                "detach",
                "promote",
                "first-write",
                "checkpoint",
                "drain",
                "stop"
            })
            String name,

            String description,
            double offsetSeconds,
            double seconds,
            boolean outage) {}

    /**
     * WAL that an instance discarded in order to rejoin.
     *
     * @param transactions number of committed transactions; absent if the agent could not tell
     * @param listed the first ten
     * @param command a pg_waldump command that prints its records on that host
     */
    @Schema("QuarantinedWal")
    @JsonNaming(SnakeCaseStrategy.class)
    public record Quarantined(
            @Is(InstanceId.class) String instance,
            String directory,
            int timeline,
            Optional<String> fromLsn,
            Optional<String> toLsn,
            Optional<Long> transactions,
            List<Transaction> listed,
            Optional<Instant> lastCommitAt,
            Optional<String> command) {}

    /** A commit record; {@code xid} is 0 for COMMIT PREPARED. */
    @Schema("Transaction")
    @JsonNaming(SnakeCaseStrategy.class)
    public record Transaction(long xid, String lsn, Instant committedAt) {}

    /** An event as a sentence. */
    @Schema("EventLine")
    public record Line(long sequence, Instant at, String type, String text) {}
}
