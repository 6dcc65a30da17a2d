package io.matriarch.simulator.node;

import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.time.VirtualTime;
import java.util.random.RandomGenerator;

/** The network path from an orchestrator to the nodes. */
record OrchestratorPath(
        NetworkHost orchestrator,
        VirtualTime time,
        RandomGenerator random,
        Calibration calibration,
        Network network,
        History history) {

    /** Whether the node would answer now. */
    boolean reaches(Node node) {
        return node.answers() && network.connects(orchestrator, node.place());
    }
}
