package io.matriarch.core.leadership;

import io.matriarch.core.decision.ClusterCondition;
import io.matriarch.core.decision.Decision;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Decides {@code pause}. */
public final class PauseDecider {

    private PauseDecider() {}

    public static Decision pause(ClusterState state, ClusterCommand.Pause command, Instant now) {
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
