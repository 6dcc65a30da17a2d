package io.matriarch.simulator.fault;

import io.matriarch.protocol.value.Require;
import java.time.Duration;

/**
 * The step of an operation that starts a fault.
 *
 * @param after the delay after that step, from 0 to {@link PlannedFault#LATEST}
 */
public record FaultTrigger(Moment moment, Duration after) {

    public FaultTrigger {
        Require.that(PlannedFault.isInRange(after), "after %s must be from 0s to %s", after, PlannedFault.LATEST);
    }
}
