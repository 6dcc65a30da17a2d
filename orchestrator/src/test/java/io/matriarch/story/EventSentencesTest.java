package io.matriarch.story;

import static io.matriarch.testing.Scene.aCluster;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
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
}
