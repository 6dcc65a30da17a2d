/** Checkers that the journal is complete, accurate and replayable. Start with ReplayIsLiveState. */
@NullMarked
package io.matriarch.simulator.journal;

import org.jspecify.annotations.NullMarked;
