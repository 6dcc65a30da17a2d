package io.matriarch.protocol.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.util.List;
import java.util.Optional;

/**
 * The consumer of a logical slot has, or may have, WAL that a promotion has left behind.
 *
 * @param timeline the primary's
 * @param switchPoint where the primary's WAL leaves that which the consumer has read
 * @param requested the position from which the consumer has asked to go on, if that was seen
 */
public record ConsumerFinding(
        String slot,
        Timeline timeline,
        Lsn switchPoint,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Lsn> requested) {

    private static final String TIMELINE = "timeline";
    private static final String SWITCH_POINT = "switch_point";
    private static final String REQUESTED = "requested";

    /** Those of the conditions that have this code. */
    public static List<ConsumerFinding> in(List<Condition> conditions, Condition.Code code) {
        return conditions.stream()
                .filter(condition -> condition.is(code))
                .map(condition -> new ConsumerFinding(
                        condition.subject(),
                        new Timeline(Integer.parseInt(condition.values().getOrDefault(TIMELINE, "1"))),
                        Lsn.parse(condition.values().getOrDefault(SWITCH_POINT, "0/0")),
                        Optional.ofNullable(condition.values().get(REQUESTED)).map(Lsn::parse)))
                .toList();
    }

    public Condition as(Condition.Code code, String message) {
        var condition = Condition.about(code, slot, message)
                .with(TIMELINE, Long.toString(timeline.value()))
                .with(SWITCH_POINT, switchPoint.toString());
        return requested.map(lsn -> condition.with(REQUESTED, lsn.toString())).orElse(condition);
    }

    /** For a consumer that is proven to be ahead. */
    public String ahead() {
        return "the consumer of slot %s is stopped, because it is at %s, and a failover has lost the WAL from %s on; %s"
                .formatted(slot, requested.orElse(switchPoint), switchPoint, remedy());
    }

    /** For one that cannot be judged. */
    public String unverified() {
        return "the consumer of slot %s may have changes that a failover has lost from %s on, and %s; compare its data with the cluster's, or %s"
                .formatted(
                        slot,
                        switchPoint,
                        requested
                                .map(lsn -> lsn.equals(Lsn.ZERO)
                                        ? "it does not tell its position"
                                        : "its position %s proves nothing".formatted(lsn))
                                .orElse("its first request was not seen"),
                        remedy());
    }

    private String remedy() {
        return "resynchronize it: drop the subscription, or run SELECT pg_drop_replication_slot('%s'), then empty its copy of the data and start it anew"
                .formatted(slot);
    }
}
