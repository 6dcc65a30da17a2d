package io.matriarch.agent.postgres;

import java.time.Duration;

/** A wait for a fixed time. */
final class Delay {

    private Delay() {}

    /** An interrupt ends it, and stays set. */
    static void sleep(Waiting waiting, Duration time) {
        waiting.until(waiting.deadline(time), time, () -> false);
    }
}
