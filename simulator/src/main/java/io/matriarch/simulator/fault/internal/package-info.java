/** Parts of plans. Knows nothing of the simulated world. */
@NullMarked
package io.matriarch.simulator.fault.internal;

import org.jspecify.annotations.NullMarked;
