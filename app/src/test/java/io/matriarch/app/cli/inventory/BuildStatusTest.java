package io.matriarch.app.cli.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.wire.RowBody;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class BuildStatusTest {

    private static final List<RowBody> ROWS = List.of(
            RowBody.of(TestApi.row(TestApi.ONE, "10.0.0.1", "leader", "running")),
            RowBody.of(TestApi.row(TestApi.TWO, "10.0.0.2", "replica", "stopped")));

    @Test
    void doesNotWaitForTheStoppedFallback() {
        assertThat(new BuildStatus(2, ROWS, List.of(), List.of(), Set.of("pg-test-2")).isDone())
                .isTrue();
    }

    @Test
    void waitsForAnyOtherStoppedInstance() {
        var built = new BuildStatus(2, ROWS, List.of(), List.of(), Set.of("pg-test-3"));
        assertThat(built.isDone()).isFalse();
        assertThat(built.unhealthy()).containsExactly("pg-test-2 is stopped");
    }
}
