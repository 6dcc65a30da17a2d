/** Assembles the checkers of a trial, and holds those of progress and recovery. Start with Checkers. */
@NullMarked
package io.matriarch.simulator.check;

import org.jspecify.annotations.NullMarked;
