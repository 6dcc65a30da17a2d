package io.matriarch.protocol.event;

import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.id.Epoch;
import java.time.Instant;

/** The primary of {@code epoch} is to have these synchronous standbys. Its agent chooses the steps. */
public record StandbySetChosen(Epoch epoch, StandbySet standbys, String reason, Instant at) implements ClusterEvent {}
