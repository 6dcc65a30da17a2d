package io.matriarch.simulator.trial;

import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.value.Require;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs many seeds on several threads. Results are delivered in seed order, so a run that stops early stops after the
 * same seed with any number of threads. No result is kept.
 */
public final class Trials {

    /** How many results may wait for a slower trial. */
    private static final int AHEAD = 512;

    private final TrialSettings settings;
    private final LongFunction<FaultPlan> plans;
    private final Supplier<? extends TrialRunner> runners;
    private final int jobs;
    private final History.Precision precision;
    private final Ticker wall;
    private final Ticker processor;

    /**
     * Trials that have these in common.
     *
     * @param plans of a seed; asked on any thread
     * @param runners makes one for each thread, on that thread
     * @param jobs threads, 1 or more
     * @param wall for trials a second
     * @param processor the processor time of the thread that asks
     */
    public Trials(
            TrialSettings settings,
            LongFunction<FaultPlan> plans,
            Supplier<? extends TrialRunner> runners,
            int jobs,
            History.Precision precision,
            Ticker wall,
            Ticker processor) {
        Require.that(jobs >= 1, "the number of jobs must be at least 1, not %s", jobs);
        this.settings = settings;
        this.plans = plans;
        this.runners = runners;
        this.jobs = jobs;
        this.precision = precision;
        this.wall = wall;
        this.processor = processor;
    }

    /** Receives each trial in seed order, on the thread that called {@link #run}. */
    @FunctionalInterface
    public interface Listener {
        void on(MeasuredTrial trial, Progress progress);
    }

    private sealed interface WorkerResult {

        record Done(MeasuredTrial trial) implements WorkerResult {}

        record Failed(TrialFailure failure) implements WorkerResult {}
    }

    /**
     * Runs all seeds, or until a result satisfies {@code enough}.
     *
     * @return how far it came
     * @throws TrialFailure when the simulator itself fails, after the results of all seeds before
     * @throws InterruptedException if the calling thread is interrupted; results already delivered stay valid
     */
    public Progress run(Seeds seeds, Predicate<TrialResult> enough, Listener listener) throws InterruptedException {
        var results = new LinkedBlockingQueue<WorkerResult>();
        var next = new AtomicLong(seeds.first());
        var ahead = new Semaphore(AHEAD + jobs);
        var threads = new ArrayList<Thread>();
        for (var number = 1; number <= Math.min(jobs, seeds.count()); number++) {
            threads.add(Thread.ofPlatform()
                    .daemon()
                    .name("trials-" + number)
                    .start(() -> work(seeds, next, ahead, results)));
        }
        try {
            return handOver(seeds, enough, listener, results, ahead);
        } finally {
            end(threads, next, seeds);
        }
    }

    private static void end(List<Thread> threads, AtomicLong next, Seeds seeds) {
        next.set(seeds.last() + 1);
        threads.forEach(Thread::interrupt);
    }

    private void work(Seeds seeds, AtomicLong next, Semaphore ahead, LinkedBlockingQueue<WorkerResult> results) {
        var seed = seeds.first();
        try (var runner = runners.get()) {
            while (true) {
                ahead.acquire();
                seed = next.getAndIncrement();
                if (seed > seeds.last()) {
                    return;
                }
                var before = processor.nanos();
                var result = runner.run(settings, plans.apply(seed), seed, precision);
                results.add(new WorkerResult.Done(new MeasuredTrial(result, processor.nanos() - before)));
            }
        } catch (InterruptedException nobodyWaitsForMore) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            results.add(new WorkerResult.Failed(new TrialFailure(seed, e)));
        }
    }

    private Progress handOver(
            Seeds seeds,
            Predicate<TrialResult> enough,
            Listener listener,
            LinkedBlockingQueue<WorkerResult> results,
            Semaphore ahead)
            throws InterruptedException {
        var began = wall.nanos();
        var early = new TreeMap<Long, WorkerResult>();
        var progress = new Progress(0, seeds.count(), 0, 0, 0);
        while (progress.done() < seeds.count()) {
            var word = results.take();
            if (word instanceof WorkerResult.Failed(var late) && late.seed() < seeds.first() + progress.done()) {
                throw late;
            }
            early.put(seed(word), word);
            for (var due = early.remove(seeds.first() + progress.done());
                    due != null;
                    due = early.remove(seeds.first() + progress.done())) {
                ahead.release();
                var trial = switch (due) {
                    case WorkerResult.Done(var done) -> done;
                    case WorkerResult.Failed(var failure) -> throw failure;
                };
                progress = next(progress, trial, wall.nanos() - began);
                listener.on(trial, progress);
                if (enough.test(trial.result())) {
                    return progress;
                }
            }
        }
        return progress;
    }

    private static Progress next(Progress before, MeasuredTrial trial, long elapsedNanos) {
        return new Progress(
                before.done() + 1,
                before.total(),
                before.violated() + (trial.result().violations().isEmpty() ? 0 : 1),
                elapsedNanos,
                before.processorNanos() + trial.processorNanos());
    }

    private static long seed(WorkerResult word) {
        return switch (word) {
            case WorkerResult.Done(var trial) -> trial.result().seed();
            case WorkerResult.Failed(var failure) -> failure.seed();
        };
    }
}
