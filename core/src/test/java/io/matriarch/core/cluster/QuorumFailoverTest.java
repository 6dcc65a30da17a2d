package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.aQuorumCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.failover.Assessment;
import io.matriarch.core.failover.FailoverPolicy;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.RevocationAbandoned;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.InstanceEvents.InstanceRedeclared;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.CandidateVerdict.Verdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.HostProbe;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Quorum mode: how a primary that may still run is replaced. */
class QuorumFailoverTest {

    private static final StandbySet BOTH = StandbySet.of(List.of(instance(2), instance(3)));

    @Test
    void waitsWhileOneStandbyHearsTheLeader() {
        var scene = unheard().standbyAt(2, "0/3000500").cutOffStandbyAt(3, "0/3000400");

        assertThat(scene.assessed()).isInstanceOfSatisfying(Assessment.Wait.class, wait -> {
            assertThat(wait.code()).isEqualTo("standby-still-receives");
            assertThat(wait.reason()).contains("a standby still receives WAL from it");
        });
        assertThat(scene.react().recorded()).noneMatch(event -> event instanceof RevocationStarted);
    }

    @Test
    void takesTheStandbysAwayWhenNobodyHearsTheLeader() {
        var scene = unheardByAnybody().react();

        assertThat(scene.recorded()).last().isInstanceOfSatisfying(RevocationStarted.class, started -> {
            assertThat(started.epoch()).isEqualTo(new Epoch(2));
            assertThat(started.from()).isEqualTo(instance(1));
            assertThat(started.standbys()).isEqualTo(StandbyRecord.settled(new Epoch(1), BOTH));
            assertThat(started.recordedAt()).isEqualTo(7);
            assertThat(started.evidence())
                    .extracting(Evidence::sentence)
                    .containsExactly(
                            "no report from the agent of pg-test-1 for 2000 ms (weight 2)",
                            "the leader key is held by pg-test-1 at etcd revision 7 (weight 0)",
                            "pg-test-2 no longer receives WAL from the leader, received up to 0/3000500 (weight 1)",
                            "pg-test-3 no longer receives WAL from the leader, received up to 0/3000400 (weight 1)");
        });
        for (var seq = 1; seq <= 3; seq++) {
            assertThat(Assignments.of(scene.state(), instance(seq))).contains(new Assignment.Detach(new Epoch(2)));
        }
    }
    /** Its agent says that commits hang after 7 s without WAL progress; {@code more} later nothing has changed. */
    private static Scene hangingFor(Scene scene, Duration more) {
        scene.after(Duration.ofSeconds(7))
                .primaryAt(1, "0/3000000")
                .hangingAt(1, "0/3000000")
                .react();
        return scene.after(more)
                .silentStandbyAt(2, "0/3000000", HostProbe.Result.ACCEPTED)
                .silentStandbyAt(3, "0/3000000", HostProbe.Result.ACCEPTED)
                .hangingAt(1, "0/3000000")
                .react();
    }

    @Test
    void detachesTheStandbysOnlyWhenCommitsHaveHungForMostOfTheRto() {
        assertThat(hangingFor(aQuorumCluster(), Duration.ofMillis(12_900)).recorded())
                .noneMatch(event -> event instanceof RevocationStarted);
        assertThat(hangingFor(aQuorumCluster(), Duration.ofSeconds(13)).recorded())
                .last()
                .isInstanceOfSatisfying(
                        RevocationStarted.class,
                        started -> assertThat(started.reason()).contains("commits are stalled"));
    }

    @Test
    void waitsForASilentPrimaryWhoseHostAnswersAStandby() {
        var scene = unheard()
                .silentStandbyAt(2, "0/3000000", HostProbe.Result.ACCEPTED)
                .cutOffStandbyAt(3, "0/3000000")
                .react();

        assertThat(scene.assessed())
                .isInstanceOfSatisfying(
                        Assessment.Wait.class, wait -> assertThat(wait.code()).isEqualTo("leader-slow"));

        scene.after(Duration.ofSeconds(18))
                .silentStandbyAt(2, "0/3000000", HostProbe.Result.ACCEPTED)
                .cutOffStandbyAt(3, "0/3000000");
        assertThat(scene.react().recorded()).last().isInstanceOf(RevocationStarted.class);
    }

    @Test
    void waitsForASilentPrimaryWhoseHostAnswersTheOrchestrator() {
        var scene = aQuorumCluster()
                .agentVanishes(1)
                .after(Duration.ofSeconds(8))
                .cutOffStandbyAt(2, "0/3000000")
                .cutOffStandbyAt(3, "0/3000000");

        assertThat(scene.assessed())
                .isInstanceOfSatisfying(
                        Assessment.Wait.class, wait -> assertThat(wait.code()).isEqualTo("leader-slow"));
    }

    @Test
    void doesNotWaitForASilentAgentWhosePostmasterRefusesConnections() {
        var scene = aQuorumCluster()
                .after(Duration.ofSeconds(2))
                .silentStandbyAt(2, "0/3000000", HostProbe.Result.REFUSED)
                .silentStandbyAt(3, "0/3000000", HostProbe.Result.REFUSED);

        assertThat(scene.react().recorded()).last().isInstanceOf(RevocationStarted.class);
    }

    @Test
    void aLeaderWhoseStandbysNeverLeadIsLeftAlone() {
        var scene = aQuorumCluster().recorded(1, StandbyRecord.settled(new Epoch(1), BOTH), 7);
        for (var seq = 2; seq <= 3; seq++) {
            var spec = scene.state().instance(instance(seq)).orElseThrow().spec();
            scene.happened(new InstanceRedeclared(
                    new InstanceSpec(spec.id(), spec.address(), DeclaredRole.OFFLINE), Instant.EPOCH));
        }
        hangingFor(scene, Duration.ofSeconds(13));

        assertThat(scene.recorded())
                .noneMatch(event -> event instanceof RevocationStarted)
                .anySatisfy(
                        event -> assertThat(event)
                                .isInstanceOfSatisfying(
                                        FailoverRefused.class,
                                        refused -> assertThat(refused.reason())
                                                .isEqualTo(
                                                        "no standby is eligible for promotion: no reachable, promotable standby is known to have the primary's WAL")));
    }

    private static Scene waiting(Duration led) {
        return aQuorumCluster()
                .recorded(1, StandbyRecord.settled(new Epoch(1), BOTH), 7)
                .after(led)
                .streamed(2)
                .streamed(3)
                .waitingAt(1, "0/3000500")
                .cutOffStandbyAt(2, "0/3000500");
    }

    @Test
    void replacesALeaderThatIsHeardByTheOrchestratorAloneAndCanAcknowledgeNothing() {
        var scene =
                waiting(Duration.ofMinutes(1)).cutOffStandbyAt(3, "0/3000500").react();
        assertThat(scene.recorded())
                .last()
                .isInstanceOfSatisfying(
                        RevocationStarted.class,
                        started ->
                                assertThat(started.reason()).contains("commits are waiting for synchronous standbys"));
    }

    @Test
    void leavesItWhereOneStandbyHearsItOrThereIsOneOnly() {
        var alone = waiting(Duration.ofMinutes(1))
                .hostVanishes(3)
                .recorded(1, StandbyRecord.settled(new Epoch(1), StandbySet.of(List.of(instance(2)))), 9)
                .react();
        assertThat(alone.recorded()).noneMatch(event -> event instanceof RevocationStarted);
        var heard = waiting(Duration.ofMinutes(1)).standbyAt(3, "0/3000500").react();
        assertThat(heard.recorded()).noneMatch(event -> event instanceof RevocationStarted);
    }

    @Test
    void standbysThatAreSlowThemselvesAreNoEvidenceAgainstThePrimary() {
        var scene = waiting(Duration.ofMinutes(1))
                .silentStandbyAt(2, "0/3000500", HostProbe.Result.ACCEPTED)
                .silentStandbyAt(3, "0/3000500", HostProbe.Result.ACCEPTED);

        assertThat(scene.react().recorded()).noneMatch(event -> event instanceof LeaderSuspected);
        assertThat(deaf("0/3000500", Duration.ofSeconds(5)).recorded())
                .noneMatch(event -> event instanceof LeaderSuspected);
    }

    /** It streamed before the cluster was declared to lose nothing. */
    @Test
    void hearsAStandbyThatStreamsUnderTheNameOfBefore() {
        var scene = Scene.aCluster()
                .after(Duration.ofMinutes(1))
                .standbyAt(2, "0/3000600")
                .standbyAt(3, "0/3000600")
                .streamed(2)
                .streamed(3)
                .after(Duration.ofMillis(700))
                .acknowledgedUpTo("0/3000600")
                .waitingAt(1, "0/3000600")
                .withRpoBytes(0);
        scene.happened(new StandbySetChosen(new Epoch(1), BOTH, "both stream", scene.now()))
                .recorded(StandbyRecord.settled(new Epoch(1), BOTH), 7)
                .react();

        assertThat(scene.recorded()).noneMatch(event -> event instanceof RevocationStarted);
    }

    /** Both standbys have had everything, and said so, for {@code since}. */
    private static Scene deaf(String acknowledged, Duration since) {
        return aQuorumCluster()
                .after(Duration.ofMinutes(1))
                .standbyAt(2, "0/3000600")
                .standbyAt(3, "0/3000600")
                .streamed(2)
                .streamed(3)
                .after(since)
                .acknowledgedUpTo(acknowledged)
                .waitingAt(1, "0/3000600")
                .react();
    }

    @Test
    void aServerThatDoesNotAnswerStaysAsLongAsAStandbyReceivesWal() {
        var scene = aQuorumCluster();
        for (var step = 1; step <= 9; step++) {
            scene.after(Duration.ofSeconds(5))
                    .promotedAndSilent(1, 1)
                    .standbyAt(2, "0/3%d00000".formatted(step))
                    .standbyAt(3, "0/3000000")
                    .react();
        }
        assertThat(scene.recorded()).isEmpty();

        scene.after(Duration.ofSeconds(20))
                .promotedAndSilent(1, 1)
                .standbyAt(2, "0/3900000")
                .standbyAt(3, "0/3000000")
                .react();
        assertThat(scene.recorded()).last().isInstanceOf(RevocationStarted.class);
    }

    @Test
    void theOrchestratorAloneIsNoWitness() {
        var scene = unheard().detachedStoppedAt(2, "0/3000500").detachedStoppedAt(3, "0/3000500");
        assertThat(scene.assessed())
                .isInstanceOfSatisfying(
                        Assessment.Wait.class, wait -> assertThat(wait.code()).isEqualTo("no-other-witness"));
        scene.leaseRunsOut()
                .after(Duration.ofSeconds(20))
                .detachedStoppedAt(2, "0/3000500")
                .detachedStoppedAt(3, "0/3000500");
        assertThat(scene.react().recorded()).last().isInstanceOf(RevocationStarted.class);
    }

    @Test
    void aLeaderThatStillCountsIsNotReplacedByItsLeaseAlone() {
        var scene = Scene.aCluster()
                .recorded(1, StandbyRecord.settled(new Epoch(1), BOTH), 7)
                .hostVanishes(1)
                .after(Duration.ofSeconds(15))
                .leaseRunsOut()
                .recorded(StandbyRecord.settled(new Epoch(1), BOTH), 7)
                .cutOffStandbyAt(2, "0/3000500")
                .react();
        assertThat(scene.recorded()).noneMatch(event -> event instanceof FailoverStarted);
    }

    @Test
    void becomesAFailoverOfTheSameEpochToTheMostAdvancedOnceEnoughHavePledged() {
        var scene = unheardByAnybody().react();
        var revocation = (RevocationStarted) scene.recorded().getLast();
        scene.detachedAt(2, "0/3000500").react();
        assertThat(scene.recorded()).last().isEqualTo(revocation);

        scene.detachedAt(3, "0/3000600").react();
        assertThat(scene.recorded()).last().isInstanceOfSatisfying(FailoverStarted.class, started -> {
            assertThat(started.operation()).isEqualTo(revocation.operation());
            assertThat(started.epoch()).isEqualTo(new Epoch(2));
            assertThat(started.to()).isEqualTo(instance(3));
            assertThat(started.revokedAt()).contains(7L);
            assertThat(started.standbys()).contains(StandbySet.of(List.of(instance(2))));
            assertThat(started.evidence())
                    .extracting(Evidence::sentence)
                    .containsExactly(
                            "pg-test-2 has persisted epoch 2 and detached from the old primary, received up to 0/3000500",
                            "pg-test-3 has persisted epoch 2 and detached from the old primary, received up to 0/3000600");
            assertThat(started.candidates())
                    .extracting(CandidateVerdict::instance, CandidateVerdict::verdict, CandidateVerdict::lagBytes)
                    .containsExactly(
                            tuple(instance(2), Verdict.ELIGIBLE, Optional.of(256L)),
                            tuple(instance(3), Verdict.CHOSEN, Optional.of(0L)));
        });
        assertThat(Assignments.of(scene.state(), instance(3)))
                .contains(new Assignment.Lead(
                        new Epoch(2),
                        false,
                        scene.state().system(),
                        Optional.of(Lsn.parse("0/3000600")),
                        Optional.of(new Assignment.Quorum(StandbySet.of(List.of(instance(2))), Optional.of(7L)))));
        assertThat(Assignments.of(scene.state(), instance(2)))
                .get()
                .isInstanceOfSatisfying(
                        Assignment.Follow.class,
                        follow -> assertThat(follow.quorum()).isTrue());
    }

    @Test
    void aPledgeOfWhoIsNotAttachedAnyMoreDoesNotCount() {
        var scene = unheardByAnybody().react().detachedAt(2, "0/3000500").hostVanishes(2);
        scene.detachedAt(3, "0/3000600").hostVanishes(3).react();

        assertThat(scene.recorded()).noneMatch(event -> event instanceof FailoverStarted);
    }

    @Test
    void isGivenUpWhenTheRecordIsNotTheOneThatIsCounted() {
        var scene = unheardByAnybody().react();
        scene.recorded(
                        StandbyRecord.settled(new Epoch(1), BOTH)
                                .towards(StandbySet.of(List.of(instance(2))), instance(1)),
                        9)
                .react();

        assertThat(scene.recorded())
                .anySatisfy(event -> assertThat(event)
                        .isInstanceOfSatisfying(
                                RevocationAbandoned.class,
                                abandoned -> assertThat(abandoned.reason())
                                        .contains("the synchronous standby set in etcd has changed")));
        assertThat(scene.recorded()).last().isInstanceOfSatisfying(RevocationStarted.class, again -> {
            assertThat(again.epoch()).isEqualTo(new Epoch(3));
            assertThat(again.recordedAt()).isEqualTo(9);
        });
    }

    @Test
    void isGivenUpWithTheArithmeticWhenTooFewPledgeInTime() {
        var scene = unheardByAnybody().react().detachedAt(2, "0/3000500");
        scene.after(Duration.ofMinutes(1)).detachedAt(2, "0/3000500").react();

        assertThat(scene.recorded())
                .anySatisfy(event -> assertThat(event)
                        .isInstanceOfSatisfying(
                                RevocationAbandoned.class,
                                abandoned -> assertThat(abandoned.reason()).contains("n-k+1 = 2 must detach; 1 can")));
    }

    @Test
    void isRefusedWithTheArithmeticWhereTooFewCanPledge() {
        var scene = unheard().cutOffStandbyAt(2, "0/3000500").hostVanishes(3).react();

        assertThat(scene.recorded()).last().isInstanceOfSatisfying(FailoverRefused.class, refused -> {
            assertThat(refused.code()).isEqualTo("too-few-pledges");
            assertThat(refused.reason())
                    .isEqualTo(
                            "no standby is eligible for promotion: of 2 synchronous standbys (pg-test-2, pg-test-3), 1 must acknowledge each commit, so n-k+1 = 2 must detach; 1 can");
        });
    }

    @Test
    void isRefusedWhileTheLeaderMayHaveWaitedForNobody() {
        var scene = unheardByAnybody()
                .recorded(StandbyRecord.settled(new Epoch(1), StandbySet.NONE).towards(BOTH, instance(1)), 9);

        assertThat(scene.assessed())
                .isInstanceOfSatisfying(
                        Assessment.Refuse.class,
                        refused -> assertThat(refused.reason()).contains("none is known to have every commit"));
    }

    @Test
    void isRefusedWhileEtcdDoesNotSayWhomTheLeaderCounts() {
        assertThat(unheardByAnybody().etcdFallsSilent().assessed())
                .isInstanceOfSatisfying(
                        Assessment.Refuse.class,
                        refused -> assertThat(refused.reason())
                                .contains("the synchronous standby set is not available from etcd"));
    }

    @Test
    void restartsAPrimaryWhoseSubscriptionsAreAheadOfTheStandbys() {
        var scene = aQuorumCluster()
                .postgresCrashes(1, "0/3000500")
                .crashedBecause(1, PostgresReport.SUBSCRIPTIONS_AHEAD)
                .after(Duration.ofMillis(10))
                .cutOffStandbyAt(2, "0/3000100")
                .cutOffStandbyAt(3, "0/3000100")
                .react();

        assertThat(scene.recorded())
                .extracting(Object::getClass)
                .containsExactly(LeaderSuspected.class, LeaderRestartOrdered.class);
    }

    @Test
    void replacesSuchAPrimaryWhenAStandbyHasAllOfItsWal() {
        var scene = aQuorumCluster()
                .postgresCrashes(1, "0/3000500")
                .crashedBecause(1, PostgresReport.SUBSCRIPTIONS_AHEAD)
                .cutOffStandbyAt(2, "0/3000500")
                .react();

        assertThat(scene.recorded())
                .extracting(Object::getClass)
                .containsExactly(LeaderSuspected.class, RevocationStarted.class);
    }

    @Test
    void needsNoWitnessWhenTheAgentSaysThatPostgresHasStopped() {
        var scene = aQuorumCluster().postgresCrashes(1, "0/3000500").react();

        assertThat(scene.recorded())
                .extracting(Object::getClass)
                .containsExactly(LeaderSuspected.class, RevocationStarted.class);
    }

    /** It was stopped by an aborted failover, and only a new epoch lets it start again. */
    @Test
    void aStoppedLeaderLeadsAgainAfterARevocationInVainAndAnotherIsBegunOnlyWhenThatFails() {
        var scene = aQuorumCluster().postgresCrashes(1, "0/3000500").react();
        nothingComesOfIt(scene);
        assertThat(scene.recorded()).last().isInstanceOfSatisfying(FailoverStarted.class, again -> {
            assertThat(again.to()).isEqualTo(instance(1));
            assertThat(again.epoch()).isEqualTo(new Epoch(3));
            assertThat(again.standbys()).contains(BOTH);
            assertThat(again.revokedAt()).contains(7L);
        });

        nothingComesOfIt(scene);
        assertThat(scene.recorded()).last().isInstanceOf(RevocationStarted.class);

        nothingComesOfIt(scene);
        assertThat(scene.recorded())
                .last()
                .isInstanceOfSatisfying(
                        FailoverStarted.class, again -> assertThat(again.to()).isEqualTo(instance(1)));
    }

    /** Its PostgreSQL may be promoted at any time, and acknowledge writes by the standbys that etcd has on record for it. */
    @Test
    void aStoppedLeaderDoesNotLeadAgainWhileACandidateThatTookTheKeyMayStillLead() {
        var scene = aQuorumCluster();
        var operation = new OperationId("handover");
        scene.happened(new SwitchoverStarted(operation, new Epoch(2), instance(1), instance(2), List.of(), scene.now()))
                .happened(new SwitchoverAbandoned(operation, new Epoch(2), "it did not lead", scene.now()));
        var third = StandbySet.of(List.of(instance(1), instance(3)));
        scene.recorded(2, StandbyRecord.settled(new Epoch(2), third), 8)
                .after(Duration.ofMillis(100))
                .standbyAt(2, "0/3000500")
                .standbyAt(3, "0/3000500")
                .stopped(1, "0/3000500");
        assertThat(scene.assessed()).isInstanceOf(Assessment.Refuse.class);

        // All have accepted a later one, so that it would not be promoted any more.
        scene.happened(new SwitchoverStarted(operation, new Epoch(3), instance(1), instance(2), List.of(), scene.now()))
                .happened(new SwitchoverAbandoned(operation, new Epoch(3), "it did not lead", scene.now()))
                .standbyAt(2, "0/3000500")
                .standbyAt(3, "0/3000500")
                .stopped(1, "0/3000500");
        assertThat(scene.assessed())
                .isInstanceOfSatisfying(
                        Assessment.Promote.class,
                        again -> assertThat(again.candidate()).isEqualTo(instance(1)));
    }

    /** It had acquired the leader key and was lost before its promotion. It came back as a standby, and detached. */
    @Test
    void aLeaderThatIsCutOffAsAStandbyLeadsAgainWhereNobodyElseCan() {
        var scene = aQuorumCluster().postgresCrashes(1, "0/3000500").react();
        scene.after(Duration.ofMinutes(1))
                .hostVanishes(3)
                .detachedAt(2, "0/3000500")
                .detachedAt(1, "0/3000500")
                .react();
        assertThat(scene.recorded()).last().isInstanceOfSatisfying(FailoverStarted.class, again -> {
            assertThat(again.to()).isEqualTo(instance(1));
            assertThat(again.epoch()).isEqualTo(new Epoch(3));
            assertThat(again.reason()).contains("left it running as a standby");
        });
    }

    /** The candidate was to wait for it among others. */
    @Test
    void aLeaderThatLeadsAgainDoesNotWaitForItself() {
        var scene = aQuorumCluster()
                .hostVanishes(3)
                .cutOffStandbyAt(2, "0/3000500")
                .postgresCrashes(1, "0/3000500")
                .react();
        scene.detachedAt(2, "0/3000500").detachedLeaderAt(1, "0/3000500").react();
        assertThat(scene.recorded()).last().isInstanceOfSatisfying(FailoverStarted.class, started -> {
            assertThat(started.to()).isEqualTo(instance(2));
            assertThat(started.standbys()).contains(StandbySet.of(List.of(instance(1), instance(3))));
        });

        scene.after(Duration.ofMinutes(1)).stopped(1, "0/3000500").react();
        assertThat(scene.recorded()).last().isInstanceOfSatisfying(FailoverStarted.class, again -> {
            assertThat(again.to()).isEqualTo(instance(1));
            assertThat(again.standbys()).contains(StandbySet.of(List.of(instance(3))));
        });
    }

    /** For a long time the standbys do not detach, and the old primary does not serve. */
    private static void nothingComesOfIt(Scene scene) {
        scene.after(Duration.ofMinutes(1))
                .cutOffStandbyAt(2, "0/3000500")
                .cutOffStandbyAt(3, "0/3000500")
                .stopped(1, "0/3000500")
                .react();
    }

    @Test
    void oneStandbyThatHasAllOfAStoppedLeadersWalIsEnough() {
        var scene = aQuorumCluster()
                .hostVanishes(3)
                .cutOffStandbyAt(2, "0/3000500")
                .postgresCrashes(1, "0/3000500")
                .react();
        assertThat(scene.recorded())
                .last()
                .isInstanceOfSatisfying(
                        RevocationStarted.class,
                        started -> assertThat(started.reason()).contains("pg-test-2 has all of its WAL"));

        scene.detachedAt(2, "0/3000500").react();
        assertThat(scene.recorded())
                .as("the leader may still restart where it is")
                .last()
                .isInstanceOf(RevocationStarted.class);

        scene.detachedLeaderAt(1, "0/3000500").react();
        assertThat(scene.recorded()).last().isInstanceOfSatisfying(FailoverStarted.class, started -> {
            assertThat(started.to()).isEqualTo(instance(2));
            assertThat(started.reason()).contains("pg-test-1 has stopped, and the candidate has every commit");
        });
    }

    @Test
    void asksTheStandbysBeforeAStoppedLeaderIsRestarted() {
        var scene = aQuorumCluster().hostVanishes(3).postgresCrashes(1, "0/3000500");
        assertThat(scene.assessed())
                .isInstanceOfSatisfying(
                        Assessment.Wait.class, wait -> assertThat(wait.code()).isEqualTo(FailoverPolicy.ASKING));
    }

    @Test
    void aStoppedLeaderIsRestartedWhereItsStandbysCannotTakeOver() {
        var scene = aQuorumCluster()
                .hostVanishes(3)
                .postgresCrashes(1, "0/3000500")
                .after(Duration.ofMillis(10))
                .cutOffStandbyAt(2, "0/3000400")
                .react();

        assertThat(scene.recorded())
                .last()
                .isInstanceOfSatisfying(
                        LeaderRestartOrdered.class,
                        restart -> assertThat(restart.reason()).contains("n-k+1 = 2 must detach; 1 can"));
    }

    @Test
    void aLeaderThatLooksUnwellIsGivenTwoSeconds() {
        var scene = aQuorumCluster().starting(1).react();
        assertThat(scene.recorded()).noneMatch(event -> event instanceof RevocationStarted);

        scene.after(Duration.ofSeconds(2))
                .starting(1)
                .standbyAt(2, "0/3000000")
                .standbyAt(3, "0/3000000")
                .react();
        assertThat(scene.recorded()).last().isInstanceOf(RevocationStarted.class);
    }

    @Test
    void theFailoverIsGivenUpWhenTheOldLeaderHasRecordedOthersAfterAll() {
        var scene = unheardByAnybody().react().detachedAt(2, "0/3000500");
        scene.detachedAt(3, "0/3000600").react();
        scene.recorded(StandbyRecord.settled(new Epoch(1), BOTH), 9).react();

        assertThat(scene.recorded())
                .hasAtLeastOneElementOfType(FailoverAbandoned.class)
                .anySatisfy(event -> assertThat(event)
                        .isInstanceOfSatisfying(
                                FailoverAbandoned.class,
                                abandoned -> assertThat(abandoned.reason())
                                        .contains("changed after the standbys were detached")));
    }

    @Test
    void theNewLeadersOwnRecordIsNoReasonToGiveUp() {
        var scene = unheardByAnybody().react().detachedAt(2, "0/3000500");
        scene.detachedAt(3, "0/3000600").react();
        var before = scene.recorded();
        scene.recorded(
                        3,
                        StandbyRecord.succeeding(
                                Optional.of(StandbyRecord.settled(new Epoch(1), BOTH)),
                                new Epoch(2),
                                StandbySet.of(List.of(instance(2)))),
                        9)
                .react();

        assertThat(scene.recorded()).isEqualTo(before);
    }

    @Test
    void anOperatorsFailoverIsARevocationAndLeavesTheChoiceToThePledges() {
        var scene = aQuorumCluster();

        assertThat(scene.decide(new ClusterCommand.Failover(Optional.of(instance(2)), false)))
                .isInstanceOf(Decision.Refused.class);
        scene.commanded(new ClusterCommand.Failover(Optional.empty(), false));
        assertThat(scene.recorded())
                .last()
                .isInstanceOfSatisfying(
                        RevocationStarted.class,
                        started -> assertThat(started.evidence())
                                .hasAtLeastOneElementOfType(Evidence.OrderedByOperator.class));
    }

    @Test
    void byForceNothingIsLostWhereTheStandbysCanTakeOver() {
        var scene = aQuorumCluster().commanded(new ClusterCommand.Failover(Optional.empty(), true));

        assertThat(scene.recorded()).last().isInstanceOf(RevocationStarted.class);
    }

    @Test
    void byForceWhoCannotBeKnownToHaveEverythingLeadsAndWaitsForTheOthers() {
        var scene = unheard().cutOffStandbyAt(2, "0/3000500").hostVanishes(3).leaseRunsOut();
        assertThat(scene.decide(new ClusterCommand.Failover(Optional.empty(), false)))
                .isInstanceOf(Decision.Refused.class);
        // An unreachable standby may stream from it and keep it writable, so not even force promotes another.
        assertThat(scene.decide(new ClusterCommand.Failover(Optional.empty(), true)))
                .isInstanceOfSatisfying(
                        Decision.Refused.class,
                        refused -> assertThat(refused.toString())
                                .contains(
                                        "its synchronous standbys may still acknowledge its commits",
                                        "2 must detach; 1 can"));

        scene.recordIsDeleted().commanded(new ClusterCommand.Failover(Optional.empty(), true));
        assertThat(scene.recorded()).last().isInstanceOfSatisfying(FailoverStarted.class, started -> {
            assertThat(started.to()).isEqualTo(instance(2));
            assertThat(started.standbys()).contains(StandbySet.of(List.of(instance(3))));
            assertThat(started.revokedAt()).isEmpty();
        });
    }

    @Test
    void byForceACandidateIsChosenAndNeverAcknowledgesItsOwnWrites() {
        var scene = aQuorumCluster().commanded(new ClusterCommand.Failover(Optional.of(instance(2)), true));

        assertThat(scene.recorded())
                .last()
                .isInstanceOfSatisfying(
                        FailoverStarted.class,
                        started -> assertThat(started.standbys()).contains(StandbySet.of(List.of(instance(3)))));
    }

    @Test
    void whenTheOnlyStandbyLeadsByForceWritesWaitForAnyOther() {
        var state = aQuorumCluster()
                .happened(new StandbySetChosen(
                        new Epoch(1), StandbySet.of(List.of(instance(2))), "pg-test-3 does not stream", Instant.EPOCH))
                .state();

        assertThat(state.standbysAfterPromotionOf(instance(2)))
                .isEqualTo(StandbySet.of(List.of(instance(1), instance(3))));
        assertThat(state.standbysAfterPromotionOf(instance(1))).isEqualTo(StandbySet.of(List.of(instance(2))));
    }

    @Test
    void whoStreamsIsCountedAtOnce() {
        var scene = Scene.aCluster().withRpoBytes(0).primaryAt(1, "0/3000000").react();

        assertThat(scene.recorded()).singleElement().isInstanceOfSatisfying(StandbySetChosen.class, chosen -> {
            assertThat(chosen.standbys()).isEqualTo(BOTH);
            assertThat(chosen.reason()).isEqualTo("pg-test-2 is streaming, pg-test-3 is streaming");
        });
    }

    @Test
    void whoStreamsUnderTheNameOfAnotherEpochIsNotCounted() {
        var scene = Scene.aCluster().primaryAt(1, "0/3000000").withRpoBytes(0).react();

        assertThat(scene.recorded()).isEmpty();
    }

    @Test
    void whoDoesNotStreamForAWhileIsNotCountedAnyMore() {
        var scene = aQuorumCluster().cutOffStandbyAt(3, "0/3000000").react();
        assertThat(scene.recorded()).noneMatch(event -> event instanceof StandbySetChosen);

        scene.after(Duration.ofSeconds(2))
                .primaryAt(1, "0/3000000")
                .standbyAt(2, "0/3000000")
                .cutOffStandbyAt(3, "0/3000000")
                .react();
        assertThat(scene.recorded())
                .filteredOn(StandbySetChosen.class::isInstance)
                .singleElement()
                .isInstanceOfSatisfying(StandbySetChosen.class, chosen -> {
                    assertThat(chosen.standbys()).isEqualTo(StandbySet.of(List.of(instance(2))));
                    assertThat(chosen.reason()).isEqualTo("pg-test-3 stopped streaming");
                });
    }

    @Test
    void whoHasNotHadTimeToStreamFromANewLeaderIsStillCounted() {
        var scene = aQuorumCluster().after(Duration.ofMinutes(1)).cutOffStandbyAt(2, "0/3000000");
        scene.happened(new FailoverCompleted(
                        new OperationId("again"), new Epoch(2), instance(1), new Timeline(2), List.of(), scene.now()))
                .primaryAt(1, "0/3000000")
                .standbyAt(3, "0/3000000")
                .react();

        assertThat(scene.state().standbys()).isEqualTo(BOTH);
    }

    @Test
    void theLastStandbysAreNeverLetGo() {
        var scene = aQuorumCluster()
                .after(Duration.ofMinutes(1))
                .primaryAt(1, "0/3000000")
                .cutOffStandbyAt(2, "0/3000000")
                .cutOffStandbyAt(3, "0/3000000")
                .react();

        assertThat(scene.recorded()).noneMatch(event -> event instanceof StandbySetChosen);
        assertThat(scene.state().standbys()).isEqualTo(BOTH);
    }

    /** The primary's agent has not reported within its timeout. */
    private static Scene unheard() {
        return aQuorumCluster().hostVanishes(1).after(Duration.ofSeconds(2));
    }

    private static Scene unheardByAnybody() {
        return unheard().cutOffStandbyAt(2, "0/3000500").cutOffStandbyAt(3, "0/3000400");
    }
}
