package io.matriarch.failover;

import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.agent.Supplies;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.InstanceState;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.host.Standing;
import java.util.Optional;

/**
 * What is left on the disks of servers. A primary on a full disk runs, answers, and refuses writes; it cannot end a checkpoint
 * either, so it neither hands over nor starts again.
 */
public final class Room {

    /** With less than a file of WAL left, tables do not grow, and the next checkpoint may be the last. */
    private static final long SPENT_BYTES = 16L << 20;

    /** More than twice what makes an agent call a disk full. */
    private static final long AMPLE_BYTES = 2L << 30;

    private Room() {}

    /** Whether nothing is left there, by its last report. */
    public static boolean isSpent(NodeView node) {
        return left(node).filter(bytes -> bytes < SPENT_BYTES).isPresent();
    }

    /** The same for any of its file systems, where the lack of inodes counts too. */
    public static boolean isSpentAnywhere(NodeView node) {
        return isSpent(node)
                || node.postgres().flatMap(server -> server.supplies().space()).stream()
                        .flatMap(report -> report.volumes().stream())
                        .anyMatch(volume -> volume.freeBytes() < SPENT_BYTES);
    }

    /** Whether it can take over from one that has no room, without being the next. */
    public static boolean isAmple(NodeView node) {
        return left(node).filter(bytes -> bytes > AMPLE_BYTES).isPresent();
    }

    /** Whether {@code leader} has none and whoever may lead instead has enough: then it matters not who of them will. */
    static boolean isOnlyElsewhere(ClusterState state, InstanceId leader, Observations seen) {
        if (!isSpent(seen.node(leader))) {
            return false;
        }
        var heirs = state.instances().values().stream()
                .filter(instance -> new Standing(state, instance).asCandidate().mayLead())
                .map(InstanceState::id)
                .filter(id -> !id.equals(leader))
                .map(seen::node)
                .filter(node -> node.isAttached() && node.isRunningStandby())
                .toList();
        return !heirs.isEmpty() && heirs.stream().allMatch(Room::isAmple);
    }

    private static Optional<Long> left(NodeView node) {
        return node.postgres().map(PostgresReport::supplies).flatMap(Supplies::room);
    }
}
