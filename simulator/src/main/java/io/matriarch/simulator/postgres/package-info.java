/**
 * A simulated PostgreSQL server and its data directory, as its agent, its peers and its clients see them. It knows
 * nothing of leases or orchestrators. Open VirtualPostgres first, then VirtualServer, DataFiles and WalStream.
 */
@NullMarked
package io.matriarch.simulator.postgres;

import org.jspecify.annotations.NullMarked;
