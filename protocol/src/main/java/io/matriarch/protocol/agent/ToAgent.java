package io.matriarch.protocol.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.Require;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.internal.catalog.CatalogObject;
import io.matriarch.protocol.internal.catalog.CatalogOrder;
import io.matriarch.protocol.internal.drain.DrainOrder;
import io.matriarch.protocol.internal.job.JobOrders;
import io.matriarch.protocol.internal.job.RestoreQuery;
import io.matriarch.protocol.internal.report.ReportDeltas;
import io.matriarch.protocol.internal.slot.ConsumerFinding;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.Restoration;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import java.util.List;
import java.util.Optional;

/** What the orchestrator says. Everything may be said twice; nothing is done twice. */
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
    @JsonSubTypes.Type(value = ToAgent.Retire.class, name = "retire")
})
public sealed interface ToAgent {

    /** The version of this vocabulary; both sides have to speak the same. */
    int PROTOCOL_VERSION = 1;

    /**
     * First word on a new channel; answered by {@link FromAgent.Welcome}.
     *
     * @param orchestrator the name of the process that speaks: its earlier channels end with that
     * @param reportDeltas the {@link ReportDeltas#FORMAT} that it reads; an agent that does not know it sends whole reports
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

    /** Replace the configuration. A leader that has this one brings its server to it again: somebody may have changed that by hand. */
    record Configure(AgentConfig config) implements ToAgent {}

    /** Be this from now on. */
    record Assign(Assignment assignment) implements ToAgent {}

    /**
     * Do this once; its outcome is in the reports that follow.
     *
     * @param restoration what {@link Work#RESTORE} is to make; nothing else has one
     */
    record Perform(
            OperationId operation,
            Epoch epoch,
            Work work,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Restoration> restoration)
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

    /** A leader asks this, or asks it no more. Who consents says so in its reports. */
    record Consider(Appeal appeal) implements ToAgent {}

    /** These have consented to what this agent has asked as the leader, or to what it has asked since. */
    record Confirm(Appeal appeal, List<InstanceId> by) implements ToAgent {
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

    /** Look now and report at once. */
    record RequestReport() implements ToAgent {}

    /**
     * Look what of the inside of a leader is not as declared, and change nothing; answered by {@link FromAgent.DriftFound}.
     *
     * @param question comes back with the answer
     * @param drops objects whose OIDs are wanted, because an inventory newly declares them absent
     */
    record FindDrift(
            long question,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<CatalogObject>> drops) implements ToAgent {
    }

    /**
     * Carry out the open generation of the catalog. Only the primary is told, and it does not store the order.
     *
     * @param declared the {@link ClusterSettings#contentsMark} of the settings that it is for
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
            implements ToAgent {
    }

    /** Have PgBouncer renew its server connections; answered by {@link FromAgent.Reconnected}. */
    record Reconnect(long question) implements ToAgent {}

    /** Sent only to an agent whose reports have {@link AgentReport#clients}. */
    record Drain(DrainOrder order) implements ToAgent {}

    /** The checks, drills and branches from now on. Repeated while there are any. */
    record Jobs(JobOrders orders) implements ToAgent {}

    /**
     * End the agent and leave PostgreSQL as it is: another version takes over, or the instance was removed. Ignored while the
     * agent holds the leader key and {@code onlyIfIdle}.
     */
    record Retire(boolean onlyIfIdle) implements ToAgent {}

    /** Things that are done once. */
    enum Work {
        /** Write a checkpoint, so that the next shutdown is short. */
        CHECKPOINT,
        /** Stop and start PostgreSQL as what it is; also the answer to a crash: "restart in place". */
        RESTART,
        /** Replace the data directory by a fresh copy of the leader's; never on a primary. */
        REINIT,
        /** Delete the data directory of a stopped instance. */
        DELETE_DATA,
        /** Copy all of the leader into the repository of backups. */
        BACKUP_FULL,
        /** Copy what has changed since the last full backup. */
        BACKUP_DIFF,
        /** Copy what has changed since the last backup. */
        BACKUP_INCR,
        /** Make data of another time from a backup, beside the server, which goes on. */
        RESTORE,
        /** Make the cluster the owner of its repositories, and take a full backup. */
        TAKE_OVER
    }
}
