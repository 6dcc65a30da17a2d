package io.matriarch.protocol.event;

import io.matriarch.protocol.internal.catalog.CatalogObject;
import java.time.Instant;
import java.util.List;

/**
 * What was left of a {@link CatalogChangeOrdered} is no longer permitted.
 *
 * @param drops those that no primary has confirmed
 */
public record CatalogChangeAbandoned(String reason, List<CatalogObject> drops, Instant at) implements ClusterEvent {

    public CatalogChangeAbandoned {
        drops = List.copyOf(drops);
    }
}
