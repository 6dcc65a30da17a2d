package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.internal.job.JobResult;
import java.time.Instant;

/** A branch accepts connections. */
public record BranchOpened(
        OperationId operation, InstanceId instance, int port, JobResult result, Instant expiresAt, Instant at)
        implements ClusterEvent {}
