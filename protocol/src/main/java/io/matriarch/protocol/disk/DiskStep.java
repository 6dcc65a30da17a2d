package io.matriarch.protocol.disk;

import java.time.Instant;

/**
 * What an agent has found or done about a filling disk.
 *
 * @param at by the agent's clock; later than that of its previous step
 */
public record DiskStep(Stage stage, String message, Instant at) {

    /** Stored in the journal by name. */
    public enum Stage {
        FILLING,
        CLEANING_UP,
        RELEASING_SLOTS,
        WRITES_REFUSED,
        RESERVE_RELEASED,
        WRITES_RESUMED,
        RECOVERED
    }
}
