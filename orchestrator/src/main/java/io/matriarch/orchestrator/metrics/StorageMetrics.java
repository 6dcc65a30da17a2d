package io.matriarch.orchestrator.metrics;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.protocol.report.StorageReport;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.function.Predicate;

/** The storage conditions of instances as gauges.  */
final class StorageMetrics {
    private final MultiGauge damaged;
    private final MultiGauge kept;

    StorageMetrics(MeterRegistry registry) {
        damaged = MultiGauge.builder("matriarch.instance.damaged")
                .description("1 for an instance that cannot read or replay its own WAL")
                .register(registry);
        kept = MultiGauge.builder("matriarch.instance.keeps.data")
                .description(
                        "1 for an instance that is not rewound or cloned because it has WAL that the primary should have")
                .register(registry);
    }

    void show(List<ClusterView> views) {
        show(damaged, views, storage -> storage.damage().isPresent());
        show(kept, views, storage -> storage.kept().isPresent());
    }

    private static void show(MultiGauge gauge, List<ClusterView> views, Predicate<StorageReport> condition) {
        gauge.register(
                views.stream()
                        .flatMap(view -> view.live().stream())
                        .flatMap(live -> live.observed().nodes().stream())
                        .<MultiGauge.Row<?>>map(node -> MultiGauge.Row.of(
                                Tags.of(
                                        "cls",
                                        node.instance().cluster().value(),
                                        "ins",
                                        node.instance().value()),
                                node.storage().filter(condition).isPresent() ? 1 : 0))
                        .toList(),
                true);
    }
}
