package io.matriarch.core.observation;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A {@link ServerAge} as the orchestrator has received it.
 *
 * @param clockAhead of the orchestrator's clock
 */
public record HostAge(Duration clockAhead, long oldestId) {

    /** A report can be a health check old, and has been on its way. */
    private static final Duration TOLERANCE = Duration.ofSeconds(5);

    public static Optional<HostAge> of(NodeView node) {
        return node.currentReport()
                .flatMap(report -> report.postgres().supplies().age())
                .flatMap(age -> node.reportedAt()
                        .map(at -> new HostAge(
                                Duration.between(at, Instant.ofEpochMilli(age.clockMillis())), age.oldestId())));
    }

    /** Whether both clocks agree once the orchestrator's has been set forward by that much. */
    public boolean agreesAfter(Duration correction) {
        return clockAhead.minus(correction).abs().compareTo(TOLERANCE) <= 0;
    }

    /** A time of the orchestrator's clock, as that host's clock would give it. */
    public static Instant onHost(NodeView node, Instant time) {
        return of(node).filter(host -> !host.agreesAfter(Duration.ZERO))
                .map(host -> time.plus(host.clockAhead()))
                .orElse(time);
    }
}
