package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.aDeclaredCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.replication.MembershipProgress;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRecovered;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.InstanceEvents.InstanceHealthChanged;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.event.RolloutEvents.RolloutAbandoned;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.evidence.PhaseDuration;
import io.matriarch.protocol.evidence.PhaseDuration.Phase;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.SharedWal;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.Lifecycle;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterReactionsTest {

    private static final Duration A_MOMENT = Duration.ofMillis(50);

    @Test
    void recordsNothingWhileAllIsWell() {
        assertThat(aCluster().react().recorded()).isEmpty();
    }

    @Test
    void anOrchestratorThatHasJustStartedSuspectsALeaderOnlyWhenItHearsTheOthers() {
        var scene = aCluster().anotherOrchestratorStarts().leaderKeyHeldBy(1);
        assertThat(scene.after(Duration.ofSeconds(9)).react().recorded()).isEmpty();
        scene.attached(2).standbyAt(2, "0/3000000");
        assertThat(scene.after(Duration.ofSeconds(7)).react().recorded()).noneMatch(LeaderSuspected.class::isInstance);
        assertThat(scene.after(Duration.ofSeconds(1)).react().recorded()).anyMatch(LeaderSuspected.class::isInstance);
    }

    @Test
    void anOrchestratorThatNeverHearsAnybodySaysSoInTheEnd() {
        var scene = aCluster().anotherOrchestratorStarts().leaderKeyHeldBy(1);
        assertThat(scene.after(Duration.ofSeconds(18)).react().recorded())
                .first()
                .isInstanceOf(LeaderSuspected.class);
    }

    private static Scene withEmptyHosts(Scene scene) {
        for (var seq = 1; seq <= 3; seq++) {
            scene.attached(seq).report(seq, PostgresReport.of(PostgresReport.ServerState.ABSENT), Optional.empty());
        }
        return scene;
    }

    @Test
    void doesNotBootstrapBeforeEtcdHasAnswered() {
        assertThat(withEmptyHosts(aDeclaredCluster()).react().recorded()).isEmpty();
    }

    @Test
    void bootstrapsTheDeclaredPrimaryInTheFirstEpochThatEtcdHasNotSeen() {
        var scene = withEmptyHosts(aDeclaredCluster().leaseRunsOut()).react();
        assertThat(scene.recorded()).singleElement().isInstanceOf(BootstrapStarted.class);
        assertThat(Assignments.of(scene.state(), instance(1)))
                .contains(
                        new Assignment.Lead(new Epoch(1), true, Optional.empty(), Optional.empty(), Optional.empty()));
        assertThat(Assignments.of(scene.state(), instance(2))).isEmpty();
    }

    @Test
    void completesTheBootstrapAndLetsTheOthersFollow() {
        var scene = withEmptyHosts(aDeclaredCluster().leaseRunsOut())
                .react()
                .primaryAt(1, "0/1500000")
                .react();
        assertThat(scene.state().isLedBy(instance(1))).isTrue();
        assertThat(Assignments.of(scene.state(), instance(2))).containsInstanceOf(Assignment.Follow.class);
    }

    @Test
    void aBackupPutsNoFailoverOff() {
        var scene = aCluster()
                .happened(new InstanceTaskStarted(
                        new OperationId("backup"),
                        instance(1),
                        TaskKind.BACKUP_FULL,
                        Instant.parse("2026-01-01T00:00:00Z")))
                .postgresCrashes(1, "0/3000500")
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000500")
                .react();
        assertThat(scene.recorded()).last().isInstanceOf(FailoverStarted.class);
    }

    @Test
    void writesDownWhatALeaderSuffersFromAndThatItSuffersNoMore() {
        var scene = aCluster().hangingAt(1, "0/3000000").react();
        scene.after(Duration.ofSeconds(1)).hangingAt(1, "0/3000000").react().react();
        scene.after(Duration.ofSeconds(1)).primaryAt(1, "0/3000000").react().react();
        scene.after(Duration.ofSeconds(7)).primaryAt(1, "0/3000000").react();
        assertThat(scene.recorded())
                .filteredOn(InstanceHealthChanged.class::isInstance)
                .extracting(event -> ((InstanceHealthChanged) event).ailment())
                .containsExactly(Optional.of("commits are stalled"), Optional.empty());
    }

    @Test
    void suspectsAndDecidesInOneStep() {
        var scene = crashedWithACompleteStandby().react();
        assertThat(scene.recorded())
                .extracting(Object::getClass)
                .containsExactly(LeaderSuspected.class, FailoverStarted.class);
    }

    @Test
    void tellsTheOldLeaderToFollowAndTheCandidateToLeadInTheNextEpoch() {
        var scene = crashedWithACompleteStandby().react();
        assertThat(Assignments.of(scene.state(), instance(2)))
                .contains(new Assignment.Lead(
                        new Epoch(2),
                        false,
                        scene.state().system(),
                        Optional.of(Lsn.parse("0/3000500")),
                        Optional.empty()));
        assertThat(Assignments.of(scene.state(), instance(1)))
                .hasValueSatisfying(assignment -> assertThat(assignment)
                        .isInstanceOfSatisfying(Assignment.Follow.class, follow -> {
                            assertThat(follow.epoch()).isEqualTo(new Epoch(2));
                            assertThat(follow.leaderReady()).isFalse();
                        }));
    }

    @Test
    void completesTheFailoverWithTheDurationOfEachPhase() {
        var scene = crashedWithACompleteStandby()
                .react()
                .after(Duration.ofMillis(80))
                .primaryAt(2, "0/3000600")
                .onTimeline(2, 2)
                .react();
        assertThat(scene.recorded())
                .last()
                .isInstanceOfSatisfying(
                        FailoverCompleted.class,
                        completed -> assertThat(completed.phases())
                                .contains(new PhaseDuration(Phase.PROMOTE, Duration.ofMillis(80))));
        assertThat(scene.state().isLedBy(instance(2))).isTrue();
        assertThat(scene.state().suspicion()).isEmpty();
    }

    @Test
    void aCandidateThatWasPromotedAndDoesNotAnswerLeads() {
        var scene = crashedWithACompleteStandby().react().leaderKeyHeldBy(2).promotedAndSilent(2, 2);
        assertThat(scene.react().recorded())
                .extracting(Object::getClass)
                .endsWith(FailoverStarted.class, LeaderPromoted.class);
        assertThat(scene.state().leader())
                .hasValueSatisfying(leader -> assertThat(leader.timeline()).isEqualTo(new Timeline(2)));

        scene.after(Duration.ofSeconds(7)).promotedAndSilent(2, 2).react();
        assertThat(scene.recorded()).last().isInstanceOf(LeaderSuspected.class);
    }

    @Test
    void whoHasTakenTheKeyAndDoesNotAnswerIsConfirmed() {
        var scene = theSecondCandidateOfTwo().leaderKeyHeldBy(2, new Epoch(2));
        assertThat(candidate(scene.after(A_MOMENT).promotedAndSilent(2, 2).react()))
                .isEqualTo(instance(2));
    }

    @Test
    void whoHasTakenTheKeyAndIsNotHeardLeads() {
        var scene = crashedWithACompleteStandby().react().leaderKeyHeldBy(2).hostVanishes(2);
        scene.after(A_MOMENT).react();
        assertThat(scene.state().isLedBy(instance(2))).as("it may be heard yet").isFalse();
        scene.cutOffStandbyAt(3, "0/3000600").onTimeline(3, 2);
        scene.after(Duration.ofSeconds(3)).leaseRunsOut().react();
        assertThat(scene.recorded()).doesNotHaveAnyElementsOfTypes(FailoverAbandoned.class);
        assertThat(scene.state().leader()).hasValueSatisfying(leader -> {
            assertThat(leader.instance()).isEqualTo(instance(2));
            assertThat(leader.timeline()).isEqualTo(new Timeline(2));
        });
    }

    @Test
    void theOldLeaderDoesNotLeadAgainAfterOneThatMayHaveAcceptedWrites() {
        var scene = handingOver()
                .after(A_MOMENT)
                .stopped(1, "0/3000700")
                .react()
                .leaderKeyHeldBy(3)
                .hostVanishes(3)
                .after(Duration.ofSeconds(3))
                .react();
        assertThat(scene.recorded()).doesNotHaveAnyElementsOfTypes(SwitchoverAbandoned.class);
        assertThat(scene.state().isLedBy(instance(3))).isTrue();
    }

    @Test
    void aReportOfAnOldEpochDoesNotCompleteAFailover() {
        var scene = crashedWithACompleteStandby().react();
        var before = scene.recorded();
        scene.report(
                2,
                aCluster()
                        .primaryAt(2, "0/3000500")
                        .observed()
                        .node(instance(2))
                        .postgres()
                        .orElseThrow(),
                Optional.of(new Epoch(1)));
        assertThat(scene.react().recorded()).isEqualTo(before);
    }

    @Test
    void triesAnotherWhenTheCandidateVanishes() {
        var scene = crashedWithACompleteStandby()
                .react()
                .hostVanishes(2)
                .leaseRunsOut()
                .after(Duration.ofSeconds(11))
                .stopped(1, "0/3000500")
                .after(A_MOMENT)
                .cutOffStandbyAt(3, "0/3000500")
                .react();
        assertThat(scene.recorded()).hasAtLeastOneElementOfType(FailoverAbandoned.class);
        assertThat(scene.state().change()).hasValueSatisfying(change -> {
            assertThat(change.subject()).isEqualTo(instance(3));
            assertThat(change.epoch()).isEqualTo(new Epoch(3));
        });
    }

    @Test
    void triesTheNextBestWhenTheBestDoesNotComeToLead() {
        var scene = crashedWithTwoCompleteStandbys().react();
        assertThat(candidate(scene)).isEqualTo(instance(2));
        scene.leaseRunsOut().after(Duration.ofSeconds(11));
        assertThat(candidate(everybodyReports(scene).react())).isEqualTo(instance(3));
    }

    @Test
    void theOldLeaderIsTriedAgainWhenNobodyElseComesToLead() {
        var scene = crashedWithACompleteStandby().react().leaseRunsOut().after(Duration.ofSeconds(11));
        scene.stopped(1, "0/3000500").after(A_MOMENT).cutOffStandbyAt(2, "0/3000500");
        assertThat(candidate(scene.react().after(Duration.ofSeconds(2)).react()))
                .isEqualTo(instance(1));
    }

    @Test
    void givesACandidateUpThatHoldsTheKeyAndForLongDoesNotLead() {
        var scene = crashedWithTwoCompleteStandbys().react().leaderKeyHeldBy(2).after(Duration.ofSeconds(15));
        everybodyReports(scene).react();
        assertThat(candidate(scene)).as("it may still come").isEqualTo(instance(2));
        scene.after(Duration.ofSeconds(6));
        assertThat(candidate(everybodyReports(scene).react())).isEqualTo(instance(3));
    }

    /** It may have to recover, and begins anew with that each time. */
    @Test
    void whoIsTriedAgainHasMoreTime() {
        var scene = crashedWithTwoCompleteStandbys().react().leaseRunsOut();
        for (var next : List.of(3, 1, 2)) {
            scene.after(Duration.ofSeconds(11));
            assertThat(candidate(everybodyReports(scene).react())).isEqualTo(instance(next));
        }
        scene.after(Duration.ofSeconds(39));
        assertThat(candidate(everybodyReports(scene).react())).isEqualTo(instance(2));
        scene.after(Duration.ofSeconds(2));
        assertThat(candidate(everybodyReports(scene).react())).isNotEqualTo(instance(2));
    }

    @Test
    void soHasAnOldLeaderThatIsTriedAgainAndAgain() {
        var scene = aCluster();
        var begun = scene.now();
        scene.happened(new LeaderSuspected(new Epoch(1), instance(1), begun, List.of(), begun))
                .happened(new FailoverStarted(
                        new OperationId("op-9"),
                        new Epoch(9),
                        Optional.of(instance(1)),
                        instance(1),
                        "the current leader is confirmed in a new epoch",
                        begun,
                        begun,
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        begun));
        scene.leaseRunsOut().after(Duration.ofSeconds(39)).stopped(1, "0/3000500");
        assertThat(scene.react().state().change()).isPresent();
        scene.after(Duration.ofSeconds(2)).stopped(1, "0/3000500").react();
        assertThat(scene.recorded()).hasAtLeastOneElementOfType(FailoverAbandoned.class);
    }

    @Test
    void leavesACandidateItsTimeOnceEtcdAnswersAgain() {
        var scene = crashedWithTwoCompleteStandbys().react().etcdFallsSilent().after(Duration.ofSeconds(18));
        everybodyReports(scene.leaseRunsOut()).react();
        assertThat(candidate(scene)).as("it could not take the key before").isEqualTo(instance(2));
        scene.after(Duration.ofSeconds(11));
        assertThat(candidate(everybodyReports(scene).react())).isEqualTo(instance(3));
    }

    @Test
    void aKeyThatACandidateKeepsInVainDoesNotStandInTheWayOfTheNext() {
        var scene = crashedWithTwoCompleteStandbys().react().leaderKeyHeldBy(2).hostVanishes(1);
        scene.after(Duration.ofSeconds(21));
        scene.cutOffStandbyAt(2, "0/3000500").cutOffStandbyAt(3, "0/3000500");
        assertThat(candidate(scene.react())).isEqualTo(instance(3));
    }

    @Test
    void confirmsACandidateThatTookTheKeyAfterItWasGivenUp() {
        var scene = crashedWithACompleteStandby()
                .react()
                .leaseRunsOut()
                .hostVanishes(1)
                .hostVanishes(2)
                .hostVanishes(3)
                .after(Duration.ofSeconds(11))
                .react();
        assertThat(scene.recorded()).hasAtLeastOneElementOfType(FailoverAbandoned.class);
        assertThat(scene.state().change()).isEmpty();
        scene.leaderKeyHeldBy(2).attached(3).after(A_MOMENT).cutOffStandbyAt(3, "0/3000400");
        assertThat(candidate(scene.react())).isEqualTo(instance(2));
        assertThat(scene.state().epoch()).isEqualTo(new Epoch(3));
    }

    @Test
    void abandonsAFailoverWhenOneThatWasGivenUpBeforeTakesTheKey() {
        var scene = theSecondCandidateOfTwo();
        scene.hostVanishes(2).leaderKeyHeldBy(2, new Epoch(2)).react();
        assertThat(scene.recorded())
                .filteredOn(FailoverAbandoned.class::isInstance)
                .extracting(event -> ((FailoverAbandoned) event).candidate())
                .containsExactly(instance(2), instance(3));
        assertThat(candidate(scene)).isEqualTo(instance(2));
        assertThat(scene.state().epoch()).isEqualTo(new Epoch(4));
    }

    @Test
    void aReportFromBeforeItTookTheKeySaysNothingOfWhetherItLeads() {
        var scene = theSecondCandidateOfTwo();
        scene.cutOffStandbyAt(2, "0/3000500").after(A_MOMENT).leaderKeyHeldBy(2, new Epoch(2));
        assertThat(candidate(scene.react())).isEqualTo(instance(2));
    }

    @Test
    void goesOnWithAFailoverWhenOneThatWasGivenUpHasTheKeyAndDoesNotLead() {
        var scene = theSecondCandidateOfTwo();
        scene.leaderKeyHeldBy(2, new Epoch(2)).after(A_MOMENT).cutOffStandbyAt(2, "0/3000500");
        assertThat(candidate(scene.react())).isEqualTo(instance(3));
    }

    @Test
    void choosesNobodyElseWhileOneThatWasGivenUpMayBePromoting() {
        var scene = crashedWithACompleteStandby().react();
        var change = scene.state().change().orElseThrow();
        var standby = scene.observed().node(instance(2)).postgres().orElseThrow();
        scene.happened(new FailoverAbandoned(change.operation(), change.epoch(), instance(2), "late", scene.now()));
        scene.stopped(1, "0/3000600").leaderKeyHeldBy(2, change.epoch()).after(Duration.ofMillis(1_600));

        scene.report(2, standby, Optional.of(change.epoch())).react();
        assertThat(scene.state().change()).isEmpty();

        assertThat(candidate(scene.primaryAt(2, "0/3000700").react())).isEqualTo(instance(2));
    }

    @Test
    void confirmsWhoTookTheKeyAlthoughTheOldLeaderSaidThatItWasWell() {
        var scene = theSecondCandidateOfTwo();
        scene.hostVanishes(3).leaseRunsOut().after(Duration.ofSeconds(11)).primaryAt(1, "0/3000600");
        scene.leaderKeyHeldBy(2, new Epoch(2));
        assertThat(candidate(scene.react())).isEqualTo(instance(2));
    }

    @Test
    void abandonsAFailoverWhenTheLeaderAcceptsWritesAgainAndHasNotHeardOfIt() {
        var scene = crashedWithACompleteStandby().react();
        assertThat(candidate(scene)).isEqualTo(instance(2));
        scene.after(Duration.ofSeconds(2)).backAt(1, "0/3000600").react();
        assertThat(scene.recorded())
                .extracting(Object::getClass)
                .containsExactly(
                        LeaderSuspected.class,
                        FailoverStarted.class,
                        FailoverAbandoned.class,
                        LeaderRecovered.class,
                        FailoverStarted.class);
        assertThat(candidate(scene)).as("it leads on").isEqualTo(instance(1));
        assertThat(scene.state().epoch()).isEqualTo(new Epoch(3));
    }

    @Test
    void goesOnWithAFailoverOfALeaderThatIsBackWithoutTheKey() {
        var scene = crashedWithACompleteStandby().react();
        scene.leaderKeyHeldBy(2).backAt(1, "0/3000600");
        assertThat(candidate(scene.react())).isEqualTo(instance(2));
    }

    @Test
    void goesOnWithAFailoverFromAWellLeaderThatAnOperatorHasOrdered() {
        var scene = aCluster()
                .after(A_MOMENT)
                .commanded(new ClusterCommand.Failover(Optional.of(instance(2)), false))
                .backAt(1, "0/3000600");
        assertThat(candidate(scene.react())).isEqualTo(instance(2));
    }

    @Test
    void aPauseDoesNotHoldBackThatWhoHasTakenTheKeyIsConfirmed() {
        var scene = crashedWithTwoCompleteStandbys().react().leaseRunsOut().after(Duration.ofSeconds(11));
        scene.hostVanishes(1).hostVanishes(2).hostVanishes(3).paused().react();
        assertThat(scene.recorded()).hasAtLeastOneElementOfType(FailoverAbandoned.class);
        assertThat(scene.state().change()).isEmpty();
        scene.leaderKeyHeldBy(2, new Epoch(2));
        assertThat(candidate(scene.react())).isEqualTo(instance(2));
    }

    private static Scene theSecondCandidateOfTwo() {
        var scene = crashedWithTwoCompleteStandbys().react().leaseRunsOut().after(Duration.ofSeconds(11));
        assertThat(candidate(everybodyReports(scene).react())).isEqualTo(instance(3));
        return scene;
    }

    private static InstanceId candidate(Scene scene) {
        return scene.state().change().orElseThrow().subject();
    }

    private static Scene everybodyReports(Scene scene) {
        return scene.stopped(1, "0/3000500")
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000500")
                .cutOffStandbyAt(3, "0/3000500");
    }

    private static Scene crashedWithTwoCompleteStandbys() {
        return aCluster()
                .postgresCrashes(1, "0/3000500")
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000500")
                .cutOffStandbyAt(3, "0/3000500");
    }

    @Test
    void recordsALongWaitOnceWithItsReason() {
        var scene = aCluster().hostVanishes(1).after(Duration.ofSeconds(3)).react();
        assertThat(scene.recorded()).extracting(Object::getClass).containsExactly(LeaderSuspected.class);
        scene.after(Duration.ofSeconds(4)).react().after(Duration.ofSeconds(1)).react();
        assertThat(scene.recorded())
                .extracting(Object::getClass)
                .containsExactly(LeaderSuspected.class, FailoverDeferred.class);
    }

    /** The orchestrator that began it may have had a slow clock. */
    @Test
    void givesARestartThatAnotherOrchestratorBeganItsTime() {
        var scene = aCluster();
        scene.happened(new InstanceTaskStarted(
                        new OperationId("restart"),
                        instance(1),
                        TaskKind.RESTART,
                        scene.now().minusSeconds(40)))
                .anotherOrchestratorStarts()
                .leaderKeyHeldBy(1)
                .attached(1)
                .after(Duration.ofSeconds(3))
                .ending(1);
        assertThat(scene.react().recorded()).doesNotHaveAnyElementsOfTypes(LeaderSuspected.class);
        assertThat(scene.after(Duration.ofSeconds(10)).ending(1).react().recorded())
                .hasAtLeastOneElementOfType(LeaderSuspected.class);
    }

    @Test
    void recordsARefusalOnce() {
        var scene = aCluster()
                .hostVanishes(1)
                .hostVanishes(2)
                .hostVanishes(3)
                .after(Duration.ofSeconds(10))
                .leaseRunsOut()
                .react()
                .after(Duration.ofSeconds(1))
                .react();
        assertThat(scene.recorded())
                .extracting(Object::getClass)
                .containsExactly(LeaderSuspected.class, FailoverRefused.class);
    }

    @Test
    void recordsARefusalOnceAlthoughEtcdAnswersOffAndOn() {
        var scene = aCluster()
                .hostVanishes(1)
                .hostVanishes(2)
                .hostVanishes(3)
                .after(Duration.ofSeconds(10))
                .leaseRunsOut()
                .react();
        for (var again = 0; again < 5; again++) {
            scene.after(Duration.ofSeconds(1)).etcdFallsSilent().react();
            scene.after(Duration.ofSeconds(1)).leaseRunsOut().react();
        }
        assertThat(scene.recorded())
                .extracting(Object::getClass)
                .containsExactly(LeaderSuspected.class, FailoverRefused.class, FailoverDeferred.class);
        scene.after(Duration.ofMinutes(1)).react();
        assertThat(scene.recorded()).last().isInstanceOf(FailoverRefused.class);
    }

    /** A primary that was suspected and accepts writes again. */
    private static Scene backAfterAWhile() {
        return aCluster()
                .hostVanishes(1)
                .after(Duration.ofSeconds(3))
                .react()
                .attached(1)
                .primaryAt(1, "0/3000000");
    }

    @Test
    void trustsTheLeaderAgainWhenItComesBack() {
        assertThat(backAfterAWhile().react().recorded())
                .extracting(Object::getClass)
                .containsExactly(LeaderSuspected.class, LeaderRecovered.class);
    }

    @Test
    void learnsWhichTimelineALeaderWritesThatWasPromotedUnheardAndNeverSuspected() {
        var scene = aCluster().onTimeline(1, 2).react();
        assertThat(scene.recorded()).singleElement().isInstanceOf(LeaderRecovered.class);
        assertThat(scene.state().leader().orElseThrow().timeline()).isEqualTo(new Timeline(2));
    }

    @Test
    void trustsALeaderThatWasPromotedUnheardOnlyWhenItSaysWhichTimelineItWrites() {
        var scene = backAfterAWhile().onUnknownTimeline(1).react();
        assertThat(scene.recorded()).extracting(Object::getClass).containsExactly(LeaderSuspected.class);
        scene.onTimeline(1, 7).react();
        assertThat(scene.recorded()).last().isInstanceOf(LeaderRecovered.class);
        assertThat(scene.state().leader().orElseThrow().timeline()).isEqualTo(new Timeline(7));
    }

    @Test
    void abortsARolloutAtItsDeadlineAlsoWithoutAPrimary() {
        var scene = aCluster().paused().hostVanishes(1);
        scene.happened(new RolloutStarted(new OperationId("rollout"), List.of("shared_buffers"), scene.now()));
        assertThat(scene.after(Duration.ofSeconds(299)).react().state().rollout())
                .isPresent();

        assertThat(scene.after(Duration.ofSeconds(1)).react().recorded())
                .hasAtLeastOneElementOfType(RolloutAbandoned.class);
    }

    @Test
    void ordersARestartInPlaceAndNotesItsOutcome() {
        var scene = aCluster()
                .postgresCrashes(1, "0/3000500")
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000400")
                .cutOffStandbyAt(3, "0/3000400")
                .react();
        assertThat(scene.recorded()).last().isInstanceOf(LeaderRestartOrdered.class);
        var task = scene.state().instance(instance(1)).orElseThrow().task().orElseThrow();
        scene.after(Duration.ofSeconds(2))
                .primaryAt(1, "0/3000600")
                .workEnded(1, task.operation(), Optional.empty())
                .react();
        assertThat(scene.recorded())
                .hasAtLeastOneElementOfType(InstanceTaskCompleted.class)
                .hasAtLeastOneElementOfType(LeaderRecovered.class);
    }

    @Test
    void aRestartThatAnOperatorWaitsForEndsWhenACrashTakesItsPlace() {
        var scene = aCluster().commanded(new ClusterCommand.Restart(instance(1)));
        var ordered = scene.state().instance(instance(1)).orElseThrow().task().orElseThrow();
        scene.after(Duration.ofSeconds(16))
                .postgresCrashes(1, "0/3000500")
                .after(Duration.ofMillis(50))
                .cutOffStandbyAt(2, "0/3000400")
                .cutOffStandbyAt(3, "0/3000400")
                .react();
        assertThat(scene.recorded()).last().isInstanceOf(LeaderRestartOrdered.class);
        assertThat(scene.recorded())
                .filteredOn(InstanceTaskFailed.class::isInstance)
                .singleElement()
                .isInstanceOfSatisfying(
                        InstanceTaskFailed.class,
                        failed -> assertThat(failed.operation()).isEqualTo(ordered.operation()));
    }

    private static Scene toldToSwitchOver() {
        return aCluster()
                .after(A_MOMENT)
                .commanded(new ClusterCommand.Switchover(Optional.of(instance(3))))
                .after(A_MOMENT);
    }

    /** The old primary has written its checkpoint. */
    private static Scene handingOver() {
        var scene = toldToSwitchOver();
        return scene.workEnded(1, operation(scene), Optional.empty()).react();
    }

    private static OperationId operation(Scene scene) {
        return scene.state().change().orElseThrow().operation();
    }

    @Test
    void leavesALeaderThatIsToHandOverAloneUntilItHasWrittenACheckpoint() {
        var scene = toldToSwitchOver().react();
        var before = aCluster().state();
        assertThat(scene.recorded()).last().isInstanceOf(SwitchoverStarted.class);
        for (var seq = 1; seq <= 3; seq++) {
            assertThat(Assignments.of(scene.state(), instance(seq))).isEqualTo(Assignments.of(before, instance(seq)));
        }
        assertThat(AgentTasks.work(
                        scene.state(),
                        scene.observed(),
                        scene.state().instance(instance(1)).orElseThrow()))
                .contains(new ToAgent.Perform(operation(scene), new Epoch(1), ToAgent.Work.CHECKPOINT));

        var ready = handingOver();
        assertThat(ready.recorded()).last().isInstanceOf(SwitchoverPrepared.class);
        assertThat(Assignments.of(ready.state(), instance(1))).hasValueSatisfying(told -> follows(told, 3));
        assertThat(Assignments.of(ready.state(), instance(2))).hasValueSatisfying(told -> follows(told, 1));
        assertThat(Assignments.of(ready.state(), instance(3))).hasValueSatisfying(told -> follows(told, 1));
    }

    private static void follows(Assignment told, int leader) {
        assertThat(told).isInstanceOfSatisfying(Assignment.Follow.class, follow -> {
            assertThat(follow.epoch()).isEqualTo(new Epoch(2));
            assertThat(follow.leader()).isEqualTo(instance(leader));
            assertThat(follow.leaderReady()).isFalse();
        });
    }

    @Test
    void givesASwitchoverUpBeforeItCostsAnything() {
        var scene = toldToSwitchOver();
        scene.workEnded(1, operation(scene), Optional.of("no space left on device"))
                .react();
        assertThat(scene.recorded()).hasAtLeastOneElementOfType(SwitchoverAbandoned.class);
        assertThat(scene.recorded()).asString().doesNotContain("shutdown");

        scene = toldToSwitchOver().postgresCrashes(1, "0/3000500").react();
        assertThat(scene.recorded()).hasAtLeastOneElementOfType(SwitchoverAbandoned.class);
    }

    /** Its disk stands still, and so do processes that were killed. */
    @Test
    void replacesALeaderThatCannotEndOnceItsLeaseIsOver() {
        var scene = handingOver()
                .after(Duration.ofSeconds(10))
                .leaseRunsOut()
                .ending(1)
                .after(Duration.ofSeconds(2))
                .ending(1)
                .react();
        assertThat(scene.recorded()).last().isInstanceOf(SwitchoverPrepared.class);
        scene.after(Duration.ofSeconds(3))
                .ending(1)
                .standbyAt(2, "0/3000000")
                .standbyAt(3, "0/3000000")
                .react();
        assertThat(scene.recorded())
                .hasAtLeastOneElementOfType(SwitchoverAbandoned.class)
                .last()
                .isInstanceOf(FailoverStarted.class);
    }

    @Test
    void waitsAMomentForASuccessorThatConnectsAnew() {
        var scene = toldToSwitchOver().react().cutOffStandbyAt(3, "0/3000000");
        scene.workEnded(1, operation(scene), Optional.empty()).react();
        assertThat(scene.recorded()).last().isInstanceOf(SwitchoverStarted.class);

        scene.after(Duration.ofSeconds(1)).standbyAt(3, "0/3000000").react();
        assertThat(scene.recorded()).last().isInstanceOf(SwitchoverPrepared.class);
    }

    @Test
    void stopsNoLeaderForASuccessorThatIsGone() {
        var scene = toldToSwitchOver().react().cutOffStandbyAt(3, "0/3000000").after(Duration.ofSeconds(6));
        scene.workEnded(1, operation(scene), Optional.empty()).react();
        assertThat(scene.recorded())
                .hasAtLeastOneElementOfType(SwitchoverAbandoned.class)
                .doesNotHaveAnyElementsOfTypes(SwitchoverPrepared.class);
    }

    @Test
    void switchesOverWhenTheOldLeaderHasStopped() {
        var scene = handingOver().after(A_MOMENT).stopped(1, "0/3000700").react();
        assertThat(scene.recorded()).last().isInstanceOf(SwitchoverLeaderStopped.class);
        assertThat(Assignments.of(scene.state(), instance(3)))
                .contains(new Assignment.Lead(
                        new Epoch(2),
                        false,
                        scene.state().system(),
                        Optional.of(Lsn.parse("0/3000700")),
                        Optional.empty()));
        assertThat(Assignments.of(scene.state(), instance(2)))
                .hasValueSatisfying(told -> follows(told, 3))
                .hasValueSatisfying(told -> assertThat(((Assignment.Follow) told).shared())
                        .contains(new SharedWal(new Epoch(1), new Timeline(1), Lsn.parse("0/3000700"))
                                .with(List.of(instance(1)))));
        scene.after(A_MOMENT).primaryAt(3, "0/3000800").onTimeline(3, 2).react();
        assertThat(scene.recorded()).last().isInstanceOf(SwitchoverCompleted.class);
        assertThat(scene.state().isLedBy(instance(3))).isTrue();
    }

    @Test
    void handsOverToNobodyWhomSomebodyElseHasPromotedMeanwhile() {
        var stopping = handingOver();
        var stopped = handingOver().after(A_MOMENT).stopped(1, "0/3000700").react();
        assertThat(stopped.recorded()).last().isInstanceOf(SwitchoverLeaderStopped.class);
        for (var scene : List.of(stopping, stopped)) {
            scene.after(A_MOMENT).onTimeline(3, 2).react();
            assertThat(scene.recorded()).hasAtLeastOneElementOfType(SwitchoverAbandoned.class);
            assertThat(Assignments.of(scene.state(), instance(3)))
                    .hasValueSatisfying(told -> assertThat(told).isInstanceOf(Assignment.Follow.class));
        }
    }

    @Test
    void letsTheOldLeaderLeadAgainWhenASwitchoverIsAbandoned() {
        var scene = handingOver()
                .after(A_MOMENT)
                .stopped(1, "0/3000700")
                .leaseRunsOut()
                .react()
                .hostVanishes(3)
                .after(Duration.ofSeconds(11))
                .stopped(1, "0/3000700")
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000600")
                .react();
        assertThat(scene.recorded()).hasAtLeastOneElementOfType(SwitchoverAbandoned.class);
        assertThat(scene.state().change()).hasValueSatisfying(change -> {
            assertThat(change.subject()).isEqualTo(instance(1));
            assertThat(change.epoch()).isEqualTo(new Epoch(3));
        });
    }

    @Test
    void noNewMemberJoinsAPrimaryThatCountsOnBeingTheOnlyOne() {
        var scene = aCluster();
        scene.happened(new InstanceAdded(
                new InstanceSpec(instance(4), new NodeAddress("10.10.10.14"), DeclaredRole.REPLICA), scene.now()));
        scene.attached(4).standbyAt(4, "0/3000000").streamedFromBy(1, 4);
        var armed = scene.observed().node(instance(1)).report().orElseThrow();
        var alone = armed.with()
                .onlyMember(Optional.of(true))
                .conditions(Optional.empty())
                .lagging(Optional.empty())
                .build();
        var seen = scene.observed().with(instance(1), node -> node.reported(alone, scene.now()));

        assertThat(MembershipProgress.events(
                        scene.state(), seen, Timings.of(scene.state().settings()), scene.now()))
                .isEmpty();
        assertThat(scene.react().recorded()).last().isInstanceOf(InstanceJoined.class);
    }

    @Test
    void noticesThatAReplicaIsLostAndBack() {
        var scene = aCluster()
                .hostVanishes(2)
                .after(Duration.ofSeconds(6))
                .primaryAt(1, "0/3000000")
                .react();
        assertThat(scene.recorded()).singleElement().isInstanceOf(InstanceLost.class);
        scene.attached(2).standbyAt(2, "0/3000000").react();
        assertThat(scene.recorded()).last().isInstanceOf(InstanceJoined.class);
    }

    @Test
    void callsNobodyLostBeforeTheLeadersAgentHadTimeToConfirmIt() {
        var scene = aCluster()
                .hostVanishes(2)
                .after(Duration.ofSeconds(6))
                .attached(1)
                .primaryAt(1, "0/3000000")
                .react();
        assertThat(scene.recorded()).isEmpty();
        scene.after(Duration.ofSeconds(6)).primaryAt(1, "0/3000000").react();
        assertThat(scene.recorded()).singleElement().isInstanceOf(InstanceLost.class);
    }

    @Test
    void triesAnotherWhenTheOneThatAnOperatorForcedDoesNotLead() {
        var scene = aCluster()
                .commanded(new ClusterCommand.Failover(Optional.of(instance(2)), true))
                .stopped(1, "0/3000000")
                .after(Duration.ofSeconds(21))
                .stopped(1, "0/3000000")
                .standbyAt(2, "0/3000000")
                .standbyAt(3, "0/3000000")
                .react();
        assertThat(scene.recorded()).hasAtLeastOneElementOfType(FailoverAbandoned.class);
        assertThat(scene.state().change())
                .hasValueSatisfying(change -> assertThat(change.subject()).isEqualTo(instance(3)));
    }

    @Test
    void removesAnInstanceOnceItIsAtRest() {
        var scene = aCluster().commanded(new ClusterCommand.RemoveInstance(instance(2), false));
        assertThat(Assignments.of(scene.state(), instance(2))).containsInstanceOf(Assignment.Rest.class);
        assertThat(scene.react().state().instance(instance(2))).isPresent();
        scene.stopped(2, "0/3000000").react();
        assertThat(scene.recorded()).last().isEqualTo(lastRemoval(scene));
        assertThat(scene.state().instance(instance(2))).isEmpty();
    }

    private static InstanceRemoved lastRemoval(Scene scene) {
        return (InstanceRemoved) scene.recorded().getLast();
    }

    @Test
    void removesAClusterOnceEverybodyIsAtRest() {
        var scene =
                aCluster().commanded(new ClusterCommand.RemoveCluster(false)).react();
        assertThat(scene.state().lifecycle()).isEqualTo(Lifecycle.LEAVING);
        scene.stopped(1, "0/3000000")
                .stopped(2, "0/3000000")
                .stopped(3, "0/3000000")
                .react();
        assertThat(scene.recorded()).last().isInstanceOf(ClusterRemoved.class);
    }

    @Test
    void letsAClusterGoWithItsDataWhenItsDeletionWouldWaitForEver() {
        var deletion = new ClusterCommand.RemoveCluster(true);
        var scene = aCluster().commanded(deletion).react();
        assertThat(scene.decide(deletion)).isInstanceOf(Decision.Refused.class);

        scene.commanded(new ClusterCommand.RemoveCluster(false))
                .stopped(1, "0/3000000")
                .stopped(2, "0/3000000")
                .stopped(3, "0/3000000")
                .react();

        assertThat(scene.recorded())
                .last()
                .isInstanceOfSatisfying(
                        ClusterRemoved.class,
                        removed -> assertThat(removed.dataDeleted()).isFalse());
    }

    private static Scene crashedWithACompleteStandby() {
        return aCluster()
                .postgresCrashes(1, "0/3000500")
                .after(A_MOMENT)
                .cutOffStandbyAt(2, "0/3000500")
                .cutOffStandbyAt(3, "0/3000400");
    }
}
