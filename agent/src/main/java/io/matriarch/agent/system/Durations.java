package io.matriarch.agent.system;

import io.matriarch.protocol.spec.InstanceTags;
import java.time.Duration;

/** Timeouts as they appear in messages. */
public final class Durations {

    private Durations() {}

    /** In the largest unit of which it is a whole number: "1500 ms", "30 s", "5 min", "24 h". */
    public static String text(Duration timeout) {
        return timeout.toMillisPart() != 0 || timeout.toSeconds() == 0
                ? timeout.toMillis() + " ms"
                : InstanceTags.words(timeout);
    }
}
