package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.catalog.CatalogReport;
import java.time.Instant;

/** The primary's agent has given Matriarch's own roles back what was taken from them, or has made a subscription synchronous. */
public record CatalogRepaired(InstanceId instance, CatalogReport.Repair repair, Instant at) implements ClusterEvent {}
