package io.matriarch.orchestrator.survey;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** Blocking work on several hosts at once. */
public final class Parallel {

    /** Below the 10 unauthenticated connections that the sshd of a jump host allows by default. */
    private static final int THREADS = 8;

    private Parallel() {}

    /** The results are in the order of the items. */
    public static <T, R> List<R> map(List<T> items, Function<T, R> work) {
        try (var threads = Executors.newFixedThreadPool(THREADS)) {
            var running = items.stream()
                    .map(item -> CompletableFuture.supplyAsync(() -> work.apply(item), threads))
                    .toList();
            return running.stream().map(CompletableFuture::join).toList();
        }
    }
}
