package io.matriarch.core.leadership;

import static io.matriarch.core.testing.Scene.aQuorumCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.failover.Assessment;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The second instance acquired the leader key of epoch 2 and was promoted, but the journal has only that its switchover was aborted. */
class AbortedSuccessorTest {

    private static final String END = "0/3000500";
    private static final StandbySet FIRST_AND_THIRD = StandbySet.of(List.of(instance(1), instance(3)));

    @Test
    void theOldPrimaryIsConfirmedIfNoStandbyHasFollowed() {
        assertConfirmsTheOldPrimary(promoted(FIRST_AND_THIRD).standbyAt(3, END));
    }

    @Test
    void aStandbyThatHasFollowedLeadsToARefusalThatForceEnds() {
        var scene = promoted(FIRST_AND_THIRD).standbyAt(3, "0/3000900").onTimeline(3, 2);

        assertThat(scene.assessed())
                .isInstanceOfSatisfying(
                        Assessment.Refuse.class,
                        refusal -> assertThat(refusal.reason()).contains("`matriarch failover pg-test --force`"));
        assertThat(scene.react()
                        .commanded(new ClusterCommand.Failover(Optional.empty(), true))
                        .recorded())
                .last()
                .isInstanceOfSatisfying(
                        FailoverStarted.class, forced -> assertThat(forced.to()).isEqualTo(instance(3)));
    }

    @Test
    void anUnreadableEtcdOrADeletedRecordConfirmsNobody() {
        assertRefuses(
                promoted(FIRST_AND_THIRD).standbyAt(3, END).onTimeline(3, 2).etcdFallsSilent());
        assertRefuses(
                promoted(FIRST_AND_THIRD).standbyAt(3, END).onTimeline(3, 2).recordIsDeleted());
    }

    @Test
    void theTimelinesCountAfterEtcdAndTheOrchestratorHaveForgottenTheEpoch() {
        assertRefuses(promoted(FIRST_AND_THIRD)
                .anotherOrchestratorStarts()
                .after(Duration.ofMinutes(1))
                .etcdIsEmptied()
                .attached(1)
                .attached(3)
                .standbyAt(3, END)
                .onTimeline(3, 2)
                .stopped(1, END));
    }

    @Test
    void aStandbyWithoutACurrentTimelineMayHaveFollowed() {
        assertRefuses(promoted(FIRST_AND_THIRD).standbyAt(3, END).onUnknownTimeline(3));
        assertRefuses(promoted(FIRST_AND_THIRD));
    }

    @Test
    void aCandidateWithAnEmptySynchronousSetNeedsNoStandbyToCommit() {
        assertRefuses(promoted(StandbySet.NONE).standbyAt(3, END));
    }

    @Test
    void theOldPrimaryIsTriedAgainAfterItHasAcquiredTheKeyItself() {
        var own = StandbyRecord.settled(new Epoch(3), StandbySet.of(List.of(instance(2), instance(3))));
        var scene = aborted(promoted(FIRST_AND_THIRD).recorded(1, own, 9).leaseRunsOutFor(1), 4);

        assertConfirmsTheOldPrimary(
                scene.stopped(2, END).onTimeline(2, 2).standbyAt(3, END).stopped(1, END));
    }

    /** All have accepted epoch 3. The third instance last reported before the second one stopped. */
    private static Scene promoted(StandbySet set) {
        var scene = aborted(aQuorumCluster(), 2)
                .recorded(2, StandbyRecord.settled(new Epoch(2), set), 8)
                .leaseRunsOutFor(2);
        return aborted(scene, 3)
                .standbyAt(3, END)
                .after(Duration.ofMillis(100))
                .stopped(1, END)
                .stopped(2, END)
                .onTimeline(2, 2)
                .after(Duration.ofMillis(100));
    }

    private static Scene aborted(Scene scene, int number) {
        var operation = new OperationId("switchover-" + number);
        var epoch = new Epoch(number);
        return scene.happened(new SwitchoverStarted(operation, epoch, instance(1), instance(2), List.of(), scene.now()))
                .happened(new SwitchoverAbandoned(operation, epoch, "it did not become leader", scene.now()));
    }

    private static void assertRefuses(Scene scene) {
        assertThat(scene.assessed()).isInstanceOf(Assessment.Refuse.class);
    }

    private static void assertConfirmsTheOldPrimary(Scene scene) {
        assertThat(scene.assessed())
                .isInstanceOfSatisfying(
                        Assessment.Promote.class,
                        again -> assertThat(again.candidate()).isEqualTo(instance(1)));
    }
}
