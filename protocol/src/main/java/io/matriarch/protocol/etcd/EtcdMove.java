package io.matriarch.protocol.etcd;

import io.matriarch.protocol.id.OperationId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A move of the cluster's keys to another etcd.
 *
 * @param to the endpoints of the new etcd
 * @param since when the phase began
 * @param obstacle the first failure in this phase
 */
public record EtcdMove(OperationId operation, List<String> to, Phase phase, Instant since, Optional<String> obstacle) {

    /** After this a phase is overdue, and {@code apply} stops waiting. */
    public static final Duration TIMEOUT = Duration.ofSeconds(20);

    public EtcdMove {
        to = List.copyOf(to);
    }

    /** What the move waits for. */
    public enum Phase {
        /** The orchestrator permits the move in the old etcd, and reserves the new one. */
        INVITING,
        /** The primary's agent seals the old etcd and copies the keys. */
        MOVING,
        /** The orchestrator withdraws the permit. That fails once the old etcd is sealed. */
        CANCELLING
    }

    /** What one attempt at a phase has found. */
    public sealed interface Outcome {
        /** The agents may be given the new endpoints. */
        record Invited() implements Outcome {}

        /** The orchestrator uses the new etcd. */
        record Arrived() implements Outcome {}

        /** The old etcd can no longer be sealed. */
        record Cancelled() implements Outcome {}

        /** The attempt is to be repeated. */
        record Waiting(Optional<String> obstacle) implements Outcome {}
    }

    public EtcdMove entering(Phase next, Instant now) {
        return new EtcdMove(operation, to, next, now, Optional.empty());
    }

    public EtcdMove hinderedBy(String why) {
        return new EtcdMove(operation, to, phase, since, Optional.of(why));
    }

    public String title() {
        return "the move to the etcd at " + String.join(", ", to);
    }

    public String waitsFor() {
        return switch (phase) {
                    case INVITING -> "both etcd clusters to accept the move";
                    case MOVING -> "the primary's agent to copy the keys";
                    case CANCELLING -> "the old etcd to accept the cancellation";
                }
                + obstacle.map(" (%s)"::formatted).orElse("");
    }
}
