package io.matriarch.protocol.evidence;

import java.time.Duration;

/** How long one phase of a change of primary took. */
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
        /** In a switchover, from the order until the old primary, still serving, had written a checkpoint and drained its clients. */
        CHECKPOINT,
        /** In a switchover, from then until the old primary had stopped. */
        STOP,
        /** From the decision until the new primary accepted writes. */
        PROMOTE
    }
}
