package io.matriarch.http;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Makes many requests, a limited number at a time, so that the timeout of each measures its own work and not a queue. */
final class Bounded<T, R> {

    private final List<T> items;
    private final Function<T, CompletionStage<R>> request;
    private final List<CompletableFuture<R>> results = new ArrayList<>();
    private final AtomicInteger next = new AtomicInteger();

    private Bounded(List<T> items, Function<T, CompletionStage<R>> request) {
        this.items = items;
        this.request = request;
        items.forEach(_ -> results.add(new CompletableFuture<>()));
    }

    /** The results in the order of {@code items}. Every request is made; if one fails, the whole fails after the last has ended. */
    static <T, R> CompletionStage<List<R>> map(List<T> items, int atOnce, Function<T, CompletionStage<R>> request) {
        var bounded = new Bounded<>(items, request);
        for (var i = 0; i < atOnce; i++) {
            bounded.proceed();
        }
        return CompletableFuture.allOf(bounded.results.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ ->
                        bounded.results.stream().map(CompletableFuture::join).toList());
    }

    /** A loop for requests that end at once, which would otherwise overflow the stack. */
    private void proceed() {
        for (var i = next.getAndIncrement(); i < items.size(); i = next.getAndIncrement()) {
            var result = results.get(i);
            var ended = CompletableFuture.completedFuture(items.get(i))
                    .thenCompose(request)
                    .handle((value, failure) ->
                            failure == null ? result.complete(value) : result.completeExceptionally(failure));
            if (!ended.isDone()) {
                var _ = ended.thenRun(this::proceed);
                return;
            }
        }
    }
}
