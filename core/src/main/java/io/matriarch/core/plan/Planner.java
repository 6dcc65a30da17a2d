package io.matriarch.core.plan;

import io.matriarch.core.catalog.CatalogPlans;
import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Harm;
import io.matriarch.core.decision.Plan;
import io.matriarch.core.journal.FoundCluster;
import io.matriarch.core.logical.ImportOperation;
import io.matriarch.core.replication.CommitWarning;
import io.matriarch.core.rollout.MaintenanceDecider;
import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeOrdered;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.HandoverEvents.HandoverStarted;
import io.matriarch.protocol.event.JobEvents.JobStarted;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.event.RolloutEvents.ScheduleCancelled;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DefaultParameters;
import io.matriarch.protocol.spec.ParameterChange;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.wal.Destruction;
import java.util.List;
import java.util.Optional;

/** Works out the {@link Plan} of an accepted command from the state before it and the events that its decider has chosen. */
public final class Planner {

    private static final List<String> BOUND_TO_PRIMARY = List.of(
            "max_connections",
            "max_locks_per_transaction",
            "max_prepared_transactions",
            "max_wal_senders",
            "max_worker_processes");

    private final CommandDecider decider;
    private final PlanDraft plan;
    private final ClusterState state;
    private final MemberEffects members;
    private final DataEffects data;

    private Planner(CommandDecider decider, PlanDraft plan) {
        this.decider = decider;
        this.plan = plan;
        state = plan.state();
        members = new MemberEffects(plan);
        data = new DataEffects(plan);
    }

    /** @param events those with which {@code command} was accepted */
    public static Plan of(
            CommandDecider decider, DecisionContext before, ClusterCommand command, List<ClusterEvent> events) {
        var plan = new PlanDraft(before, events);
        CommitWarning.ofEvents(before.state(), events).ifPresent(plan::warn);
        new Planner(decider, plan).describe(command, events);
        new EndedOperations(decider, plan, command).describe();
        return plan.plan(command.word());
    }

    /** The plan of an {@code apply} that restarts those members, which only its caller can tell from their pending parameters. */
    public static Plan of(
            CommandDecider decider,
            DecisionContext before,
            ClusterCommand.Apply command,
            List<ClusterEvent> events,
            List<InstanceId> restarted) {
        var plan = new PlanDraft(before, events);
        var state = before.state();
        var hasSuccessor = !new Successors(plan).rolloutCandidates().isEmpty();
        var planner = new Planner(decider, plan);
        planner.apply();
        planner.members.restartInTurn(
                restarted,
                !hasSuccessor || mayLower(state.settings(), command.spec().settings()));
        new EndedOperations(decider, plan, command).describe();
        return plan.plan(command.word());
    }

    /** A standby cannot run with a lower value than its primary, so the primary is restarted first, in place. */
    private static boolean mayLower(ClusterSettings before, ClusterSettings after) {
        return ParameterChange.of(before, after).names().stream()
                .filter(BOUND_TO_PRIMARY::contains)
                .anyMatch(name -> number(after, name)
                        .flatMap(next -> number(before, name).filter(present -> present < next))
                        .isEmpty());
    }

    /** Empty where the value depends on the host. */
    private static Optional<Long> number(ClusterSettings settings, String name) {
        return Optional.ofNullable(
                        new DefaultParameters(settings).withDeclared().get(name))
                .filter(text -> text.matches("[0-9]{1,9}"))
                .map(Long::parseLong);
    }

    /** It has no default, so a new command does not compile without its plan. */
    private void describe(ClusterCommand command, List<ClusterEvent> events) {
        switch (command) {
            case ClusterCommand.Apply _ -> apply();
            case ClusterCommand.AddInstance(var spec) -> plan.step("clone %s on %s", spec.id(), spec.address());
            case ClusterCommand.RemoveInstance c -> members.remove(c.instance(), c.deleteData());
            case ClusterCommand.RemoveCluster _ -> members.removeAll();
            case ClusterCommand.Adopt _, ClusterCommand.Release _ -> handover();
            case ClusterCommand.Switchover _ -> members.switchover();
            case ClusterCommand.Failover _ -> failover();
            case ClusterCommand.Pause c -> pause(c);
            case ClusterCommand.Resume _ -> resume();
            case ClusterCommand.Restart c -> members.restart(c.instance());
            case ClusterCommand.Reinit c -> members.reinit(c.instance());
            case ClusterCommand.Maintain c -> maintain(c, events);
            case ClusterCommand.CancelSchedule _ ->
                plan.events(ScheduleCancelled.class)
                        .forEach(cancelled -> plan.step(
                                "cancel the scheduled %s", cancelled.what().words()));
            case ClusterCommand.AbortRestart _ -> plan.step("end the rolling restart after its current step");
            case ClusterCommand.Unsupported c -> plan.step("record that %s is refused", c.name());
            case ClusterCommand.UpgradeMajor c -> data.upgrade(c.request());
            case ClusterCommand.ImportDatabase c -> new ImportEffects(plan).of(c.request());
            case ClusterCommand.Backup c -> new BackupEffects(plan).backup(c);
            case ClusterCommand.Restore _ -> data.restore();
            case ClusterCommand.Rotate _ -> {
                plan.step("give new system passwords to every agent, then set them on the primary");
                plan.destroy(
                        Destruction.Kind.PASSWORD,
                        "the present passwords of the superuser, the replication role and the monitoring role");
            }
            case ClusterCommand.Abort c -> abort(c);
            case ClusterCommand.EndSession c -> endSession(c);
            case ClusterCommand.StartJob _ -> plan.events(JobStarted.class).forEach(job -> plan.step("%s", job.plan()));
            case ClusterCommand.Site c -> data.site(c.request(), events);
            case ClusterCommand.Host(var id, var request, var _) -> {
                switch (request) {
                    case HostRequest.Queue(var order) -> members.drain(id, order);
                    case HostRequest.Replace replace -> members.replace(id, replace);
                    case HostRequest.Undrain _ -> members.undrain(id);
                    case HostRequest.Promote _ -> members.switchover();
                    case HostRequest.Advance _, HostRequest.Wait _, HostRequest.Fail _ ->
                        plan.step("go on with the work on the host of %s", id);
                }
            }
        }
    }

    /** The steps are the differences from the inventory, which only the reader of that file knows. */
    private void apply() {
        plan.events(CatalogChangeOrdered.class)
                .flatMap(ordered -> ordered.order().drops().stream())
                .forEach(dropped -> {
                    plan.destroy(CatalogPlans.destruction(dropped));
                    if (dropped.kind() == CatalogObject.Kind.DATABASE || dropped.kind() == CatalogObject.Kind.ROLE) {
                        plan.clients(
                                "the sessions of %s are terminated",
                                dropped.withoutOid().describe());
                    }
                });
        plan.events(PromotionStarted.class).map(PromotionStarted::leader).forEach(plan::promote);
    }

    private void handover() {
        plan.events(HandoverStarted.class).forEach(started -> {
            var all = HandoverStep.of(started.kind());
            var rest = all.contains(started.step())
                    ? all.subList(all.indexOf(started.step()), all.size())
                    : List.of(started.step());
            rest.forEach(step -> plan.step("%s", step.sentence()));
            plan.clients("PostgreSQL keeps running, and nothing fails over meanwhile");
            switch (started.kind()) {
                case TO_PATRONI -> plan.protection("failover is up to Patroni");
                case TO_REPLICATION -> plan.protection("no automatic failover, and nothing restarts PostgreSQL");
                case FROM_PATRONI, FROM_REPLICATION -> {}
            }
        });
    }

    /** With force it may also end an upgrade or an adoption. */
    private void failover() {
        if (plan.events(SwitchoverStarted.class).findAny().isPresent()) {
            members.switchover();
        }
        plan.events(RevocationStarted.class).forEach(data::detach);
        plan.events(FailoverStarted.class).forEach(data::failover);
        data.rollback();
        if (plan.events(ClusterAdopted.class).findAny().isPresent()
                || state.leader().isEmpty()) {
            plan.step("go on without the members that have not reported");
            plan.loseCommits("unreported", "any commit that only another member has");
            var found = new FoundCluster(state, plan.before.observed(), plan.before.now());
            if (plan.events(ClusterAdopted.class).anyMatch(found::isPromotedBy)) {
                plan.step("promote this standby cluster; if its upstream still runs, both accept writes");
                plan.loseCommits("upstream", "any commit of the upstream that has not arrived");
            }
        }
    }

    private void pause(ClusterCommand.Pause command) {
        plan.step(
                command.handsOff().orElse(false)
                        ? "suspend automatic failover, and stop the agents from starting or reconfiguring PostgreSQL"
                        : "suspend automatic failover");
        state.scheduled()
                .forEach(schedule -> plan.warn("the scheduled %s does not run while the cluster is paused"
                        .formatted(schedule.what().words())));
    }

    /** The order names the session, so consent to it covers no other. */
    private void endSession(ClusterCommand.EndSession command) {
        var order = command.order();
        plan.step("%s", order.words(command.instance()));
        var effect = order.action() == SessionOrder.Action.CANCEL
                ? "the statement of %s fails, and so does its transaction; the session stays connected"
                : command.committing()
                        ? "%s is disconnected; if it is committing, that commit becomes visible although no standby has confirmed it"
                        : "%s is disconnected, and a transaction that it has open is rolled back";
        plan.clients("only the client of that session gets an error");
        plan.harm(Harm.Kind.ENDS_TRANSACTIONS, command, effect.formatted(order.session()));
    }

    private void resume() {
        plan.step("turn automatic failover on again");
        if (state.suspicion().isPresent()) {
            plan.warn("the primary is suspected to have failed, so a failover may start at once");
            data.resumeFailover();
        }
        handover();
    }

    /** A scheduled command is shown as it would run now. */
    private void maintain(ClusterCommand.Maintain command, List<ClusterEvent> events) {
        if (command.due().isPresent()) {
            plan.step(
                    "schedule a %s for %s",
                    command.what().words(), command.due().get());
            whenDue(command.what());
        } else if (!events.isEmpty()) {
            switch (command.what()) {
                case Maintenance.Switchover _ -> members.switchover();
                case Maintenance.Restart restart -> members.restart(restart.instance());
                case Maintenance.Reload(var id) -> plan.step("reload the configuration of %s", id);
                case Maintenance.RollingRestart _ ->
                    plan.events(RolloutStarted.class)
                            .flatMap(started -> started.restart().stream())
                            .forEach(members::restart);
            }
        }
    }

    /** What is in its way now may be gone by then, and must not hide what it does. */
    private void whenDue(Maintenance what) {
        switch (MaintenanceDecider.decide(plan.before, decider, what)) {
            case Decision.Accepted accepted ->
                plan.include(of(decider, plan.before, new ClusterCommand.Maintain(what), accepted.events()));
            case Decision.Refused(var refusal) -> {
                plan.warn("it would be refused now: " + refusal.sentence());
                if (what instanceof Maintenance.Restart restart) {
                    plan.include(of(decider, plan.before, new ClusterCommand.Restart(restart.instance()), List.of()));
                }
            }
        }
    }

    private void abort(ClusterCommand.Abort command) {
        decider.meantBy(plan.before, command)
                .forEach(operation -> operation.endedBy(command).ifPresent(ending -> {
                    plan.step("end %s, which loses %s", operation.title(), ending.loses());
                    if (command.force() && operation.force().isPresent() && !(operation instanceof ImportOperation)) {
                        plan.loseCommits(
                                operation.id() + " " + operation.progress().phase(),
                                "what --force gives up: " + ending.loses());
                    }
                }));
        members.removeAll();
        new ImportEffects(plan).abort();
        plan.events(FailoverStarted.class).forEach(data::failover);
        data.rollback();
        handover();
    }
}
