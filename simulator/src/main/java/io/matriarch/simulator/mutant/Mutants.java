package io.matriarch.simulator.mutant;

import io.matriarch.simulator.mutation.ClassBytes;
import io.matriarch.simulator.mutation.MutatingLoader;
import io.matriarch.simulator.trial.TrialRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Plants each bug and runs trials until one detects it. A violation counts only if the same trial does not have it
 * without the mutant. A mutant that changes no trace was not exercised.
 */
public final class Mutants {

    private final List<Mutant> mutants;
    private final MutantTrials.Factory factory;
    private final ClassLoader parent;
    private final ClassBytes originals;

    Mutants(List<Mutant> mutants, MutantTrials.Factory factory, ClassLoader parent) {
        this.mutants = List.copyOf(mutants);
        this.factory = factory;
        this.parent = parent;
        originals = new ClassBytes(parent);
    }

    /**
     * All known mutants.
     *
     * @param runners supplies the trials; it is loaded again for each mutant, so it needs a public constructor without
     *     parameters
     */
    public static Mutants known(Class<? extends Supplier<? extends TrialRunner>> runners) {
        return new Mutants(
                KnownMutants.all(),
                (loader, mutant) -> LoadedTrials.with(loader, mutant, runners),
                Mutants.class.getClassLoader());
    }

    /**
     * Runs all of them.
     *
     * @param jobs how many at a time
     * @param progress receives each result at once, from any thread, one at a time
     * @return in the order of the list
     */
    public List<MutantResult> run(int jobs, Consumer<MutantResult> progress) throws InterruptedException {
        try (var threads = Executors.newFixedThreadPool(jobs)) {
            var underWay = threads.invokeAll(mutants.stream()
                    .<Callable<MutantResult>>map(mutant -> () -> {
                        var result = result(mutant);
                        synchronized (this) {
                            progress.accept(result);
                        }
                        return result;
                    })
                    .toList());
            var results = new ArrayList<MutantResult>();
            for (var future : underWay) {
                results.add(finished(future));
            }
            return results;
        }
    }

    private static MutantResult finished(Future<MutantResult> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException broken) {
            throw new IllegalStateException("mutants cannot be run", broken.getCause());
        }
    }

    private MutantResult result(Mutant mutant) {
        return new MutantResult(
                mutant.name(),
                mutant.family(),
                mutant.wrong(),
                mutant.expected().name(),
                outcome(mutant));
    }

    private MutantOutcome outcome(Mutant mutant) {
        var loader = new MutatingLoader(parent, originals, mutant.mutations());
        var thread = Thread.currentThread();
        var usual = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try (var mutated = factory.with(loader, mutant)) {
            thread.setContextClassLoader(parent);
            try (var baseline = factory.with(parent, mutant)) {
                return new MutantRun(mutant, mutated, baseline).run();
            }
        } catch (RuntimeException | LinkageError | AssertionError broken) {
            return new MutantOutcome.Broken(broken.toString());
        } finally {
            thread.setContextClassLoader(usual);
        }
    }
}
