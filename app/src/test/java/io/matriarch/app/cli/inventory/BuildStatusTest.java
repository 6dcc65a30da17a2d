package io.matriarch.app.cli.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.wire.ClusterBody.AbsentBody;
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
        assertThat(new BuildStatus(2, ROWS, List.of(), List.of(), Set.of("pg-test-2"), List.of(), Set.of()).isDone())
                .isTrue();
    }

    @Test
    void waitsForAnyOtherStoppedInstance() {
        var built = new BuildStatus(2, ROWS, List.of(), List.of(), Set.of("pg-test-3"), List.of(), Set.of());
        assertThat(built.isDone()).isFalse();
        assertThat(built.awaited()).containsExactly("pg-test-2 is stopped");
    }

    @Test
    void failsWithoutWaitingForAnInstanceThatWasLostBeforeItJoined() {
        var absent = List.of(new AbsentBody("pg-test-2", "unbuilt"));
        var built = new BuildStatus(2, ROWS, List.of(), List.of(), Set.of(), absent, Set.of());
        assertThat(built.isTried()).isTrue();
        assertThat(built.isDone()).isFalse();
        assertThat(built.obstacles()).containsExactly("pg-test-2 was lost before it was built");
    }
}
