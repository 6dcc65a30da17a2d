package io.matriarch.core.decision;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.logical.ImportRequest;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.upgrade.UpgradeRequest;

/** The rows of the admission table. */
public enum Requested {
    APPLY,
    ADD_INSTANCE,
    REMOVE_INSTANCE,
    REMOVE_CLUSTER,
    ADOPT,
    RELEASE,
    SWITCHOVER,
    FAILOVER,
    PAUSE,
    HANDS_OFF,
    RESUME,
    RESTART_OR_REINIT,
    ROLLING_RESTART,
    /** Stops and starts nothing: a reload, a new schedule, the end of a rolling restart. */
    NOTE,
    /** A scheduled operation or the turn of a host has come due. Its command is admitted as well. */
    DUE,
    ABORT,
    UPGRADE,
    /** The confirmation or the rollback of a major upgrade. */
    UPGRADE_DECISION,
    BACKUP,
    RESTORE,
    /** A check, a drill or a branch. */
    JOB,
    ROTATE,

    /** The start of an import. Its later commands count as a {@link #NOTE}. */
    IMPORT,
    /** A planned switch of sites. Its later steps wait for the cluster themselves, and count as a {@link #NOTE}. */
    SITE_SWITCH,
    /** Needs no agent: a cancelled schedule, a recorded refusal, an order to end a session. */
    RECORD,
    /** An {@code apply} that moves the cluster to another etcd. */
    MOVE_ETCD;

    public static Requested of(ClusterCommand command) {
        return switch (command) {
            case ClusterCommand.Apply apply -> apply.spec().etcdDestination().isPresent() ? MOVE_ETCD : APPLY;
            case ClusterCommand.AddInstance _ -> ADD_INSTANCE;
            case ClusterCommand.RemoveInstance _ -> REMOVE_INSTANCE;
            case ClusterCommand.RemoveCluster _ -> REMOVE_CLUSTER;
            case ClusterCommand.Adopt _ -> ADOPT;
            case ClusterCommand.Release _ -> RELEASE;
            case ClusterCommand.Switchover _ -> SWITCHOVER;
            case ClusterCommand.Failover _ -> FAILOVER;
            case ClusterCommand.Pause pause -> pause.handsOff().orElse(false) ? HANDS_OFF : PAUSE;
            case ClusterCommand.Resume _ -> RESUME;
            case ClusterCommand.Restart _, ClusterCommand.Reinit _ -> RESTART_OR_REINIT;
            case ClusterCommand.Maintain maintain -> maintain.due().isPresent() ? NOTE : of(maintain.what());
            case ClusterCommand.CancelSchedule _, ClusterCommand.Unsupported _, ClusterCommand.EndSession _ -> RECORD;
            case ClusterCommand.AbortRestart _ -> NOTE;
            case ClusterCommand.Abort _ -> ABORT;
            case ClusterCommand.UpgradeMajor upgrade ->
                upgrade.request() instanceof UpgradeRequest.Start ? UPGRADE : UPGRADE_DECISION;
            case ClusterCommand.ImportDatabase(var request) -> request instanceof ImportRequest.Start ? IMPORT : NOTE;
            case ClusterCommand.Backup _ -> BACKUP;
            case ClusterCommand.Restore _ -> RESTORE;
            case ClusterCommand.StartJob _ -> JOB;
            case ClusterCommand.Rotate _ -> ROTATE;
            case ClusterCommand.Host host ->
                switch (host.request()) {
                    case HostRequest.Advance advance -> advance.phase() == HostWork.Phase.QUEUED ? DUE : NOTE;
                    case HostRequest.Queue _, HostRequest.Replace _, HostRequest.Undrain _, HostRequest.Promote _ ->
                        NOTE;
                    case HostRequest.Wait _, HostRequest.Fail _ -> RECORD;
                };
            case ClusterCommand.Site site ->
                site.request() instanceof SiteRequest.Demote || site.request() instanceof SiteRequest.Check
                        ? SITE_SWITCH
                        : NOTE;
        };
    }

    /** A switchover or a restart whose conditions hold is decided, and admitted, as a command of its own. */
    private static Requested of(Maintenance what) {
        return switch (what) {
            case Maintenance.RollingRestart _ -> ROLLING_RESTART;
            case Maintenance.Switchover _, Maintenance.Restart _, Maintenance.Reload _ -> NOTE;
        };
    }
}
