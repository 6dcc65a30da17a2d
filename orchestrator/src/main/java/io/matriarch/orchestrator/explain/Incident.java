package io.matriarch.orchestrator.explain;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A period in which the primary failed, was suspected, or was changed or restarted on purpose.
 *
 * @param id sequence number of its first event
 * @param outcome {@code interrupted} means by a removal or an adoption
 * @param endedAt absent while it is in progress
 * @param newPrimary absent unless another instance became primary
 * @param decidedBy {@code orchestrator}, or the instances whose agents decided
 * @param requested by whom and why, where a command began or decided it
 * @param rtoSeconds {@code pg_rto} when it began
 * @param rpoBytes {@code pg_rpo} when it began
 */
@Schema("Incident")
@JsonNaming(SnakeCaseStrategy.class)
public record Incident(
        long id,
        long lastSequence,
        @OneOf(constantsOf = IncidentEvents.Kind.class) String kind,

        @OneOf({
            "in-progress",
            "failed-over",
            "switched-over",
            "restarted",
            "recovered",
            "restored",
            "promoted",
            "aborted",
            "interrupted",
            "upgraded",
            "rolled-back",
            "fenced"
        })
        String outcome,

        String summary,
        Instant startedAt,
        Optional<Instant> endedAt,
        @Is(InstanceId.class) String oldPrimary,
        @Is(InstanceId.class) Optional<String> newPrimary,
        List<String> decidedBy,
        Optional<String> requested,
        long rtoSeconds,
        long rpoBytes,
        Outage outage,
        Loss loss) {

    /**
     * For how long writes were not possible, at most.
     *
     * @param startedAt absent if writes were not interrupted
     * @param confirmed false if only the contact with the primary's agent was lost, so that clients may have noticed nothing
     */
    @Schema("Outage")
    @JsonNaming(SnakeCaseStrategy.class)
    public record Outage(Optional<Instant> startedAt, double seconds, boolean confirmed, boolean withinRto) {}

    /**
     * WAL of the old primary that the new one lacks.
     *
     * @param knownBytes known to be missing at the decision
     * @param atMostBytes absent where nothing bounds it
     * @param committedBytes from the point of divergence to the last commit in quarantined WAL
     * @param transactions committed transactions in quarantined WAL
     * @param withinRpo absent where the record cannot tell
     */
    @Schema("Loss")
    @JsonNaming(SnakeCaseStrategy.class)
    public record Loss(
            Optional<Long> knownBytes,
            Optional<Long> atMostBytes,
            Optional<Long> committedBytes,
            Optional<Long> transactions,
            Optional<Boolean> withinRpo,
            String text) {}
}
