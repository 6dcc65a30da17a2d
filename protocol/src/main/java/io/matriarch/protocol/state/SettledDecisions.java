package io.matriarch.protocol.state;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRecovered;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import java.util.Optional;

/**
 * An orchestrator without etcd and a deciding agent can both record the same change of primary, and the agent's events reach the journal
 * later. Those that lead up to the present primary change nothing, so an import never takes the state back.
 */
public final class SettledDecisions {

    private SettledDecisions() {}

    /** Whether {@code event} concerns an earlier primary, or repeats a step by which the present one was promoted. */
    public static boolean include(ClusterState state, ClusterEvent event) {
        var leader = state.leader().orElse(null);
        return leader != null
                && switch (event) {
                    case LeaderSuspected e -> e.epoch().isBefore(leader.epoch());
                    case LeaderRecovered e -> e.epoch().isBefore(leader.epoch());
                    case LeaderRestartOrdered e -> e.epoch().isBefore(leader.epoch());
                    case FailoverDeferred e -> e.epoch().isBefore(leader.epoch());
                    case FailoverRefused e -> e.epoch().isBefore(leader.epoch());
                    case StandbySetChosen e -> e.epoch().isBefore(leader.epoch());
                    case RevocationStarted e -> !leader.epoch().isBefore(e.epoch());
                    case FailoverStarted e -> hasReached(leader, e.epoch(), e.to());
                    case SwitchoverStarted e -> hasReached(leader, e.epoch(), e.to());
                    case LeaderPromoted e ->
                        !isOpen(state, e.operation()) && hasReached(leader, e.epoch(), e.leader(), e.timeline());
                    case FailoverCompleted e ->
                        !isOpen(state, e.operation()) && hasReached(leader, e.epoch(), e.leader(), e.timeline());
                    case SwitchoverCompleted e ->
                        !isOpen(state, e.operation()) && hasReached(leader, e.epoch(), e.leader(), e.timeline());
                    default -> false;
                };
    }

    /** The change of primary that is in progress, or that waits for its first write. */
    public static Optional<LeadershipChange> openChange(ClusterState state) {
        return state.change().or(() -> state.leader().flatMap(Leadership::unfinished));
    }

    public static boolean isOpen(ClusterState state, OperationId operation) {
        return openChange(state)
                .filter(change -> change.operation().equals(operation))
                .isPresent();
    }

    /** Where the two have given one epoch to different members, the agents' decision holds. */
    private static boolean hasReached(Leadership leader, Epoch epoch, InstanceId candidate) {
        return epoch.isBefore(leader.epoch()) || (epoch.equals(leader.epoch()) && candidate.equals(leader.instance()));
    }

    /** Only one of the two may have heard of the new timeline. */
    private static boolean hasReached(Leadership leader, Epoch epoch, InstanceId candidate, Timeline timeline) {
        return hasReached(leader, epoch, candidate) && timeline.compareTo(leader.timeline()) <= 0;
    }
}
