/**
 * A simulated etcd of three members. Requests and their interpretation are production code; only the store, the leases
 * and the network path are modelled. Open VirtualEtcd first.
 */
@NullMarked
package io.matriarch.simulator.etcd;

import org.jspecify.annotations.NullMarked;
