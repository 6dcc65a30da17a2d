package io.matriarch.simulator.trial;

/**
 * A trial's result and its processor time.
 *
 * @param processorNanos of the one thread it ran on
 */
public record MeasuredTrial(TrialResult result, long processorNanos) {}
