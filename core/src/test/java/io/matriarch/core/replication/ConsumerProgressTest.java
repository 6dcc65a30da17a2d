package io.matriarch.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.event.ConsumerEvents.ConsumerStopped;
import io.matriarch.protocol.event.ConsumerEvents.ConsumerUnverified;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.ConsumerFinding;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConsumerProgressTest {

    private final Scene scene = Scene.aQuorumCluster();
    private final Timeline timeline = scene.state().leader().orElseThrow().timeline();
    private final ConsumerFinding finding =
            new ConsumerFinding("feed", timeline, new Lsn(64), Optional.of(new Lsn(640)));

    @Test
    void aSlotMayBeDroppedOnlyOnceThatIsRecorded() {
        scene.withConditions(1, finding.as(Condition.Code.CONSUMER_AHEAD, ""));
        assertThat(ConsumerProgress.message(scene.state(), scene.observed())).isEmpty();

        scene.react().react();

        assertThat(scene.recorded()).containsExactly(new ConsumerStopped(Scene.instance(1), finding, scene.now()));
        assertThat(ConsumerProgress.message(scene.state(), scene.observed()))
                .contains(new ToAgent.StopConsumers(List.of(finding)));
        scene.withConditions(1, finding.as(Condition.Code.CONSUMER_STOPPED, ""));
        assertThat(ConsumerProgress.message(scene.state(), scene.observed())).isEmpty();
    }

    @Test
    void aConsumerThatCannotBeJudgedIsNamedOnceAndKeepsItsSlot() {
        scene.withConditions(1, finding.as(Condition.Code.CONSUMER_UNVERIFIED, ""))
                .react()
                .react();

        assertThat(scene.recorded()).containsExactly(new ConsumerUnverified(Scene.instance(1), finding, scene.now()));
        assertThat(ConsumerProgress.message(scene.state(), scene.observed())).isEmpty();
    }
}
