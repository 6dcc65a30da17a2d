package io.matriarch.orchestrator.cluster;

import io.matriarch.core.handover.HandoverProgress.Outcome;
import io.matriarch.protocol.state.ClusterState;
import java.util.function.Consumer;

/** Carries out the steps of adoptions and releases on the hosts. */
@FunctionalInterface
public interface HandoverWork {

    /** Begins the current step of the handover in {@code state} and returns; {@code done} is called exactly once, from any thread. */
    void perform(ClusterState state, Consumer<Outcome> done);
}
