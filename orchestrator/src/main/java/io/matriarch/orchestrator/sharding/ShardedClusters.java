package io.matriarch.orchestrator.sharding;

import akka.actor.typed.ActorSystem;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityRef;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.persistence.typed.PersistenceId;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.site.SiteMessenger;
import io.matriarch.orchestrator.cluster.ClusterActor;
import io.matriarch.orchestrator.cluster.ClusterDependencies;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.drain.Reconnection;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.job.RestoreQuery;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.state.Lifecycle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The clusters as sharded entities. Akka remembers a started entity for ever, so no request is sent for a name that the
 * journal lacks, except {@link ClusterCommand.Apply} and {@link ClusterCommand.Adopt}.
 */
public final class ShardedClusters implements ClusterGateway {

    private static final EntityTypeKey<ClusterActor.Message> CLUSTERS =
            EntityTypeKey.create(ClusterActor.Message.class, "cluster");
    /** Short, because a plan does not need the answer. */
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(50);

    /** With the two rounds of reading before it, the check of a restore is within the timeout of a request. */
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(30);

    private final ClusterSharding sharding;
    private final EntityRequests requests;
    private final Supplier<SortedSet<ClusterName>> journalled;
    private final Executor blocking;

    private ShardedClusters(
            ClusterSharding sharding,
            EntityRequests requests,
            Supplier<SortedSet<ClusterName>> journalled,
            Executor blocking) {
        this.sharding = sharding;
        this.requests = requests;
        this.journalled = journalled;
        this.blocking = blocking;
    }

    /**
     * Starts to host clusters on this orchestrator.
     *
     * @param journalled every cluster that has events; reads the database, so it is called on {@code blocking}
     */
    public static ShardedClusters start(
            ActorSystem<?> system,
            ClusterDependencies dependencies,
            Supplier<SortedSet<ClusterName>> journalled,
            Executor blocking) {
        var sharding = ClusterSharding.get(system);
        var gateway = new CompletableFuture<ShardedClusters>();
        SiteMessenger.Clusters others = (cluster, command, answer) -> {
            var _ = gateway.thenCompose(ready -> ready.execute(cluster, command))
                    .thenAccept(answer);
        };
        sharding.init(Entity.of(
                        CLUSTERS,
                        entity -> ClusterActor.create(
                                new ClusterName(entity.getEntityId()),
                                PersistenceId.of(entity.getEntityTypeKey().name(), entity.getEntityId()),
                                dependencies,
                                others))
                .withAllocationStrategy(new InterleavedShards()));
        var clusters = new ShardedClusters(
                sharding, EntityRequests.start(system, dependencies.ticker()), journalled, blocking);
        gateway.complete(clusters);
        return clusters;
    }

    @Override
    public CompletionStage<CommandAnswer> execute(ClusterName cluster, ClusterCommand command) {
        return execute(
                cluster, new EntityRequests.Order(CommandRequest.of(command), Optional.empty(), Optional.empty()));
    }

    @Override
    public CompletionStage<CommandAnswer> execute(
            ClusterName cluster, CommandRequest request, Attribution by, Supplier<Duration> left) {
        return execute(cluster, new EntityRequests.Order(request, Optional.of(by), Optional.of(left)));
    }

    private CompletionStage<CommandAnswer> execute(ClusterName cluster, EntityRequests.Order order) {
        var command = order.request().command();
        if (command instanceof ClusterCommand.Apply || command instanceof ClusterCommand.Adopt) {
            return ask(cluster, order);
        }
        return known().thenCompose(names -> names.contains(cluster)
                ? ask(cluster, order)
                : CompletableFuture.completedStage(new CommandAnswer.Refused(new Refusal.NoSuchCluster(cluster))));
    }

    private CompletionStage<CommandAnswer> ask(ClusterName cluster, EntityRequests.Order order) {
        return requests.execute(entity(cluster), order);
    }

    @Override
    public CompletionStage<Optional<ClusterView>> view(ClusterName cluster) {
        return known().thenCompose(names ->
                names.contains(cluster) ? viewIfManaged(cluster) : CompletableFuture.completedStage(Optional.empty()));
    }

    @Override
    public CompletionStage<DriftReport> drift(ClusterName cluster, List<CatalogObject> drops) {
        return entity(cluster)
                .<DriftReport>ask(replyTo -> new ClusterActor.FindDrift(drops, replyTo), QUERY_TIMEOUT)
                .exceptionally(_ -> DriftReport.unknown("the request timed out"));
    }

    @Override
    public CompletionStage<BackupCatalog> catalog(
            InstanceId instance, boolean archivesFirst, Optional<RestoreQuery> query) {
        return entity(instance.cluster())
                .<BackupCatalog>ask(
                        replyTo -> new ClusterActor.ReadCatalog(instance, archivesFirst, replyTo, query),
                        query.filter(RestoreQuery::checks).isPresent() ? CHECK_TIMEOUT : CATALOG_TIMEOUT)
                .exceptionally(_ -> BackupCatalog.unknown("the request timed out"));
    }

    @Override
    public CompletionStage<Reconnection> reconnect(InstanceId instance) {
        return entity(instance.cluster())
                .<Reconnection>ask(replyTo -> new ClusterActor.Reconnect(instance, replyTo), QUERY_TIMEOUT)
                .exceptionally(_ -> Reconnection.unknown("the request timed out"));
    }

    private CompletionStage<Optional<ClusterView>> viewIfManaged(ClusterName cluster) {
        return requests.view(entity(cluster))
                .thenApply(view -> Optional.of(view).filter(ShardedClusters::isManaged));
    }

    static boolean isManaged(ClusterView view) {
        return view.state().lifecycle() == Lifecycle.MANAGED || view.state().lifecycle() == Lifecycle.LEAVING;
    }

    @Override
    public CompletionStage<List<ClusterView>> all() {
        return allWithRemoved()
                .thenApply(views -> views.stream()
                        .filter(ShardedClusters::isManaged)
                        .collect(Collectors.toCollection(ArrayList::new)));
    }

    @Override
    public CompletionStage<List<ClusterView>> allWithRemoved() {
        return known().thenCompose(names -> {
            var views = names.stream()
                    .map(name -> requests.view(entity(name)).toCompletableFuture())
                    .toList();
            return CompletableFuture.allOf(views.toArray(CompletableFuture[]::new))
                    .thenApply(_ -> views.stream().map(CompletableFuture::join).toList());
        });
    }

    @Override
    public CompletionStage<SortedMap<ClusterName, CompletionStage<Optional<ClusterView>>>> each() {
        return known().thenApply(names -> {
            var each = new TreeMap<ClusterName, CompletionStage<Optional<ClusterView>>>();
            names.forEach(name -> each.put(name, viewIfManaged(name)));
            return each;
        });
    }

    /** For background work: see {@link ChangedClusters}. {@code heads} reads the last sequence number of each cluster from the database. */
    public ClusterGateway askingOnlyChanged(
            Supplier<SortedMap<ClusterName, Long>> heads, Predicate<ClusterView> isProvisional) {
        return new ChangedClusters(
                this,
                name -> requests.view(entity(name)),
                () -> CompletableFuture.supplyAsync(heads, blocking),
                isProvisional);
    }

    private CompletionStage<SortedSet<ClusterName>> known() {
        return CompletableFuture.supplyAsync(journalled, blocking);
    }

    private EntityRef<ClusterActor.Message> entity(ClusterName cluster) {
        return sharding.entityRefFor(CLUSTERS, cluster.value());
    }
}
