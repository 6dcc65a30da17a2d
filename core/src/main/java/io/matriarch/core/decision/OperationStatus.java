package io.matriarch.core.decision;

import io.matriarch.protocol.id.OperationId;
import java.util.List;

/**
 * An {@link Operation} as it is shown.
 *
 * @param exits the commands that end it, each of which would be accepted now
 */
public record OperationStatus(
        OperationId id,
        String kind,
        String title,
        Operation.Progress progress,
        boolean overdue,
        List<Operation.Exit> exits) {

    public OperationStatus {
        exits = List.copyOf(exits);
    }
}
