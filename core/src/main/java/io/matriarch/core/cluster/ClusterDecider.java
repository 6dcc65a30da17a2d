package io.matriarch.core.cluster;

import io.matriarch.core.backup.StanzaTakeover;
import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Requested;
import io.matriarch.core.drain.Drain;
import io.matriarch.core.failover.RecordedInputs;
import io.matriarch.core.handover.HandoverCommands;
import io.matriarch.core.host.HostDecider;
import io.matriarch.core.instance.TaskDecider;
import io.matriarch.core.job.JobDecider;
import io.matriarch.core.leadership.FirstWrite;
import io.matriarch.core.leadership.LeaderDecider;
import io.matriarch.core.leadership.PauseDecider;
import io.matriarch.core.logical.ImportDecider;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.plan.Guards;
import io.matriarch.core.rollout.RestartPlanner;
import io.matriarch.core.rollout.Scheduling;
import io.matriarch.core.rotation.RotationProgress;
import io.matriarch.core.site.SiteDecider;
import io.matriarch.core.upgrade.MajorUpgradeDecider;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ActivityEvents.SessionEndOrdered;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.event.LifecycleEvents.CommandRefused;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Decides each command of an operator. It is pure: it only returns events. */
public final class ClusterDecider {

    /** These rules as an object, for a feature that needs the answer of another one. */
    public static final CommandDecider RULES = new CommandDecider() {
        @Override
        public Decision decide(DecisionContext context, ClusterCommand command) {
            return ClusterDecider.decide(context.state(), command, context.observed(), context.now(), context.ids());
        }

        @Override
        public Optional<Refusal> refusal(DecisionContext context, Requested requested, Predicate<Operation> counts) {
            return CommandAdmission.refusal(context, requested, counts);
        }

        @Override
        public List<Operation> running(DecisionContext context) {
            return RunningOperations.in(context);
        }

        @Override
        public List<Operation> meantBy(DecisionContext context, ClusterCommand.Abort abort) {
            return RunningOperations.meantBy(abort, context);
        }
    };

    private final DecisionContext context;
    private final ClusterState state;
    private final Observations observed;
    private final Instant now;
    private final IdGenerator ids;

    private ClusterDecider(ClusterState state, Observations observed, Instant now, IdGenerator ids) {
        this.context = new DecisionContext(state, observed, now, ids);
        this.state = state;
        this.observed = observed;
        this.now = now;
        this.ids = ids;
    }

    /** The answer to {@code command}. */
    public static Decision decide(
            ClusterState state, ClusterCommand command, Observations observed, Instant now, IdGenerator ids) {
        return decide(new DecisionContext(state, observed, now, ids), CommandRequest.of(command));
    }

    /** The same with the caller's options. */
    public static Decision decide(DecisionContext context, CommandRequest request) {
        var state = context.state();
        var now = context.now();
        var decision = new ClusterDecider(state, context.observed(), now, context.ids()).admit(request.command());
        return switch (request.options().noTerminate() ? Drain.withoutTermination(decision, now) : decision) {
            case Decision.Accepted(var operation, var events) ->
                Guards.refusal(DecisionContext.preview(state, context.observed(), now), request, events)
                        .map(ClusterDecider::refused)
                        .orElseGet(() -> new Decision.Accepted(operation, FirstWrite.superseding(state, events, now)));
            case Decision.Refused refused -> refused;
        };
    }

    /** The answer to a command that needs no observations, such as {@code adopt} and {@code release}. */
    public static Decision decideUnobserved(ClusterState state, ClusterCommand command, Instant now, IdGenerator ids) {
        return decide(state, command, Observations.none(now), now, ids);
    }

    private Decision admit(ClusterCommand command) {
        if (isFree()) {
            if (command instanceof ClusterCommand.Adopt) {
                return HandoverCommands.start(state, command, now, ids);
            }
            return command instanceof ClusterCommand.Apply(var spec)
                    ? new ApplyDecider(state, observed, now, ids).register(spec)
                    : refused(new Refusal.NoSuchCluster(state.name()));
        }
        var target = target(command);
        if (target.isPresent() && state.instance(target.get()).isEmpty()) {
            return refused(new Refusal.NoSuchInstance(state.name(), target.get()));
        }
        return CommandAdmission.decide(
                context,
                command,
                command instanceof ClusterCommand.StartJob job
                        ? new JobDecider(context, job).targets()
                        : target.stream().toList(),
                () -> decide(command));
    }

    /** The instance that the command names, or on which it would run. */
    private Optional<InstanceId> target(ClusterCommand command) {
        return switch (command) {
            case ClusterCommand.RemoveInstance c -> Optional.of(c.instance());
            case ClusterCommand.Restart c -> Optional.of(c.instance());
            case ClusterCommand.Reinit c -> Optional.of(c.instance());
            case ClusterCommand.EndSession c -> Optional.of(c.instance());
            case ClusterCommand.Switchover c -> c.candidate();
            case ClusterCommand.Failover c -> c.candidate();
            case ClusterCommand.StartJob c -> c.instance();
            case ClusterCommand.Host c -> Optional.of(c.instance());
            case ClusterCommand.Backup _ -> state.leader().map(Leadership::instance);
            case ClusterCommand.Restore c -> c.instance().or(tasks()::whereBackupsAre);
            case ClusterCommand.Apply _,
                    ClusterCommand.AddInstance _,
                    ClusterCommand.RemoveCluster _,
                    ClusterCommand.Adopt _,
                    ClusterCommand.Release _,
                    ClusterCommand.Pause _,
                    ClusterCommand.Resume _,
                    ClusterCommand.Maintain _,
                    ClusterCommand.CancelSchedule _,
                    ClusterCommand.AbortRestart _,
                    ClusterCommand.Unsupported _,
                    ClusterCommand.UpgradeMajor _,
                    ClusterCommand.ImportDatabase _,
                    ClusterCommand.Rotate _,
                    ClusterCommand.Site _,
                    ClusterCommand.Abort _ -> Optional.empty();
        };
    }

    private Decision decide(ClusterCommand command) {
        return switch (command) {
            case ClusterCommand.Apply c -> new ApplyDecider(state, observed, now, ids).converge(c.spec());
            case ClusterCommand.AddInstance c -> new ApplyDecider(state, observed, now, ids).add(c.instance());
            case ClusterCommand.RemoveInstance c ->
                new HostDecider(context, RULES, c.instance())
                        .underMaintenance()
                        .orElseGet(() -> tasks().removeInstance(c));
            case ClusterCommand.RemoveCluster c -> tasks().removeCluster(c);
            case ClusterCommand.Adopt _, ClusterCommand.Release _ -> HandoverCommands.start(state, command, now, ids);
            case ClusterCommand.Switchover c ->
                state.isStandby()
                        ? new LeaderDecider(state, observed, now, ids).switchover(c)
                        : withInputs(
                                new LeaderDecider(state, observed, now, ids).switchover(c),
                                new DecisionInputs.Request(true, c.candidate(), false));
            case ClusterCommand.Failover c
            when c.force()
                    && c.candidate()
                            .filter(id -> HostEligibility.of(state, id).needsConsent())
                            .isPresent() ->
                new ClusterDecider(HostDecider.consenting(state, c.candidate().orElseThrow()), observed, now, ids)
                        .decide(c);
            case ClusterCommand.Failover c -> failover(c);
            case ClusterCommand.Pause c -> PauseDecider.pause(state, c, now);
            case ClusterCommand.Resume c ->
                state.paused()
                        ? accepted(new ClusterResumed(now))
                        : refused(new Refusal.NothingToDo("cluster %s is not paused".formatted(state.name())));
            case ClusterCommand.Restart c -> tasks().startTask(c.instance(), TaskKind.RESTART);
            case ClusterCommand.Maintain c -> new Scheduling(context, RULES).decide(c);
            case ClusterCommand.CancelSchedule c -> Scheduling.cancel(state, c.schedule(), now);
            case ClusterCommand.AbortRestart c -> RestartPlanner.abort(state, now);
            case ClusterCommand.Unsupported c -> accepted(new CommandRefused(c.name(), "unsupported", c.reason(), now));
            case ClusterCommand.Reinit c -> tasks().reinit(c.instance());
            case ClusterCommand.UpgradeMajor c -> MajorUpgradeDecider.decide(context, RULES, c.request());
            case ClusterCommand.ImportDatabase c -> new ImportDecider(context, c.request()).decide();
            case ClusterCommand.Backup c -> StanzaTakeover.of(state, c, tasks().backup(c.type()), now);
            case ClusterCommand.Restore c -> tasks().restore(c);
            case ClusterCommand.StartJob c -> new JobDecider(context, c).decide();
            case ClusterCommand.Site c -> new SiteDecider(context).decide(c.request());
            case ClusterCommand.Host c -> new HostDecider(context, RULES, c.instance()).decide(c.request());
            case ClusterCommand.EndSession c -> accepted(new SessionEndOrdered(c.instance(), c.order(), now));
            case ClusterCommand.Rotate c -> RotationProgress.start(context);
            case ClusterCommand.Abort c -> RunningOperations.abort(context, c);
        };
    }

    private Decision failover(ClusterCommand.Failover command) {
        var decider = new LeaderDecider(state, observed, now, ids);
        if (decider.prefersSwitchover(command)
                && admit(new ClusterCommand.Switchover(command.candidate())) instanceof Decision.Accepted switchover) {
            return switchover;
        }
        return withInputs(
                decider.failover(command), new DecisionInputs.Request(false, command.candidate(), command.force()));
    }

    private Decision withInputs(Decision decision, DecisionInputs.Request request) {
        return decision instanceof Decision.Accepted(var operation, var events)
                ? new Decision.Accepted(operation, RecordedInputs.addTo(events, state, observed, Optional.of(request)))
                : decision;
    }

    private boolean isFree() {
        return switch (state.lifecycle()) {
            case UNKNOWN, REMOVED -> true;
            case MANAGED, LEAVING -> false;
        };
    }

    private static Decision accepted(ClusterEvent event) {
        return new Decision.Accepted(Optional.empty(), List.of(event));
    }

    private static Decision refused(Refusal refusal) {
        return new Decision.Refused(refusal);
    }

    private TaskDecider tasks() {
        return new TaskDecider(state, observed, now, ids);
    }
}
