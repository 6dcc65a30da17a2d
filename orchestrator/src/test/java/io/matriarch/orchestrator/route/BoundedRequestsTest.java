package io.matriarch.orchestrator.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BoundedRequestsTest {

    private final List<CompletableFuture<String>> begun = new ArrayList<>();

    private CompletionStage<String> begin(int item) {
        begun.add(new CompletableFuture<>());
        return begun.getLast();
    }

    @Test
    void beginsTheNextRequestWhenOneEndsAndKeepsTheOrder() {
        var all = BoundedRequests.map(List.of(1, 2, 3), 2, this::begin);
        assertThat(begun).hasSize(2);

        begun.get(1).complete("b");
        begun.get(2).complete("c");
        begun.get(0).complete("a");

        assertThat(all).isCompletedWithValue(List.of("a", "b", "c"));
    }

    @Test
    void makesTheOtherRequestsAfterOneHasFailed() {
        var all = BoundedRequests.map(List.of(1, 2), 1, this::begin);

        begun.get(0).completeExceptionally(new TimeoutException());
        assertThat(all).isNotDone();
        begun.get(1).complete("b");

        assertThat(all.toCompletableFuture().exceptionNow()).isInstanceOf(TimeoutException.class);
    }

    @Test
    void beginsNoFurtherRequestOnceItIsToStop() {
        var goesOn = new AtomicBoolean(true);
        var all = BoundedRequests.map(List.of(1, 2, 3, 4, 5), 2, goesOn::get, this::begin);

        begun.get(1).complete("b");
        goesOn.set(false);
        begun.get(2).complete("c");
        goesOn.set(true);
        assertThat(all).isNotDone();
        begun.get(0).complete("a");

        assertThat(all).isCompletedWithValue(List.of("a", "b", "c"));
    }

    @Test
    void takesAnyNumberOfRequestsThatEndAtOnce() {
        var items = IntStream.range(0, 50_000).boxed().toList();

        assertThat(BoundedRequests.map(items, 4, CompletableFuture::completedStage))
                .isCompletedWithValue(items);
    }
}
