package io.matriarch.simulator.postgres;

import io.matriarch.protocol.id.NodeAddress;
import java.util.Optional;

/** Finds the server at an address. */
@FunctionalInterface
public interface Peers {

    /** The server, running or not; empty if no machine has the address. */
    Optional<VirtualPostgres> at(NodeAddress address);
}
