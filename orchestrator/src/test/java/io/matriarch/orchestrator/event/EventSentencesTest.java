package io.matriarch.orchestrator.event;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.member.TaskKind;
import java.time.Duration;
import java.time.Instant;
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
