package io.matriarch.explain;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A period in which the primary failed, was suspected to have, or was changed or restarted on purpose.
 *
 * @param id the sequence number of its first event
 * @param kind {@code failure}, {@code manual-failover}, {@code switchover}, {@code restart}, {@code restore}, {@code promotion},
 *     {@code upgrade}, {@code rollback}, {@code commit-wait}, {@code writes-refused}, {@code site-switch},
 *     {@code site-promotion} or {@code site-fence}
 * @param outcome {@code in-progress}, {@code failed-over}, {@code switched-over}, {@code restarted}, {@code recovered}, {@code restored},
 *     {@code promoted}, {@code upgraded}, {@code rolled-back}, {@code fenced}, {@code aborted}, or {@code interrupted} by a removal or an adoption
 * @param newPrimary absent unless another instance became primary
 * @param decidedBy {@code orchestrator}, or the instances whose agents decided
 * @param requested by whom and why, where a command began or decided it
 * @param rtoSeconds {@code pg_rto} when it began
 * @param rpoBytes {@code pg_rpo} when it began
 */
@JsonNaming(SnakeCaseStrategy.class)
public record Incident(
        long id,
        long lastSequence,
        String kind,
        String outcome,
        String summary,
        Instant startedAt,
        Optional<Instant> endedAt,
        String oldPrimary,
        Optional<String> newPrimary,
        List<String> decidedBy,
        Optional<String> requested,
        long rtoSeconds,
        long rpoBytes,
        Outage outage,
        Loss loss) {

    /**
     * For how long writes were not possible, at most.
     *
     * @param startedAt absent if writes were never interrupted
     * @param confirmed false if only the contact with the primary's agent was lost, so that clients may have noticed nothing
     */
    @JsonNaming(SnakeCaseStrategy.class)
    public record Outage(Optional<Instant> startedAt, double seconds, boolean confirmed, boolean withinRto) {}

    /**
     * WAL of the old primary that the new one lacks.
     *
     * @param knownBytes what was known to be missing at the decision
     * @param atMostBytes absent where nothing bounds it
     * @param committedBytes from the point of divergence to the last commit in quarantined WAL
     * @param transactions committed transactions in quarantined WAL
     * @param withinRpo absent where the record cannot tell
     */
    @JsonNaming(SnakeCaseStrategy.class)
    public record Loss(
            Optional<Long> knownBytes,
            Optional<Long> atMostBytes,
            Optional<Long> committedBytes,
            Optional<Long> transactions,
            Optional<Boolean> withinRpo,
            String text) {}
}
