package io.matriarch.simulator.invariant.internal.lease;

import static io.matriarch.simulator.invariant.Story.A;
import static io.matriarch.simulator.invariant.Story.B;

import io.matriarch.protocol.agent.Appeal;
import io.matriarch.protocol.event.ClusterRemoved;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.Story;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class WritableOnlyUnderAuthorityTest {

    private static final Invariant RULE = Invariant.WRITABLE_ONLY_UNDER_AUTHORITY;

    @Test
    void noticesAServerThatOutlivesItsLease() {
        Story.ofAWholeCluster().at(20).losesKey(A).violates(RULE, "when the leader key of pg-test-1 disappears");
    }

    @Test
    void aDeletedKeyEndsNoLeaseAndIsNoExcuseForLongerThanThat() {
        var deleted = new Happening.KeyGone(A.value(), Happening.KeyGone.BY_HAND, 100);
        Story.ofAWholeCluster()
                .at(20)
                .happens(deleted)
                .at(21)
                .acknowledges(A, 1, 100)
                .keeps(RULE);
        Story.ofAWholeCluster()
                .at(20)
                .happens(deleted)
                .at(40)
                .acknowledges(A, 1, 100)
                .violates(RULE, "acknowledges write");
    }

    private static Story promotedByHand() {
        return Story.ofAWholeCluster()
                .begins(new Fault.PromotedByHand(Target.STANDBY), B)
                .ends()
                .becomesWritable(B, 2, 1, 100);
    }

    @Test
    void aServerThatWasPromotedByHandIsStoppedSoon() {
        promotedByHand().at(11).acknowledges(B, 2, 100).keeps(RULE);
        promotedByHand().at(14).acknowledges(B, 2, 100).violates(RULE, "pg-test-2 acknowledges write");
    }

    @Test
    void aServerThatWasPromotedByHandIsStoppedOnceItsAgentCanSeeIt() {
        var hung = promotedByHand().begins(new Fault.PostmasterHung(Target.STANDBY), B);
        hung.at(30).ends().at(31).acknowledges(B, 2, 100).keeps(RULE);
        hung.at(35).acknowledges(B, 2, 200).violates(RULE, "pg-test-2 acknowledges write");
    }

    @Test
    void aLeaderIsGuardedUnlessSomebodyPromotedItWhenItHadNoAgent() {
        var alone = Story.ofAWholeCluster().ceases(A).losesKey(A).pledges(B, 2).takesKey(B, 2);
        alone.begins(new Fault.AgentBroken(Target.STANDBY), B)
                .begins(new Fault.PromotedByHand(Target.STANDBY), B)
                .ends()
                .becomesWritable(B, 2, 1, 100)
                .at(40)
                .losesKey(B)
                .keeps(RULE);
        var guarded =
                Story.ofAWholeCluster().ceases(A).losesKey(A).pledges(B, 2).takesKey(B, 2);
        guarded.begins(new Fault.PromotedByHand(Target.STANDBY), B)
                .ends()
                .becomesWritable(B, 2, 1, 100)
                .at(12)
                .begins(new Fault.AgentBroken(Target.STANDBY), B)
                .at(40)
                .losesKey(B)
                .violates(RULE, "when the leader key of pg-test-2 disappears");
    }

    @Test
    void noticesThatAnAgentGivesItselfMoreThanItWasGiven() {
        Story.ofAWholeCluster()
                .happens(new Happening.DeadlineUnproven(A, Duration.ofSeconds(2)))
                .violates(RULE, "2000 ms later than its agent was granted");
    }

    @Test
    void noticesThatOnlyTheAgentWatchesOverWrites() {
        Story.ofAWholeCluster()
                .happens(new Happening.WritesUnguarded(B))
                .violates(RULE, "without an armed watchdog process");
        Story.ofAWholeCluster()
                .happens(new Happening.DeadmanKilled(B))
                .happens(new Happening.WritesUnguarded(B))
                .keeps(RULE);
    }

    @Test
    void noticesAServerThatIsWritableWithoutTheKey() {
        Story.ofAWholeCluster().becomesWritable(B, 2, 1, 100).violates(RULE, "becomes writable");
    }

    @Test
    void noticesAnAcknowledgementAfterTheKeyIsGone() {
        Story.ofAWholeCluster()
                .at(20)
                .ceases(A)
                .losesKey(A)
                .at(21)
                .acknowledges(A, 1, 100)
                .violates(RULE, "acknowledges write");
    }

    @Test
    void noticesThatNobodyStopsTheServerOfAFrozenAgent() {
        Story.ofAWholeCluster()
                .begins(new Fault.AgentFrozen(Target.LEADER), A)
                .at(20)
                .losesKey(A)
                .violates(RULE, "when the leader key of pg-test-1 disappears");
    }

    @Test
    void noticesThatNobodyStopsTheServerOfADeadAgent() {
        Story.ofAWholeCluster()
                .happens(new Happening.AgentEnded(A, "killed"))
                .at(20)
                .losesKey(A)
                .violates(RULE, "when the leader key of pg-test-1 disappears");
    }

    @Test
    void noticesThatItWasNotFencedBeforeAnotherTookOver() {
        Story.ofAWholeCluster()
                .begins(new Fault.AgentFrozen(Target.LEADER), A)
                .at(20)
                .losesKey(A)
                .pledges(B, 2)
                .takesKey(B, 2)
                .violates(RULE, "acquires the leader key for epoch 2");
    }

    @Test
    void isContentWithAServerThatStopsInTime() {
        Story.ofAWholeCluster()
                .at(20)
                .ceases(A)
                .acknowledges(A, 1, 100, 19.9)
                .losesKey(A)
                .pledges(B, 2)
                .takesKey(B, 2)
                .becomesWritable(B, 2, 1, 100)
                .at(21)
                .acknowledges(B, 2, 200)
                .keeps(RULE);
    }

    private static Story vouchedFor(double sent, double answered) {
        return Story.ofAWholeCluster().at(answered).happens(new Happening.CanaryAcknowledged(A, new Epoch(1), (long)
                (sent * 1e9)));
    }

    @Test
    void isContentWithALeaderThatOutlivesItsLeaseWhileStandbysVouchForIt() {
        vouchedFor(19, 19.1).at(20).losesKey(A).at(28).acknowledges(A, 1, 100).keeps(RULE);
    }

    /** A leader that goes on without etcd is told to hand over, and a slow network brings an answer of before. */
    @Test
    void isContentWithAnAnswerOfBeforeItGaveUpWhatOthersVouchedFor() {
        var appeal = new Appeal(A, new Epoch(1), 1, 0, Duration.ofSeconds(8), Duration.ofSeconds(9), true);
        var story = vouchedFor(19, 19.1)
                .at(20)
                .losesKey(A)
                .at(22)
                .ceases(A)
                .happens(new Happening.AppealTold(A, appeal))
                .at(22.5)
                .acknowledges(A, 1, 100, 21.9);
        story.keeps(RULE);
        story.acknowledges(A, 1, 101, 22.1).violates(RULE, "acknowledges write");
    }

    @Test
    void noticesThatNobodyHasVouchedForTooLong() {
        vouchedFor(19, 19.1).at(20).losesKey(A).at(30).acknowledges(A, 1, 100).violates(RULE, "acknowledges write");
    }

    @Test
    void noticesThatItIsWritableThoughNobodyVouchesAnyMoreAlsoWhenNobodyWrites() {
        vouchedFor(19, 19.1)
                .at(20)
                .losesKey(A)
                .at(29.5)
                .happens(new Happening.AgentStarted(B))
                .violates(RULE, "after its write deadline has passed");
    }

    @Test
    void noticesAuthorityThatIsCountedFromTheAnswer() {
        vouchedFor(9, 19).at(20).losesKey(A).violates(RULE, "when the leader key of pg-test-1 disappears");
    }

    @Test
    void noticesStandbysThatVouchForAnOldLeader() {
        Story.ofAWholeCluster()
                .at(20)
                .ceases(A)
                .losesKey(A)
                .pledges(B, 2)
                .takesKey(B, 2)
                .at(22)
                .happens(new Happening.CanaryAcknowledged(A, new Epoch(1), 21_000_000_000L))
                .violates(
                        RULE,
                        "has a heartbeat write of epoch 1 acknowledged that was sent after the leader key of epoch 2 was acquired");
    }

    private static Story awakeWithAnotherHolder(Story story) {
        return story.begins(new Fault.MachineStalled(Target.LEADER), A)
                .at(20)
                .losesKey(A)
                .pledges(B, 2)
                .takesKey(B, 2)
                .at(25)
                .ends()
                .at(30)
                .acknowledges(A, 1, 100);
    }

    @Test
    void admitsThatAMachineWhoseClockStoodStillGoesOnUntilEtcdAnswers() {
        awakeWithAnotherHolder(Story.ofAWholeCluster()).violates(RULE, "acknowledges write");
        awakeWithAnotherHolder(Story.ofAWholeCluster().begins(new Fault.CutFromEtcd(Target.LEADER), A))
                .keeps(RULE);
    }

    @Test
    void admitsTheSameOfAMachineOnWhichNobodyAsksEtcd() {
        awakeWithAnotherHolder(Story.ofAWholeCluster().happens(new Happening.AgentEnded(A, "killed")))
                .keeps(RULE);
        awakeWithAnotherHolder(Story.ofAWholeCluster().begins(new Fault.AgentFrozen(Target.LEADER), A))
                .keeps(RULE);
    }

    @Test
    void admitsThatNobodyIsLeftWhenAgentAndDeadmanAreKilled() {
        Story.ofAWholeCluster()
                .happens(new Happening.DeadmanKilled(A))
                .happens(new Happening.AgentEnded(A, "killed"))
                .at(20)
                .losesKey(A)
                .keeps(RULE);
    }

    @Test
    void noticesThatAnAgentDoesNotReplaceItsDeadman() {
        Story.ofAWholeCluster()
                .happens(new Happening.DeadmanKilled(A))
                .at(20)
                .losesKey(A)
                .violates(RULE, "when the leader key of pg-test-1 disappears");
    }

    @Test
    void noticesThatADeadmanThatWasReplacedDoesNotKill() {
        Story.ofAWholeCluster()
                .at(10)
                .happens(new Happening.DeadmanKilled(A))
                .at(10.5)
                .happens(new Happening.DeadmanReplaced(A))
                .happens(new Happening.AgentEnded(A, "killed"))
                .at(20)
                .losesKey(A)
                .violates(RULE, "when the leader key of pg-test-1 disappears");
    }

    @Test
    void noticesThatNobodyStopsItWhereThereIsNoOrchestratorEither() {
        var story = Story.ofAWholeCluster().happens(new Happening.AgentEnded(A, "killed"));
        story.happens(new Happening.OrchestratorEnded(Story.ORCHESTRATOR, "crashed"))
                .at(20)
                .losesKey(A)
                .pledges(B, 2)
                .takesKey(B, 2)
                .violates(RULE, "acquires the leader key for epoch 2");
    }

    @Test
    void noticesThatTheSuccessorOfAFrozenAgentDoesNotStopItsServer() {
        Story.ofAWholeCluster()
                .begins(new Fault.AgentFrozen(Target.LEADER), A)
                .at(15)
                .happens(new Happening.AgentStarted(A))
                .at(30)
                .losesKey(A)
                .violates(RULE, "is writable");
    }

    @Test
    void aWaiverEndsWithItsClusterAndCountsAgainAfterwards() {
        var waiver = new Happening.DeadlineWaived(A, true);
        var story = Story.ofAWholeCluster().ceases(A).losesKey(A).happens(waiver);
        story.persists(new ClusterRemoved(story.operation(), false, story.now()))
                .takesKey(A, 2)
                .becomesWritable(A, 1, 1, 0)
                .takesKey(A, 3)
                .keeps(RULE);
        story.happens(waiver).takesKey(A, 4).violates(RULE, "acquires epoch 4 before its watchdog process is armed");
    }
}
