package io.matriarch.simulator.invariant.internal.scene;

import io.matriarch.protocol.agent.Appeal;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.id.InstanceId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Which members have promised a leader without etcd to take no leader key, and to what it asked when. */
final class Promises {

    private final Scene scene;
    private final Map<Appeal, Long> asked = new HashMap<>();
    private final Map<InstanceId, Appeal> given = new HashMap<>();

    Promises(Scene scene) {
        this.scene = scene;
    }

    /**
     * Hears what {@code by} asks or promises.
     *
     * @return when that was asked which every other member of the cluster has promised by now, if each has
     */
    Optional<Long> told(long atNanos, InstanceId by, Appeal appeal) {
        if (by.equals(appeal.leader())) {
            asked.put(appeal, atNanos);
        } else {
            given.put(by, appeal);
        }
        var oldest = atNanos;
        for (var other : members()) {
            if (!other.equals(appeal.leader())) {
                var promise = given.get(other);
                if (promise == null || !promise.isOfRow(appeal)) {
                    return Optional.empty();
                }
                oldest = Math.min(oldest, asked.getOrDefault(promise, Long.MIN_VALUE / 2));
            }
        }
        return Optional.of(oldest);
    }

    private Set<InstanceId> members() {
        return scene.journal().map(ClusterState::instances).orElseThrow().keySet();
    }
}
