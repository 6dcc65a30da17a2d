package io.matriarch.simulator.fencing;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class WritableOnlyUntilDeadlineTest {

    private static final Invariant RULE = Invariant.WRITABLE_ONLY_UNDER_AUTHORITY;

    @Test
    void noticesAServerThatOutlivesItsLease() {
        HistoryBuilder.ofAWholeCluster()
                .at(20)
                .losesKey(A)
                .violates(RULE, "when the leader key of pg-test-1 disappears");
    }

    @Test
    void aDeletedKeyEndsNoLeaseAndIsNoExcuseForLongerThanThat() {
        var deleted = new TraceEvent.KeyGone(A.value(), TraceEvent.KeyGone.BY_HAND, 100);
        HistoryBuilder.ofAWholeCluster()
                .at(20)
                .happens(deleted)
                .at(21)
                .acknowledges(A, 1, 100)
                .keeps(RULE);
        HistoryBuilder.ofAWholeCluster()
                .at(20)
                .happens(deleted)
                .at(40)
                .acknowledges(A, 1, 100)
                .violates(RULE, "acknowledges write");
    }

    private static HistoryBuilder promotedByHand() {
        return HistoryBuilder.ofAWholeCluster()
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
        var alone = HistoryBuilder.ofAWholeCluster()
                .ceases(A)
                .losesKey(A)
                .pledges(B, 2)
                .takesKey(B, 2);
        alone.begins(new Fault.AgentBroken(Target.STANDBY), B)
                .begins(new Fault.PromotedByHand(Target.STANDBY), B)
                .ends()
                .becomesWritable(B, 2, 1, 100)
                .at(40)
                .losesKey(B)
                .keeps(RULE);
        var guarded = HistoryBuilder.ofAWholeCluster()
                .ceases(A)
                .losesKey(A)
                .pledges(B, 2)
                .takesKey(B, 2);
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
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.DeadlineUnproven(A, Duration.ofSeconds(2)))
                .violates(RULE, "2000 ms later than its agent was granted");
    }

    @Test
    void noticesThatOnlyTheAgentWatchesOverWrites() {
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.WritesUnguarded(B))
                .violates(RULE, "without an armed watchdog process");
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.DeadmanKilled(B))
                .happens(new TraceEvent.WritesUnguarded(B))
                .keeps(RULE);
    }

    @Test
    void noticesAServerThatIsWritableWithoutTheKey() {
        HistoryBuilder.ofAWholeCluster().becomesWritable(B, 2, 1, 100).violates(RULE, "becomes writable");
    }

    @Test
    void noticesAnAcknowledgementAfterTheKeyIsGone() {
        HistoryBuilder.ofAWholeCluster()
                .at(20)
                .ceases(A)
                .losesKey(A)
                .at(21)
                .acknowledges(A, 1, 100)
                .violates(RULE, "acknowledges write");
    }

    @Test
    void noticesThatNobodyStopsTheServerOfAFrozenAgent() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.AgentFrozen(Target.LEADER), A)
                .at(20)
                .losesKey(A)
                .violates(RULE, "when the leader key of pg-test-1 disappears");
    }

    @Test
    void noticesThatNobodyStopsTheServerOfADeadAgent() {
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.AgentEnded(A, "killed"))
                .at(20)
                .losesKey(A)
                .violates(RULE, "when the leader key of pg-test-1 disappears");
    }

    @Test
    void noticesThatItWasNotFencedBeforeAnotherTookOver() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.AgentFrozen(Target.LEADER), A)
                .at(20)
                .losesKey(A)
                .pledges(B, 2)
                .takesKey(B, 2)
                .violates(RULE, "acquires the leader key for epoch 2");
    }

    @Test
    void isContentWithAServerThatStopsInTime() {
        HistoryBuilder.ofAWholeCluster()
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

    private static HistoryBuilder extended(double sent, double answered) {
        return HistoryBuilder.ofAWholeCluster()
                .at(answered)
                .happens(new TraceEvent.CanaryAcknowledged(A, new Epoch(1), (long) (sent * 1e9)));
    }

    @Test
    void isContentWithALeaderThatOutlivesItsLeaseWhileStandbysVouchForIt() {
        extended(19, 19.1).at(20).losesKey(A).at(28).acknowledges(A, 1, 100).keeps(RULE);
    }

    /** A leader that goes on without etcd is told to hand over, and a slow network brings an answer of before. */
    @Test
    void isContentWithAnAnswerOfBeforeItGaveUpWhatOthersVouchedFor() {
        var appeal = new FailsafeRequest(A, new Epoch(1), 1, 0, Duration.ofSeconds(8), Duration.ofSeconds(9), true);
        var story = extended(19, 19.1)
                .at(20)
                .losesKey(A)
                .at(22)
                .ceases(A)
                .happens(new TraceEvent.AppealTold(A, appeal))
                .at(22.5)
                .acknowledges(A, 1, 100, 21.9);
        story.keeps(RULE);
        story.acknowledges(A, 1, 101, 22.1).violates(RULE, "acknowledges write");
    }

    @Test
    void noticesThatNobodyHasVouchedForTooLong() {
        extended(19, 19.1).at(20).losesKey(A).at(30).acknowledges(A, 1, 100).violates(RULE, "acknowledges write");
    }

    @Test
    void noticesThatItIsWritableThoughNobodyVouchesAnyMoreAlsoWhenNobodyWrites() {
        extended(19, 19.1)
                .at(20)
                .losesKey(A)
                .at(29.5)
                .happens(new TraceEvent.AgentStarted(B))
                .violates(RULE, "after its write deadline has passed");
    }

    @Test
    void noticesAuthorityThatIsCountedFromTheAnswer() {
        extended(9, 19).at(20).losesKey(A).violates(RULE, "when the leader key of pg-test-1 disappears");
    }

    @Test
    void noticesStandbysThatVouchForAnOldLeader() {
        HistoryBuilder.ofAWholeCluster()
                .at(20)
                .ceases(A)
                .losesKey(A)
                .pledges(B, 2)
                .takesKey(B, 2)
                .at(22)
                .happens(new TraceEvent.CanaryAcknowledged(A, new Epoch(1), 21_000_000_000L))
                .violates(
                        RULE,
                        "has a heartbeat write of epoch 1 acknowledged that was sent after the leader key of epoch 2 was acquired");
    }

    private static HistoryBuilder awakeWithAnotherHolder(HistoryBuilder story) {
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
        awakeWithAnotherHolder(HistoryBuilder.ofAWholeCluster()).violates(RULE, "acknowledges write");
        awakeWithAnotherHolder(HistoryBuilder.ofAWholeCluster().begins(new Fault.CutFromEtcd(Target.LEADER), A))
                .keeps(RULE);
    }

    @Test
    void admitsTheSameOfAMachineOnWhichNobodyAsksEtcd() {
        awakeWithAnotherHolder(HistoryBuilder.ofAWholeCluster().happens(new TraceEvent.AgentEnded(A, "killed")))
                .keeps(RULE);
        awakeWithAnotherHolder(HistoryBuilder.ofAWholeCluster().begins(new Fault.AgentFrozen(Target.LEADER), A))
                .keeps(RULE);
    }

    @Test
    void admitsThatNobodyIsLeftWhenAgentAndDeadmanAreKilled() {
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.DeadmanKilled(A))
                .happens(new TraceEvent.AgentEnded(A, "killed"))
                .at(20)
                .losesKey(A)
                .keeps(RULE);
    }

    @Test
    void noticesThatAnAgentDoesNotReplaceItsDeadman() {
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.DeadmanKilled(A))
                .at(20)
                .losesKey(A)
                .violates(RULE, "when the leader key of pg-test-1 disappears");
    }

    @Test
    void noticesThatADeadmanThatWasReplacedDoesNotKill() {
        HistoryBuilder.ofAWholeCluster()
                .at(10)
                .happens(new TraceEvent.DeadmanKilled(A))
                .at(10.5)
                .happens(new TraceEvent.DeadmanReplaced(A))
                .happens(new TraceEvent.AgentEnded(A, "killed"))
                .at(20)
                .losesKey(A)
                .violates(RULE, "when the leader key of pg-test-1 disappears");
    }

    @Test
    void noticesThatNobodyStopsItWhereThereIsNoOrchestratorEither() {
        var story = HistoryBuilder.ofAWholeCluster().happens(new TraceEvent.AgentEnded(A, "killed"));
        story.happens(new TraceEvent.OrchestratorEnded(HistoryBuilder.ORCHESTRATOR, "crashed"))
                .at(20)
                .losesKey(A)
                .pledges(B, 2)
                .takesKey(B, 2)
                .violates(RULE, "acquires the leader key for epoch 2");
    }

    @Test
    void noticesThatTheSuccessorOfAFrozenAgentDoesNotStopItsServer() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.AgentFrozen(Target.LEADER), A)
                .at(15)
                .happens(new TraceEvent.AgentStarted(A))
                .at(30)
                .losesKey(A)
                .violates(RULE, "is writable");
    }

    @Test
    void aWaiverEndsWithItsClusterAndCountsAgainAfterwards() {
        var waiver = new TraceEvent.DeadlineWaived(A, true);
        var story = HistoryBuilder.ofAWholeCluster().ceases(A).losesKey(A).happens(waiver);
        story.persists(new ClusterRemoved(story.operation(), false, story.now()))
                .takesKey(A, 2)
                .becomesWritable(A, 1, 1, 0)
                .takesKey(A, 3)
                .keeps(RULE);
        story.happens(waiver).takesKey(A, 4).violates(RULE, "acquires epoch 4 before its watchdog process is armed");
    }
}
