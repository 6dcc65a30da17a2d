package io.matriarch.core.backup;

import io.matriarch.core.decision.Decision;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.ArrayList;

/** The takeover of a cluster's repositories. It is admitted like the backup with which it ends. */
public final class StanzaTakeover {

    private StanzaTakeover() {}

    /** The decision about {@code command}, given the decision about its backup alone. */
    public static Decision of(ClusterState state, ClusterCommand.Backup command, Decision backup, Instant now) {
        if (command.takeover().isEmpty() || !(backup instanceof Decision.Accepted accepted)) {
            return backup;
        }
        var events = new ArrayList<ClusterEvent>();
        var inside = state.settings().databaseSettings();
        if (!inside.archiving().equals(inside)) {
            events.add(new ClusterReconfigured(state.settings().withInterior(inside.archiving()), now));
        }
        var primary = state.leader().orElseThrow().instance();
        events.add(new InstanceTaskStarted(accepted.operation().orElseThrow(), primary, TaskKind.TAKE_OVER, now)
                .because(command.takeover().get()));
        return new Decision.Accepted(accepted.operation(), events);
    }
}
