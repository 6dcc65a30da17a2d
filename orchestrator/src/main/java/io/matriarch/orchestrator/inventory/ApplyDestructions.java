package io.matriarch.orchestrator.inventory;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.SitePair;
import io.matriarch.protocol.wal.Destruction;
import io.matriarch.protocol.wal.Destruction.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What the steps of a plan destroy. */
public final class ApplyDestructions {

    private ApplyDestructions() {}

    /** For each cluster that has something to lose, in the order of the steps. Drops are not among them: only a primary knows which objects exist. */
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
            case PlanStep.Promote(var _, var upstream) ->
                List.of(new Destruction(
                        Kind.WAL, "the commits of %s that have not arrived by the promotion".formatted(upstream)));
            case PlanStep.ChangeSettings _ -> siteSlot(present, declared).toList();
            case PlanStep.ChangeInstance(var before, var after) ->
                after.patroni().nostream() && !before.patroni().nostream()
                        ? List.of(slot(after.id().slotName()))
                        : List.of();
            case PlanStep.RegisterCluster _,
                    PlanStep.TakeDefault _,
                    PlanStep.Drop _,
                    PlanStep.AddInstance _,
                    PlanStep.ChangeOwnSettings _,
                    PlanStep.Restart _,
                    PlanStep.Drift _,
                    PlanStep.KeepUndeclared _,
                    PlanStep.Unchanged _ -> List.of();
        };
    }

    private static Stream<Destruction> siteSlot(ClusterSettings present, ClusterSettings declared) {
        return SitePair.isIn(present) && !SitePair.isIn(declared) ? Stream.of(slot(SitePair.SLOT)) : Stream.empty();
    }

    private static Destruction slot(String name) {
        return new Destruction(Kind.SLOT, "replication slot %s, and the WAL that it retains".formatted(name));
    }
}
