package io.matriarch.core.observation;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.aQuorumCluster;
import static io.matriarch.core.testing.Scene.instance;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.failover.Assessment;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.report.FrozenPrimary;
import io.matriarch.protocol.report.HostProbe.Result;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SilentAgentTest {

    private static final String END = "0/3000000";

    private static Scene expired(Scene scene) {
        return scene.after(ofSeconds(10)).leaseRunsOut();
    }

    private static String probed(Scene scene, int seconds, Result result) {
        return outcome(
                scene.after(ofSeconds(seconds)).silentStandbyAt(2, END, result).silentStandbyAt(3, END, result));
    }

    private static String streaming(Scene scene, int seconds) {
        return outcome(scene.after(ofSeconds(seconds)).standbyAt(2, END).standbyAt(3, END));
    }

    private static String outcome(Scene scene) {
        return scene.assessed() instanceof Assessment.Wait wait
                ? wait.code()
                : scene.assessed().getClass().getSimpleName();
    }

    @Test
    void aHostThatAnswersOnlyTheStandbysIsWaitedFor() {
        var scene = expired(aCluster().hostVanishes(1));
        assertThat(probed(scene, 9, Result.ACCEPTED)).isEqualTo("primary-frozen");
        assertThat(probed(scene, 1, Result.ACCEPTED)).isEqualTo("Promote");
    }

    @Test
    void aLostHostAndADeadPostmasterAreNot() {
        assertThat(probed(expired(aCluster().hostVanishes(1)), 1, Result.NO_ANSWER))
                .isEqualTo("Promote");
        assertThat(probed(expired(aCluster().agentVanishes(1)), 1, Result.REFUSED))
                .isEqualTo("fencing");
    }

    @Test
    void nothingIsFencedWithoutACandidate() {
        var scene = expired(aCluster().agentVanishes(1).agentVanishes(2).agentVanishes(3));
        assertThat(outcome(scene.after(ofSeconds(60)))).isEqualTo("Refuse");
    }

    @Test
    void aReportedFreezeIsNoHang() {
        var scene = expired(aCluster()).after(ofSeconds(5));
        scene.report(
                1,
                FrozenPrimary.report(
                        scene.observed().node(instance(1)).postgres().orElseThrow()),
                Optional.empty());
        assertThat(probed(scene, 4, Result.ACCEPTED)).isEqualTo("primary-frozen");
        assertThat(probed(scene, 1, Result.ACCEPTED)).isEqualTo("Promote");
    }

    @Test
    void aFrozenPrimaryThatGetsTheKeyBackAtTheLastMomentHasTimeToThaw() {
        var scene = expired(aCluster());
        var frozen = FrozenPrimary.report(
                scene.observed().node(instance(1)).postgres().orElseThrow());
        scene.report(1, frozen, Optional.empty()).react();

        scene.after(ofSeconds(10)).leaderKeyHeldBy(1).report(1, frozen, Optional.empty());
        assertThat(probed(scene, 1, Result.ACCEPTED)).isEqualTo("primary-frozen");
        scene.after(ofSeconds(1)).report(1, frozen, Optional.empty());
        assertThat(probed(scene, 1, Result.ACCEPTED)).isEqualTo("Promote");
    }

    @Test
    void anAgentThatReturnsAtTheLastMomentHasHalfTheTimeOfAPromotion() {
        var scene = aCluster();
        var frozen = FrozenPrimary.report(
                scene.observed().node(instance(1)).postgres().orElseThrow());
        expired(scene.agentVanishes(1).agentVanishes(2).agentVanishes(3)).react();

        scene.after(ofSeconds(12)).attached(1).attached(2).attached(3);
        scene.after(ofSeconds(1)).report(1, frozen, Optional.empty());
        assertThat(probed(scene, 1, Result.ACCEPTED)).isEqualTo("primary-frozen");
        assertThat(probed(scene.report(1, frozen, Optional.empty()), 1, Result.ACCEPTED))
                .isEqualTo("Promote");
    }

    @Test
    void aQuorumPrimaryWithoutAnAgentIsReplacedAfterPgRtoLessAPromotion() {
        var scene = expired(aQuorumCluster().agentVanishes(1));
        assertThat(streaming(scene, 9)).isEqualTo("standby-still-receives");
        assertThat(streaming(scene, 1)).isEqualTo("Detach");
    }

    @Test
    void anAgentThatRenewsItsLeaseIsNotAbsent() {
        assertThat(streaming(aQuorumCluster().agentVanishes(1), 300)).isEqualTo("standby-still-receives");
    }

    @Test
    void theTimeWithoutAnyAgentDoesNotCount() {
        var scene = expired(aQuorumCluster().agentVanishes(1).agentVanishes(2).agentVanishes(3));
        scene.react().after(ofSeconds(100)).attached(2).attached(3);
        assertThat(probed(scene, 5, Result.ACCEPTED)).isEqualTo("leader-slow");
        assertThat(probed(scene, 13, Result.ACCEPTED)).isEqualTo("leader-slow");
        assertThat(streaming(scene, 1)).isEqualTo("standby-still-receives");
        assertThat(streaming(scene, 1)).isEqualTo("Detach");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whenAllAgentsReturnThePrimarysHasTimeForItsServerAndTheLeaderKey(boolean hasSeenServer) {
        var scene = aQuorumCluster();
        var running = scene.observed().node(instance(1)).postgres().orElseThrow();
        expired(scene.agentVanishes(1).agentVanishes(2).agentVanishes(3)).react();
        scene.after(ofSeconds(100)).attached(1).attached(2).attached(3).after(ofSeconds(5));
        scene.report(1, hasSeenServer ? running : PostgresReport.of(ServerState.UNKNOWN), Optional.empty());

        assertThat(streaming(scene, 1)).isEqualTo("leader-unhealthy");
        assertThat(streaming(scene, 1)).isEqualTo("Detach");
    }

    @Test
    void aNewAgentOfARunningPrimaryHasTimeForTheLeaderKey() {
        var scene = aQuorumCluster();
        var running = scene.observed().node(instance(1)).postgres().orElseThrow();
        expired(scene.agentVanishes(1)).react();
        scene.attached(1).after(ofSeconds(5)).report(1, running, Optional.empty());

        assertThat(streaming(scene, 1)).isEqualTo("leader-unhealthy");
        assertThat(streaming(scene, 1)).isEqualTo("Detach");
    }

    @Test
    void theAgentOfARemovedMemberDoesNotCount() {
        var scene = expired(
                aQuorumCluster().attached(4).agentVanishes(1).agentVanishes(2).agentVanishes(3));
        scene.after(ofSeconds(100)).attached(2).attached(3);

        assertThat(streaming(scene, 1)).isEqualTo("standby-still-receives");
    }
}
