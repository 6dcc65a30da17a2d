package io.matriarch.protocol.event;

import io.matriarch.protocol.id.OperationId;
import java.time.Instant;
import java.util.List;

/**
 * An operator has forbidden an operation to end transactions, or its drain is over and it stops the server.
 *
 * @param operation also a rollout or a scheduled operation
 * @param transactions descriptions of those that are ended
 */
public record TerminationDecided(OperationId operation, boolean allowed, List<String> transactions, Instant at)
        implements ClusterEvent {

    public TerminationDecided {
        transactions = List.copyOf(transactions);
    }
}
