package io.matriarch.protocol.state;

import io.matriarch.protocol.drain.Termination;
import io.matriarch.protocol.event.RolloutEvents.RolloutAbandoned;
import io.matriarch.protocol.event.RolloutEvents.ScheduleTriggered;
import io.matriarch.protocol.event.SwitchoverEvents.TerminationDecided;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.member.InstanceTask;
import io.matriarch.protocol.rollout.Schedule;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Keeps the decisions about ending transactions. Each new one drops those of operations that are over. */
final class TerminationEvolution {

    private TerminationEvolution() {}

    static ClusterState on(ClusterState state, TerminationDecided event) {
        return with(state, new Termination(event.operation(), event.allowed(), event.at()));
    }

    /** The operation that a schedule starts inherits its prohibition. */
    static ClusterState on(ClusterState state, ScheduleTriggered event) {
        return event.operation()
                .filter(_ -> state.terminationDecided(event.schedule(), false).isPresent())
                .map(operation -> with(state, new Termination(operation, false, event.at())))
                .orElse(state);
    }

    /** The current step of a rollout goes on after its abort, and inherits its prohibition. */
    static ClusterState on(ClusterState state, RolloutAbandoned event) {
        return state.rollout()
                .filter(rollout ->
                        state.terminationDecided(rollout.operation(), false).isPresent())
                .flatMap(rollout -> rollout.turns().values().stream().max(Comparator.comparing(Rollout.Step::at)))
                .map(step -> with(state, new Termination(step.operation(), false, event.at())))
                .orElse(state);
    }

    private static ClusterState with(ClusterState state, Termination added) {
        var current = Stream.of(
                        state.change().map(LeadershipChange::operation).stream(),
                        state.rollout().map(Rollout::operation).stream(),
                        state.siteSwitch().map(SiteSwitch::operation).stream(),
                        state.majorUpgrade().map(MajorUpgrade::operation).stream(),
                        state.scheduled().stream().map(Schedule::id),
                        state.instances().values().stream()
                                .flatMap(member -> member.task().map(InstanceTask::operation).stream()))
                .flatMap(operations -> operations)
                .toList();
        var kept = state.terminations().orElse(List.of()).stream().filter(entry -> current.contains(entry.operation()));
        return state.withTerminations(
                Optional.of(Stream.concat(kept, Stream.of(added)).toList()));
    }
}
