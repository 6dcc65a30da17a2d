package io.matriarch.cluster;

import io.matriarch.cluster.internal.common.ClusterCondition;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterPaused;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Decides {@code pause}, and refuses what agents would not carry out while their hands are off. */
final class Pausing {

    private Pausing() {}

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

    static Decision guarded(ClusterState state, ClusterCommand command, Decision decision) {
        var changes = decision instanceof Decision.Accepted(var _, var events) && !events.isEmpty();
        return changes
                        && state.handsOff().isPresent()
                        && !state.isOutdated()
                        && !(command instanceof ClusterCommand.Resume
                                || command instanceof ClusterCommand.CancelSchedule
                                || command instanceof ClusterCommand.Abort
                                || command instanceof ClusterCommand.Release
                                || command instanceof ClusterCommand.Unsupported)
                ? new Decision.Refused(
                        new Refusal.NotReady(state.name(), "it is paused with --hands-off; resume it first"))
                : decision;
    }
}
