package io.matriarch.core.rollout;

import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Requested;
import io.matriarch.core.observation.StandbyCondition;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.RolloutEvents.ScheduleCancelled;
import io.matriarch.protocol.event.RolloutEvents.ScheduleCreated;
import io.matriarch.protocol.event.RolloutEvents.ScheduleSkipped;
import io.matriarch.protocol.event.RolloutEvents.ScheduleTriggered;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.rollout.Schedule;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Schedules operations, cancels them, and starts them when they are due. */
public record Scheduling(DecisionContext context, CommandDecider decider) {

    /** How long a due operation waits for the cluster to be ready before it is skipped. */
    static final Duration GRACE = Duration.ofMinutes(15);

    private static final Duration HORIZON = Duration.ofDays(366);
    private static final int MOST_SCHEDULES = 64;

    public Decision decide(ClusterCommand.Maintain command) {
        var state = context.state();
        var now = context.now();
        if (command.due().isEmpty()) {
            return MaintenanceDecider.decide(context, decider, command.what());
        }
        var due = command.due().get();
        var what = pinned(state, command.what());
        return MaintenanceDecider.mismatch(state, what)
                .or(() -> objection(state, what, due, now).map(why -> new Refusal.Contradiction(List.of(why))))
                .or(() -> paused(state))
                .<Decision>map(Decision.Refused::new)
                .orElseGet(() -> new Decision.Accepted(
                        Optional.empty(),
                        List.of(new ScheduleCreated(context.ids().next(), what, due, now))));
    }

    /** A switchover without a candidate is meant to relieve today's primary; after a failover it could make that one primary again. */
    private static Maintenance pinned(ClusterState state, Maintenance what) {
        return what instanceof Maintenance.Switchover(var from, var to) && from.isEmpty() && to.isEmpty()
                ? new Maintenance.Switchover(state.leader().map(Leadership::instance), to)
                : what;
    }

    private static Optional<String> objection(ClusterState state, Maintenance what, Instant due, Instant now) {
        if (!due.isAfter(now)) {
            return Optional.of("%s is in the past; it is %s".formatted(due, now.truncatedTo(ChronoUnit.SECONDS)));
        }
        if (due.isAfter(now.plus(HORIZON))) {
            return Optional.of("%s is more than %d days ahead".formatted(due, HORIZON.toDays()));
        }
        if (state.scheduled().size() >= MOST_SCHEDULES) {
            return Optional.of(
                    "%s already has %d scheduled operations; cancel one".formatted(state.name(), MOST_SCHEDULES));
        }
        if (state.scheduled().stream()
                .anyMatch(other -> other.what().equals(what) && other.due().equals(due))) {
            return Optional.of("the %s is already scheduled for %s".formatted(what.words(), due));
        }
        return switch (what) {
            case Maintenance.Reload _ -> Optional.of("a reload cannot be scheduled");
            case Maintenance.Switchover(var from, var to) ->
                to.filter(id -> from.equals(to)
                                || !state.instance(id).orElseThrow().spec().mayBePromoted())
                        .map("%s is not eligible for promotion"::formatted);
            case Maintenance.Restart _, Maintenance.RollingRestart _ -> Optional.empty();
        };
    }

    private static Optional<Refusal> paused(ClusterState state) {
        return state.paused()
                ? Optional.of(new Refusal.NotReady(
                        state.name(), "it is paused, and scheduled operations do not run during a pause"))
                : Optional.empty();
    }

    public static Decision cancel(ClusterState state, OperationId id, Instant now) {
        return state.scheduled().stream()
                .filter(schedule -> schedule.id().equals(id))
                .findFirst()
                .<Decision>map(schedule -> new Decision.Accepted(
                        Optional.empty(), List.of(new ScheduleCancelled(id, schedule.what(), now))))
                .orElseGet(() -> new Decision.Refused(
                        new Refusal.NothingToDo("%s has no scheduled operation %s".formatted(state.name(), id))));
    }

    /** The events of the first due operation that can start or has to be skipped. */
    public List<ClusterEvent> events() {
        for (var schedule : context.state().scheduled()) {
            var events = context.now().isBefore(schedule.due()) ? List.<ClusterEvent>of() : whenDue(schedule);
            if (!events.isEmpty()) {
                return events;
            }
        }
        return List.of();
    }

    private List<ClusterEvent> whenDue(Schedule schedule) {
        var now = context.now();
        var decision = paused(context.state())
                .or(this::unsettled)
                .<Decision>map(Decision.Refused::new)
                .orElseGet(() -> decider.decideAutomatic(
                        context, new ClusterCommand.Maintain(schedule.what()), "scheduled for " + schedule.due()));
        if (now.isAfter(deadline(schedule))) {
            var why = decision instanceof Decision.Refused(var refusal)
                    ? refusal.sentence()
                    : "no orchestrator was running, or the cluster was not ready";
            return skipped(
                    schedule,
                    "it could not start within %d minutes of %s: %s".formatted(GRACE.toMinutes(), schedule.due(), why),
                    now);
        }
        return switch (decision) {
            case Decision.Accepted(var operation, var events) ->
                Stream.concat(
                                Stream.of(new ScheduleTriggered(schedule.id(), schedule.what(), operation, now)),
                                events.stream())
                        .toList();
            case Decision.Refused(var refusal) ->
                isTemporary(refusal) ? List.of() : skipped(schedule, refusal.sentence(), now);
        };
    }

    /** Operations that are due together run one after the other, so that they never stop two servers at once. */
    private Optional<Refusal> unsettled() {
        var state = context.state();
        if (state.suspicion().isPresent()) {
            return Optional.of(new Refusal.NotReady(state.name(), "its primary is unhealthy"));
        }
        return decider.refusal(context.asPreview(), Requested.DUE, _ -> true)
                .or(() -> state.instances().values().stream()
                        .filter(instance -> !state.isLedBy(instance.id()) && instance.membership() == Membership.JOINED)
                        .filter(instance -> !StandbyCondition.isAsDeclared(state, context.observed(), instance))
                        .findFirst()
                        .map(instance ->
                                new Refusal.NotReady(state.name(), "%s is not streaming".formatted(instance.id()))));
    }

    private static boolean isTemporary(Refusal refusal) {
        return refusal instanceof Refusal.Busy
                || refusal instanceof Refusal.NotReady
                || refusal instanceof Refusal.NoCandidate;
    }

    private static List<ClusterEvent> skipped(Schedule schedule, String reason, Instant now) {
        return List.of(new ScheduleSkipped(schedule.id(), schedule.what(), reason, now));
    }

    /** When it is skipped if it has not started. */
    static Instant deadline(Schedule schedule) {
        return schedule.due().plus(GRACE);
    }
}
