package io.matriarch.agent.process;

import io.matriarch.agent.state.Input;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of the agent's loop, in the order of their arrival. The queue stays short: it holds one order, the latest status of each kind,
 * and the results of periodic checks and of the loop's own actions.
 */
public final class Inbox {

    private static final Duration ORDER_TIMEOUT = Duration.ofSeconds(30);

    private record Order(Input input, CountDownLatch done) {}

    private final BlockingQueue<Input> queue = new LinkedBlockingQueue<>();
    private final ReentrantLock ordering = new ReentrantLock(true);
    private volatile @Nullable Order order;

    /** Adds a result or a status, and returns at once. */
    public void add(Input input) {
        if (input instanceof Input.Tick
                || input instanceof Input.ConditionsChanged
                || input instanceof Input.IntegrityChanged) {
            queue.removeIf(input.getClass()::isInstance);
        }
        queue.add(input);
    }

    /** Adds what a decider has sent, and holds back all deciders until the loop is {@link #done} with it. */
    public void order(Input input) {
        ordering.lock();
        try {
            var next = new Order(input, new CountDownLatch(1));
            order = next;
            queue.add(input);
            var _ = next.done().await(ORDER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        } finally {
            ordering.unlock();
        }
    }

    /** The next input, or a tick after the timeout. */
    public Input next(long timeoutNanos) throws InterruptedException {
        var next = queue.poll(timeoutNanos, TimeUnit.NANOSECONDS);
        return next == null ? new Input.Tick() : next;
    }

    public void done(Input input) {
        var current = order;
        if (current != null && current.input().equals(input)) {
            current.done().countDown();
        }
    }

    public int size() {
        return queue.size();
    }
}
