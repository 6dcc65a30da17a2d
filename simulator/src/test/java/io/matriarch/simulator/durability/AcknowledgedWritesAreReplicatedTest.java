package io.matriarch.simulator.durability;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class AcknowledgedWritesAreReplicatedTest {

    private static final Invariant RULE = Invariant.LOSS_WITHIN_RPO;
    private static final InstanceId D = InstanceId.parse("pg-test-4");
    private static final StandbySet BOTH = StandbySet.of(List.of(B, C));
    private static final StandbySet ONLY_B = StandbySet.of(List.of(B));
    private static final StandbySet ONLY_C = StandbySet.of(List.of(C));

    @Test
    void isContentWithAWriteThatOneOfTwoHas() {
        counting(BOTH).has(B, 500).has(C, 400).acknowledges(A, 1, 500).keeps(RULE);
    }

    @Test
    void noticesAWriteThatNobodyHasButItsLeader() {
        counting(BOTH)
                .has(B, 400)
                .has(C, 400)
                .acknowledges(A, 1, 500)
                .violates(RULE, "is acknowledged by pg-test-1, but is missing on enough standbys");
    }

    @Test
    void aStandbyWithoutDataCannotTakeOver() {
        counting(BOTH).has(B, 400).acknowledges(A, 1, 500).keeps(RULE);
    }

    @Test
    void noticesThatAFormerSetIsStruckBeforeTheNextHasEverything() {
        counting(BOTH)
                .has(B, 400)
                .has(C, 500)
                .acknowledges(A, 1, 500)
                .happens(recorded(StandbyRecord.settled(new Epoch(1), BOTH).towards(ONLY_B, A)))
                .keeps(RULE)
                .happens(recorded(StandbyRecord.settled(new Epoch(1), ONLY_B)))
                .violates(RULE, "was acknowledged by pg-test-1, but is missing on enough standbys");
    }

    @Test
    void noFailoverIsPossibleWhileNobodyHasToAcknowledge() {
        counting(StandbySet.NONE)
                .has(B, 400)
                .has(C, 400)
                .acknowledges(A, 1, 500)
                .keeps(RULE);
    }

    @Test
    void noticesThatCommitsWaitForASetThatIsNotOnRecord() {
        counting(BOTH)
                .works(A, 1, new ServerWork.Count(new Epoch(1), BOTH, false))
                .keeps(RULE)
                .works(A, 1, new ServerWork.Count(new Epoch(1), ONLY_B, false))
                .violates(RULE, "a set that etcd does not record");
    }

    @Test
    void noticesThatFewerMayBeEnoughWhileProcessesHearOfAnotherSetOneByOne() {
        var all = new StandbySet(2, new TreeSet<>(List.of(B, C, D)));
        var settled = StandbyRecord.settled(new Epoch(1), all);
        var told = counting(all).works(A, 1, new ServerWork.Count(new Epoch(1), all, false));
        told.happens(recorded(settled.towards(ONLY_B, A)))
                .works(A, 1, new ServerWork.Count(new Epoch(1), ONLY_B, false))
                .keeps(RULE);

        var other = counting(all).works(A, 1, new ServerWork.Count(new Epoch(1), all, false));
        other.happens(recorded(new StandbyRecord(new Epoch(1), ONLY_B, List.of(all))))
                .works(A, 1, new ServerWork.Count(new Epoch(1), ONLY_B, false))
                .violates(RULE, "any 1 of", "may suffice");
    }

    @Test
    void aStandbyMayBeToldBeforeItIsOnRecordAndNotBePromotedByThen() {
        counting(BOTH)
                .works(B, 2, new ServerWork.Count(new Epoch(2), ONLY_B, false))
                .keeps(RULE)
                .happens(new TraceEvent.BecameWritable(B, new Timeline(2), new Timeline(1), new Lsn(500)))
                .violates(RULE, "a set that etcd does not record");
    }

    @Test
    void aPromotionByHandIsNoExcuseEvenForTheChosenStandby() {
        promotedByHand(counting(BOTH).decides(2, A, B)).violates(RULE, "a set that etcd does not record");
        promotedByHand(counting(BOTH)).violates(RULE, "a set that etcd does not record");
    }

    private static HistoryBuilder promotedByHand(HistoryBuilder story) {
        return story.works(B, 2, new ServerWork.Count(new Epoch(2), ONLY_C, false))
                .begins(new Fault.PromotedByHand(Target.STANDBY), B)
                .happens(new TraceEvent.BecameWritable(B, new Timeline(2), new Timeline(1), new Lsn(500)));
    }

    @Test
    void noticesALeaderThatWasNeverToldWhoseAcknowledgementsCount() {
        leadsNext()
                .works(B, 2, new ServerWork.Count(new Epoch(2), ONLY_C, false))
                .becomesWritable(B, 2, 1, 500)
                .keeps(RULE);
        leadsNext().becomesWritable(B, 2, 1, 500).violates(RULE, "before synchronous_standby_names is set");
    }

    @Test
    void aLeaderThatWasNeverToldAnythingWaitsForNobodyAndThatMayBeOnRecord() {
        var next = StandbyRecord.settled(new Epoch(1), StandbySet.NONE).towards(ONLY_B, A);
        HistoryBuilder.ofAWholeCluster()
                .happens(recorded(next))
                .becomesWritable(A, 1, 1, 500)
                .keeps(RULE);
        HistoryBuilder.ofAWholeCluster()
                .happens(recorded(StandbyRecord.settled(new Epoch(1), ONLY_B)))
                .becomesWritable(A, 1, 1, 500)
                .violates(RULE, "before synchronous_standby_names is set");
    }

    @Test
    void whatAFormerLeaderOfModeAsyncAcknowledgesIsNotForTheNextToHold() {
        HistoryBuilder.ofAWholeCluster()
                .pledges(B, 2)
                .takesKey(B, 2)
                .happens(recorded(StandbyRecord.settled(new Epoch(2), ONLY_C)))
                .has(C, 400)
                .acknowledges(A, 1, 500)
                .keeps(RULE);
    }

    @Test
    void neitherAnAdoptionNorAnEmptiedEtcdExcusesAnEmptySet() {
        var empty = recorded(StandbyRecord.settled(new Epoch(1), StandbySet.NONE));
        counting(BOTH).adopts(A, false).happens(empty).violates(RULE, "becomes empty");
        counting(BOTH).begins(new Fault.KeysDeleted()).happens(empty).violates(RULE, "becomes empty");

        counting(BOTH)
                .begins(new Fault.KeysDeleted())
                .adopts(A, false)
                .happens(empty)
                .violates(RULE, "becomes empty");
    }

    @Test
    void aClusterThatWasAStandbyClusterIsJudgedAgainFromItsNextSet() {
        counting(BOTH)
                .adopts(A, true)
                .happens(recorded(StandbyRecord.settled(new Epoch(2), StandbySet.NONE)))
                .keeps(RULE)
                .happens(recorded(StandbyRecord.settled(new Epoch(2), ONLY_B)))
                .has(B, 400)
                .acknowledges(A, 1, 500)
                .violates(RULE, "is missing on enough standbys");
    }

    @Test
    void anAdoptionGivesUpACommitOnlyByForceAndIfItsLeaderLacksIt() {
        onlyBIsSynchronousAfterAdoptingC(true, 400).keeps(RULE);
        onlyBIsSynchronousAfterAdoptingC(false, 400).violates(RULE, "is missing on enough standbys");
        onlyBIsSynchronousAfterAdoptingC(true, 500).violates(RULE, "is missing on enough standbys");
    }

    private static HistoryBuilder onlyBIsSynchronousAfterAdoptingC(boolean forced, long endOfC) {
        var story = counting(BOTH).has(B, 400).has(C, 500).acknowledges(A, 1, 500);
        return story.has(C, endOfC)
                .adopts(C, false, new Evidence.OrderedByOperator(forced, story.now()))
                .happens(recorded(StandbyRecord.settled(new Epoch(102), ONLY_B)));
    }

    @Test
    void whatAnOperatorGivesUpByForceNeedNotBeHeldAnyMore() {
        var story = counting(BOTH).has(B, 400).has(C, 500).acknowledges(A, 1, 500);
        story.decides(2, A, B, new Evidence.OrderedByOperator(true, story.now()))
                .pledges(B, 2)
                .takesKey(B, 2)
                .happens(recorded(new StandbyRecord(new Epoch(2), ONLY_C, List.of(BOTH))))
                .works(B, 2, new ServerWork.Count(new Epoch(2), ONLY_C, false))
                .becomesWritable(B, 2, 1, 400)
                .has(C, 400)
                .happens(recorded(StandbyRecord.settled(new Epoch(2), ONLY_C)))
                .keeps(RULE);
    }

    private static HistoryBuilder leadsNext() {
        return counting(BOTH)
                .pledges(B, 2)
                .takesKey(B, 2)
                .happens(recorded(StandbyRecord.settled(new Epoch(2), ONLY_C)));
    }

    private static HistoryBuilder counting(StandbySet set) {
        return HistoryBuilder.inQuorumMode().happens(recorded(StandbyRecord.settled(new Epoch(1), set)));
    }

    private static TraceEvent recorded(StandbyRecord record) {
        return new TraceEvent.StandbysRecorded(record, 9);
    }
}
