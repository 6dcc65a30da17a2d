package io.matriarch.protocol.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.drain.DrainOrder;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.job.JobOrders;
import io.matriarch.protocol.job.RestoreQuery;
import io.matriarch.protocol.logical.LinkOrder;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.ConsumerFinding;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import io.matriarch.protocol.value.Require;
import java.util.List;
import java.util.Optional;

/** The messages to an agent. Any of them may be repeated, and takes effect only once. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = ToAgent.Hello.class, name = "hello"),
    @JsonSubTypes.Type(value = ToAgent.Configure.class, name = "configure"),
    @JsonSubTypes.Type(value = ToAgent.Assign.class, name = "assign"),
    @JsonSubTypes.Type(value = ToAgent.Perform.class, name = "perform"),
    @JsonSubTypes.Type(value = ToAgent.Cancel.class, name = "cancel"),
    @JsonSubTypes.Type(value = ToAgent.Consider.class, name = "consider"),
    @JsonSubTypes.Type(value = ToAgent.Confirm.class, name = "confirm"),
    @JsonSubTypes.Type(value = ToAgent.Replied.class, name = "replied"),
    @JsonSubTypes.Type(value = ToAgent.Reload.class, name = "reload"),
    @JsonSubTypes.Type(value = ToAgent.RequestReport.class, name = "request-report"),
    @JsonSubTypes.Type(value = ToAgent.Upgrade.class, name = "upgrade"),
    @JsonSubTypes.Type(value = ToAgent.FindDrift.class, name = "find-drift"),
    @JsonSubTypes.Type(value = ToAgent.ChangeCatalog.class, name = "change-catalog"),
    @JsonSubTypes.Type(value = ToAgent.StopConsumers.class, name = "stop-consumers"),
    @JsonSubTypes.Type(value = ToAgent.ReadCatalog.class, name = "read-catalog"),
    @JsonSubTypes.Type(value = ToAgent.Reconnect.class, name = "reconnect"),
    @JsonSubTypes.Type(value = ToAgent.Drain.class, name = "drain"),
    @JsonSubTypes.Type(value = ToAgent.Jobs.class, name = "jobs"),
    @JsonSubTypes.Type(value = ToAgent.Links.class, name = "links"),
    @JsonSubTypes.Type(value = ToAgent.Retire.class, name = "retire")
})
public sealed interface ToAgent {

    /** Both sides have to use the same version. */
    int PROTOCOL_VERSION = 1;

    /**
     * The first message on a new channel; answered by {@link FromAgent.Welcome}.
     *
     * @param orchestrator the name of the sending process, whose earlier channels are closed
     * @param reportDeltas the {@link ReportDeltas#FORMAT} that it reads; an agent that does not know it sends whole
     *     reports
     */
    record Hello(
            int protocolVersion,
            String orchestrator,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Integer> reportDeltas)
            implements ToAgent {

        /** Asks for whole reports. */
        public Hello(int protocolVersion, String orchestrator) {
            this(protocolVersion, orchestrator, Optional.empty());
        }
    }

    /**
     * Replace the configuration. A primary that already has it applies it again, because the server may have been
     * changed by hand.
     */
    record Configure(AgentConfig config) implements ToAgent {}

    /** Replace the assignment. */
    record Assign(Assignment assignment) implements ToAgent {}

    /**
     * Do this once; its outcome is in the reports that follow.
     *
     * @param restoration the target of {@link Work#RESTORE}; absent for other tasks
     */
    record Perform(
            OperationId operation,
            Epoch epoch,
            Work work,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RestoreSpec> restoration)
            implements ToAgent {

        public Perform {
            Require.that(
                    (work == Work.RESTORE) == restoration.isPresent(),
                    "a recovery target is required for a restore and not allowed for other tasks: %s",
                    work);
        }

        /** Anything but a restore. */
        public Perform(OperationId operation, Epoch epoch, Work work) {
            this(operation, epoch, work, Optional.empty());
        }
    }

    /** The task has ended in the journal: do not begin it, stop a backup or a restore, and delete what a restore has made. */
    record Cancel(OperationId operation) implements ToAgent {}

    /** A primary's failsafe request, or its withdrawal. A member acknowledges it in its reports. */
    record Consider(FailsafeRequest appeal) implements ToAgent {}

    /** These members have acknowledged this failsafe request of the agent, or a later one. */
    record Confirm(FailsafeRequest appeal, List<InstanceId> by) implements ToAgent {
        public Confirm {
            by = List.copyOf(by);
        }
    }

    /** Answer to {@link FromAgent.Requested}. */
    record Replied(long number, RestReply reply) implements ToAgent {}

    /** Write the server's configuration again and reload it. Sent only to an agent that has requested it. */
    record Reload() implements ToAgent {}

    /** About a major upgrade. */
    record Upgrade(UpgradeMessage message) implements ToAgent {}

    /** Check the server and report at once. */
    record RequestReport() implements ToAgent {}

    /**
     * Compare the primary's roles, databases and slots with the declaration, and change nothing; answered by {@link
     * FromAgent.DriftFound}.
     *
     * @param question comes back with the answer
     * @param drops objects whose OIDs are wanted, because an inventory newly declares them absent
     */
    record FindDrift(
            long question,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<CatalogObject>> drops) implements ToAgent {}

    /**
     * Carry out the open generation of the catalog. Only the primary is told, and it does not store the order.
     *
     * @param declared the {@code ClusterSettings.databaseObjectsDigest} of the settings that it is for
     */
    record ChangeCatalog(CatalogOrder order, String declared) implements ToAgent {}

    /** The journal has these findings of the agent, so it may drop their slots. Sent only to an agent that reports them. */
    record StopConsumers(List<ConsumerFinding> findings) implements ToAgent {

        public StopConsumers {
            findings = List.copyOf(findings);
        }
    }

    /**
     * Read the backup repositories; answered by {@link FromAgent.CatalogRead}.
     *
     * @param archivesFirst whether a primary is to archive its current WAL segment before
     */
    record ReadCatalog(
            long question,
            boolean archivesFirst,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RestoreQuery> query)
            implements ToAgent {}

    /** Have PgBouncer renew its server connections; answered by {@link FromAgent.Reconnected}. */
    record Reconnect(long question) implements ToAgent {}

    /** Sent only to an agent whose reports have {@code AgentReport.clients}. */
    record Drain(DrainOrder order) implements ToAgent {}

    /** The logical links from now on. Repeated while there are any, and answered by {@link FromAgent.Linked}. */
    record Links(Epoch epoch, List<LinkOrder> orders) implements ToAgent {
        public Links {
            orders = List.copyOf(orders);
        }
    }

    /** The checks, drills and branches from now on. Repeated while there are any. */
    record Jobs(JobOrders orders) implements ToAgent {}

    /**
     * End the agent and leave PostgreSQL as it is: another version takes over, or the instance was removed. Ignored while the
     * agent holds the leader key and {@code onlyIfIdle}.
     */
    record Retire(boolean onlyIfIdle) implements ToAgent {}

    /** The tasks of an agent. */
    enum Work {
        /** Write a checkpoint, so that the next shutdown is short. */
        CHECKPOINT,
        /** Restart PostgreSQL in its present role; also the restart in place after a crash. */
        RESTART,
        /** Replace the data directory with a fresh clone; never on a primary. */
        REINIT,
        /** Delete the data directory of a stopped instance. */
        DELETE_DATA,
        /** Take a full backup of the primary. */
        BACKUP_FULL,
        /** Back up what has changed since the last full backup. */
        BACKUP_DIFF,
        /** Back up what has changed since the last backup. */
        BACKUP_INCR,
        /** Run a point-in-time recovery in a separate data directory while the server keeps running. */
        RESTORE,
        /** Make the cluster the owner of its repositories, and take a full backup. */
        TAKE_OVER
    }
}
