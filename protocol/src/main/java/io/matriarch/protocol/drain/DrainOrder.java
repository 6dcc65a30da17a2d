package io.matriarch.protocol.drain;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.time.Duration;
import java.util.Optional;

/**
 * Prepares the clients of a server for its planned stop. The agent does not store it, and releases the clients when it is no longer repeated.
 *
 * @param prewarm if present, the order is only to warm the cache of that successor
 * @param mayTerminate whether clients stay held when transactions have outlasted the drain
 * @param unblockReplay if present, the order is for a standby, and only to remove what blocks its WAL replay
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record DrainOrder(
        OperationId operation, Optional<InstanceId> prewarm, boolean mayTerminate, Optional<Boolean> unblockReplay) {

    public static final Duration REPEAT = Duration.ofMillis(500);
    public static final Duration VALID_FOR = Duration.ofSeconds(5);

    /** The last try begins after this time at the latest. */
    public static final Duration LONGEST_WAIT = Duration.ofSeconds(30);

    public DrainOrder(OperationId operation, Optional<InstanceId> prewarm, boolean mayTerminate) {
        this(operation, prewarm, mayTerminate, Optional.empty());
    }

    public static DrainOrder unblockingReplay(OperationId operation) {
        return new DrainOrder(operation, Optional.empty(), false, Optional.of(true));
    }
}
