/**
 * A real cluster in network namespaces on this machine, with a disk for each host and the means to break each part. It
 * needs root, and knows nothing of plans, trials or invariants. Open Lab first.
 */
@NullMarked
package io.matriarch.simulator.lab;

import org.jspecify.annotations.NullMarked;
