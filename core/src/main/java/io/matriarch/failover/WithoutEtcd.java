package io.matriarch.failover;

import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.Appeal;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Leadership;
import java.util.Optional;

/**
 * What failsafe mode means for a decision: the primary goes on without etcd, with the acknowledgements of all other
 * members (docs/etcd.md).
 */
final class WithoutEtcd {

    private WithoutEtcd() {}

    /**
     * Whether etcd answers neither the primary's agent nor this orchestrator. No candidate could acquire the leader key
     * then, and an attempt would only disturb the primary. An agent that has just started does not know that yet, but
     * the members that acknowledged its predecessor's request do.
     */
    static boolean isEverybody(ClusterState state, Leadership leader, Observations seen) {
        return seen.key() instanceof LeaderKey.Unknown && isAnybodyBound(state, leader, seen);
    }

    /** Whether etcd answers this orchestrator, and has not answered the primary's agent for the length of its lease. */
    static boolean isOnlyTheLeader(Leadership leader, Observations seen) {
        return seen.key() instanceof LeaderKey.Absent
                && appeal(seen.node(leader.instance())).isPresent();
    }

    /** Whether any member is still bound by its acknowledgement not to acquire the leader key. */
    static boolean isAnybodyBound(ClusterState state, Leadership leader, Observations seen) {
        return state.instances().keySet().stream()
                .map(seen::node)
                .anyMatch(node -> appeal(node)
                        .filter(appeal -> appeal.leader().equals(leader.instance()))
                        .isPresent());
    }

    private static Optional<Appeal> appeal(NodeView node) {
        return node.word().flatMap(AgentReport::appeal).filter(appeal -> !appeal.withdrawn());
    }
}
