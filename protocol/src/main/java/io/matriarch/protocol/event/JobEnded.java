package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.internal.job.JobResult;
import java.time.Instant;

/**
 * A check, a drill or a branch has ended on one instance.
 *
 * @param kind {@code check}, {@code drill} or {@code branch}
 * @param aborted whether it was ended from outside, so that its result says nothing about the data
 */
public record JobEnded(
        OperationId operation, InstanceId instance, String kind, JobResult result, boolean aborted, Instant at)
        implements ClusterEvent {}
