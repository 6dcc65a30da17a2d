package io.matriarch.simulator.fault;

import io.matriarch.protocol.Require;
import java.time.Duration;

/**
 * When a fault comes, if not by the clock.
 *
 * @param after so much later than that, from 0 to {@link PlannedFault#LATEST}
 */
public record Cue(Moment moment, Duration after) {

    public Cue {
        Require.that(PlannedFault.isWithinReach(after), "after %s must be from 0s to %s", after, PlannedFault.LATEST);
    }
}
