package io.matriarch.cluster;

import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.agent.DriftReport;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.backup.Catalog;
import io.matriarch.protocol.internal.catalog.CatalogObject;
import io.matriarch.protocol.internal.drain.Reconnection;
import io.matriarch.protocol.internal.job.RestoreQuery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The way to the clusters for HTTP and whoever else asks from outside the actors. */
public interface ClusterGateway {

    /** Carries out a command, or refuses it; fails with a TimeoutException when the cluster does not answer. */
    CompletionStage<CommandAnswer> execute(ClusterName cluster, ClusterCommand command);

    /** The same for a caller, who is recorded with the command's events and waits only for the time that is {@code left}. No command begins after that. */
    CompletionStage<CommandAnswer> execute(
            ClusterName cluster, ClusterCommand command, Attribution by, Supplier<Duration> left);

    /** A cluster as it is now; empty when there is none of that name. */
    CompletionStage<Optional<ClusterView>> view(ClusterName cluster);

    /** What of the inside of the leader somebody has changed by hand, with the OIDs of those of {@code drops} that exist; says so when it cannot be asked in time. */
    CompletionStage<DriftReport> drift(ClusterName cluster, List<CatalogObject> drops);

    /**
     * The backup repositories of one host; says so when it cannot be asked in time.
     *
     * @param archivesFirst whether a primary is to archive its current WAL segment before
     * @param query present if it is read for one restore
     */
    CompletionStage<Catalog> catalog(InstanceId instance, boolean archivesFirst, Optional<RestoreQuery> query);

    /** Has the poolers of one member renew their server connections; says so when it does not confirm that in time. */
    CompletionStage<Reconnection> reconnect(InstanceId instance);

    /** All managed clusters, by name; fails when one does not answer. */
    CompletionStage<List<ClusterView>> all();

    /** The same with the removed clusters, whose data may still be on their hosts. */
    CompletionStage<List<ClusterView>> allWithRemoved();

    /** Every cluster that has been heard of, and the answer of each for itself; empty from one that is managed no longer. */
    CompletionStage<SortedMap<ClusterName, CompletionStage<Optional<ClusterView>>>> each();
}
