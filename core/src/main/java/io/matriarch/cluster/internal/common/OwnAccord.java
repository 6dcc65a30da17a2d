package io.matriarch.cluster.internal.common;

import io.matriarch.cluster.ClusterDecider;
import io.matriarch.cluster.Decision;
import io.matriarch.failover.Observations;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverStarted;
import io.matriarch.protocol.event.InstanceTaskStarted;
import io.matriarch.protocol.event.SwitchoverStarted;
import io.matriarch.protocol.id.IdGenerator;
import java.time.Instant;

/** What is done as if somebody had asked for it, with the same objections. Nobody has, so the journal says why. */
public final class OwnAccord {

    private OwnAccord() {}

    public static Decision decide(
            ClusterState state, ClusterCommand command, String why, Observations seen, Instant now, IdGenerator ids) {
        return switch (ClusterDecider.decide(state, command, seen, now, ids)) {
            case Decision.Accepted(var operation, var events) ->
                new Decision.Accepted(
                        operation,
                        events.stream().map(event -> explained(event, why)).toList());
            case Decision.Refused refused -> refused;
        };
    }

    private static ClusterEvent explained(ClusterEvent event, String why) {
        return switch (event) {
            case InstanceTaskStarted started -> started.because(why);
            case SwitchoverStarted started -> started.because(why);
            case FailoverStarted started -> started.because(why);
            default -> event;
        };
    }
}
