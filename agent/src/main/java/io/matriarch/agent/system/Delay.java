package io.matriarch.agent.system;

import java.time.Duration;

/** A wait for a fixed time. */
public final class Delay {

    private Delay() {}

    /** An interrupt ends it, and stays set. */
    public static void sleep(Waiting waiting, Duration time) {
        waiting.until(waiting.deadline(time), time, () -> false);
    }
}
