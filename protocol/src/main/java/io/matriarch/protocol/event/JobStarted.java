package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.internal.job.SideJob;
import java.time.Instant;
import java.util.List;

/**
 * A check, a drill or a branch has begun.
 *
 * @param instances where it runs; a check goes through several, one at a time
 * @param plan a description of what it is going to do
 */
public record JobStarted(OperationId operation, SideJob.Work work, List<InstanceId> instances, String plan, Instant at)
        implements ClusterEvent {
    public JobStarted {
        instances = List.copyOf(instances);
    }
}
