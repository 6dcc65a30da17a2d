package io.matriarch.orchestrator.variable;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import java.util.List;

/** Changed copies of a {@link DeclaredCluster}, and whether its cluster exists already. */
public final class Declarations {

    private Declarations() {}

    public static DeclaredCluster with(DeclaredCluster declared, ClusterSettings settings) {
        return declared.withSpec(new ClusterSpec(
                declared.spec().name(), settings, declared.spec().instances()));
    }

    public static DeclaredCluster with(DeclaredCluster declared, List<InstanceSpec> instances) {
        return declared.withSpec(
                new ClusterSpec(declared.spec().name(), declared.spec().settings(), instances));
    }

    public static boolean exists(ClusterState state) {
        return switch (state.lifecycle()) {
            case MANAGED, LEAVING -> true;
            case UNKNOWN, REMOVED -> false;
        };
    }

    /** Whether the cluster exists, or was removed or released without deleting its data. */
    public static boolean mayHaveData(ClusterState state) {
        return exists(state)
                || (state.lifecycle() == Lifecycle.REMOVED
                        && state.removal()
                                .filter(removal -> removal.deleteData())
                                .isEmpty());
    }
}
