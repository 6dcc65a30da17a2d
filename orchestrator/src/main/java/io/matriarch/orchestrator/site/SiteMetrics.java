package io.matriarch.orchestrator.site;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.orchestrator.wire.SiteBody;
import io.matriarch.protocol.site.SiteRole;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The status of each cluster that has another site, as gauges. A figure that is not known has no sample. */
public final class SiteMetrics {

    private record Figure(MultiGauge gauge, Function<SiteBody, Optional<? extends Number>> value) {}

    private final List<Figure> figures;

    public SiteMetrics(MeterRegistry registry) {
        figures = List.of(
                new Figure(
                        gauge(registry, "writable", "1 at the writable site"),
                        site -> flag(site.role().equals(SiteRole.WRITABLE.word()))),
                new Figure(
                        gauge(registry, "generation", "Grows with every change of direction"),
                        site -> Optional.of(site.generation())),
                new Figure(
                        gauge(registry, "streaming", "1 if the standby site streams from the writable one"),
                        site -> flag(site.streaming())),
                new Figure(
                        gauge(registry, "lag.bytes", "WAL that the standby site has not replayed"), SiteBody::lagBytes),
                new Figure(
                        gauge(registry, "lag.seconds", "Age of the last commit that the standby site has replayed"),
                        SiteBody::lagSeconds),
                new Figure(
                        gauge(registry, "switch.possible", "1 if a planned switch would be accepted now"),
                        site -> flag(site.switchAccepted())));
    }

    public void show(List<ClusterView> views) {
        var sites = SiteBody.All.of(views).sites();
        for (var figure : figures) {
            var rows = new ArrayList<MultiGauge.Row<?>>();
            sites.forEach(site -> figure.value()
                    .apply(site)
                    .ifPresent(value ->
                            rows.add(MultiGauge.Row.of(Tags.of("cls", site.cluster(), "peer", site.peer()), value))));
            figure.gauge().register(rows, true);
        }
    }

    private static MultiGauge gauge(MeterRegistry registry, String name, String description) {
        return MultiGauge.builder("matriarch.site." + name)
                .description(description)
                .register(registry);
    }

    private static Optional<Integer> flag(boolean holds) {
        return Optional.of(holds ? 1 : 0);
    }
}
