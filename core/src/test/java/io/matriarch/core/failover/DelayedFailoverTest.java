package io.matriarch.core.failover;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.aQuorumCluster;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.Timings;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRecovered;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.report.HostProbe;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DelayedFailoverTest {

    private static final String END = "0/3000000";

    @Test
    void detachesTheStandbysWhenAnOutageAsLongAsTheDelayWouldHaveBeenSeenToEnd() {
        var scene = cutOff(unreachableForTwoOfEightSeconds(), 6_699);
        assertDelayed(scene);

        assertThat(cutOff(scene, 1).react().recorded())
                .last()
                .isInstanceOfSatisfying(
                        RevocationStarted.class,
                        started -> assertThat(started.reason()).endsWith("pg_failover_delay (8 s) has passed"));
    }

    @ParameterizedTest
    @CsvSource({"true, 400, 3300", "true, 2000, 3700", "false, 2000, 4400"})
    void allowsForAHeartbeatAfterTheLastWalOnlyIfTheReportsEndedBeforeIt(
            boolean quorum, long walAfterReportMillis, long waitMillis) {
        var scene = (quorum ? aQuorumCluster() : aCluster()).withFailoverDelay(3);
        scene.primaryAt(1, END).hostVanishes(1).after(Duration.ofMillis(walAfterReportMillis));
        var lastWal = scene.now();
        silentSince(scene.after(Duration.ofSeconds(2)), lastWal).react();

        assertThat(isRunning(silentSince(scene.after(Duration.ofMillis(waitMillis - 2_001)), lastWal)))
                .isTrue();
        assertThat(isRunning(silentSince(scene.after(Duration.ofMillis(1)), lastWal)))
                .isFalse();
    }

    @Test
    void runsBesideTheLeaseInAsyncMode() {
        var scene =
                cutOff(aCluster().withFailoverDelay(15).hostVanishes(1), 10_000).leaseRunsOut();
        assertDelayed(cutOff(scene, 5_899));

        assertThat(cutOff(scene, 1).react().recorded()).last().isInstanceOf(FailoverStarted.class);
    }

    @Test
    void fencesNoPrimaryThatIsWaitedFor() {
        var scene = cutOff(aCluster().withFailoverDelay(15).agentVanishes(1), 10_000)
                .leaseRunsOut();

        assertThat(cutOff(scene, 1).react().assessed())
                .isInstanceOfSatisfying(
                        Assessment.Wait.class, wait -> assertThat(wait.needs()).doesNotContain(Assessment.Need.FENCE));
    }

    @Test
    void aDeciderThatStartsWhenTheLeaseExpiresCountsTheLease() {
        var scene = aCluster()
                .withFailoverDelay(20)
                .anotherOrchestratorStarts()
                .leaseRunsOut()
                .attached(2)
                .attached(3);
        assertDelayed(cutOff(scene, 9_999));

        assertThat(cutOff(scene, 1).react().recorded()).last().isInstanceOf(FailoverStarted.class);
    }

    @Test
    void waitsOnceForAPrimaryThatOnlyItsStandbysCannotReachAlsoIfTheyReportLate() {
        var scene = aQuorumCluster()
                .withFailoverDelay(8)
                .after(Duration.ofSeconds(1))
                .streamed(2)
                .streamed(3);
        assertDelayed(cutOff(scene, 0).waitingAt(1, END));
        scene.after(Duration.ofSeconds(4)).waitingAt(1, END).react();

        assertThat(cutOff(scene, 4_000).waitingAt(1, END).react().recorded())
                .last()
                .isInstanceOf(RevocationStarted.class);
    }

    @Test
    void keepsAPrimaryThatReturnsJustInTime() {
        var scene = returnedJustInTime();
        assertDelayed(cutOff(scene, 4_999).waitingAt(1, END));

        assertThat(scene.standbyAt(2, END)
                        .standbyAt(3, END)
                        .primaryAt(1, END)
                        .react()
                        .recorded())
                .hasAtLeastOneElementOfType(LeaderRecovered.class)
                .noneMatch(RevocationStarted.class::isInstance);
    }

    @Test
    void replacesAReturnedPrimaryThatItsStandbysStillCannotReach() {
        assertThat(cutOff(returnedJustInTime(), 5_000).waitingAt(1, END).assessed())
                .isInstanceOf(Assessment.Detach.class);
    }

    @Test
    void doesNotWaitForADeadPrimary() {
        assertThat(unreachableForTwoOfEightSeconds()
                        .attached(1)
                        .postgresCrashes(1, END)
                        .assessed())
                .isInstanceOf(Assessment.Detach.class);
        assertThat(unreachableForTwoOfEightSeconds()
                        .silentStandbyAt(2, END, HostProbe.Result.REFUSED)
                        .assessed())
                .isInstanceOf(Assessment.Detach.class);
        assertThat(unreachableForTwoOfEightSeconds().fencedOverSsh(1).assessed())
                .isInstanceOf(Assessment.Detach.class);
    }

    @Test
    void aManualFailoverDoesNotWait() {
        var scene = unreachableForTwoOfEightSeconds().commanded(new ClusterCommand.Failover(Optional.empty(), false));

        assertThat(scene.detachedAt(2, END).detachedAt(3, END).react().recorded())
                .last()
                .isInstanceOf(FailoverStarted.class);
    }

    @Test
    void recordsNoDelayOfZero() {
        var scene = aCluster().withFailoverDelay(0);

        assertThat(RecordedInputs.of(scene.state(), scene.observed(), Optional.empty())
                        .failoverDelay())
                .isEmpty();
    }

    private static Scene unreachableForTwoOfEightSeconds() {
        return cutOff(aQuorumCluster().withFailoverDelay(8).hostVanishes(1), 2_000)
                .react();
    }

    private static Scene returnedJustInTime() {
        return cutOff(unreachableForTwoOfEightSeconds().streamed(2).streamed(3), 5_900)
                .attached(1);
    }

    private static Scene cutOff(Scene scene, long afterMillis) {
        return scene.after(Duration.ofMillis(afterMillis))
                .cutOffStandbyAt(2, END)
                .cutOffStandbyAt(3, END);
    }

    private static Scene silentSince(Scene scene, Instant lastWal) {
        var silence = Duration.between(lastWal, scene.now());
        return scene.waitingReceiverAt(2, END, silence).waitingReceiverAt(3, END, silence);
    }

    private static boolean isRunning(Scene scene) {
        var state = scene.state();
        return new DelayedFailover(
                        state,
                        state.leader().orElseThrow(),
                        scene.observed(),
                        Timings.of(state.settings()),
                        scene.now())
                .isRunning();
    }

    private static void assertDelayed(Scene scene) {
        assertThat(scene.react().assessed())
                .isInstanceOfSatisfying(
                        Assessment.Wait.class, wait -> assertThat(wait.code()).isEqualTo("failover-delay"));
    }
}
