package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;

/** An agent is told to write its server's configuration again and to reload it. */
public record InstanceReloadOrdered(InstanceId instance, Instant at) implements ClusterEvent {}
