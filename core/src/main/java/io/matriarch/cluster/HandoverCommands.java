package io.matriarch.cluster;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Handover;
import io.matriarch.protocol.cluster.Lifecycle;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.ClusterRegistered;
import io.matriarch.protocol.event.ClusterRemoved;
import io.matriarch.protocol.event.ClusterResumed;
import io.matriarch.protocol.event.HandoverEnded;
import io.matriarch.protocol.event.HandoverKind;
import io.matriarch.protocol.event.HandoverStarted;
import io.matriarch.protocol.event.HandoverStep;
import io.matriarch.protocol.event.InstanceAdded;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides {@code adopt} and {@code release}, and every command that comes while one of them is in progress. */
public final class HandoverCommands {

    /** Patroni has been stopped on every host, so it is safe to fail over. */
    private static final List<HandoverStep> RESUMABLE =
            List.of(HandoverStep.MOVE_STANDBY, HandoverStep.MANAGE_PRIMARY, HandoverStep.DROP_SLOTS);

    private HandoverCommands() {}

    /** Whether {@link #decide} is the one to answer. */
    static boolean decides(ClusterState state, ClusterCommand command) {
        return state.handover().isPresent()
                || command instanceof ClusterCommand.Adopt
                || command instanceof ClusterCommand.Release;
    }

    /** Needs no observations, so a dry run asks it too. */
    public static Decision decide(ClusterState state, ClusterCommand command, Instant now, IdGenerator ids) {
        if (state.handover().isPresent()) {
            return during(state, state.handover().get(), command, now, ids);
        }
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
        if (state.lifecycle() == Lifecycle.UNKNOWN || state.lifecycle() == Lifecycle.REMOVED) {
            return new Decision.Refused(new Refusal.NoSuchCluster(state.name()));
        }
        var obstacle = obstacleToRelease(state, command);
        if (obstacle.isPresent()) {
            return new Decision.Refused(new Refusal.NotReady(state.name(), obstacle.get()));
        }
        var pause = state.handsOff().isPresent()
                ? new Decision.Accepted(Optional.empty(), List.of())
                : Pausing.pause(state, new ClusterCommand.Pause(Optional.of(true)), now);
        return pause instanceof Decision.Accepted(var _, var events)
                ? started(events, ids.next(), kindOf(command), HandoverStep.SUSPEND, now)
                : pause;
    }

    private static Optional<String> obstacleToRelease(ClusterState state, ClusterCommand.Release command) {
        if (state.lifecycle() == Lifecycle.LEAVING) {
            return Optional.of("it is being removed");
        }
        if (state.isOutdated()) {
            return Optional.of("the journal is older than the cluster; run `matriarch apply` first");
        }
        if (state.suspicion().isPresent()) {
            return Optional.of("its primary is unhealthy");
        }
        return Optional.of("it is a standby cluster, which cannot be released to Patroni")
                .filter(_ -> command.toPatroni() && state.isStandby());
    }

    private static Decision during(
            ClusterState state, Handover handover, ClusterCommand command, Instant now, IdGenerator ids) {
        var step = handover.step();
        if (command instanceof ClusterCommand.Release release
                && handover.kind().adopts()
                && step != HandoverStep.UNDO) {
            var first = state.leader().isEmpty() ? HandoverStep.UNDO : HandoverStep.STOP_AGENTS;
            return started(
                    List.of(aborted(handover, "superseded by a release", now)),
                    ids.next(),
                    kindOf(release),
                    first,
                    now);
        }
        if (command instanceof ClusterCommand.Resume && (RESUMABLE.contains(step) || step == HandoverStep.SUSPEND)) {
            return new Decision.Accepted(
                    Optional.empty(),
                    List.of(aborted(handover, "an operator resumed the cluster", now), new ClusterResumed(now)));
        }
        var hasAgents = state.instances().keySet().stream().anyMatch(id -> Handover.supervises(state, id));
        if (command instanceof ClusterCommand.RemoveCluster(var deleteData)
                && !deleteData
                && !hasAgents
                && handover.problem().isPresent()) {
            return new Decision.Accepted(
                    Optional.empty(),
                    List.of(
                            aborted(handover, "an operator removed the cluster; its hosts are left as they are", now),
                            new ClusterRemoved(handover.operation(), false, now)));
        }
        return new Decision.Refused(
                new Refusal.Busy("the %s of %s".formatted(handover.kind().word(), state.name()), handover.operation()));
    }

    private static HandoverKind kindOf(ClusterCommand.Release command) {
        return command.toPatroni() ? HandoverKind.TO_PATRONI : HandoverKind.TO_REPLICATION;
    }

    private static ClusterEvent aborted(Handover handover, String why, Instant now) {
        return new HandoverEnded(handover.operation(), handover.kind(), Optional.of(why), now);
    }

    private static Decision started(
            List<ClusterEvent> before, OperationId operation, HandoverKind kind, HandoverStep step, Instant now) {
        var events = new ArrayList<>(before);
        events.add(new HandoverStarted(operation, kind, step, now));
        return new Decision.Accepted(Optional.of(operation), events);
    }
}
