package io.matriarch.cluster;

import io.matriarch.cluster.internal.common.ClusterCondition;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterPaused;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Decides {@code pause}. */
final class PauseDecider {

    private PauseDecider() {}

    static Decision pause(ClusterState state, ClusterCommand.Pause command, Instant now) {
        var handsOff = command.handsOff().filter(on -> on);
        if (handsOff.isPresent() ? state.handsOff().isPresent() : state.paused()) {
            return new Decision.Refused(
                    new Refusal.NothingToDo("cluster %s is already paused".formatted(state.name())));
        }
        return handsOff.flatMap(_ -> ClusterCondition.withoutLeader(state))
                .<Decision>map(Decision.Refused::new)
                .orElseGet(() -> new Decision.Accepted(Optional.empty(), List.of(new ClusterPaused(now, handsOff))));
    }
}
