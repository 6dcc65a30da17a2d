package io.matriarch.orchestrator.server;

import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.cluster.FailoverWarmup;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/** Warms up the failover code once, in the background, after the urgent work of the start is done. */
final class WarmupThread implements AutoCloseable {

    private static final Duration FIRST = Duration.ofSeconds(5);

    /** Leaves CPU time for other work. */
    private static final Duration BETWEEN = Duration.ofSeconds(1);

    private static final int ROUNDS = 4;
    private static final int CRASHES = 5;

    /** Compiled code is shared by all orchestrators in this process. */
    private static final AtomicBoolean DONE = new AtomicBoolean();

    private final Thread thread;

    private WarmupThread(Pause pause) {
        thread = Thread.ofPlatform().name("rehearsal").daemon().unstarted(() -> run(pause));
    }

    static WarmupThread begin(Pause pause) {
        var warmUp = new WarmupThread(pause);
        warmUp.thread.start();
        return warmUp;
    }

    private static void run(Pause pause) {
        try {
            pause.pause(FIRST);
            if (DONE.getAndSet(true)) {
                return;
            }
            for (var round = 0; round < ROUNDS; round++) {
                FailoverWarmup.of(CRASHES, true);
                FailoverWarmup.of(CRASHES, false);
                pause.pause(BETWEEN);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
