package io.matriarch.orchestrator.event;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.member.TaskKind;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EventSentencesTest {

    @Test
    void aFailoverStatesTheKnownAndThePossibleDataLoss() {
        var failover = aCluster()
                .primaryAt(1, "0/3000400")
                .hostVanishes(1)
                .after(Duration.ofSeconds(10))
                .leaseRunsOut()
                .after(Duration.ofMillis(10))
                .cutOffStandbyAt(2, "0/3000100")
                .cutOffStandbyAt(3, "0/3000000")
                .react()
                .recorded()
                .getLast();

        assertThat(EventSentences.sentence(failover)).contains("possible loss: 768 B known, up to 1.0 MB");
    }

    @Test
    void anAbortedSwitchoverIsNotToldAsAFailover() {
        var cluster = ModelCluster.managed(false)
                .commanded(new ClusterCommand.Switchover(Optional.empty()))
                .commanded(new ClusterCommand.Abort(Optional.empty(), false))
                .runFor(Duration.ofSeconds(20));

        assertThat(cluster.journal().stream().map(new EventNarrator()::sentence))
                .noneMatch(sentence -> sentence.contains("failover"))
                .anyMatch(sentence -> sentence.startsWith("pg-test-1 stays the leader, and takes epoch 3"))
                .anyMatch(sentence -> sentence.startsWith("pg-test-1 goes on as the leader, epoch 3"));
    }

    @Test
    void theEndOfATaskNamesItWhenItsStartWasRead() {
        var backup = new OperationId("op-1");
        var narrator = new EventNarrator();

        assertThat(narrator.sentence(new InstanceTaskStarted(backup, instance(1), TaskKind.BACKUP_FULL, Instant.EPOCH)))
                .isEqualTo("full backup of pg-test-1 started");
        assertThat(narrator.sentence(new InstanceTaskFailed(backup, instance(1), "disk full", Instant.EPOCH)))
                .isEqualTo("full backup of pg-test-1 failed: disk full");
        assertThat(narrator.sentence(new InstanceTaskCompleted(new OperationId("op-2"), instance(1), Instant.EPOCH)))
                .isEqualTo("task of pg-test-1 completed");
    }
}
