/** What operations find on the simulated hosts: Patroni, the handover script and the files that they leave. Start with {@link io.matriarch.simulator.world.internal.VirtualHandover}. */
@NullMarked
package io.matriarch.simulator.world.internal;

import org.jspecify.annotations.NullMarked;
