package io.matriarch.core.catalog;

import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.catalog.CatalogOrder.Cause;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeAbandoned;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeOrdered;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.spec.CatalogFindings;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.state.CatalogState;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Opens generations of the catalog. Only an {@code apply} and a restore do.
 *
 * <p>A drop is ordered together with the settings that first declare its object absent, so a declaration that is in the journal is used up.
 * That includes those of earlier releases, and those that a cluster is registered with or gets while it is a standby cluster.
 */
public final class CatalogDecisions {

    private CatalogDecisions() {}

    /** Why {@code next} cannot be applied now: the declaration of a drop would be used up without its object being known. */
    public static Optional<String> objection(ClusterState state, ClusterSettings next, ClusterSpec spec) {
        var wanted = wantedDrops(state, next);
        return wanted.isEmpty() || findings(spec).drops().isPresent()
                ? Optional.empty()
                : Optional.of("its primary could not look up %s, which is to be dropped; apply again when it answers"
                        .formatted(wanted.stream().map(CatalogObject::describe).collect(Collectors.joining(", "))));
    }

    /** The objects that {@code next} would drop if they exist, which the plan has to look up on the primary. */
    public static List<CatalogObject> wantedDrops(ClusterState state, ClusterSettings next) {
        return hasCatalog(state) && !state.isStandby() ? CatalogObject.newlyAbsent(state.settings(), next) : List.of();
    }

    /** What an {@code apply} of {@code next} drops: what its plan has found, and the earlier drops that are still declared and not done. */
    public static List<CatalogObject> drops(ClusterState state, ClusterSettings next, CatalogFindings findings) {
        var declared = CatalogObject.absentIn(next);
        var wanted = wantedDrops(state, next);
        return Stream.concat(
                        open(state).stream()
                                .flatMap(order -> order.drops().stream())
                                .filter(object -> declared.contains(object.withoutOid())),
                        findings.drops().orElse(List.of()).stream()
                                .filter(object -> wanted.contains(object.withoutOid())))
                .toList();
    }

    /** The generation that an {@code apply} of {@code next} opens; none if the primary is known to have nothing to do. */
    public static Optional<ClusterEvent> onApply(
            ClusterState state, ClusterSettings next, ClusterSpec spec, Instant now) {
        if (next.databaseSettings().upstream().isPresent()) {
            return Optional.empty();
        }
        var findings = findings(spec);
        var drops = drops(state, next, findings);
        var isInPlace = hasCatalog(state)
                && !state.isStandby()
                && findings.asDeclared()
                && declaration(next).equals(declaration(state.settings()));
        var isEmpty = next.roles().isEmpty()
                && next.databases().isEmpty()
                && next.databaseSettings().privileges().isEmpty();
        if (drops.isEmpty() && open(state).isEmpty() && (isInPlace || isEmpty)) {
            return Optional.empty();
        }
        var cause = hasCatalog(state) ? Cause.APPLY : Cause.CREATION;
        return Optional.of(new CatalogChangeOrdered(CatalogOrder.opened(generation(state, now), cause, drops), now));
    }

    /** The promotion of restored data, and the end of any open generation: its drops must not reach what the restore brings back. */
    public static List<ClusterEvent> onRestore(ClusterState state, FailoverStarted promotion) {
        var now = promotion.at();
        var events = new ArrayList<ClusterEvent>(List.of(promotion));
        open(state)
                .ifPresent(order ->
                        events.add(new CatalogChangeAbandoned("the cluster is being restored", order.drops(), now)));
        if (!CatalogPlans.ofRestore(state.settings()).isEmpty()) {
            var order = new CatalogOrder(
                    generation(state, now), Cause.RESTORE, Optional.of(promotion.epoch()), List.of(), Optional.empty());
            events.add(new CatalogChangeOrdered(order, now));
        }
        return events;
    }

    private static boolean hasCatalog(ClusterState state) {
        return state.lifecycle() == Lifecycle.MANAGED && state.leader().isPresent();
    }

    private static Optional<CatalogOrder> open(ClusterState state) {
        return CatalogState.of(state).order().filter(_ -> state.lifecycle() == Lifecycle.MANAGED);
    }

    private static CatalogFindings findings(ClusterSpec spec) {
        return spec.findings().orElse(CatalogFindings.UNKNOWN);
    }

    /** The pooler's settings decide which databases get its function, and who may connect to them. */
    private static List<Object> declaration(ClusterSettings settings) {
        return List.of(
                settings.allRoles(),
                settings.databases(),
                settings.databaseSettings().privileges(),
                settings.sidecars().pooler());
    }

    private static Instant generation(ClusterState state, Instant now) {
        var at = now.truncatedTo(ChronoUnit.MILLIS);
        return open(state)
                .map(order -> order.openedAt().plusMillis(1))
                .filter(at::isBefore)
                .orElse(at);
    }
}
