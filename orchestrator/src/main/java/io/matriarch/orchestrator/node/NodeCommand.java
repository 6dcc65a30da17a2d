package io.matriarch.orchestrator.node;

import akka.actor.typed.ActorRef;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.drain.Reconnection;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.job.RestoreQuery;
import io.matriarch.protocol.spec.CatalogObject;
import java.util.List;
import java.util.Optional;

/** The messages of a {@link NodeSupervisor}. */
public sealed interface NodeCommand
        permits NodeCommand.Assign,
                NodeCommand.Withdraw,
                NodeCommand.Perform,
                NodeCommand.Configure,
                NodeCommand.RequestReport,
                NodeCommand.Query,
                NodeCommand.Relay,
                NodeCommand.Fence,
                NodeCommand.Stop,
                NodeSupervisor.Internal {

    /** Replaces the agent's assignment. It is sent again after each attachment. */
    record Assign(Assignment assignment) implements NodeCommand {}

    /** Stops repeating the last assignment. The agent keeps it. */
    record Withdraw() implements NodeCommand {}

    /** A task to run once. It is sent again after each attachment until a report has its outcome. */
    record Perform(OperationId operation, Epoch epoch, ToAgent.Work work, Optional<RestoreSpec> restoration)
            implements NodeCommand {}

    /** Settings, members, timings or passwords have changed. */
    record Configure(NodeProfile profile) implements NodeCommand {}

    /** Asks for a report at once; dropped while there is no link. */
    record RequestReport() implements NodeCommand {}

    /** A request that the agent answers. Without a link the answer is "unknown". */
    sealed interface Query extends NodeCommand {}

    /** Asks which roles, databases and privileges differ from the declared ones. */
    record FindDrift(List<CatalogObject> drops, ActorRef<DriftReport> replyTo) implements Query {

        public FindDrift {
            drops = List.copyOf(drops);
        }
    }

    /** Asks what the host's backup repositories hold. */
    record ReadCatalog(boolean archivesFirst, ActorRef<BackupCatalog> replyTo, Optional<RestoreQuery> query)
            implements Query {}

    /** Has PgBouncer renew its server connections. */
    record Reconnect(ActorRef<Reconnection> replyTo) implements Query {}

    /** Sends a message once; dropped while there is no link, unless it cancels a task. */
    record Relay(ToAgent message) implements NodeCommand {}

    /**
     * Kills the agent and PostgreSQL; answered by {@link NodeEvent.FenceEnded}. The assignment and the tasks are dropped,
     * so that nothing starts the old server again. The link is closed meanwhile and reopened afterwards.
     */
    record Fence() implements NodeCommand {}

    /** Stops the supervisor. PostgreSQL keeps running; so does the agent, unless it is to retire and is reachable. */
    record Stop(boolean retireAgent) implements NodeCommand {}
}
