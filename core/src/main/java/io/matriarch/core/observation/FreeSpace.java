package io.matriarch.core.observation;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.ResourceHeadroom;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import java.util.Optional;

/**
 * The free disk space of servers. A primary on a full disk runs, answers, and refuses writes. It cannot finish a
 * checkpoint either, so it can neither switch over nor start again.
 */
public final class FreeSpace {

    /** With less than a WAL segment left, tables do not grow, and the next checkpoint may be the last. */
    private static final long EXHAUSTED_BYTES = 16L << 20;

    /** More than twice the limit at which an agent reports a full disk. */
    private static final long AMPLE_BYTES = 2L << 30;

    private FreeSpace() {}

    /** Whether its disk is full, by its last report. */
    public static boolean isExhausted(NodeView node) {
        return freeBytes(node).filter(bytes -> bytes < EXHAUSTED_BYTES).isPresent();
    }

    /** The same for any of its file systems, where the lack of inodes counts too. */
    public static boolean isExhaustedAnywhere(NodeView node) {
        return isExhausted(node)
                || node.postgres().flatMap(server -> server.supplies().space()).stream()
                        .flatMap(report -> report.volumes().stream())
                        .anyMatch(volume -> volume.freeBytes() < EXHAUSTED_BYTES);
    }

    /** Whether it has enough space to take over from a full primary without filling up too. */
    public static boolean isAmple(NodeView node) {
        return freeBytes(node).filter(bytes -> bytes > AMPLE_BYTES).isPresent();
    }

    /**
     * Whether the disk of {@code leader} is full and every candidate has ample space, so that it does not matter which
     * is promoted.
     */
    public static boolean isExhaustedOnlyOnPrimary(ClusterState state, InstanceId leader, Observations observed) {
        if (!isExhausted(observed.node(leader))) {
            return false;
        }
        var successors = state.instances().values().stream()
                .filter(instance ->
                        new HostEligibility(state, instance).asCandidate().mayBePromoted())
                .map(InstanceState::id)
                .filter(id -> !id.equals(leader))
                .map(observed::node)
                .filter(node -> node.isAttached() && node.isRunningStandby())
                .toList();
        return !successors.isEmpty() && successors.stream().allMatch(FreeSpace::isAmple);
    }

    private static Optional<Long> freeBytes(NodeView node) {
        return node.postgres().map(PostgresReport::supplies).flatMap(ResourceHeadroom::leastFreeBytes);
    }
}
