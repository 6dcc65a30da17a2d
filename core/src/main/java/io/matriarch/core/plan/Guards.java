package io.matriarch.core.plan;

import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.replication.NeededStandbys;
import io.matriarch.core.text.MemberNames;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.wal.Destruction;
import java.util.List;
import java.util.Optional;

/** Refuses a command that its decider has accepted, for what it would cost. */
public final class Guards {

    private Guards() {}

    /** @param events those with which the command was accepted */
    public static Optional<Refusal> refusal(
            CommandDecider decider, DecisionContext before, CommandRequest request, List<ClusterEvent> events) {
        return safeguard(decider, before, request.command(), events)
                .or(() -> takenAway(request.command())
                        .filter(_ -> !request.options().force())
                        .flatMap(id -> lastStandby(before, id)));
    }

    /** An {@code apply} goes by the setting that it declares, a removal by the one in force. */
    private static Optional<Refusal> safeguard(
            CommandDecider decider, DecisionContext before, ClusterCommand command, List<ClusterEvent> events) {
        var name = before.state().name();
        if (command instanceof ClusterCommand.Apply(var spec) && spec.settings().isGuarded()) {
            return destroyed(decider, before, command, events, Destruction.Kind.DATABASE, Destruction.Kind.SCHEMA)
                    .map(what -> new Refusal.Guarded(name, Optional.of(what)));
        }
        var removes =
                command instanceof ClusterCommand.RemoveInstance || command instanceof ClusterCommand.RemoveCluster;
        return removes && before.state().settings().isGuarded()
                ? destroyed(decider, before, command, events, Destruction.Kind.DATA_DIRECTORY)
                        .map(_ -> new Refusal.Guarded(name))
                : Optional.empty();
    }

    private static Optional<String> destroyed(
            CommandDecider decider,
            DecisionContext before,
            ClusterCommand command,
            List<ClusterEvent> events,
            Destruction.Kind... kinds) {
        return Planner.of(decider, before, command, events).destroys().stream()
                .filter(one -> List.of(kinds).contains(one.kind()))
                .map(Destruction::what)
                .reduce("%s, %s"::formatted);
    }

    private static Optional<InstanceId> takenAway(ClusterCommand command) {
        return switch (command) {
            case ClusterCommand.RemoveInstance c -> Optional.of(c.instance());
            case ClusterCommand.Reinit c -> Optional.of(c.instance());
            case ClusterCommand.Host(var id, HostRequest.Replace _, var _) -> Optional.of(id);
            case ClusterCommand.Host(var id, HostRequest.Queue(var order), var _)
            when !order.force() -> Optional.of(id);
            default -> Optional.empty();
        };
    }

    /** Without a drained member, taking the last standby away is a deliberate step down. */
    private static Optional<Refusal> lastStandby(DecisionContext before, InstanceId standby) {
        var state = before.state();
        var drained = before.members(id -> !id.equals(standby)
                && state.instance(id).orElseThrow().hostOrNone().phase().isOutOfService());
        return drained.isEmpty() || !NeededStandbys.isLast(before, standby)
                ? Optional.empty()
                : Optional.of(new Refusal.NotReady(
                        state.name(),
                        "%s is the last standby that its commits can wait for, because %s is drained; run `matriarch host undrain %s` first, or add --force"
                                .formatted(standby, MemberNames.names(drained), drained.getFirst())));
    }
}
