package io.matriarch.protocol.event;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.UpstreamSpec;
import java.time.Instant;

/**
 * A standby cluster is being promoted: its leader becomes a primary in this epoch. It ends as a failover does.
 *
 * @param leader the standby leader, which becomes the primary
 * @param from the upstream that it has followed
 */
public record PromotionStarted(
        OperationId operation, Epoch epoch, InstanceId leader, UpstreamSpec from, String reason, Instant at)
        implements ClusterEvent {}
