package io.matriarch.core.handover;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.leadership.PauseDecider;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.HandoverEvents.HandoverStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.handover.HandoverKind;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides {@code adopt} and {@code release}. */
public final class HandoverCommands {

    private HandoverCommands() {}

    public static Decision start(ClusterState state, ClusterCommand command, Instant now, IdGenerator ids) {
        return command instanceof ClusterCommand.Adopt adopt
                ? adopt(state, adopt, now, ids)
                : release(state, (ClusterCommand.Release) command, now, ids);
    }

    private static Decision adopt(ClusterState state, ClusterCommand.Adopt command, Instant now, IdGenerator ids) {
        if (state.lifecycle() == Lifecycle.MANAGED || state.lifecycle() == Lifecycle.LEAVING) {
            return new Decision.Refused(new Refusal.NothingToDo(
                    "cluster %s is already managed; use `matriarch apply` to change it".formatted(state.name())));
        }
        var spec = command.spec();
        var events = new ArrayList<ClusterEvent>();
        events.add(new ClusterRegistered(spec.name(), spec.settings().datedAt(now), now));
        spec.instances().forEach(instance -> events.add(new InstanceAdded(instance, now)));
        var kind = command.fromPatroni() ? HandoverKind.FROM_PATRONI : HandoverKind.FROM_REPLICATION;
        return started(events, ids.next(), kind, HandoverStep.INSTALL, now);
    }

    private static Decision release(ClusterState state, ClusterCommand.Release command, Instant now, IdGenerator ids) {
        if (state.suspicion().isPresent()) {
            return new Decision.Refused(new Refusal.NotReady(state.name(), "its primary is unhealthy"));
        }
        var pause = state.handsOff().isPresent()
                ? new Decision.Accepted(Optional.empty(), List.of())
                : PauseDecider.pause(state, new ClusterCommand.Pause(Optional.of(true)), now);
        return pause instanceof Decision.Accepted(var _, var events)
                ? started(events, ids.next(), HandoverOperation.kindOf(command), HandoverStep.SUSPEND, now)
                : pause;
    }

    private static Decision started(
            List<ClusterEvent> before, OperationId operation, HandoverKind kind, HandoverStep step, Instant now) {
        var events = new ArrayList<>(before);
        events.add(new HandoverStarted(operation, kind, step, now));
        return new Decision.Accepted(Optional.of(operation), events);
    }
}
