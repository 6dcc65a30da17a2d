package io.matriarch.core.plan;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.replication.NeededStandbys;
import io.matriarch.core.text.MemberNames;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeOrdered;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Refuses a command that its decider has accepted, for what it would cost. It makes no plan, so an error in the planning stops no command. */
public final class Guards {

    private Guards() {}

    /** @param events those with which the command was accepted */
    public static Optional<Refusal> refusal(DecisionContext before, CommandRequest request, List<ClusterEvent> events) {
        return safeguard(before.state(), request.command(), events)
                .or(() -> takenAway(request.command())
                        .filter(_ -> !request.options().force())
                        .flatMap(id -> lastStandby(before, id)));
    }

    /** An {@code apply} goes by the setting that it declares, a removal by the one in force. */
    private static Optional<Refusal> safeguard(ClusterState state, ClusterCommand command, List<ClusterEvent> events) {
        if (command instanceof ClusterCommand.Apply(var spec) && spec.settings().isGuarded()) {
            return droppedData(events).map(what -> new Refusal.Guarded(state.name(), Optional.of(what)));
        }
        return state.settings().isGuarded() && deletesData(command, events)
                ? Optional.of(new Refusal.Guarded(state.name()))
                : Optional.empty();
    }

    private static Optional<String> droppedData(List<ClusterEvent> events) {
        return events.stream()
                .flatMap(event -> event instanceof CatalogChangeOrdered ordered
                        ? ordered.order().drops().stream()
                        : Stream.<CatalogObject>empty())
                .filter(one -> one.kind() == CatalogObject.Kind.DATABASE || one.kind() == CatalogObject.Kind.SCHEMA)
                .map(CatalogObject::describe)
                .reduce("%s, %s"::formatted);
    }

    private static boolean deletesData(ClusterCommand command, List<ClusterEvent> events) {
        return command instanceof ClusterCommand.RemoveInstance removal
                ? removal.deleteData()
                : events.stream().anyMatch(event -> event instanceof ClusterRemovalStarted e && e.deleteData());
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
