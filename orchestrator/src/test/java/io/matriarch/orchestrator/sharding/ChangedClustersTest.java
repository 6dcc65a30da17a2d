package io.matriarch.orchestrator.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ChangedClustersTest {

    private static final ClusterName NAME = new ClusterName("pg-test");

    private final List<CompletableFuture<ClusterView>> questions = new ArrayList<>();
    private final SortedMap<ClusterName, Long> heads = new TreeMap<>();
    private boolean provisional;

    @SuppressWarnings("NullAway") // no command is given
    private final ChangedClusters clusters = new ChangedClusters(
            null,
            _ -> {
                questions.add(new CompletableFuture<>());
                return questions.getLast();
            },
            () -> CompletableFuture.completedStage(heads),
            _ -> provisional);

    @Test
    void asksOnceForEachEndOfTheJournal() {
        assertThat(asksAt(5)).isTrue();
        assertThat(asksAt(5)).as("while the answer is on its way").isFalse();
        assertThat(asksAt(6)).isTrue();
        answer(6);
        assertThat(asksAt(6)).isFalse();
        assertThat(asksAt(4)).as("after a restore").isTrue();
    }

    @Test
    void asksAgainAfterAnAnswerThatIsMissingBehindOrProvisional() {
        asksAt(5);
        questions.getLast().completeExceptionally(new IllegalStateException());
        assertThat(asksAt(5)).isTrue();
        answer(4);
        assertThat(asksAt(5)).isTrue();
        answer(5);
        provisional = true;
        assertThat(asksAt(5)).isTrue();
    }

    private boolean asksAt(long head) {
        var before = questions.size();
        heads.put(NAME, head);
        var _ = clusters.each();
        return questions.size() > before;
    }

    private void answer(long sequence) {
        questions.getLast().complete(new ClusterView(ClusterState.unknown(NAME), sequence, List.of()));
    }
}
