package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.host.HostWork;
import java.time.Instant;

/** The drain, maintenance or replacement of an instance's host has begun, advanced or ended. */
public record HostWorkChanged(InstanceId instance, HostWork work, Instant at) implements ClusterEvent {}
