package io.matriarch.orchestrator.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.evidence.PhaseDuration;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JournalCountersTest {

    private static final ClusterCommand SWITCHOVER = new ClusterCommand.Switchover(Optional.empty());

    private static JournalCounters counters(ModelCluster cluster) {
        var counters = JournalCounters.NONE;
        for (var event : cluster.runFor(Duration.ofSeconds(40)).journal()) {
            counters = counters.after(counters.sequence() + 1, event);
        }
        return counters;
    }

    @Test
    void anAbortedSwitchoverIsNoFailover() {
        var aborted = ModelCluster.managed(false)
                .commanded(SWITCHOVER)
                .commanded(new ClusterCommand.Abort(Optional.empty(), false));

        assertThat(counters(aborted).failovers()).isZero();
        assertThat(aborted.journal()).anyMatch(FailoverCompleted.class::isInstance);
        assertThat(counters(aborted.lose(1)).failovers()).isOne();
    }

    @Test
    void theCheckpointAndTheDrainAreNoOutage() {
        var completed = new SwitchoverCompleted(
                new OperationId("op-1"),
                new Epoch(2),
                Scene.instance(2),
                new Timeline(2),
                List.of(
                        new PhaseDuration(PhaseDuration.Phase.CHECKPOINT, Duration.ofSeconds(32)),
                        new PhaseDuration(PhaseDuration.Phase.STOP, Duration.ofMillis(100)),
                        new PhaseDuration(PhaseDuration.Phase.PROMOTE, Duration.ofMillis(200))),
                Instant.EPOCH);

        assertThat(JournalCounters.NONE.after(1, completed).lastOutage()).contains(Duration.ofMillis(300));
    }
}
