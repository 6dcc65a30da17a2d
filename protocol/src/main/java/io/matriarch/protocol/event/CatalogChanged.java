package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.catalog.CatalogObject;
import io.matriarch.protocol.internal.catalog.CatalogOrder;
import java.time.Instant;
import java.util.List;

/**
 * The primary has carried out a {@link CatalogChangeOrdered}, or a part of it.
 *
 * @param changes the statements that it has run, without their values
 * @param dropped the ordered drops whose objects no longer exist
 * @param rest what has failed, and is tried again
 */
public record CatalogChanged(
        InstanceId instance, List<String> changes, List<CatalogObject> dropped, CatalogOrder rest, Instant at)
        implements ClusterEvent {

    public CatalogChanged {
        changes = List.copyOf(changes);
        dropped = List.copyOf(dropped);
    }
}
