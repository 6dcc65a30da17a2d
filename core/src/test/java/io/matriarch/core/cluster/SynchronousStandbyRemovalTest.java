package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.instance.TaskProgress;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.leadership.StandbyRecord;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** pg-test-3 is being removed with its data and has stopped, while etcd still lists it as synchronous. */
final class SynchronousStandbyRemovalTest {

    private static final String END = "0/3000000";

    private final Scene scene = Scene.aQuorumCluster()
            .commanded(new ClusterCommand.RemoveInstance(instance(3), true))
            .stopped(3, END)
            .react();

    @Test
    void deletesTheDataOnceTheOtherStandbyHasItsCommits() {
        var state = scene.state();
        var changing = scene.observed()
                .standbysOf(state.epoch())
                .orElseThrow()
                .record()
                .towards(state.standbys(), instance(1));
        assertThat(work()).isEmpty();

        scene.etcdFallsSilent();
        assertThat(work()).isEmpty();

        scene.recorded(changing, 100);
        assertThat(work()).isEmpty();

        scene.recorded(StandbyRecord.settled(state.epoch(), state.standbys()), 101);
        assertThat(work()).contains(ToAgent.Work.DELETE_DATA);
    }

    @Test
    void failsWhenThePrimaryIsLostMeanwhile() {
        scene.hostVanishes(1)
                .after(Duration.ofSeconds(3))
                .cutOffStandbyAt(2, END)
                .react();

        assertThat(scene.recorded()).hasAtLeastOneElementOfType(InstanceTaskFailed.class);
        assertThat(work()).isEmpty();
    }

    @Test
    void failsWhenCommitsWaitForTheOtherStandby() {
        scene.hostVanishes(2).waitingAt(1, END).react();

        assertThat(scene.recorded()).hasAtLeastOneElementOfType(InstanceTaskFailed.class);
    }

    @Test
    void failsAfterAMinute() {
        assertThat(TaskProgress.expired(DecisionContext.preview(
                        scene.state(), scene.observed(), scene.now().plusSeconds(59))))
                .isEmpty();
        assertThat(TaskProgress.expired(DecisionContext.preview(
                        scene.state(), scene.observed(), scene.now().plusSeconds(61))))
                .singleElement()
                .isInstanceOf(InstanceTaskFailed.class);
    }

    private Optional<ToAgent.Work> work() {
        return AgentTasks.work(
                        scene.state(),
                        scene.observed(),
                        scene.state().instance(instance(3)).orElseThrow())
                .map(ToAgent.Perform::work);
    }
}
