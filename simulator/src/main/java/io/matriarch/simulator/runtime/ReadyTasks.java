package io.matriarch.simulator.runtime;

import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.RejectedExecutionException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;

/**
 * The executor of every dispatcher, which runs the ready mailboxes in random order. A mailbox is queued at most once
 * and processes one message per turn, so every interleaving that keeps each mailbox's order is possible.
 */
final class ReadyTasks implements ExecutionContext {

    private @Nullable Runnable[] tasks = new Runnable[64];
    private int size;
    private long turns;
    private RandomGenerator random = new SplittableRandom(0);
    private Thread owner = Thread.currentThread();
    private volatile @Nullable String foreign;

    /** Binds the executor to the calling thread and sets the random order. No task may be ready. */
    void begin(RandomGenerator randomSource) {
        if (size > 0) {
            throw new IllegalStateException("%d tasks of the last trial are left".formatted(size));
        }
        turns = 0;
        random = randomSource;
        owner = Thread.currentThread();
        foreign = null;
    }

    @Override
    public void execute(Runnable task) {
        admit(task);
        if (size == tasks.length) {
            tasks = Arrays.copyOf(tasks, size * 2);
        }
        tasks[size++] = task;
    }

    /**
     * Rejects and records a call from any thread but the trial's.
     *
     * @throws RejectedExecutionException when another thread calls
     */
    void admit(Object what) {
        var caller = Thread.currentThread();
        if (caller != owner) {
            var said = "thread '%s' handed in %s".formatted(caller.getName(), what);
            if (foreign == null) {
                foreign = said;
            }
            throw new RejectedExecutionException(said);
        }
    }

    /** The first call from another thread. */
    Optional<String> foreign() {
        return Optional.ofNullable(foreign);
    }

    /**
     * Runs one task.
     *
     * @return false when none was ready
     */
    boolean runOne() {
        if (size == 0) {
            return false;
        }
        var chosen = size == 1 ? 0 : random.nextInt(size);
        var task = Objects.requireNonNull(tasks[chosen]);
        size--;
        tasks[chosen] = tasks[size];
        tasks[size] = null;
        turns++;
        task.run();
        return true;
    }

    /** How many tasks have run in this trial. */
    long turns() {
        return turns;
    }

    @Override
    public void reportFailure(Throwable cause) {
        throw new IllegalStateException("a task failed outside any actor", cause);
    }
}
