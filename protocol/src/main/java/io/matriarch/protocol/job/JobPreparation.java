package io.matriarch.protocol.job;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.wal.WalPosition;
import java.util.Optional;

/**
 * What the primary has done for a job: it has archived a restore point, or installed amcheck.
 *
 * @param restorePoint where the one that {@link #nameOf} names ends
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record JobPreparation(OperationId id, Optional<WalPosition> restorePoint, Optional<String> failure) {

    /** The name of the restore point of a job. */
    public static String nameOf(OperationId job) {
        return "matriarch-" + job;
    }
}
