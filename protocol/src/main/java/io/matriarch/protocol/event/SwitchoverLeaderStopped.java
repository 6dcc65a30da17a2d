package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/** The old primary has shut down and released its lease. */
public record SwitchoverLeaderStopped(OperationId operation, InstanceId from, Lsn endOfWal, Instant at)
        implements ClusterEvent {}
