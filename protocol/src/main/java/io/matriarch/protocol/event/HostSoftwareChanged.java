package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.host.Software;
import java.time.Instant;

/** An instance has found other collations or missing files than the journal had for it. */
public record HostSoftwareChanged(InstanceId instance, Software software, Instant at) implements ClusterEvent {}
