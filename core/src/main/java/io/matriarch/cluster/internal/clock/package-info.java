/** Follows a correction of the wall clock, and compares the clocks of hosts. */
@NullMarked
package io.matriarch.cluster.internal.clock;

import org.jspecify.annotations.NullMarked;
