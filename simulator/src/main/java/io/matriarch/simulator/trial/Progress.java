package io.matriarch.simulator.trial;

/**
 * How far a run has come.
 *
 * @param done trials whose results have been handed over
 * @param total trials that were asked for
 * @param violated of those done, how many broke an invariant
 * @param elapsedNanos since the run began, by the clock on the wall
 * @param processorNanos of all trials done
 */
public record Progress(long done, long total, long violated, long elapsedNanos, long processorNanos) {}
