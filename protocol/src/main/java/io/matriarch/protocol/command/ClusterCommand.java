package io.matriarch.protocol.command;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.job.SideJob;
import io.matriarch.protocol.logical.ImportPlan;
import io.matriarch.protocol.logical.ImportRequest;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import java.time.Instant;
import java.util.Optional;

/** A request to one cluster. */
public sealed interface ClusterCommand {

    /** The word for it in messages and records. */
    default String word() {
        return switch (this) {
            case Apply c -> "apply";
            case Site c -> c.request().word();
            case AddInstance c -> "add-instance";
            case RemoveInstance c -> "remove-instance";
            case RemoveCluster c -> "remove";
            case Adopt c -> "adopt";
            case Release c -> "release";
            case Switchover c -> "switchover";
            case Failover c -> "failover";
            case Pause c -> "pause";
            case Resume c -> "resume";
            case Restart c -> "restart";
            case Maintain c -> c.what().word();
            case CancelSchedule c -> "cancel-schedule";
            case AbortRestart c -> "abort-restart";
            case Unsupported c -> c.name();
            case UpgradeMajor c -> "major-upgrade";
            case ImportDatabase c -> "import";
            case Reinit c -> "reinit";
            case Backup c -> c.takeover().isPresent() ? "take-over" : "backup";
            case Restore c -> "restore";
            case StartJob c -> c.work().word();
            case Rotate c -> "rotate";
            case Host c -> c.request() instanceof HostRequest.Promote ? "switchover" : "host";
            case Abort c -> "abort";
            case EndSession c -> c.order().action().word();
        };
    }

    /** Whether the cluster is to answer with the events that it would record, and to record nothing. */
    default boolean dryRun() {
        return false;
    }

    /**
     * Apply {@code spec}: register the cluster, add instances and change settings. Instances that the spec lacks stay;
     * only {@link RemoveInstance} removes one.
     */
    record Apply(ClusterSpec spec) implements ClusterCommand {}

    /** Build one more instance. */
    record AddInstance(InstanceSpec instance) implements ClusterCommand {}

    /** Stop and remove an instance; its data stays unless {@code deleteData}. */
    record RemoveInstance(InstanceId instance, boolean deleteData) implements ClusterCommand {}

    /** Stop all instances and remove the cluster; its data stays unless {@code deleteData}. */
    record RemoveCluster(boolean deleteData) implements ClusterCommand {}

    /** Take over the running servers of {@code spec} in place. */
    record Adopt(ClusterSpec spec, boolean fromPatroni) implements ClusterCommand {}

    /** Stop managing the cluster, and leave PostgreSQL running. */
    record Release(boolean toPatroni) implements ClusterCommand {}

    /** Switch over to {@code candidate}, or to the best standby, without losing a commit. */
    record Switchover(Optional<InstanceId> candidate) implements ClusterCommand {}

    /**
     * Promote a standby without the primary's cooperation.
     *
     * @param force also when more than {@code pg_rpo} bytes may be lost; never without fencing
     */
    record Failover(Optional<InstanceId> candidate, boolean force) implements ClusterCommand {}

    /** Suspend automatic failover until {@link Resume}. */
    record Pause(
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> handsOff) implements ClusterCommand {

        /** Without hands-off. */
        public Pause() {
            this(Optional.empty());
        }
    }

    /** Resume automatic failover. */
    record Resume() implements ClusterCommand {}

    /** Restart PostgreSQL on an instance, keeping its role. */
    record Restart(InstanceId instance) implements ClusterCommand {}

    /**
     * Start {@code what} now, or at {@code due}.
     *
     * @param dryRun the cluster answers with the events that it would record, and records nothing
     */
    record Maintain(Maintenance what, Optional<Instant> due, boolean dryRun) implements ClusterCommand {

        /** At once. */
        public Maintain(Maintenance what) {
            this(what, Optional.empty(), false);
        }
    }

    /** Cancel a scheduled operation. */
    record CancelSchedule(OperationId schedule) implements ClusterCommand {}

    /** End a rolling restart or a minor upgrade after its current step. */
    record AbortRestart() implements ClusterCommand {}

    /** Record the refusal of a request whose sender cannot be answered, such as a key that patronictl has written to etcd. */
    record Unsupported(String name, String reason) implements ClusterCommand {}

    /** Replace a replica's data directory with a fresh clone. */
    record Reinit(InstanceId instance) implements ClusterCommand {}

    /** Start, confirm or roll back a major upgrade. A rehearsal is recorded, so {@link UpgradeRequest.Start} asks for that. */
    record UpgradeMajor(UpgradeRequest request, boolean dryRun) implements ClusterCommand {

        public UpgradeMajor(UpgradeRequest request) {
            this(request, false);
        }
    }

    /** Start an import, or go on with one. Its dry run is recorded, so {@link ImportPlan#dryRun} asks for that. */
    record ImportDatabase(ImportRequest request) implements ClusterCommand {}

    /**
     * Take a backup of the primary.
     *
     * @param takeover if present, the cluster first takes its repositories over, and the backup is full; it says what
     *     they hold, for the journal
     */
    record Backup(
            BackupType type,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> takeover) implements ClusterCommand {

        /** Into repositories that the cluster owns already. */
        public Backup(BackupType type) {
            this(type, Optional.empty());
        }
    }

    /**
     * A point-in-time recovery. It runs in a separate data directory while the cluster stays online, and the result is
     * then promoted.
     *
     * @param instance where it runs; if absent, on an instance that has the backups, preferably the primary
     */
    record Restore(Optional<InstanceId> instance, RestoreSpec restoration) implements ClusterCommand {}

    /** Replace the generated passwords of the superuser, the replication role and the monitoring role. */
    record Rotate() implements ClusterCommand {}

    /**
     * End a running operation.
     *
     * @param operation its id or its kind; may be absent if only one is running
     * @param force accepts the loss that the operation states, and says that its unreachable hosts are off
     */
    record Abort(Optional<String> operation, boolean force) implements ClusterCommand {}

    /**
     * Start a check, a drill or a branch.
     *
     * @param instance where; if absent, a check goes through all members, and a copy is made on a standby that can read the repository
     */
    record StartJob(SideJob.Work work, Optional<InstanceId> instance, boolean dryRun) implements ClusterCommand {}

    /**
     * Record an order to end one session. Whoever has sent the command then carries it out.
     *
     * @param committing whether the session may be in the middle of a commit
     */
    record EndSession(InstanceId instance, SessionOrder order, boolean committing) implements ClusterCommand {}

    /** Change the direction between two sites. */
    record Site(SiteRequest request, boolean dryRun) implements ClusterCommand {}

    /** Drain, maintain or replace the host of an instance. */
    record Host(InstanceId instance, HostRequest request, boolean dryRun) implements ClusterCommand {}
}
