package io.matriarch.simulator.trial;

import io.matriarch.core.job.DrillHistory;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.job.SideJob;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.rollout.RestartScope;
import io.matriarch.protocol.rollout.Schedule;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import io.matriarch.simulator.fault.OperatorCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Turns the commands of a plan into those of the product. */
record PlannedCommands(World world) {
    private static final int NEXT_VERSION = 17;
    private static final Duration SCHEDULED_IN = Duration.ofSeconds(5);

    void give(OperatorCommand name, InstanceId primary, InstanceId standby) {
        if (passesTheApi(name)) {
            world.orchestrators.execute(command(name, primary, standby), _ -> {});
        }
    }

    /** The API surveys the hosts before these reach the cluster, and a plan does not create a second cluster on them. */
    private boolean passesTheApi(OperatorCommand name) {
        var isManaged = world.state().lifecycle() == Lifecycle.MANAGED;
        if (name == OperatorCommand.RELEASE) {
            return world.all().stream().allMatch(node -> node.handover().canReturnToPatroni());
        }
        if (name == OperatorCommand.ADOPT) {
            return isManaged || (world.patroni.isInCharge() && world.isHealthy());
        }
        if (name == OperatorCommand.ADD_INSTANCE || name == OperatorCommand.APPLY) {
            // An agent rightly refuses a removed member's data of another major version.
            var state = world.state();
            if (world.all().stream()
                    .anyMatch(node -> state.instance(node.instance()).isEmpty()
                            && node.postgres()
                                    .files()
                                    .directory()
                                    .filter(data -> state.system()
                                            .filter(system -> !system.equals(data.system()))
                                            .isPresent())
                                    .isPresent())) {
                return false;
            }
        }
        return isManaged || name != OperatorCommand.APPLY;
    }

    private ClusterCommand command(OperatorCommand name, InstanceId primary, InstanceId standby) {
        return switch (name) {
            case APPLY -> otherParameters();
            case ADD_INSTANCE ->
                new ClusterCommand.AddInstance(world.spec.instance(standby).orElseThrow());
            case REMOVE_INSTANCE -> new ClusterCommand.RemoveInstance(standby, false);
            case REMOVE_INSTANCE_WITH_DATA -> new ClusterCommand.RemoveInstance(standby, true);
            case REMOVE -> new ClusterCommand.RemoveCluster(false);
            case REMOVE_WITH_DATA -> new ClusterCommand.RemoveCluster(true);
            case ADOPT -> new ClusterCommand.Adopt(world.spec, true);
            case RELEASE -> new ClusterCommand.Release(true);
            case SWITCHOVER -> new ClusterCommand.Switchover(Optional.empty());
            case FAILOVER -> new ClusterCommand.Failover(Optional.empty(), false);
            case NAMED_FAILOVER -> new ClusterCommand.Failover(Optional.of(standby), false);
            case PAUSE -> new ClusterCommand.Pause();
            case HANDS_OFF -> new ClusterCommand.Pause(Optional.of(true));
            case RESUME -> new ClusterCommand.Resume();
            case RESTART_PRIMARY -> new ClusterCommand.Restart(primary);
            case RESTART_STANDBY -> new ClusterCommand.Restart(standby);
            case REINIT -> new ClusterCommand.Reinit(standby);
            case ROLLING_RESTART -> new ClusterCommand.Maintain(new Maintenance.RollingRestart(RestartScope.ALL));
            case ABORT_RESTART -> new ClusterCommand.AbortRestart();
            case SCHEDULE_SWITCHOVER -> scheduled(new Maintenance.Switchover(Optional.empty(), Optional.empty()));
            case SCHEDULE_RESTART -> scheduled(new Maintenance.RollingRestart(RestartScope.ALL));
            case CANCEL_SCHEDULE ->
                new ClusterCommand.CancelSchedule(world.state().schedules().stream()
                        .flatMap(List::stream)
                        .map(Schedule::id)
                        .findFirst()
                        .orElse(new OperationId("op-0")));
            case UNSUPPORTED -> new ClusterCommand.Unsupported("edit-config", "change the inventory instead");
            case UPGRADE -> upgrade(false, false);
            case UPGRADE_DRY_RUN -> upgrade(false, true);
            case UPGRADE_NO_FALLBACK -> upgrade(true, false);
            case CONFIRM -> new ClusterCommand.UpgradeMajor(new UpgradeRequest.Confirm());
            case ROLLBACK -> new ClusterCommand.UpgradeMajor(new UpgradeRequest.Rollback(false));
            case BACKUP -> new ClusterCommand.Backup(BackupType.FULL);
            case RESTORE -> new ClusterCommand.Restore(Optional.empty(), RestoreSpec.to(new RecoveryTarget.EndOfWal()));
            case CHECK -> job(new SideJob.Check());
            case DRILL -> job(new DrillHistory(world.state()).next());
            case BRANCH -> job(new SideJob.Branch(Optional.empty(), SCHEDULED_IN, Optional.empty()));
            case SITE_SWITCHOVER, SITE_ABORT, SITE_TOKEN, SITE_REFUSAL, SITE_DISASTER ->
                throw new IllegalArgumentException(name.word() + " needs two sites");
            case ONE_CLUSTER,
                    WITH_STANDBY_CLUSTER,
                    WITH_TWO_SITES,
                    USE_A,
                    USE_B,
                    HEAL,
                    APPLY_AGAIN,
                    APPLY_EARLIER,
                    APPLY_UPSTREAM,
                    PROMOTE,
                    REBUILD,
                    BACK_UP_JOURNAL,
                    RESTORE_JOURNAL,
                    EMPTY_JOURNAL,
                    RESTORE_ETCD,
                    FORCE_FAILOVER,
                    FOLLOW_ADVICE -> throw new IllegalArgumentException(name.word() + " needs a careless operator");
            case ROTATE -> new ClusterCommand.Rotate();
            case ABORT -> new ClusterCommand.Abort(Optional.empty(), false);
        };
    }

    private ClusterCommand otherParameters() {
        var settings = world.state().settings();
        var parameters = new TreeMap<>(settings.parameters());
        parameters.put("shared_buffers", 128 + world.orchestrators.journal().size() + "MB");
        return new ClusterCommand.Apply(
                new ClusterSpec(world.spec.name(), settings.withParameters(parameters), world.spec.instances()));
    }

    private ClusterCommand scheduled(Maintenance what) {
        return new ClusterCommand.Maintain(
                what, Optional.of(world.time.instant().plus(SCHEDULED_IN)), false);
    }

    private static ClusterCommand upgrade(boolean noFallback, boolean dryRun) {
        return new ClusterCommand.UpgradeMajor(new UpgradeRequest.Start(
                NEXT_VERSION, Optional.empty(), noFallback, dryRun, false, UpgradeConsent.NONE));
    }

    private static ClusterCommand job(SideJob.Work work) {
        return new ClusterCommand.StartJob(work, Optional.empty(), false);
    }
}
