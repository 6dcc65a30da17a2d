/** The regression plans that ship with the simulator. Start with Corpus. */
@NullMarked
package io.matriarch.simulator.corpus;

import org.jspecify.annotations.NullMarked;
