package io.matriarch.failover;

import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.Appeal;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Leadership;
import java.util.Optional;

/** What it means for a decision that a leader goes on without etcd, by the promises of all others (docs/etcd.md). */
final class WithoutEtcd {

    private WithoutEtcd() {}

    /**
     * Whether etcd answers neither the leader's agent nor this orchestrator: then nobody could take the leader key, and who is told to
     * would only be in the way of the leader. An agent that has just been started has not found that out yet; those know it whom the last one
     * has asked.
     */
    static boolean isEverybody(ClusterState state, Leadership leader, Observations seen) {
        return seen.key() instanceof LeaderKey.Unknown && isAnybodyBound(state, leader, seen);
    }

    /** Whether etcd answers this orchestrator, and has not answered the leader's agent for as long as its lease lasted. */
    static boolean isOnlyTheLeader(Leadership leader, Observations seen) {
        return seen.key() instanceof LeaderKey.Absent
                && appeal(seen.node(leader.instance())).isPresent();
    }

    /** Whether somebody has promised the leader to take no leader key, and keeps to it still. */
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
