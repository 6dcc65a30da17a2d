package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.backup.ArchiveHealth;
import java.time.Instant;

/** The primary has found WAL missing in a repository. */
public record ArchiveGapFound(InstanceId instance, ArchiveHealth.Gap gap, Instant at) implements ClusterEvent {}
