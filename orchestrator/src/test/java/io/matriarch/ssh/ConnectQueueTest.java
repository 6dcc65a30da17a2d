package io.matriarch.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConnectQueueTest {

    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @Test
    void letsTheNextConnectWhenOneIsDone() throws Exception {
        var queue = new ConnectQueue(1, Duration.ofHours(1), threads);
        var first = queue.enter();
        var second = threads.submit(queue::enter);
        assertThatThrownBy(() -> second.get(100, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);

        first.close();

        assertThat(second).succeedsWithin(LIMIT);
    }

    @Test
    void doesNotWaitForAHostThatDoesNotAnswer() throws Exception {
        var queue = new ConnectQueue(1, Duration.ofMillis(50), threads);
        var _ = queue.enter();

        assertThat(threads.submit(queue::enter)).succeedsWithin(LIMIT);
    }
}
