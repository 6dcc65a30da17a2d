package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/**
 * The old primary has written a checkpoint while it still served, so that its shutdown is short. Its demotion begins.
 */
public record SwitchoverPrepared(OperationId operation, InstanceId from, Instant at) implements ClusterEvent {}
