package io.matriarch.simulator.mutant;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.PlannedFault;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * A fault that a mutant needs.
 *
 * @param fromSeconds the earliest start, after the cluster is ready
 * @param untilSeconds the latest start
 * @param lastsSeconds 0 for an instantaneous fault
 */
record ScriptedFault(double fromSeconds, double untilSeconds, double lastsSeconds, Fault fault) {

    PlannedFault draw(RandomGenerator random) {
        var at = fromSeconds + random.nextDouble() * (untilSeconds - fromSeconds);
        return new PlannedFault(seconds(at), seconds(lastsSeconds), fault);
    }

    private static Duration seconds(double seconds) {
        return Duration.ofMillis(Math.round(seconds * 1_000));
    }
}
