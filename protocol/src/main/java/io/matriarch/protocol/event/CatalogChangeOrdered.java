package io.matriarch.protocol.event;

import io.matriarch.protocol.internal.catalog.CatalogOrder;
import java.time.Instant;

/** An {@code apply} or a restore permits the primary to change users' roles, databases and privileges. */
public record CatalogChangeOrdered(CatalogOrder order, Instant at) implements ClusterEvent {}
