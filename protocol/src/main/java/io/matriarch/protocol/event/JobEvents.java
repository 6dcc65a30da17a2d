package io.matriarch.protocol.event;

import io.matriarch.protocol.backup.ArchiveHealth;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.job.JobResult;
import io.matriarch.protocol.job.SideJob;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The events of checks, drills and branches. */
public interface JobEvents {

    /**
     * A check, a drill or a branch has begun.
     *
     * @param instances where it runs; a check goes through several, one at a time
     * @param plan a description of what it is going to do
     */
    record JobStarted(OperationId operation, SideJob.Work work, List<InstanceId> instances, String plan, Instant at)
            implements ClusterEvent {
        public JobStarted {
            instances = List.copyOf(instances);
        }
    }

    /** A branch accepts connections. */
    record BranchOpened(
            OperationId operation, InstanceId instance, int port, JobResult result, Instant expiresAt, Instant at)
            implements ClusterEvent {}

    /**
     * A check, a drill or a branch has ended on one instance.
     *
     * @param kind {@code check}, {@code drill} or {@code branch}
     * @param aborted whether it was ended from outside, so that its result says nothing about the data
     */
    record JobEnded(
            OperationId operation, InstanceId instance, String kind, JobResult result, boolean aborted, Instant at)
            implements ClusterEvent {}

    /** The primary has found WAL missing in a repository. */
    record ArchiveGapFound(InstanceId instance, ArchiveHealth.Gap gap, Instant at) implements ClusterEvent {}

    /**
     * An instance has a damaged page, or no longer has one.
     *
     * @param damage how it was found; absent after a clone, a restore or a check that found nothing
     */
    record PageDamageChanged(InstanceId instance, Optional<String> damage, Instant at) implements ClusterEvent {}
}
