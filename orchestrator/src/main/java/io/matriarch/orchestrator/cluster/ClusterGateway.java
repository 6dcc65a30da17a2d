package io.matriarch.orchestrator.cluster;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.CommandAnswer;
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
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Access to the cluster actors for the HTTP API and other callers outside the actor system. */
public interface ClusterGateway {

    /** Carries out a command, or refuses it; fails with a TimeoutException when the cluster does not answer. */
    CompletionStage<CommandAnswer> execute(ClusterName cluster, ClusterCommand command);

    /**
     * The same for a caller that is recorded with the command's events and waits only for the time {@code left}. The
     * command does not start after that.
     */
    CompletionStage<CommandAnswer> execute(
            ClusterName cluster, CommandRequest request, Attribution by, Supplier<Duration> left);

    /** The current view of a cluster; empty if there is none of that name. */
    CompletionStage<Optional<ClusterView>> view(ClusterName cluster);

    /**
     * The roles, databases and privileges on the primary that differ from the declared ones, with the OIDs of those of
     * {@code drops} that exist. A timeout gives an "unknown" report.
     */
    CompletionStage<DriftReport> drift(ClusterName cluster, List<CatalogObject> drops);

    /**
     * The contents of one host's backup repositories. A timeout gives an "unknown" catalog.
     *
     * @param archivesFirst whether a primary first archives its current WAL segment
     * @param query present if it is read for one restore
     */
    CompletionStage<BackupCatalog> catalog(InstanceId instance, boolean archivesFirst, Optional<RestoreQuery> query);

    /** Has PgBouncer on one member renew its server connections. A timeout gives an "unknown" answer. */
    CompletionStage<Reconnection> reconnect(InstanceId instance);

    /** All managed clusters, by name; fails when one does not answer. */
    CompletionStage<List<ClusterView>> all();

    /** The same with the removed clusters, whose data may still be on their hosts. */
    CompletionStage<List<ClusterView>> allWithRemoved();

    /** Every cluster in the journal, each with its own answer, which is empty if the cluster is not managed. */
    CompletionStage<SortedMap<ClusterName, CompletionStage<Optional<ClusterView>>>> each();
}
