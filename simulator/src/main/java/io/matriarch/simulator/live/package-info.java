/**
 * Runs fault plans against the real cluster of a lab while clients write. Only the invariants that can be observed from
 * outside are checked. Open LiveTrial first.
 */
@NullMarked
package io.matriarch.simulator.live;

import org.jspecify.annotations.NullMarked;
