package io.matriarch.failover;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.report.FrozenPrimary;
import java.util.List;

/**
 * Primaries that were replaced without having been seen to stop. One may be frozen, run without a write deadline, or be on a machine whose clock
 * stood still. Its agent learns of the failover from etcd; without an agent, only a fence ends it.
 */
public final class Deposed {

    private Deposed() {}

    /**
     * Those whose host answers again while their agent does not. Nobody unless etcd agrees with {@code state} on who leads: an orchestrator that
     * is behind the journal would kill one that leads again.
     */
    public static List<InstanceId> toBeFenced(ClusterState state, Observations seen) {
        if (state.paused() || state.change().isPresent()) {
            return List.of();
        }
        return state.leader()
                .filter(leader ->
                        seen.isHeldBy(leader.instance()) && seen.recordedEpoch().equals(leader.epoch()))
                .map(leader -> state.instances().keySet().stream()
                        .filter(id -> !id.equals(leader.instance()) && mayWriteOn(seen.node(id), leader))
                        .toList())
                .orElse(List.of());
    }

    private static boolean mayWriteOn(NodeView node, Leadership successor) {
        return node.contact() instanceof Contact.Detached gone
                && gone.hostAnswers()
                && !node.changes().fencedSinceReport()
                && node.report()
                        .filter(last -> last.postgres().mayBeWritable()
                                && (last.heldEpoch().isPresent() || FrozenPrimary.isShownBy(last.postgres())))
                        .filter(last -> last.accepted().isBefore(successor.epoch()))
                        .isPresent();
    }
}
