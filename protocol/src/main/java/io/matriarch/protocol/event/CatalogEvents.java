package io.matriarch.protocol.event;

import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.catalog.CatalogReport;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.CatalogObject;
import java.time.Instant;
import java.util.List;

/** The events of changes to roles and databases. */
public interface CatalogEvents {

    /** An {@code apply} or a restore permits the primary to change users' roles, databases and privileges. */
    record CatalogChangeOrdered(CatalogOrder order, Instant at) implements ClusterEvent {}

    /**
     * The primary has carried out a {@link CatalogChangeOrdered}, or a part of it.
     *
     * @param changes the statements that it has run, without their values
     * @param dropped the ordered drops whose objects no longer exist
     * @param rest what has failed, and is tried again
     */
    record CatalogChanged(
            InstanceId instance, List<String> changes, List<CatalogObject> dropped, CatalogOrder rest, Instant at)
            implements ClusterEvent {

        public CatalogChanged {
            changes = List.copyOf(changes);
            dropped = List.copyOf(dropped);
        }
    }

    /**
     * What was left of a {@link CatalogChangeOrdered} is no longer permitted.
     *
     * @param drops those that no primary has confirmed
     */
    record CatalogChangeAbandoned(String reason, List<CatalogObject> drops, Instant at) implements ClusterEvent {

        public CatalogChangeAbandoned {
            drops = List.copyOf(drops);
        }
    }

    /** The primary's agent has given Matriarch's own roles back what was taken from them, or has made a subscription synchronous. */
    record CatalogRepaired(InstanceId instance, CatalogReport.Repair repair, Instant at) implements ClusterEvent {}
}
