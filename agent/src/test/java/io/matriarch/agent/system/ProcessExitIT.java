package io.matriarch.agent.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProcessExitIT {

    private static final Waiting WAITING = new Waiting(Ticker.system(), Pause.real());
    private static final Duration NEVER_POLLED = Duration.ofHours(1);

    @Test
    void theKernelTellsOfAnExit() throws Exception {
        var process = new ProcessBuilder("sleep", "600").start();
        try {
            var exited = new CountDownLatch(1);
            ProcessExit.watch(Processes.alive(process.pid()).orElseThrow(), WAITING, NEVER_POLLED, exited::countDown);
            assertThat(exited.await(500, TimeUnit.MILLISECONDS)).isFalse();

            process.destroyForcibly();

            assertThat(exited.await(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aProcessWhoseIdIsReusedHasExited() throws Exception {
        var self = Processes.alive(ProcessHandle.current().pid()).orElseThrow();
        var earlier = new Processes.Stat(self.pid(), "postgres", 'S', 1, 0, self.startedTicks() - 1);
        var exited = new CountDownLatch(1);

        ProcessExit.watch(earlier, WAITING, NEVER_POLLED, exited::countDown);

        assertThat(exited.await(30, TimeUnit.SECONDS)).isTrue();
    }
}
