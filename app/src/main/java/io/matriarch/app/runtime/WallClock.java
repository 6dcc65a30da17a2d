package io.matriarch.app.runtime;

import java.time.InstantSource;

/** This machine's time of day, for commands; actors take theirs from the actor system. */
public final class WallClock {

    private WallClock() {}

    public static InstantSource system() {
        return InstantSource.system();
    }
}
