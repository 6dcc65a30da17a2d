package io.matriarch.cluster;

import io.matriarch.cluster.HandoverProgress.Outcome;
import io.matriarch.protocol.cluster.ClusterState;
import java.util.function.Consumer;

/** Carries out the steps of adoptions and releases on the hosts. */
@FunctionalInterface
public interface HandoverWork {

    /** Begins the current step of the handover in {@code state} and returns; {@code done} is called exactly once, from any thread. */
    void perform(ClusterState state, Consumer<Outcome> done);
}
