package io.matriarch.protocol.event;

import io.matriarch.protocol.spec.InstanceSpec;
import java.time.Instant;

/** An instance was given another role or other tags. */
public record InstanceRedeclared(InstanceSpec instance, Instant at) implements ClusterEvent {}
