package io.matriarch.app.demo;

import java.time.Duration;

/** A time without an acknowledged write that is unusually long, or ends on another server. */
record Interruption(Acknowledgement before, Acknowledgement after) {

    Duration duration() {
        return Duration.ofNanos(after.nanos() - before.nanos());
    }

    boolean isChangeOfLeader() {
        return !before.instance().equals(after.instance());
    }
}
