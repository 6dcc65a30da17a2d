package io.matriarch.protocol.event;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/** The first primary is being created, by initdb or from its existing data directory. */
public record BootstrapStarted(OperationId operation, Epoch epoch, InstanceId leader, Instant at)
        implements ClusterEvent {}
