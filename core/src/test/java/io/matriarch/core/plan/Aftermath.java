package io.matriarch.core.plan;

import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.cluster.RunningOperations;
import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.host.FleetHost;
import io.matriarch.core.leadership.PendingFailover;
import io.matriarch.core.replication.CommitWait;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ActivityEvents.SessionEndOrdered;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.HandoverEvents.HandoverEnded;
import io.matriarch.protocol.event.HostEvents.HostWorkChanged;
import io.matriarch.protocol.event.ImportEvents.ImportAdvanced;
import io.matriarch.protocol.event.ImportEvents.ImportEnded;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.JobEvents.JobEnded;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.event.RolloutEvents.RolloutCompleted;
import io.matriarch.protocol.event.RolloutEvents.ScheduleTriggered;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationCompleted;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.TerminationDecided;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeEnded;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.logical.Import;
import io.matriarch.protocol.logical.LinkStep;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What the journal says of the minutes after one moment. It reads events only, and shares no code with the plans.
 *
 * @param start the inputs at that moment
 * @param end the cluster afterwards
 */
record Aftermath(DecisionContext start, List<ClusterEvent> events, ModelCluster end) {

    private static final int ROUNDS = 90;

    /** Lets a copy of {@code moment} run after {@code first}. A queued host gets its turn at once, and each step of its job succeeds. */
    static Aftermath of(ModelCluster moment, Consumer<ModelCluster> first) {
        var cluster = moment.copy();
        first.accept(cluster);
        for (var round = 0; round < ROUNDS; round++) {
            cluster.round(() -> {});
            for (var member : cluster.state().instances().values()) {
                var host = new FleetHost(cluster.state(), member);
                var isInJob = host.isBusy()
                        && host.work().flatMap(work -> work.order().job()).isPresent()
                        && host.phase().isWithin(HostWork.Phase.DRAINED, HostWork.Phase.REBOOTING);
                if (host.phase() == HostWork.Phase.QUEUED || isInJob) {
                    cluster.send(new ClusterCommand.Host(member.id(), host.advance(), false));
                }
            }
        }
        var journal = cluster.journal();
        return new Aftermath(moment.context(), journal.subList(moment.journal().size(), journal.size()), cluster);
    }

    /** The members that had an open transaction at the start, and whose server was stopped. */
    List<InstanceId> interrupted() {
        return start.members(id -> start.observed()
                        .node(id)
                        .currentReport()
                        .flatMap(AgentReport::clients)
                        .isPresent()
                && events.stream().anyMatch(event -> stops(event, id)));
    }

    private boolean stops(ClusterEvent event, InstanceId id) {
        return switch (event) {
            case TerminationDecided e ->
                !wasScheduled(e.operation())
                        && e.transactions().stream().anyMatch(one -> one.contains(BusyHosts.transactionOn(id)));
            case InstanceTaskStarted e ->
                e.instance().equals(id)
                        && (e.kind() == TaskKind.REINIT || e.kind().removes());
            case FailoverStarted e ->
                e.restored().isPresent() || (e.from().equals(Optional.of(id)) && !e.to().equals(id));
            case SiteRoleChanged e ->
                e.record().role() == SiteRole.FENCED && start.state().isLedBy(id);
            case MajorUpgradeAdvanced e -> e.phase() == UpgradePhase.ROLLING_BACK;
            case ClusterRemovalStarted _ -> true;
            default -> false;
        };
    }

    /** A scheduled operation has a plan of its own. */
    private boolean wasScheduled(OperationId operation) {
        return events.stream()
                .anyMatch(event ->
                        event instanceof ScheduleTriggered e && e.operation().equals(Optional.of(operation)));
    }

    /** The operations of the start that are over without having succeeded. A wait has no success of its own, nor has a finished drain. */
    List<OperationId> cutShort() {
        var running = running();
        return RunningOperations.in(start).stream()
                .filter(one -> !(one instanceof PendingFailover || one instanceof CommitWait))
                .filter(one -> !one.progress().phase().equals(HostWork.Phase.DRAINED.word()))
                .map(Operation::id)
                .filter(id -> events.stream().anyMatch(event -> fails(event, id))
                        || (!running.contains(id) && events.stream().noneMatch(event -> completes(event, id))))
                .toList();
    }

    List<OperationId> running() {
        return RunningOperations.in(end.context()).stream().map(Operation::id).toList();
    }

    /** These may stay listed for their cleanup. */
    private static boolean fails(ClusterEvent event, OperationId id) {
        return switch (event) {
            case MajorUpgradeEnded e -> e.operation().equals(id) && !e.succeeded();
            case ImportEnded e -> e.operation().equals(id) && !e.succeeded();
            case HostWorkChanged e ->
                e.work().order().operation().equals(id) && e.work().failure().isPresent();
            default -> false;
        };
    }

    private static boolean completes(ClusterEvent event, OperationId id) {
        return switch (event) {
            case InstanceTaskCompleted e -> e.operation().equals(id);
            case SwitchoverCompleted e -> e.operation().equals(id);
            case FailoverCompleted e -> e.operation().equals(id);
            case RolloutCompleted e -> e.operation().equals(id);
            case ScheduleTriggered e -> e.schedule().equals(id);
            case PasswordRotationCompleted e -> e.operation().equals(id);
            case MajorUpgradeEnded e -> e.operation().equals(id);
            case ImportEnded e -> e.operation().equals(id);
            case HandoverEnded e -> e.operation().equals(id) && e.failure().isEmpty();
            case JobEnded e -> e.operation().equals(id) && !e.aborted();
            case ClusterRemoved e -> e.operation().equals(id);
            default -> false;
        };
    }

    /** The first other member that became primary. */
    Optional<InstanceId> successor() {
        var state = start.state();
        for (var event : events) {
            state = state.evolve(event);
            var leader = state.leader().map(Leadership::instance);
            if (start.state().leader().isPresent()
                    && leader.filter(id -> !start.state().isLedBy(id)).isPresent()) {
                return leader;
            }
        }
        return Optional.empty();
    }

    /** The members whose data directory was deleted or replaced. */
    List<InstanceId> emptied() {
        return start.members(id -> events.stream().anyMatch(event -> switch (event) {
            case InstanceTaskStarted e ->
                e.instance().equals(id) && (e.kind() == TaskKind.REINIT || e.kind() == TaskKind.REMOVE_WITH_DATA);
            case FailoverStarted e -> e.restored().isPresent();
            case ClusterRemovalStarted e -> e.deleteData();
            default -> false;
        }));
    }

    /** The members that were restarted while they were the primary. */
    List<InstanceId> restartedAsPrimary() {
        var restarted = new ArrayList<InstanceId>();
        var state = start.state();
        for (var event : events) {
            if (event instanceof InstanceTaskStarted e && e.kind() == TaskKind.RESTART && state.isLedBy(e.instance())) {
                restarted.add(e.instance());
            }
            state = state.evolve(event);
        }
        return restarted;
    }

    boolean endedASession() {
        return events.stream().anyMatch(SessionEndOrdered.class::isInstance);
    }

    boolean closedASource() {
        return events.stream().anyMatch(event -> event instanceof ImportAdvanced e && e.step() == LinkStep.FENCE);
    }

    /** The imported databases whose copy was removed. */
    List<String> emptiedDatabases() {
        return start.state().runningImports().stream()
                .filter(one -> events.stream()
                        .anyMatch(event -> event instanceof ImportAdvanced e
                                && e.link().equals(one.id())
                                && e.step() == LinkStep.ABORT))
                .map(Import::database)
                .toList();
    }

    boolean leavesCommitsWaiting() {
        return !end.acknowledgesCommits()
                && RunningOperations.in(end.context()).stream().anyMatch(CommitWait.class::isInstance);
    }

    /** The stop for an upgrade that was under way belongs to that upgrade's plan. */
    boolean stoppedCluster() {
        return events.stream().anyMatch(event -> switch (event) {
            case ClusterRemovalStarted _ -> true;
            case MajorUpgradeAdvanced e ->
                e.phase() == UpgradePhase.STOPPING
                        && start.state().majorUpgrade().isEmpty();
            default -> false;
        });
    }

    List<InstanceId> rebooted() {
        return start.members(id -> events.stream()
                .anyMatch(event -> event instanceof HostWorkChanged e
                        && e.instance().equals(id)
                        && e.work().phase() == HostWork.Phase.REBOOTING));
    }

    /** The primary's slots that its successor lacked, or all of them after a restore. */
    List<String> lostSlots() {
        var isRestored = events.stream()
                .anyMatch(event ->
                        event instanceof FailoverStarted e && e.restored().isPresent());
        return start.state().leader().stream()
                .flatMap(leader -> slotsAtStart(leader.instance()))
                .filter(name -> isRestored
                        || successor()
                                .filter(id -> slotsAtStart(id).noneMatch(name::equals))
                                .isPresent())
                .toList();
    }

    private Stream<String> slotsAtStart(InstanceId id) {
        return start.observed().node(id).postgres().stream().flatMap(server -> server.userSlots().ready().stream());
    }

    /** The members that have left a cluster that goes on. Each has a repository on its own disks. */
    List<InstanceId> departed() {
        return start.members(id -> start.state().instance(id).orElseThrow().membership() == Membership.JOINED
                && events.stream().noneMatch(ClusterRemovalStarted.class::isInstance)
                && events.stream()
                        .anyMatch(event -> event instanceof InstanceRemoved e
                                && e.instance().equals(id)));
    }

    /** The branches that were open at the start, and have ended. */
    List<OperationId> closedBranches() {
        return RunningOperations.in(start).stream()
                .filter(one -> one.stage() == Admission.Stage.BRANCH)
                .map(Operation::id)
                .filter(id -> !running().contains(id))
                .toList();
    }

    boolean mayHaveLostCommits() {
        return events.stream().anyMatch(event -> switch (event) {
            case FailoverStarted e ->
                e.restored().isPresent()
                        || e.possibleLoss()
                                .filter(loss -> !loss.equals(PossibleLoss.NONE))
                                .isPresent();
            // Only a fallback that has caught up is told to open.
            case MajorUpgradeAdvanced e ->
                e.phase() == UpgradePhase.ROLLING_BACK && !e.orders().containsValue(UpgradeStep.OPEN);
            default -> false;
        });
    }
}
