package io.matriarch.protocol.event;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/** The switchover is aborted. If the old primary had stopped, it is started again in a higher epoch. */
public record SwitchoverAbandoned(OperationId operation, Epoch epoch, String reason, Instant at)
        implements ClusterEvent {}
