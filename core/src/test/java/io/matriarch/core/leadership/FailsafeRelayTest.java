package io.matriarch.core.leadership;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.protocol.report.FrozenPrimary;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

class FailsafeRelayTest {

    @Test
    void carriesWhatTheLeaderAsksToAllOthers() {
        var scene = aCluster().withFailsafeRequest(1, appeal(1, 5));
        assertThat(told(scene))
                .containsOnlyKeys(instance(2), instance(3))
                .containsValue(new ToAgent.Consider(appeal(1, 5)));
    }

    @Test
    void confirmsTheOldestThatAllHaveConsentedTo() {
        var scene = aCluster()
                .withFailsafeRequest(1, appeal(1, 7))
                .withFailsafeRequest(2, appeal(1, 5))
                .withFailsafeRequest(3, appeal(1, 7));
        assertThat(told(scene))
                .containsEntry(instance(1), new ToAgent.Confirm(appeal(1, 5), List.of(instance(2), instance(3))))
                .containsEntry(instance(2), new ToAgent.Consider(appeal(1, 7)))
                .doesNotContainKey(instance(3));
    }

    @Test
    void confirmsNothingWhenOneIsSilent() {
        var scene = aCluster().withFailsafeRequest(1, appeal(1, 7)).withFailsafeRequest(2, appeal(1, 7));
        assertThat(told(scene)).containsOnlyKeys(instance(3));
    }

    @Test
    void whoDoesNotLeadByTheJournalIsNotHeard() {
        assertThat(told(aCluster().withFailsafeRequest(2, appeal(2, 7)))).isEmpty();
        assertThat(told(aCluster().withFailsafeRequest(1, appeal(new Epoch(9), 1, 7))))
                .isEmpty();
    }

    @Test
    void tellsThoseWhoHaveConsentedThatTheyAreFree() {
        var scene = aCluster().withFailsafeRequest(1, appeal(1, 7).withdraw()).withFailsafeRequest(3, appeal(1, 6));
        assertThat(told(scene))
                .containsOnlyKeys(instance(3))
                .containsValue(new ToAgent.Consider(appeal(1, 7).withdraw()));
    }

    @Test
    void aFencedLeaderNeedsNoPromise() {
        var scene = aCluster().withFailsafeRequest(2, appeal(1, 7)).agentVanishes(1);
        assertThat(told(scene)).isEmpty();
        assertThat(told(scene.fencedOverSsh(1)))
                .containsOnlyKeys(instance(2))
                .containsValue(new ToAgent.Consider(appeal(1, 7).withdraw()));
    }

    @Test
    void aLeaderOfAnEpochThatIsOverNeedsNoneOnceItHasStopped() {
        var crashed = aCluster().withFailsafeRequest(2, appeal(1, 7)).postgresCrashes(1, "0/3000000");
        assertThat(told(crashed)).as("it may be restarted").isEmpty();
        var earlier = appeal(Epoch.NONE, 1, 7);
        assertThat(told(aCluster().withFailsafeRequest(2, earlier)))
                .as("it accepts writes")
                .isEmpty();
        assertThat(told(aCluster().withFailsafeRequest(2, earlier).stopped(1, "0/3000000")))
                .containsOnlyKeys(instance(2));
    }

    @Test
    void aFrozenPrimaryWithoutALeaseIsHeardOnlyIfItCannotBeReplaced() {
        assertThat(told(frozen().leaseRunsOut())).isEmpty();
        assertThat(told(frozen().leaseRunsOutWithLagOf(1))).containsOnlyKeys(instance(2), instance(3));
        assertThat(told(frozen().leaseRunsOut().paused())).containsOnlyKeys(instance(2), instance(3));
    }

    private static Scene frozen() {
        var scene = aCluster();
        var server = scene.observed().node(instance(1)).postgres().orElseThrow();
        return scene.report(1, FrozenPrimary.report(server), Optional.empty()).withFailsafeRequest(1, appeal(1, 5));
    }

    private static SortedMap<InstanceId, ToAgent> told(Scene scene) {
        return FailsafeRelay.messages(scene.state(), scene.observed());
    }

    private static FailsafeRequest appeal(int leader, long askedNanos) {
        return appeal(aCluster().state().leader().orElseThrow().epoch(), leader, askedNanos);
    }

    private static FailsafeRequest appeal(Epoch epoch, int leader, long askedNanos) {
        return new FailsafeRequest(
                instance(leader), epoch, 4711, askedNanos, Duration.ofSeconds(8), Duration.ofSeconds(12), false);
    }
}
