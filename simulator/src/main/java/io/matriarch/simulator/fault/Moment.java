package io.matriarch.simulator.fault;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** A moment in a change of leaders. What goes wrong just then is what nobody has thought of, and no clock hits it but by chance. */
public enum Moment {
    /** The journal has a change of leaders. */
    DECIDED,
    /** An agent has a new promise on its disk. */
    PLEDGED,
    /** The journal says that the old leader has stopped for its successor. */
    HANDED_OVER,
    /** PostgreSQL accepts no writes any more. */
    WRITES_ENDED,
    /** The leader key is free. */
    KEY_GONE,
    /** Somebody has taken the leader key. */
    KEY_TAKEN,
    /** PostgreSQL accepts writes. */
    PROMOTED,
    /** The journal says who leads. */
    COMPLETED,
    /** The change was given up. */
    ABANDONED,
    /** A standby streams. */
    STREAMING,
    /** An agent has acquired the decider key. */
    DECIDER_ACQUIRED;

    /** In plans: such as {@code key-taken}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The one with that word. */
    static Optional<Moment> of(String word) {
        return Arrays.stream(values())
                .filter(moment -> moment.word().equals(word))
                .findFirst();
    }
}
