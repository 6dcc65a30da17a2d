package io.matriarch.inventory.internal.discard;

import io.matriarch.inventory.ApplyPlan;
import io.matriarch.inventory.Inventory;
import io.matriarch.inventory.PlanStep;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.internal.discard.Destruction;
import io.matriarch.protocol.internal.discard.Destruction.Kind;
import io.matriarch.protocol.internal.site.SitePair;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DatabaseDetails.Absent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What the steps of a plan destroy. */
public final class ApplyDestructions {

    private ApplyDestructions() {}

    /** For each cluster that has something to lose, in the order of the steps. */
    public static SortedMap<ClusterName, List<Destruction>> of(
            ApplyPlan plan, Inventory inventory, Map<ClusterName, ClusterState> current) {
        var all = new TreeMap<ClusterName, List<Destruction>>();
        for (var step : plan.steps()) {
            var name = step.cluster();
            var state = current.getOrDefault(name, ClusterState.unknown(name));
            var declared = inventory.cluster(name).orElseThrow().spec().settings();
            of(step, state.settings(), SitePair.inForce(state, declared))
                    .forEach(one ->
                            all.computeIfAbsent(name, _ -> new ArrayList<>()).add(one));
        }
        return all;
    }

    private static List<Destruction> of(PlanStep step, ClusterSettings present, ClusterSettings declared) {
        return switch (step) {
            case PlanStep.Drop(var _, var drop) ->
                List.of(
                        switch (drop.kind()) {
                            case DATABASE ->
                                new Destruction(Kind.DATABASE, "database %s with all its data".formatted(drop.name()));
                            case ROLE -> new Destruction(Kind.ROLE, "role " + drop.name());
                        });
            case PlanStep.Promote(var _, var upstream) ->
                List.of(new Destruction(
                        Kind.WAL, "the commits of %s that have not arrived by the promotion".formatted(upstream)));
            case PlanStep.ChangeSettings _ ->
                Stream.concat(insideDatabases(present, declared), siteSlot(present, declared))
                        .toList();
            case PlanStep.ChangeInstance(var before, var after) ->
                after.patroni().nostream() && !before.patroni().nostream()
                        ? List.of(slot(after.id().slotName()))
                        : List.of();
            case PlanStep.RegisterCluster _,
                    PlanStep.AddInstance _,
                    PlanStep.ChangeOwnSettings _,
                    PlanStep.Restart _,
                    PlanStep.Drift _,
                    PlanStep.KeepUndeclared _,
                    PlanStep.Unchanged _ -> List.of();
        };
    }

    /** The extensions and schemas that are newly declared to be absent. */
    private static Stream<Destruction> insideDatabases(ClusterSettings present, ClusterSettings declared) {
        return declared.databases().stream().flatMap(database -> {
            var before = present.database(database.name())
                    .flatMap(known -> known.more().absent())
                    .orElse(Absent.NONE);
            var after = database.more().absent().orElse(Absent.NONE);
            return Stream.concat(
                    after.extensions().stream()
                            .filter(name -> !before.extensions().contains(name))
                            .map(name -> new Destruction(
                                    Kind.EXTENSION, "extension %s in database %s".formatted(name, database.name()))),
                    after.schemas().stream()
                            .filter(name -> !before.schemas().contains(name))
                            .map(name -> new Destruction(
                                    Kind.SCHEMA, "schema %s in database %s".formatted(name, database.name()))));
        });
    }

    private static Stream<Destruction> siteSlot(ClusterSettings present, ClusterSettings declared) {
        return SitePair.isIn(present) && !SitePair.isIn(declared) ? Stream.of(slot(SitePair.SLOT)) : Stream.empty();
    }

    private static Destruction slot(String name) {
        return new Destruction(Kind.SLOT, "replication slot %s, and the WAL that it retains".formatted(name));
    }
}
