package io.matriarch.core.rollout;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.Servers;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.RolloutEvents.ScheduleCreated;
import io.matriarch.protocol.event.RolloutEvents.ScheduleSkipped;
import io.matriarch.protocol.event.RolloutEvents.ScheduleTriggered;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.postgres.ServerVersion;
import io.matriarch.protocol.rollout.Maintenance;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SchedulingTest {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final Maintenance SWITCHOVER = new Maintenance.Switchover(Optional.empty(), Optional.empty());

    private final Servers servers = new Servers(aCluster());
    private final Scene scene = servers.scene;

    private ClusterCommand in(Duration time, Maintenance what) {
        return new ClusterCommand.Maintain(what, Optional.of(scene.now().plus(time)), false);
    }

    private String skipped() {
        assertThat(scene.state().scheduled()).isEmpty();
        assertThat(servers.recorded(ScheduleTriggered.class)).isEmpty();
        return servers.recorded(ScheduleSkipped.class).getFirst().reason();
    }

    @Test
    void startsOnceAndNotEarly() {
        scene.commanded(in(HOUR, SWITCHOVER));
        servers.after(HOUR.minusSeconds(1)).scene.react();
        assertThat(servers.recorded(SwitchoverStarted.class)).isEmpty();
        servers.after(Duration.ofSeconds(1)).scene.react();
        assertThat(servers.recorded(SwitchoverStarted.class)).hasSize(1);
        assertThat(scene.state().scheduled()).isEmpty();
    }

    @Test
    void doesNotStartWhenCancelled() {
        scene.commanded(in(HOUR, SWITCHOVER));
        var cancel = new ClusterCommand.CancelSchedule(
                scene.state().scheduled().getFirst().id());
        scene.commanded(cancel);
        servers.after(HOUR).scene.react();
        assertThat(servers.recorded(SwitchoverStarted.class)).isEmpty();
        assertThat(servers.refusal(cancel)).contains("has no scheduled operation");
    }

    @Test
    void canBeCancelledWhileHandsAreOff() {
        scene.commanded(in(HOUR, SWITCHOVER)).commanded(new ClusterCommand.Pause(Optional.of(true)));
        scene.commanded(new ClusterCommand.CancelSchedule(
                scene.state().scheduled().getFirst().id()));
        assertThat(scene.state().scheduled()).isEmpty();
    }

    @Test
    void isSkippedWhenTheOrchestratorReturnsTooLate() {
        scene.commanded(in(HOUR, SWITCHOVER));
        servers.after(HOUR.plus(Scheduling.GRACE).plusSeconds(1)).scene.react();
        assertThat(skipped()).contains("could not start within 15 minutes");
    }

    @Test
    void waitsDuringAPauseAndIsThenSkipped() {
        scene.commanded(in(HOUR, SWITCHOVER)).paused();
        servers.after(HOUR).scene.react();
        assertThat(scene.state().scheduled()).hasSize(1);
        servers.after(HOUR).scene.react();
        assertThat(skipped()).contains("it is paused");
    }

    @Test
    void aSwitchoverIsSkippedIfAnotherIsPrimaryByThen() {
        scene.commanded(in(HOUR, SWITCHOVER));
        assertThat(scene.state().scheduled().getFirst().what())
                .isEqualTo(new Maintenance.Switchover(Optional.of(instance(1)), Optional.empty()));
        scene.commanded(new ClusterCommand.CancelSchedule(
                scene.state().scheduled().getFirst().id()));
        scene.happened(new ScheduleCreated(
                        new OperationId("before"),
                        new Maintenance.Switchover(Optional.of(instance(2)), Optional.empty()),
                        scene.now(),
                        scene.now()))
                .react();
        assertThat(skipped()).isEqualTo("pg-test-2 is not the primary");
    }

    @Test
    void restartsThatAreDueTogetherRunOneAfterTheOther() {
        scene.commanded(in(HOUR, Maintenance.Restart.of(instance(3), false)))
                .commanded(in(HOUR, Maintenance.Restart.of(instance(2), false)));
        servers.after(HOUR).scene.react();
        assertThat(List.of(servers.finishRestart(), servers.finishRestart())).containsExactly(3, 2);
    }

    @Test
    void theConditionsOfARestartAreCheckedWhenItIsDue() {
        scene.commanded(in(HOUR, Maintenance.Restart.of(instance(2), true)))
                .commanded(in(
                        HOUR,
                        new Maintenance.Restart(instance(2), false, ServerVersion.parse("17.9"), Optional.empty())))
                .commanded(in(HOUR, new Maintenance.Restart(instance(2), false, Optional.empty(), Optional.of(true))))
                .commanded(in(
                        HOUR,
                        new Maintenance.Restart(instance(3), true, ServerVersion.parse("17.10"), Optional.of(false))));
        servers.pending(3).after(HOUR).scene.react();
        assertThat(servers.recorded(ScheduleTriggered.class)).hasSize(4);
        assertThat(servers.recorded(InstanceTaskStarted.class))
                .extracting(InstanceTaskStarted::instance)
                .containsExactly(instance(3));
    }

    @Test
    void refusesWhatCouldNeverRun() {
        assertThat(servers.refusal(in(Duration.ZERO, SWITCHOVER))).contains("in the past");
        assertThat(servers.refusal(in(Duration.ofDays(400), SWITCHOVER))).contains("more than 366 days");
        assertThat(servers.refusal(in(HOUR, Maintenance.Restart.of(instance(9), false))))
                .contains("has no instance pg-test-9");
        scene.commanded(in(HOUR, SWITCHOVER));
        assertThat(servers.refusal(in(HOUR, SWITCHOVER))).contains("already scheduled");
    }
}
