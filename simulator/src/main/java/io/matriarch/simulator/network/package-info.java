/**
 * The simulated network: hosts and the routes between them, with delay, loss and partitions. It knows nothing of what
 * runs on the hosts. Open Network first.
 */
@NullMarked
package io.matriarch.simulator.network;

import org.jspecify.annotations.NullMarked;
