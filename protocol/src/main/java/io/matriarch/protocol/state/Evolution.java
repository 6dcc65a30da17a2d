package io.matriarch.protocol.state;

import io.matriarch.protocol.event.ActivityEvents.SessionEndOrdered;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeAbandoned;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeOrdered;
import io.matriarch.protocol.event.CatalogEvents.CatalogChanged;
import io.matriarch.protocol.event.CatalogEvents.CatalogRepaired;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.ConsumerEvents.ConsumerStopped;
import io.matriarch.protocol.event.ConsumerEvents.ConsumerUnverified;
import io.matriarch.protocol.event.EtcdEvents.EtcdMoveAdvanced;
import io.matriarch.protocol.event.EtcdEvents.EtcdMoveEnded;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRecovered;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationAbandoned;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.HandoverEvents.HandoverEnded;
import io.matriarch.protocol.event.HandoverEvents.HandoverProgressed;
import io.matriarch.protocol.event.HandoverEvents.HandoverStarted;
import io.matriarch.protocol.event.HostEvents.HostSoftwareChanged;
import io.matriarch.protocol.event.HostEvents.HostWorkChanged;
import io.matriarch.protocol.event.ImportEvents.ImportAdvanced;
import io.matriarch.protocol.event.ImportEvents.ImportEnded;
import io.matriarch.protocol.event.ImportEvents.ImportStarted;
import io.matriarch.protocol.event.InstanceEvents.DiskStageReached;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.InstanceEvents.InstanceHealthChanged;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.event.InstanceEvents.InstanceRebuildRefused;
import io.matriarch.protocol.event.InstanceEvents.InstanceRebuildStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceRedeclared;
import io.matriarch.protocol.event.InstanceEvents.InstanceReloadOrdered;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.JobEvents.ArchiveGapFound;
import io.matriarch.protocol.event.JobEvents.BranchOpened;
import io.matriarch.protocol.event.JobEvents.JobEnded;
import io.matriarch.protocol.event.JobEvents.JobStarted;
import io.matriarch.protocol.event.JobEvents.PageDamageChanged;
import io.matriarch.protocol.event.JournalEvents.AgentDecisionsImported;
import io.matriarch.protocol.event.JournalEvents.ClockCorrected;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.JournalEvents.JournalOutdated;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.event.LifecycleEvents.CommandRefused;
import io.matriarch.protocol.event.RolloutEvents.RolloutAbandoned;
import io.matriarch.protocol.event.RolloutEvents.RolloutCompleted;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.event.RolloutEvents.ScheduleCancelled;
import io.matriarch.protocol.event.RolloutEvents.ScheduleCreated;
import io.matriarch.protocol.event.RolloutEvents.ScheduleSkipped;
import io.matriarch.protocol.event.RolloutEvents.ScheduleTriggered;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationAbandoned;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationCompleted;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationStarted;
import io.matriarch.protocol.event.RotationEvents.PasswordsDistributed;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchAdvanced;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchEnded;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.SwitchoverEvents.TerminationDecided;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.TaskEvents.SystemRestored;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeEnded;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStepEnded;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.FailoverBlockedReason;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.Suspicion;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.InstanceTask;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.rollout.Schedule;
import io.matriarch.protocol.value.RecordedTimes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** How each event changes the state. Total: an event that does not fit the state changes nothing, and never throws. */
final class Evolution {

    private Evolution() {}

    static ClusterState of(ClusterState state, ClusterEvent event) {
        return switch (event) {
            case ClusterRegistered e -> onRegistered(state, e);
            case ClusterReconfigured e -> onReconfigured(state, e);
            case InstanceAdded e -> onInstanceAdded(state, e);
            case InstanceRemoved e ->
                state.toBuilder()
                        .retire(e.retires(), List.of(e.instance()))
                        .drop(e.instance())
                        .build();
            case InstanceRedeclared e ->
                state.toBuilder()
                        .with(e.instance().id(), instance -> instance.withSpec(e.instance()))
                        .build();
            case BootstrapStarted e -> LeadershipEvolution.on(state, e);
            case BootstrapCompleted e -> LeadershipEvolution.on(state, e);
            case InstanceJoined e -> become(IntegrityEvolution.on(state, e), e.instance(), Membership.JOINED, e.at());
            case InstanceHealthChanged e ->
                state.toBuilder()
                        .with(e.instance(), instance -> instance.withAilment(e.ailment()))
                        .build();
            case InstanceRebuildStarted e ->
                state.toBuilder()
                        .with(
                                e.instance(),
                                instance -> instance.recordedRebuild(e.rebuild().id()))
                        .build();
            case JobStarted e -> IntegrityEvolution.on(state, e);
            case BranchOpened e -> IntegrityEvolution.on(state, e);
            case JobEnded e -> IntegrityEvolution.on(state, e);
            case ArchiveGapFound e -> IntegrityEvolution.on(state, e);
            case HostSoftwareChanged e ->
                state.toBuilder()
                        .with(
                                e.instance(),
                                member -> member.with(member.hostOrNone().with(e.software())))
                        .build();
            case HostWorkChanged e ->
                state.toBuilder()
                        .with(
                                e.instance(),
                                member -> member.with(member.hostOrNone().with(e.work())))
                        .build();
            case PageDamageChanged e -> IntegrityEvolution.on(state, e);
            case SystemRestored e -> IntegrityEvolution.on(state, e);
            case EtcdMoveAdvanced e ->
                state.toBuilder().etcdMove(Optional.of(e.move())).build();
            case EtcdMoveEnded _ -> state.toBuilder().etcdMove(Optional.empty()).build();
            case CatalogChangeOrdered e ->
                state.toBuilder().catalog(catalog -> catalog.after(e)).build();
            case CatalogChanged e ->
                state.toBuilder().catalog(catalog -> catalog.after(e)).build();
            case CatalogRepaired e ->
                state.toBuilder().catalog(catalog -> catalog.after(e)).build();
            case ConsumerStopped e -> state.toBuilder().consumer(e.finding()).build();
            case ConsumerUnverified e -> state.toBuilder().consumer(e.finding()).build();
            case CatalogChangeAbandoned _ ->
                state.toBuilder().catalog(CatalogState::closed).build();
            case InstanceRebuildRefused e ->
                state.toBuilder()
                        .with(
                                e.instance(),
                                instance -> instance.recordedRebuild(e.rebuild().id()))
                        .build();
            case DiskStageReached e ->
                state.toBuilder()
                        .with(e.instance(), instance -> instance.recorded(e.step()))
                        .build();
            case InstanceLost e -> become(state, e.instance(), Membership.LOST, e.at());
            case LeaderSuspected e ->
                state.toBuilder()
                        .suspect(Suspicion.begun(e.lastWellAt(), e.at()))
                        .build();
            case LeaderRecovered e ->
                state.toBuilder().endSuspicion().primaryTimeline(e.timeline()).build();
            case LeaderRestartOrdered e ->
                beginTask(
                        state.toBuilder().restartOrdered().build(),
                        e.leader(),
                        InstanceTask.restartAfterCrash(e.operation(), e.at()));
            case FailoverDeferred e ->
                state.toBuilder()
                        .blocked(new FailoverBlockedReason(e.code(), e.reason(), e.at()))
                        .build();
            case FailoverRefused e ->
                state.toBuilder()
                        .blocked(new FailoverBlockedReason(e.code(), e.reason(), e.at()))
                        .build();
            case RevocationStarted e -> LeadershipEvolution.on(state, e);
            case RevocationAbandoned e -> LeadershipEvolution.on(state, e);
            case FailoverStarted e -> LeadershipEvolution.on(state, e);
            case LeaderPromoted e -> LeadershipEvolution.on(state, e);
            case FailoverCompleted e -> LeadershipEvolution.on(state, e);
            case FailoverAbandoned e -> LeadershipEvolution.on(state, e);
            case StandbySetChosen e -> state.toBuilder().standbys(e.standbys()).build();
            case SwitchoverStarted e -> LeadershipEvolution.on(state, e);
            case SwitchoverPrepared e -> LeadershipEvolution.on(state, e);
            case SwitchoverLeaderStopped e -> LeadershipEvolution.on(state, e);
            case SwitchoverCompleted e -> LeadershipEvolution.on(state, e);
            case SwitchoverAbandoned e -> LeadershipEvolution.on(state, e);
            case InstanceTaskStarted e -> onTaskStarted(state, e);
            case InstanceTaskCompleted e -> endTask(state, e.instance(), e.operation());
            case InstanceTaskFailed e ->
                endTask(withFailure(state, e.operation(), e.reason()), e.instance(), e.operation());
            case ImportStarted e -> ImportEvolution.onStarted(state, e);
            case ImportAdvanced e -> ImportEvolution.onAdvanced(state, e);
            case ImportEnded e -> ImportEvolution.onEnded(state, e);
            case MajorUpgradeStarted e -> MajorUpgradeEvolution.onStarted(state, e);
            case MajorUpgradeStepEnded e -> MajorUpgradeEvolution.onStepEnded(state, e);
            case MajorUpgradeAdvanced e -> MajorUpgradeEvolution.onAdvanced(state, e);
            case MajorUpgradeEnded e -> state;
            case RolloutStarted e -> state.toBuilder().begin(Rollout.begun(e)).build();
            case ScheduleCreated e ->
                state.toBuilder()
                        .schedule(new Schedule(e.schedule(), e.what(), e.due()))
                        .build();
            case ClockCorrected e -> RecordedTimes.shifted(ClusterState.class, state, e.by());
            case TerminationDecided e -> TerminationEvolution.on(state, e);
            case ScheduleTriggered e ->
                TerminationEvolution.on(state, e).toBuilder()
                        .unschedule(e.schedule())
                        .build();
            case ScheduleCancelled e ->
                state.toBuilder().unschedule(e.schedule()).build();
            case ScheduleSkipped e -> state.toBuilder().unschedule(e.schedule()).build();
            case InstanceReloadOrdered e -> state;
            case RolloutCompleted e -> endRollout(state, e.operation());
            case RolloutAbandoned e -> endRollout(TerminationEvolution.on(state, e), e.operation());
            case PasswordRotationStarted e ->
                state.toBuilder()
                        .rotation(Optional.of(PasswordRotation.begun(e.operation(), e.roles(), e.at())))
                        .build();
            case PasswordsDistributed e -> withRotation(state, rotation -> rotation.switched(e.operation(), e.at()));
            case PasswordRotationCompleted e -> withRotation(state, rotation -> rotation.ended(e.operation()));
            case PasswordRotationAbandoned e -> withRotation(state, rotation -> rotation.ended(e.operation()));
            case SiteSwitchAdvanced e ->
                state.toBuilder()
                        .siteSwitch(Optional.of(e.step()))
                        .epoch(e.step().epoch())
                        .build();
            case SiteSwitchEnded _ ->
                state.toBuilder().siteSwitch(Optional.empty()).build();
            case SiteRoleChanged e -> onSiteRoleChanged(state, e);
            case PromotionStarted e -> LeadershipEvolution.on(state, e);
            case ClusterPaused e ->
                state.toBuilder()
                        .paused(true)
                        .handsOff(e.handsOff().orElse(false))
                        .build();
            case ClusterResumed e ->
                state.toBuilder()
                        .paused(false)
                        .handsOff(false)
                        .clearBlockedReasons()
                        .build();
            case CommandRefused _, SessionEndOrdered _ -> state;
            case AgentDecisionsImported e -> state.withImported(Optional.of(e.through()));
            case HandoverStarted e -> Handover.onStarted(state, e);
            case HandoverProgressed e -> Handover.onProgressed(state, e);
            case HandoverEnded e -> Handover.onEnded(state);
            case ClusterRemovalStarted e -> onRemovalStarted(state, e);
            case ClusterRemoved e ->
                state.toBuilder()
                        .retire(e.retires(), state.instances().keySet())
                        .lifecycle(Lifecycle.REMOVED)
                        .build();
            case JournalOutdated e -> JournalRecovery.onOutdated(state);
            case ClusterAdopted e -> JournalRecovery.onAdopted(state, e);
        };
    }

    /** A name may be registered anew after its cluster was removed: the epoch and the incarnations go on, all else starts afresh. */
    private static ClusterState onRegistered(ClusterState state, ClusterRegistered e) {
        return ClusterState.unknown(state.name()).toBuilder()
                .lifecycle(Lifecycle.MANAGED)
                .settings(e.settings())
                .upstream(e.settings().databaseSettings().upstream())
                .epoch(state.epoch())
                .incarnations(state.incarnations())
                .adoption(JournalRecovery.keptFrom(state))
                .former(state.removal()
                        .filter(Removal::deleteData)
                        .flatMap(_ -> state.system())
                        .or(state::former))
                .build();
    }

    /**
     * A declaration neither turns a built cluster into a standby cluster nor promotes one; it keeps its upstream until
     * a promotion. Outside quorum mode the synchronous standbys are dropped, because primary and standbys may have
     * changed by the time that mode returns.
     */
    private static ClusterState onReconfigured(ClusterState state, ClusterReconfigured e) {
        var declared = e.settings().databaseSettings().upstream();
        var isBuilt = state.leader().isPresent() || state.change().isPresent();
        var upstream = isBuilt && (declared.isEmpty() || state.upstream().isEmpty()) ? state.upstream() : declared;
        var next = state.toBuilder().settings(e.settings()).upstream(upstream).build();
        if (!next.isQuorum()) {
            return next.toBuilder().standbys(StandbySet.NONE).build();
        }
        var becomesStrict = state.isQuorum()
                && !SyncPolicy.of(state.settings()).strict()
                && SyncPolicy.of(next.settings()).strict();
        return becomesStrict && next.standbys().isEmpty()
                ? next.leader().map(leader -> awaitingStandbys(next, leader)).orElse(next)
                : next;
    }

    /** A primary that has run without synchronous standbys waits again, for the standbys that have ever streamed. */
    private static ClusterState awaitingStandbys(ClusterState state, Leadership leader) {
        var primary = state.change().orElse(null) instanceof LeadershipChange.Failover failover
                ? failover.to()
                : leader.instance();
        var others = state.instances().values().stream()
                .filter(instance -> instance.membership() != Membership.EXPECTED
                        && instance.spec().mayBeSynchronous())
                .map(InstanceState::id)
                .filter(id -> !id.equals(primary))
                .toList();
        return state.toBuilder()
                .standbys(Zones.of(state).restrict(primary, state.quorumOf(others)))
                .build();
    }

    private static ClusterState onSiteRoleChanged(ClusterState state, SiteRoleChanged e) {
        var settings = SitePair.recording(state.settings(), e.record());
        return state.toBuilder()
                .settings(settings)
                .upstream(settings.databaseSettings().upstream())
                .build();
    }

    private static ClusterState onInstanceAdded(ClusterState state, InstanceAdded e) {
        return state.toBuilder()
                .put(new InstanceState(e.instance(), Membership.EXPECTED, e.at(), Optional.empty(), Optional.empty()))
                .build();
    }

    private static ClusterState onRemovalStarted(ClusterState state, ClusterRemovalStarted e) {
        return state.toBuilder()
                .lifecycle(Lifecycle.LEAVING)
                .etcdMove(Optional.empty())
                .endChange()
                .endRollout()
                .unscheduleAll()
                .siteSwitch(Optional.empty())
                .endSuspicion()
                .removal(new Removal(e.operation(), e.deleteData(), e.at()))
                .build();
    }

    private static ClusterState become(ClusterState state, InstanceId id, Membership membership, Instant at) {
        return state.toBuilder()
                .with(id, instance -> instance.become(membership, at))
                .build();
    }

    private static ClusterState onTaskStarted(ClusterState state, InstanceTaskStarted e) {
        var next = beginTask(
                state,
                e.instance(),
                new InstanceTask(e.operation(), e.kind(), e.at(), e.restoration(), Optional.empty()));
        return e.kind() == TaskKind.RESTART
                ? next.toBuilder()
                        .rollout(rollout -> rollout.withStep(e.instance(), e.operation(), e.at()))
                        .build()
                : next;
    }

    static ClusterState withFailure(ClusterState state, OperationId operation, String reason) {
        return state.toBuilder()
                .rollout(rollout -> rollout.withFailedStep(operation, reason))
                .build();
    }

    private static ClusterState withRotation(ClusterState state, UnaryOperator<PasswordRotation> step) {
        return state.toBuilder().rotation(state.rotation().map(step)).build();
    }

    private static ClusterState endRollout(ClusterState state, OperationId operation) {
        return state.rollout()
                        .filter(rollout -> rollout.operation().equals(operation))
                        .isPresent()
                ? state.toBuilder().endRollout().build()
                : state;
    }

    private static ClusterState beginTask(ClusterState state, InstanceId id, InstanceTask task) {
        return state.toBuilder().with(id, instance -> instance.begin(task)).build();
    }

    static ClusterState endTask(ClusterState state, InstanceId id, OperationId operation) {
        return state.toBuilder()
                .with(
                        id,
                        instance -> instance.task()
                                        .filter(task -> task.operation().equals(operation))
                                        .isPresent()
                                ? instance.finishTask()
                                : instance)
                .build();
    }
}
