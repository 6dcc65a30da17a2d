package io.matriarch.failover;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Suspicion;
import io.matriarch.protocol.id.InstanceId;
import java.util.List;
import java.util.stream.Stream;

/**
 * Who is to lead only where nobody else will do: whose disk is full, for PostgreSQL ends when it is promoted there; and after those, who was to
 * lead already since the leader was suspected, and did not.
 */
final class LastResorts {

    private LastResorts() {}

    /** The last one last. */
    static List<InstanceId> of(ClusterState state, Observations seen) {
        var tried = triedInVain(state);
        var starved =
                state.instances().keySet().stream().filter(id -> !tried.contains(id) && Room.isSpent(seen.node(id)));
        return Stream.concat(starved, tried.stream()).toList();
    }

    static List<InstanceId> triedInVain(ClusterState state) {
        return state.suspicion().map(Suspicion::triedInVain).orElse(List.of());
    }
}
