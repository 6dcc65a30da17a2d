package io.matriarch.core.failover;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.matriarch.core.failover.Assessment.Need;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.evidence.CandidateVerdict.Verdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FailoverPolicyTest {

    private static final Duration A_MOMENT = Duration.ofMillis(50);

    @Test
    void leavesAHealthyLeaderAlone() {
        assertThat(aCluster().assessed()).isInstanceOf(Assessment.Nothing.class);
    }

    @Test
    void toleratesAShortSilence() {
        assertThat(aCluster().hostVanishes(1).after(Duration.ofMillis(500)).assessed())
                .isInstanceOf(Assessment.Nothing.class);
    }

    @Test
    void refusesToPromoteWhileTheLeaseIsHeldByAnother() {
        assertWaits(aCluster().hostVanishes(1).after(Duration.ofMinutes(5)), "lease-held");
    }

    @Test
    void refusesToPromoteWhileNobodyKnowsWhoHoldsTheLease() {
        assertWaits(aCluster().hostVanishes(1).after(Duration.ofSeconds(5)).etcdFallsSilent(), "etcd-unreachable");
    }

    @Test
    void promotesTheMostAdvancedStandbyOnceTheLeaseHasRunOut() {
        var scene = aCluster()
                .hostVanishes(1)
                .after(Duration.ofSeconds(10))
                .leaseRunsOut()
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000100")
                .cutOffStandbyAt(3, "0/3000200");
        assertPromotes(scene, 3);
    }

    @Test
    void prefersTheLowestSequenceNumberAmongEquals() {
        var scene = aCluster()
                .hostVanishes(1)
                .after(Duration.ofSeconds(10))
                .leaseRunsOut()
                .after(A_MOMENT)
                .cutOffStandbyAt(3, "0/3000200")
                .cutOffStandbyAt(2, "0/3000200");
        assertPromotes(scene, 2);
    }

    @Test
    void passesOverAFullDiskAsLongAsAnotherIsNearEnough() {
        var scene = aCluster()
                .hostVanishes(1)
                .after(Duration.ofSeconds(10))
                .leaseRunsOut()
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000200")
                .withWalDisk(2, 0, Optional.of(HealthCondition.WAL_DISK_FULL))
                .cutOffStandbyAt(3, "0/3000100");
        assertPromotes(scene, 3);
        assertPromotes(scene.hostVanishes(3), 2);
    }

    @Test
    void prefersWhoHasLittleLeftToApplyAmongEquals() {
        var scene = aCluster()
                .hostVanishes(1)
                .after(Duration.ofSeconds(10))
                .leaseRunsOut()
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "1/3000200")
                .applied(2, "0/3000200")
                .cutOffStandbyAt(3, "1/3000200")
                .applied(3, "1/3000000");
        assertPromotes(scene, 3);
    }

    @Test
    void asksTheStandbysBeforeItDecidesOnOldReports() {
        var scene = aCluster().hostVanishes(1).after(Duration.ofSeconds(10)).leaseRunsOut();
        assertThat(scene.assessed()).asInstanceOf(type(Assessment.Wait.class)).satisfies(wait -> {
            assertThat(wait.code()).isEqualTo("asking-standbys");
            assertThat(wait.needs()).contains(Need.FRESH_REPORTS);
        });
    }

    @Test
    void hearsEveryStandbyThatAnswersBeforeItChooses() {
        var scene = aCluster()
                .hostVanishes(1)
                .after(Duration.ofSeconds(10))
                .leaseRunsOut()
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000100");
        assertWaits(scene, "asking-standbys");
        assertPromotes(scene.after(Duration.ofSeconds(2)), 2);
    }

    @Test
    void neverTakesALostLinkForADeadLeaderWhileAStandbyStillStreams() {
        var scene = aCluster()
                .hostVanishes(1)
                .after(Duration.ofSeconds(10))
                .leaseRunsOut()
                .after(A_MOMENT)
                .standbyAt(2, "0/3000200")
                .cutOffStandbyAt(3, "0/3000200");
        assertWaits(scene, "standby-still-receives");
    }

    @Test
    void fencesOverSshWhereTheHostAnswersAndTheAgentDoesNot() {
        var scene = aCluster()
                .agentVanishes(1)
                .after(Duration.ofSeconds(10))
                .leaseRunsOut()
                .after(Duration.ofSeconds(10))
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000200")
                .cutOffStandbyAt(3, "0/3000200");
        assertThat(scene.assessed())
                .asInstanceOf(type(Assessment.Wait.class))
                .satisfies(wait -> assertThat(wait.needs()).contains(Need.FENCE));
        assertWaits(scene.after(A_MOMENT).fencedOverSsh(1), "asking-standbys");
        assertPromotes(scene.after(A_MOMENT).cutOffStandbyAt(2, "0/3000200").cutOffStandbyAt(3, "0/3000300"), 3);
    }

    @Test
    void refusesWhenEveryCandidateIsFurtherBehindThanMayBeLost() {
        var scene = aCluster()
                .withRpoBytes(1000)
                .primaryAt(1, "0/4000000")
                .hostVanishes(1)
                .after(Duration.ofSeconds(10))
                .leaseRunsOut()
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000000")
                .cutOffStandbyAt(3, "0/3000000");
        assertThat(scene.assessed()).asInstanceOf(type(Assessment.Refuse.class)).satisfies(refuse -> {
            assertThat(refuse.reason()).contains("replication lag of 16777216 bytes exceeds pg_rpo (1000 bytes)");
            assertThat(refuse.candidates()).hasSize(2).allMatch(verdict -> verdict.verdict() == Verdict.REJECTED);
        });
    }

    @Test
    void failsOverAtOnceWhenAStandbyHasEverythingOfACrashedPrimary() {
        var scene = aCluster()
                .postgresCrashes(1, "0/3000500")
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000400")
                .cutOffStandbyAt(3, "0/3000500");
        assertPromotes(scene, 3);
    }

    @Test
    void asksNobodyWhoHasSaidBeforeThatItHasAllOfTheWal() {
        var scene = aCluster()
                .cutOffStandbyAt(2, "0/3000400")
                .cutOffStandbyAt(3, "0/3000500")
                .after(A_MOMENT)
                .postgresCrashes(1, "0/3000500");
        assertPromotes(scene, 3);
    }

    @Test
    void waitsForAStandbyThatIsStillReceivingTheLastOfTheWal() {
        var scene = aCluster()
                .postgresCrashes(1, "0/3000500")
                .after(A_MOMENT)
                .standbyAt(2, "0/3000400")
                .cutOffStandbyAt(3, "0/3000400");
        assertWaits(scene, "asking-standbys");
    }

    @Test
    void restartsACrashedPrimaryInPlaceWhileItGoesOnWithoutEtcd() {
        var scene = aCluster()
                .after(Duration.ofSeconds(60))
                .etcdFallsSilent()
                .postgresCrashes(1, "0/3005000")
                .withFailsafeRequest(1, appeal())
                .standbyAt(2, "0/3005000")
                .standbyAt(3, "0/3005000");
        assertThat(scene.assessed()).isInstanceOf(Assessment.RestartLeader.class);
    }

    @Test
    void waitsForThoseWhoHavePromisedTheOldLeaderToTakeNoKey() {
        var scene = aCluster()
                .after(Duration.ofSeconds(60))
                .leaseRunsOut()
                .hostVanishes(1)
                .after(Duration.ofSeconds(5))
                .cutOffStandbyAt(2, "0/3000000")
                .cutOffStandbyAt(3, "0/3000000");
        scene.withFailsafeRequest(2, appeal());
        assertWaits(scene, "promised");
        scene.withFailsafeRequest(2, appeal().withdraw());
        assertThat(scene.assessed()).isInstanceOf(Assessment.Promote.class);
    }

    /** The third standby has not begun to follow the second, which was primary for a moment. */
    private static Scene aNewLeaderIsLostAt(String lsn) {
        return aCluster()
                .hostVanishes(1)
                .after(Duration.ofSeconds(10))
                .leaseRunsOut()
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000200")
                .cutOffStandbyAt(3, "0/3000200")
                .react()
                .leaderKeyHeldBy(2, new Epoch(2))
                .primaryAt(2, lsn)
                .onTimeline(2, 2)
                .react()
                .after(A_MOMENT)
                .hostVanishes(2)
                .after(Duration.ofSeconds(10))
                .leaseRunsOut()
                .after(A_MOMENT)
                .cutOffStandbyAt(3, "0/3000200")
                .onTimeline(3, 1);
    }

    @Test
    void promotesAStandbyThatHasNotFollowedANewLeaderYetWhenLittleIsLostByThat() {
        var scene = aNewLeaderIsLostAt("0/3000900");
        assertThat(scene.state().leader()).hasValueSatisfying(leader -> {
            assertThat(leader.instance()).isEqualTo(instance(2));
            assertThat(leader.timeline()).isEqualTo(new Timeline(2));
        });
        assertPromotes(scene, 3);
    }

    @Test
    void promotesNobodyWhoLacksMuchOfWhatANewLeaderWrote() {
        assertThat(aNewLeaderIsLostAt("0/5000000").assessed())
                .asInstanceOf(type(Assessment.Refuse.class))
                .satisfies(refuse -> assertThat(refuse.reason()).contains("replication lag of 33553920 bytes"));
    }

    @Test
    void hearsTheStandbysBeforeItTurnsToALeaderThatDoesNotReachEtcd() {
        var scene = aCluster()
                .anotherOrchestratorStarts()
                .leaseRunsOut()
                .attached(1)
                .after(A_MOMENT)
                .stopped(1, "0/3000500")
                .withFailsafeRequest(1, appeal());
        assertWaits(scene, "asking-standbys");
        assertPromotes(scene.attached(2).after(A_MOMENT).cutOffStandbyAt(2, "0/3000500"), 2);
    }

    private static FailsafeRequest appeal() {
        return new FailsafeRequest(
                instance(1), new Epoch(1), 4711, 1, Duration.ofSeconds(8), Duration.ofSeconds(12), false);
    }

    @Test
    void restartsACrashedPrimaryInPlaceWhenItsDiskHasMoreThanAnyStandby() {
        var scene = aCluster()
                .postgresCrashes(1, "0/3000500")
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000400")
                .cutOffStandbyAt(3, "0/3000400");
        assertThat(scene.assessed()).isInstanceOf(Assessment.RestartLeader.class);
    }

    @Test
    void restartsNothingWhereTheLeaderHasNoDataOfTheClusterAnyMore() {
        var anothers = new PostgresReport(
                ServerState.STOPPED,
                Optional.empty(),
                Optional.of(new SystemIdentifier("42")),
                Optional.of(new Timeline(1)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty());
        for (var found : List.of(PostgresReport.of(ServerState.ABSENT), anothers)) {
            var scene = aCluster()
                    .report(1, found, Optional.of(new Epoch(1)))
                    .after(A_MOMENT)
                    .cutOffStandbyAt(2, "0/3000300")
                    .cutOffStandbyAt(3, "0/3000400");
            assertPromotes(scene, 3);
        }
    }

    @Test
    void asksNoStandbyAgainBecauseTheLeaderRepeatsItself() {
        var scene = aCluster()
                .postgresCrashes(1, "0/3000500")
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000500")
                .cutOffStandbyAt(3, "0/3000400")
                .after(A_MOMENT)
                .postgresCrashes(1, "0/3000500");
        assertPromotes(scene, 2);
    }

    @Test
    void doesNotWaitForARestartInPlaceThatHasLostItsLease() {
        var scene = aCluster()
                .postgresCrashes(1, "0/3000500")
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000400")
                .cutOffStandbyAt(3, "0/3000400")
                .react()
                .leaseRunsOut()
                .after(Duration.ofSeconds(1))
                .stopped(1, "0/3000500");
        assertThat(scene.assessed()).isInstanceOf(Assessment.Nothing.class);
        scene.after(Duration.ofMillis(1_500))
                .stopped(1, "0/3000500")
                .cutOffStandbyAt(2, "0/3000400")
                .cutOffStandbyAt(3, "0/3000300");
        assertPromotes(scene, 2);
    }

    @Test
    void failsOverWithinTheRpoWhenARestartInPlaceDidNotHelp() {
        var scene = aCluster()
                .postgresCrashes(1, "0/3000500")
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000400")
                .cutOffStandbyAt(3, "0/3000400")
                .react()
                .after(Duration.ofSeconds(20))
                .postgresCrashes(1, "0/3000500")
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000400")
                .cutOffStandbyAt(3, "0/3000300");
        assertPromotes(scene, 2);
    }

    @Test
    void leavesAStartingLeaderItsTimeAndThenFailsOver() {
        var scene = aCluster().starting(1).react().after(Duration.ofSeconds(5)).starting(1);
        assertWaits(scene, "leader-unhealthy");
        scene.after(Duration.ofSeconds(6)).standbyAt(2, "0/3000000").standbyAt(3, "0/3000000");
        assertPromotes(scene, 2);
    }

    @Test
    void replacesALeaderWhoseCommitsHangThoughItAnswers() {
        var scene = aCluster().hangingAt(1, "0/3000000").react();
        assertWaits(scene, "leader-unhealthy");
        assertThat(scene.state().suspicion()).isPresent();
        scene.after(Duration.ofSeconds(10))
                .hangingAt(1, "0/3000000")
                .standbyAt(2, "0/3000000")
                .standbyAt(3, "0/3000000");
        assertPromotes(scene, 2);
    }

    @Test
    void neitherTrustsNorFencesAgainALeaderWhoseNewAgentHasNotReported() {
        var scene = aCluster()
                .agentVanishes(1)
                .after(Duration.ofSeconds(10))
                .leaseRunsOutWithLagOf(1)
                .react();
        scene.fencedOverSsh(1).attached(1).after(Duration.ofSeconds(3)).react();
        assertThat(scene.state().suspicion()).isPresent();

        scene.after(Duration.ofSeconds(10)).cutOffStandbyAt(2, "0/3000000").cutOffStandbyAt(3, "0/3000000");

        assertThat(scene.assessed()).isInstanceOf(Assessment.Refuse.class);
    }

    @Test
    void leavesALeaderThatIsBackItsTimeHoweverLongItWasAway() {
        var scene = aCluster()
                .hostVanishes(1)
                .after(Duration.ofSeconds(5))
                .react()
                .after(Duration.ofSeconds(60))
                .attached(1)
                .comingUp(1)
                .react();
        assertWaits(scene, "leader-unhealthy");
        scene.after(Duration.ofSeconds(11)).standbyAt(2, "0/3000000").standbyAt(3, "0/3000000");
        assertPromotes(scene, 2);
    }

    @Test
    void knowsHowMuchWalALeaderHadThatDoesNotSayItYet() {
        var scene = aCluster()
                .withRpoBytes(1000)
                .primaryAt(1, "0/4000000")
                .hostVanishes(1)
                .after(Duration.ofSeconds(5))
                .react()
                .attached(1)
                .comingUp(1)
                .after(Duration.ofSeconds(20))
                .cutOffStandbyAt(2, "0/3000000")
                .cutOffStandbyAt(3, "0/3000000");
        assertThat(scene.assessed())
                .asInstanceOf(type(Assessment.Refuse.class))
                .satisfies(refuse -> assertThat(refuse.reason()).contains("replication lag of 16777216 bytes"));
    }

    @Test
    void decidesNothingWhilePaused() {
        var scene = aCluster()
                .paused()
                .hostVanishes(1)
                .after(Duration.ofSeconds(10))
                .leaseRunsOut()
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000000");
        assertWaits(scene, "paused");
    }

    @Test
    void neverPromotesAStandbyOnAnOldTimeline() {
        var scene = aCluster()
                .onTimeline(1, 1)
                .happened(new io.matriarch.protocol.event.FailoverEvents.FailoverCompleted(
                        new io.matriarch.protocol.id.OperationId("earlier"),
                        new io.matriarch.protocol.id.Epoch(2),
                        instance(1),
                        new io.matriarch.protocol.id.Timeline(4),
                        java.util.List.of(),
                        java.time.Instant.EPOCH))
                .primaryAt(1, "0/3000000")
                .standbyAt(2, "0/3000000")
                .postgresCrashes(1, "0/3000000")
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000000")
                .onTimeline(2, 3)
                .cutOffStandbyAt(3, "0/3000000");
        assertPromotes(scene, 3);
    }

    @Test
    void quotesItsEvidenceAndEveryVerdict() {
        var scene = aCluster()
                .postgresCrashes(1, "0/3000500")
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000500")
                .hostVanishes(3);
        assertThat(scene.assessed())
                .asInstanceOf(type(Assessment.Promote.class))
                .satisfies(promote -> {
                    assertThat(promote.evidence()).hasAtLeastOneElementOfType(Evidence.PostgresStopped.class);
                    assertThat(promote.evidence()).hasAtLeastOneElementOfType(Evidence.LeaderKeyHeld.class);
                    assertThat(promote.candidates())
                            .extracting(verdict -> verdict.verdict())
                            .containsExactly(Verdict.CHOSEN, Verdict.REJECTED);
                });
    }

    private static void assertWaits(Scene scene, String code) {
        assertThat(scene.assessed())
                .asInstanceOf(type(Assessment.Wait.class))
                .extracting(Assessment.Wait::code)
                .isEqualTo(code);
    }

    private static void assertPromotes(Scene scene, int seq) {
        assertThat(scene.assessed())
                .asInstanceOf(type(Assessment.Promote.class))
                .extracting(Assessment.Promote::candidate)
                .isEqualTo(instance(seq));
    }
}
