package io.matriarch.protocol.state;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeOrdered;
import io.matriarch.protocol.event.CatalogEvents.CatalogChanged;
import io.matriarch.protocol.event.CatalogEvents.CatalogRepaired;
import io.matriarch.protocol.value.OnClockCorrection;
import java.time.Instant;
import java.util.Optional;

/**
 * What the journal says of a cluster's catalog.
 *
 * @param order the generation that is open
 * @param lastRepair identifies the last {@code CatalogReport.Repair} that is recorded
 */
@OnClockCorrection(OnClockCorrection.Rule.STAYS)
public record CatalogState(
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<CatalogOrder> order,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Instant> lastRepair) {

    public static final CatalogState NONE = new CatalogState(Optional.empty(), Optional.empty());

    /** That of a cluster; a journal of an earlier release has no open generation. */
    public static CatalogState of(ClusterState state) {
        return state.catalog().orElse(NONE);
    }

    /** A new generation replaces the one that is open. */
    public CatalogState after(CatalogChangeOrdered event) {
        return new CatalogState(Optional.of(event.order()), lastRepair);
    }

    /** Only what has failed stays open. */
    public CatalogState after(CatalogChanged event) {
        return new CatalogState(Optional.of(event.rest()).filter(CatalogOrder::hasWork), lastRepair);
    }

    /** The repair is not recorded again. */
    public CatalogState after(CatalogRepaired event) {
        return new CatalogState(order, Optional.of(event.repair().at()));
    }

    /** Without an open generation. */
    public CatalogState closed() {
        return new CatalogState(Optional.empty(), lastRepair);
    }

    /** Whether a generation is open that no primary has tried. */
    public boolean awaitsPrimary() {
        return order.filter(open -> open.retries().isEmpty()).isPresent();
    }
}
