package io.matriarch.failover;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.id.InstanceId;
import java.util.List;

/**
 * Leaders that were replaced in durability mode async without anybody having seen them stop. On a machine that stood still the clock did, too, so
 * its deadman believes in a lease that is long over. Its agent learns better from etcd at once; where there is none, only a fence ends it sooner.
 */
public final class Deposed {

    private Deposed() {}

    /**
     * Those whose host answers again while their agent does not. Nobody unless etcd agrees with {@code state} on who leads: an orchestrator that
     * is behind the journal would kill one that leads again.
     */
    public static List<InstanceId> toBeFenced(ClusterState state, Observations seen) {
        if (state.isQuorum() || state.paused() || state.change().isPresent()) {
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
                                && last.heldEpoch().isPresent())
                        .filter(last -> last.accepted().isBefore(successor.epoch()))
                        .isPresent();
    }
}
