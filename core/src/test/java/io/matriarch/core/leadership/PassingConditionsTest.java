package io.matriarch.core.leadership;

import static io.matriarch.core.testing.Scene.aQuorumCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.event.InstanceEvents.InstanceHealthChanged;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PassingConditionsTest {

    @Test
    void commitsThatWaitNowAndThenAreNotJournalled() {
        var scene = aQuorumCluster();
        for (var round = 0; round < 20; round++) {
            scene.waitingAt(1, "0/3000000")
                    .react()
                    .after(Duration.ofSeconds(5))
                    .waitingAt(1, "0/3000000")
                    .react();
            scene.primaryAt(1, "0/3000000").react().after(Duration.ofSeconds(1));
        }

        assertThat(scene.recorded()).isEmpty();

        scene.waitingAt(1, "0/3000000")
                .react()
                .after(Duration.ofSeconds(7))
                .waitingAt(1, "0/3000000")
                .react();
        assertThat(scene.recorded()).anyMatch(InstanceHealthChanged.class::isInstance);
    }

    @Test
    void aConditionThatAnEarlierReleaseRecordedInOtherWordsIsNotRecordedAgain() {
        var scene = aQuorumCluster().waitingAt(1, "0/3000000");
        var earlier = new InstanceHealthChanged(instance(1), Optional.of("commits wait for standbys"), Instant.EPOCH);

        scene.happened(earlier)
                .after(Duration.ofSeconds(7))
                .waitingAt(1, "0/3000000")
                .react();

        assertThat(scene.recorded())
                .filteredOn(InstanceHealthChanged.class::isInstance)
                .containsExactly(earlier);
    }

    @Test
    void aStandbyThatAnswersLateIsNotLost() {
        var scene = aQuorumCluster().after(Duration.ofMinutes(1)).streamed(2).streamed(3);
        scene.report(3, PostgresReport.of(ServerState.UNKNOWN), Optional.empty());

        assertThat(scene.after(Duration.ofSeconds(6))
                        .primaryAt(1, "0/3000000")
                        .react()
                        .recorded())
                .isEmpty();
        assertThat(scene.after(Duration.ofSeconds(4))
                        .primaryAt(1, "0/3000000")
                        .react()
                        .recorded())
                .anyMatch(InstanceLost.class::isInstance);
    }
}
