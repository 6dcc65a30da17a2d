package io.matriarch.simulator.mutant;

import akka.persistence.typed.javadsl.EffectBuilder;
import akka.persistence.typed.javadsl.EffectFactories;
import akka.persistence.typed.javadsl.EventHandler;
import io.matriarch.core.observation.Contact;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.orchestrator.node.NodeConnector.FenceOutcome;
import io.matriarch.orchestrator.node.NodeEvent;
import io.matriarch.orchestrator.node.NodeSupervisor;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Hooks that plant bugs in the orchestrator. */
public final class OrchestratorHooks {

    private static final Duration LESS_THAN_A_HEARTBEAT = Duration.ofMillis(300);

    private OrchestratorHooks() {}

    /** The leader key as if it were free. */
    public static LeaderKey unheld(Observations observed) {
        return observed.key() instanceof LeaderKey.Held held
                ? new LeaderKey.Absent(held.epoch(), held.revision())
                : observed.key();
    }

    /** Treats any outcome of fencing as a success. */
    public static FenceOutcome hopeful(NodeEvent.FenceEnded ended) {
        return switch (ended.outcome()) {
            case FenceOutcome.Fenced fenced -> fenced;
            case FenceOutcome.Failed _, FenceOutcome.Unreachable _, FenceOutcome.TimedOut _ ->
                new FenceOutcome.Fenced();
        };
    }

    /** Keeps the supervisor's last report of a lost connection, although the agent has answered since. */
    public static Optional<?> asToldLast(NodeSupervisor supervisor) {
        return (Optional<?>) PrivateAccess.value(supervisor, "toldDetached");
    }

    /** Omits the last of three conditions. */
    public static List<Object> withoutTheLast(Object first, Object second, Object last) {
        return List.of(first, second);
    }

    /** Treats every member as having streamed. */
    public static Membership joined(Membership membership) {
        return Membership.JOINED;
    }

    /** Treats an agent as unreachable when its report is slightly late. */
    public static Contact lostWhenLate(
            NodeView node, ClusterState state, Leadership leader, Observations observed, Timings timings, Instant now) {
        var due = node.reportedAt().map(at -> at.plus(LESS_THAN_A_HEARTBEAT));
        return node.contact() instanceof Contact.Attached
                        && due.filter(now::isAfter).isPresent()
                ? new Contact.Detached(now, false, "its report is late")
                : node.contact();
    }

    /** A poll that does not come in any trial. */
    public static Duration never(Duration pause) {
        return Duration.ofDays(1);
    }

    /** Acts on the events before it persists them. */
    public static EffectBuilder<ClusterEvent, ClusterState> actFirst(
            EffectFactories<ClusterEvent, ClusterState> effects,
            List<ClusterEvent> events,
            Object actor,
            ClusterState state) {
        var next = state;
        for (var event : events) {
            next = next.evolve(event);
        }
        PrivateAccess.call(PrivateAccess.value(actor, "reconciler"), "direct", next);
        return effects.persist(events);
    }

    /** Ignores the events that start a task. */
    public static EventHandler<ClusterState, ClusterEvent> forgetful(EventHandler<ClusterState, ClusterEvent> handler) {
        return (state, event) -> event instanceof InstanceTaskStarted ? state : handler.apply(state, event);
    }

    /** Allows any replication lag. */
    public static long anyLack(long bytes) {
        return Long.MAX_VALUE;
    }

    /** Sends the message only over the first link. */
    public static <T> void saidOnce(Optional<T> desired, Consumer<T> say, Object supervisor) {
        if (PrivateAccess.longField(supervisor, "lives") == 1) {
            desired.ifPresent(say);
        }
    }

    /** Sends the messages only over the first link. */
    public static <T> void allSaidOnce(Collection<T> desired, Consumer<T> say, Object supervisor) {
        if (PrivateAccess.longField(supervisor, "lives") == 1) {
            desired.forEach(say);
        }
    }

    /** Whether a change of primary other than a failover is in progress. */
    public static boolean isPresentUnlessAFailover(Optional<?> change) {
        return change.filter(what -> !(what instanceof LeadershipChange.Failover))
                .isPresent();
    }
}
