package io.matriarch.protocol.evidence;

import java.time.Duration;

/** How long one phase of a change of leader took. */
public record PhaseDuration(Phase phase, Duration duration) {

    /** The phases, in their order. */
    public enum Phase {
        /** From when the primary was last known to be healthy until it was suspected. */
        DETECT,
        /**
         * From the suspicion until the old primary was certain not to write, because its lease had expired or it was
         * fenced.
         */
        FENCE,
        /** In a switchover, from the order until the old primary, still serving, had written a checkpoint. */
        CHECKPOINT,
        /** Switchover: from then until the old leader had stopped. */
        STOP,
        /** From the decision until the new leader accepted writes. */
        PROMOTE
    }
}
