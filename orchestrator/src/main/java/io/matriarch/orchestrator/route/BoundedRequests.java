package io.matriarch.orchestrator.route;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Makes many requests, a limited number at a time, so that the timeout of each measures its own work and not a queue. */
public final class BoundedRequests<T, R> {

    private final List<T> items;
    private final Function<T, CompletionStage<R>> request;
    private final List<CompletableFuture<Optional<R>>> results = new ArrayList<>();
    private final int concurrency;
    private final BooleanSupplier shouldContinue;
    private int next;

    private BoundedRequests(
            List<T> items, int concurrency, BooleanSupplier shouldContinue, Function<T, CompletionStage<R>> request) {
        this.items = items;
        this.concurrency = concurrency;
        this.shouldContinue = shouldContinue;
        this.request = request;
        items.forEach(_ -> results.add(new CompletableFuture<>()));
    }

    /** The results in the order of {@code items}. Every request is made; if one fails, the whole fails after the last has ended. */
    public static <T, R> CompletionStage<List<R>> map(
            List<T> items, int concurrency, Function<T, CompletionStage<R>> request) {
        return map(items, concurrency, () -> true, request);
    }

    /** Always requests the first {@code atOnce} items, and later ones only while {@code goesOn} is true. */
    public static <T, R> CompletionStage<List<R>> map(
            List<T> items, int concurrency, BooleanSupplier shouldContinue, Function<T, CompletionStage<R>> request) {
        var bounded = new BoundedRequests<>(items, concurrency, shouldContinue, request);
        for (var i = 0; i < concurrency; i++) {
            bounded.proceed();
        }
        return CompletableFuture.allOf(bounded.results.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> bounded.results.stream()
                        .flatMap(result -> result.join().stream())
                        .toList());
    }

    /** A loop for requests that end at once, which would otherwise overflow the stack. */
    private void proceed() {
        for (var i = take(); i < items.size(); i = take()) {
            var result = results.get(i);
            var ended = CompletableFuture.completedFuture(items.get(i))
                    .thenCompose(request)
                    .handle((value, failure) -> failure == null
                            ? result.complete(Optional.of(value))
                            : result.completeExceptionally(failure));
            if (!ended.isDone()) {
                var _ = ended.thenRun(this::proceed);
                return;
            }
        }
    }

    /** The index of the next item; none is left once {@code goesOn} has been false. */
    private synchronized int take() {
        if (next >= concurrency && !shouldContinue.getAsBoolean()) {
            while (next < items.size()) {
                results.get(next++).complete(Optional.empty());
            }
        }
        return next++;
    }
}
