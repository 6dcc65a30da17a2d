package io.matriarch.orchestrator.metrics;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpCharsets;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Reply;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.site.SiteMetrics;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.protocol.id.ClusterName;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.function.ToDoubleFunction;

/** The Prometheus metrics. Clusters and their journals are read only during a scrape. */
public final class Metrics implements AutoCloseable {

    private static final String EXPOSITION = "text/plain; version=0.0.4; charset=utf-8";

    private final ClusterGateway gateway;
    private final EventLog log;
    private final ExecutorService blocking;
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics garbage = new JvmGcMetrics();
    private final Map<ClusterName, JournalCounters> counters = new ConcurrentSkipListMap<>();
    private final MultiGauge instances;
    private final MultiGauge epochs;
    private final MultiGauge outages;
    private final RiskMetrics risks = new RiskMetrics(registry);
    private final StorageMetrics storage = new StorageMetrics(registry);
    private final OperationMetrics operations = new OperationMetrics(registry);
    private final SiteMetrics sites = new SiteMetrics(registry);
    private volatile int clusters;

    public Metrics(ClusterGateway gateway, EventLog log, ExecutorService blocking) {
        this.gateway = gateway;
        this.log = log;
        this.blocking = blocking;
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        garbage.bindTo(registry);
        Gauge.builder("matriarch.clusters", () -> clusters)
                .description("Number of managed clusters")
                .register(registry);
        instances = MultiGauge.builder("matriarch.instances")
                .description("Number of instances by state")
                .register(registry);
        epochs = MultiGauge.builder("matriarch.epoch")
                .description("Current leader epoch")
                .register(registry);
        outages = MultiGauge.builder("matriarch.last.outage")
                .description("Write outage of the last failover or switchover")
                .baseUnit("seconds")
                .register(registry);
    }

    public void export(MeterBinder meters) {
        meters.bindTo(registry);
    }

    public void reportCaExpiry(Instant notAfter) {
        Gauge.builder("matriarch.ca.not.after", notAfter::getEpochSecond)
                .description("When the CA expires, as a Unix time")
                .baseUnit("seconds")
                .register(registry);
    }

    public List<Route> routes() {
        return List.of(Route.get("/metrics", this::scrape)
                .checkingScope()
                .withContract(Contract.of("Get Prometheus metrics.")
                        .returning(Reply.text("text/plain", "Text exposition format 0.0.4."))));
    }

    private CompletionStage<HttpResponse> scrape(Call call) {
        return gateway.all()
                .thenApplyAsync(this::exposition, blocking)
                .thenApply(text -> ScopedMetrics.of(call.caller(), text))
                .thenApply(text -> HttpResponse.create()
                        .withEntity(HttpEntities.create(
                                ContentTypes.create(
                                        MediaTypes.customWithOpenCharset(
                                                "text", "plain", Map.of("version", "0.0.4"), false),
                                        HttpCharsets.UTF_8),
                                text)));
    }

    private synchronized String exposition(List<ClusterView> views) {
        clusters = views.size();
        var instanceRows = new ArrayList<MultiGauge.Row<?>>();
        var epochRows = new ArrayList<MultiGauge.Row<?>>();
        var outageRows = new ArrayList<MultiGauge.Row<?>>();
        for (var view : views) {
            var cluster = view.state().name();
            var tags = Tags.of("cls", cluster.value());
            byState(view)
                    .forEach((state, count) -> instanceRows.add(MultiGauge.Row.of(tags.and("state", state), count)));
            epochRows.add(MultiGauge.Row.of(tags, view.state().epoch().value()));
            count(cluster, view.sequence(), tags)
                    .lastOutage()
                    .ifPresent(outage -> outageRows.add(MultiGauge.Row.of(tags, seconds(outage))));
        }
        instances.register(instanceRows, true);
        epochs.register(epochRows, true);
        outages.register(outageRows, true);
        risks.show(views);
        storage.show(views);
        operations.show(views);
        sites.show(views);
        return registry.scrape(EXPOSITION);
    }

    private JournalCounters count(ClusterName cluster, long sequence, Tags tags) {
        var before = counters.get(cluster);
        if (before != null && before.sequence() == sequence) {
            return before;
        }
        if (before == null) {
            counter("matriarch.failovers", "Completed failovers", cluster, tags, f -> f.failovers());
            counter("matriarch.switchovers", "Completed switchovers", cluster, tags, f -> f.switchovers());
            counter(
                    "matriarch.failover.refusals",
                    "Failovers refused by the failover policy",
                    cluster,
                    tags,
                    f -> f.failoverRefusals());
            counter("matriarch.command.refusals", "Refused commands", cluster, tags, f -> f.commandRefusals());
        }
        var now = (before == null ? JournalCounters.NONE : before).upToDate(log, cluster);
        counters.put(cluster, now);
        return now;
    }

    private Meter counter(
            String name, String description, ClusterName cluster, Tags tags, ToDoubleFunction<JournalCounters> figure) {
        return FunctionCounter.builder(
                        name, counters, all -> figure.applyAsDouble(all.getOrDefault(cluster, JournalCounters.NONE)))
                .description(description)
                .tags(tags)
                .register(registry);
    }

    private static Map<String, Integer> byState(ClusterView view) {
        var counts = new TreeMap<String, Integer>();
        view.rows().forEach(row -> counts.merge(row.state(), 1, Integer::sum));
        return counts;
    }

    private static double seconds(Duration duration) {
        return duration.toNanos() / 1e9;
    }

    @Override
    public void close() {
        garbage.close();
        registry.close();
    }
}
