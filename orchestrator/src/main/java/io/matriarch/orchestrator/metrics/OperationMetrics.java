package io.matriarch.orchestrator.metrics;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.RunningOperations;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** The operations that run, as a gauge. */
public final class OperationMetrics {
    private final MultiGauge overdue;

    public OperationMetrics(MeterRegistry registry) {
        overdue = MultiGauge.builder("matriarch.operation.overdue")
                .description("Running operations of this kind that are past their deadline")
                .register(registry);
    }

    public void show(List<ClusterView> views) {
        var rows = new ArrayList<MultiGauge.Row<?>>();
        for (var view : views) {
            var byKind = new TreeMap<String, Integer>();
            view.live()
                    .ifPresent(live -> RunningOperations.of(view, live.at())
                            .forEach(operation ->
                                    byKind.merge(operation.kind(), operation.overdue() ? 1 : 0, Integer::sum)));
            byKind.forEach((kind, count) -> rows.add(
                    MultiGauge.Row.of(Tags.of("cls", view.state().name().value(), "kind", kind), count)));
        }
        overdue.register(rows, true);
    }
}
