package io.matriarch.protocol.job;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.backup.RecoveryProgress;
import io.matriarch.protocol.id.OperationId;
import java.util.Optional;

/**
 * A job as its agent sees it.
 *
 * @param phase its name in messages, such as {@code restoring}
 * @param percent of that phase, where it is counted
 * @param result of a check or drill that has ended and cleaned up; of a branch that accepts connections, or has failed
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record JobStatus(
        OperationId id,
        String phase,
        Optional<Integer> percent,
        Optional<JobResult> result,
        Optional<RecoveryProgress> recovered) {

    /** While no backup is being recovered. */
    public JobStatus(OperationId id, String phase, Optional<Integer> percent, Optional<JobResult> result) {
        this(id, phase, percent, result, Optional.empty());
    }
}
