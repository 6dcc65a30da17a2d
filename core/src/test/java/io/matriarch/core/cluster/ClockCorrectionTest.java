package io.matriarch.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.backup.RestoreProgress;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.recovery.TimelineLog;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.event.JournalEvents.ClockCorrected;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.value.RecordedTimes;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClockCorrectionTest {

    private final Scene scene = Scene.aCluster();

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void recordedTimesMoveAndChosenDatesStay(int hours) {
        var target = RestoreSpec.to(new RecoveryTarget.Moment(scene.now()));
        scene.happened(InstanceTaskStarted.restore(new OperationId("restore"), Scene.instance(2), target, scene.now()));
        var before = scene.state();
        var by = Duration.ofHours(hours);

        var after = before.evolve(
                new ClockCorrected(by, Optional.empty(), scene.now().plus(by)));

        var task = after.instance(Scene.instance(2)).orElseThrow().task().orElseThrow();
        assertThat(task.startedAt()).isEqualTo(scene.now().plus(by)).isEqualTo(RecordedTimes.latest(after));
        assertThat(task.restoration()).contains(target);
        assertThat(RestoreProgress.overtaken(after, task)).isEmpty();
        assertThat(RecordedTimes.shifted(ClusterState.class, after, by.negated()))
                .isEqualTo(before);
        var observed = RecordedTimes.shifted(Observations.class, scene.observed(), by);
        assertThat(RecordedTimes.latest(observed))
                .isEqualTo(RecordedTimes.latest(scene.observed()).plus(by));
        assertThat(ClusterReactions.react(after, observed, scene.now().plus(by), () -> new OperationId("none"))
                        .events())
                .isEmpty();
    }

    @Test
    void aCorrectionWaitsForTheEndOfAnOutageAndIgnoresDrift() {
        var watch = new ClockWatch(scene.state());
        var later = scene.now().plusSeconds(60);
        var calm = DecisionContext.preview(scene.state(), scene.observed(), later);
        assertThat(watch.correction(calm, Duration.ofSeconds(1))).isEmpty();
        assertThat(watch.correction(calm, Duration.ofHours(1)).map(ClockCorrected::at))
                .contains(later.plusSeconds(3_600));

        scene.postgresCrashes(1, "0/5000000").react();

        assertThat(watch.correction(
                        DecisionContext.preview(scene.state(), scene.observed(), later), Duration.ofHours(1)))
                .isEmpty();
    }

    @Test
    void onlyTimelinesThatTheWrongClockHasDatedMove() {
        var state = scene.state();
        var now = scene.now();
        var log = new TimelineLog(Stream.of(1, 2)
                .map(number -> new TimelineLog.Period(
                        state.system().orElseThrow(), new Timeline(number), now, true, Optional.empty()))
                .toList());

        var after = log.after(
                state, new ClockCorrected(Duration.ofSeconds(60), Optional.of(1), now.plusSeconds(70)), state);

        assertThat(after.periods()).extracting(TimelineLog.Period::since).containsExactly(now, now.plusSeconds(60));
    }
}
