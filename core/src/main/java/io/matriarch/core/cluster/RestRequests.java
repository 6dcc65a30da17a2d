package io.matriarch.core.cluster;

import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.rollout.MaintenanceDecider;
import io.matriarch.protocol.agent.RestReply;
import io.matriarch.protocol.agent.RestRequest;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.rollout.Schedule;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Translates the requests of Patroni's REST API into commands, and their answers back. */
public final class RestRequests {

    private RestRequests() {}

    /** What a request leads to. */
    public sealed interface Step {

        record Execute(ClusterCommand command) implements Step {}

        record Reply(RestReply reply) implements Step {}
    }

    /** @param agent the instance whose agent has accepted the request */
    public static Step of(ClusterState state, InstanceId agent, RestRequest request) {
        if (!(request instanceof RestRequest.Overwritten || request instanceof RestRequest.HostStops)
                && state.settings().declared(NamedSetting.REST_USER).isEmpty()) {
            return reply(RestReply.Status.REFUSED, "the inventory declares no patroni_password");
        }
        return switch (request) {
            case RestRequest.Maintain(var what, var due) -> maintain(state, agent, what, due);
            case RestRequest.Failover failover -> failover(state, failover);
            case RestRequest.HostStops(var isRepeated) ->
                isRepeated || state.paused() || state.change().isPresent() || !state.isLedBy(agent)
                        ? new Step.Reply(accepted(state, state.change().map(LeadershipChange::operation)))
                        : new Step.Execute(new ClusterCommand.Maintain(
                                new Maintenance.Switchover(Optional.of(agent), Optional.empty())));
            case RestRequest.Reinitialize() -> new Step.Execute(new ClusterCommand.Reinit(agent));
            case RestRequest.SetPause(var paused) ->
                new Step.Execute(paused ? new ClusterCommand.Pause() : new ClusterCommand.Resume());
            case RestRequest.SetStandby(var standby) ->
                new Step.Execute(new ClusterCommand.Site(
                        standby
                                ? new SiteRequest.Demote(false, false)
                                : new SiteRequest.Promote(Optional.empty(), SiteRequest.Force.IF_UNREACHABLE),
                        false));
            case RestRequest.CancelSwitchover() -> cancel(switchover(state.scheduled()));
            case RestRequest.CancelRestart() -> cancel(restart(state.scheduled(), agent));
            case RestRequest.Progress(var operation) ->
                new Step.Reply(accepted(
                        state, state.change().map(LeadershipChange::operation).filter(operation::equals)));
            case RestRequest.Overwritten(var key) ->
                new Step.Execute(
                        switch (key) {
                            case CONFIG ->
                                new ClusterCommand.Unsupported(
                                        "edit-config",
                                        "the key config in etcd was changed, and has been reset; change the inventory and run `matriarch apply`");
                            case FAILOVER ->
                                new ClusterCommand.Unsupported(
                                        "failover",
                                        "the key failover in etcd was changed, and has been reset; repeat the request when an agent is reachable, or use `matriarch`");
                        });
        };
    }

    /** The earliest scheduled switchover, which is the one that Patroni's clients are shown. */
    public static Optional<Schedule> switchover(List<Schedule> schedules) {
        return schedules.stream()
                .filter(schedule -> schedule.what() instanceof Maintenance.Switchover)
                .findFirst();
    }

    /** The earliest scheduled restart of that instance alone. */
    public static Optional<Schedule> restart(List<Schedule> schedules, InstanceId instance) {
        return schedules.stream()
                .filter(schedule -> schedule.what() instanceof Maintenance.Restart restart
                        && restart.instance().equals(instance))
                .findFirst();
    }

    /** @param state in which the command was given */
    public static RestReply reply(ClusterState state, CommandAnswer answer) {
        return switch (answer) {
            case CommandAnswer.Accepted accepted ->
                accepted.events().isEmpty()
                        ? RestReply.of(RestReply.Status.NOTHING_TO_DO, "")
                        : accepted(state, accepted.operation());
            case CommandAnswer.Refused(var refusal) ->
                RestReply.of(
                        refusal instanceof Refusal.NothingToDo
                                ? RestReply.Status.NOTHING_TO_DO
                                : RestReply.Status.REFUSED,
                        refusal.sentence());
        };
    }

    private static Step maintain(ClusterState state, InstanceId agent, Maintenance what, Optional<Instant> due) {
        var isAllowed = switch (what) {
            case Maintenance.Switchover _ -> true;
            case Maintenance.Restart restart -> restart.instance().equals(agent);
            case Maintenance.Reload(var instance) -> instance.equals(agent);
            case Maintenance.RollingRestart _ -> false;
        };
        if (!isAllowed) {
            return reply(
                    RestReply.Status.REFUSED, "the agent of %s cannot request a %s".formatted(agent, what.words()));
        }
        var other = what instanceof Maintenance.Switchover
                ? switchover(state.scheduled())
                : restart(state.scheduled(), agent);
        return due.isPresent() && other.isPresent()
                ? reply(
                        RestReply.Status.ALREADY_SCHEDULED,
                        "another %s is already scheduled for %s"
                                .formatted(what.word(), other.get().due()))
                : new Step.Execute(new ClusterCommand.Maintain(what, due, false));
    }

    /** Patroni's users also fail over a healthy cluster; a switchover does that without loss. */
    private static Step failover(ClusterState state, RestRequest.Failover request) {
        var refusal = request.from().flatMap(id -> MaintenanceDecider.notPrimary(state, id));
        if (refusal.isPresent()) {
            return reply(RestReply.Status.REFUSED, refusal.get().sentence());
        }
        var to = Optional.of(request.to());
        return new Step.Execute(
                state.suspicion().isEmpty()
                        ? new ClusterCommand.Maintain(new Maintenance.Switchover(request.from(), to))
                        : new ClusterCommand.Failover(to, false));
    }

    private static Step cancel(Optional<Schedule> schedule) {
        return schedule.<Step>map(one -> new Step.Execute(new ClusterCommand.CancelSchedule(one.id())))
                .orElseGet(() -> reply(RestReply.Status.NOTHING_TO_DO, ""));
    }

    private static RestReply accepted(ClusterState state, Optional<OperationId> operation) {
        return new RestReply(
                RestReply.Status.ACCEPTED, "", operation, state.leader().map(Leadership::instance));
    }

    private static Step reply(RestReply.Status status, String detail) {
        return new Step.Reply(RestReply.of(status, detail));
    }
}
