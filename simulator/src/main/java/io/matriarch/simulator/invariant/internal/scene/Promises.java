package io.matriarch.simulator.invariant.internal.scene;

import io.matriarch.protocol.agent.Appeal;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.id.InstanceId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tracks failsafe requests and the members' acknowledgements. */
final class Promises {

    private final Scene scene;
    private final Map<Appeal, Long> asked = new HashMap<>();
    private final Map<InstanceId, Appeal> given = new HashMap<>();

    Promises(Scene scene) {
        this.scene = scene;
    }

    /**
     * Records a request or an acknowledgement of {@code by}.
     *
     * @return when the oldest of the acknowledged requests was sent, once all other members have acknowledged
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
