package io.matriarch.etcd.runtime;

import java.time.Duration;

/** Waiting, for adapters that have to poll a process or a starting server. */
@FunctionalInterface
public interface Pause {

    /** Returns after {@code duration}, or earlier when the thread is interrupted. */
    void pause(Duration duration) throws InterruptedException;

    static Pause real() {
        return Thread::sleep;
    }
}
