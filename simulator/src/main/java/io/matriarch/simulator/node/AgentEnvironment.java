package io.matriarch.simulator.node;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.etcd.VirtualEtcd;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.postgres.VirtualPostgres;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The parts of an agent's host, and the services that it reaches. */
record AgentEnvironment(
        InstanceId instance,
        NetworkHost place,
        NodeClock clock,
        VirtualStateFile stateFile,
        VirtualWatchdog watchdog,
        VirtualPostgres postgres,
        VirtualEtcd etcd,
        Network network,
        Function<NodeAddress, Optional<Node>> members,
        Calibration calibration,
        RandomGenerator random,
        History history) {}
