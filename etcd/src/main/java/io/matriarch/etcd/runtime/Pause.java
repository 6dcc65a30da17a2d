package io.matriarch.etcd.runtime;

import java.time.Duration;

/** Waiting, for adapters that poll, the command line and tools; actors use timers. */
@FunctionalInterface
public interface Pause {

    /** Returns after {@code duration}, or earlier when the thread is interrupted. */
    void pause(Duration duration) throws InterruptedException;

    static Pause real() {
        return Thread::sleep;
    }
}
