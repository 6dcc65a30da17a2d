package io.matriarch.orchestrator.sharding;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.drain.Reconnection;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.job.RestoreQuery;
import io.matriarch.protocol.spec.CatalogObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A gateway for background work that reads the states of all clusters again and again. It asks only those whose journal has changed, so the
 * rows of a view may be old. Otherwise every orchestrator would work for the whole fleet, however many there are.
 */
final class ChangedClusters implements ClusterGateway {

    private record Asked(long head, CompletableFuture<ClusterView> view) {}

    private final ClusterGateway live;
    private final Function<ClusterName, CompletionStage<ClusterView>> ask;
    private final Supplier<CompletionStage<SortedMap<ClusterName, Long>>> heads;
    private final Predicate<ClusterView> isProvisional;
    private final Map<ClusterName, Asked> asked = new ConcurrentHashMap<>();

    /** @param isProvisional whether a view has to be asked for again even without a new event */
    ChangedClusters(
            ClusterGateway live,
            Function<ClusterName, CompletionStage<ClusterView>> ask,
            Supplier<CompletionStage<SortedMap<ClusterName, Long>>> heads,
            Predicate<ClusterView> isProvisional) {
        this.live = live;
        this.ask = ask;
        this.heads = heads;
        this.isProvisional = isProvisional;
    }

    @Override
    public CompletionStage<SortedMap<ClusterName, CompletionStage<Optional<ClusterView>>>> each() {
        return heads.get().thenApply(now -> {
            var each = new TreeMap<ClusterName, CompletionStage<Optional<ClusterView>>>();
            now.forEach((name, head) -> each.put(
                    name, viewAt(name, head).thenApply(view -> Optional.of(view).filter(ShardedClusters::isManaged))));
            return each;
        });
    }

    private CompletionStage<ClusterView> viewAt(ClusterName name, long head) {
        var last = asked.get(name);
        if (last == null || last.head() != head || !holds(last)) {
            last = new Asked(head, ask.apply(name).toCompletableFuture());
            asked.put(name, last);
        }
        return last.view();
    }

    private boolean holds(Asked last) {
        return switch (last.view().state()) {
            case RUNNING -> true;
            case SUCCESS ->
                last.view().join().sequence() == last.head()
                        && !isProvisional.test(last.view().join());
            case FAILED, CANCELLED -> false;
        };
    }

    @Override
    public CompletionStage<List<ClusterView>> all() {
        return each().thenCompose(each -> {
            var views = each.values().stream()
                    .map(CompletionStage::toCompletableFuture)
                    .toList();
            return CompletableFuture.allOf(views.toArray(CompletableFuture[]::new))
                    .thenApply(_ ->
                            views.stream().flatMap(view -> view.join().stream()).toList());
        });
    }

    @Override
    public CompletionStage<CommandAnswer> execute(ClusterName cluster, ClusterCommand command) {
        return live.execute(cluster, command);
    }

    @Override
    public CompletionStage<Optional<ClusterView>> view(ClusterName cluster) {
        return live.view(cluster);
    }

    @Override
    public CompletionStage<CommandAnswer> execute(
            ClusterName cluster, CommandRequest request, Attribution by, Supplier<Duration> left) {
        return live.execute(cluster, request, by, left);
    }

    @Override
    public CompletionStage<DriftReport> drift(ClusterName cluster, List<CatalogObject> drops) {
        return live.drift(cluster, drops);
    }

    @Override
    public CompletionStage<BackupCatalog> catalog(
            InstanceId instance, boolean archivesFirst, Optional<RestoreQuery> query) {
        return live.catalog(instance, archivesFirst, query);
    }

    @Override
    public CompletionStage<Reconnection> reconnect(InstanceId instance) {
        return live.reconnect(instance);
    }

    @Override
    public CompletionStage<List<ClusterView>> allWithRemoved() {
        return live.allWithRemoved();
    }
}
