package io.matriarch.simulator.fencing;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import org.junit.jupiter.api.Test;

class NoWriteOnAnOldTimelineTest {

    private static final Invariant RULE = Invariant.NO_WRITE_ON_AN_OLD_TIMELINE;

    private static HistoryBuilder afterAFailover() {
        return HistoryBuilder.ofAWholeCluster()
                .acknowledges(A, 1, 100)
                .begins(new Fault.HostCrashed(Target.LEADER), A)
                .at(20)
                .failsOver(A, B, 2, 100)
                .at(21)
                .acknowledges(B, 2, 200);
    }

    @Test
    void noticesAWriteOnTheOldTimelineAfterOneOnTheNew() {
        afterAFailover().at(22).acknowledges(A, 1, 120).violates(RULE, "pg-test-1", "timeline 1");
    }

    @Test
    void forgivesAnAnswerThatWasOnItsWay() {
        afterAFailover().at(21.1).acknowledges(A, 1, 120, 19.9).keeps(RULE);
    }

    @Test
    void numbersBeginAnewWhereAnOperatorForcesOneThatWasLeftBehind() {
        leftBehindLeads(new Evidence.OrderedByOperator(
                        true, HistoryBuilder.begin().now()))
                .keeps(RULE);
        leftBehindLeads(new Evidence.OrderedByOperator(
                        false, HistoryBuilder.begin().now()))
                .violates(RULE, "on timeline 2 after a write on timeline 3");
    }

    @Test
    void onlyAForcedAdoptionMayContinueAnOldTimeline() {
        oldPrimaryWritesAfterAdoptionOf(A, true).keeps(RULE);
        oldPrimaryWritesAfterAdoptionOf(A, false).violates(RULE, "on timeline 1 after a write on timeline 2");
        oldPrimaryWritesAfterAdoptionOf(C, true).violates(RULE, "on timeline 1 after a write on timeline 2");
    }

    @Test
    void aForcedAdoptionAllowsNoSecondWriter() {
        oldPrimaryWritesAfterAdoptionOf(A, true).at(32).acknowledges(B, 2, 300).violates(RULE, "another server");
    }

    @Test
    void anOldTimelineMayContinueOnceARemovalHasDeletedTheLastWriter() {
        oldPrimaryWritesAfterRemoval(true, B).keeps(RULE);
        oldPrimaryWritesAfterRemoval(true, C).violates(RULE, "on timeline 1 after a write on timeline 2");
        oldPrimaryWritesAfterRemoval(false, B).violates(RULE, "on timeline 1 after a write on timeline 2");
        oldPrimaryWritesAfterRemoval(true, B).at(32).acknowledges(B, 2, 300).violates(RULE, "another server");
    }

    private static HistoryBuilder oldPrimaryWritesAfterRemoval(boolean deleteData, InstanceId deleted) {
        var story = afterAFailover().at(30).losesKey(B);
        return story.persists(new ClusterRemovalStarted(new OperationId("op"), deleteData, story.now()))
                .happens(new TraceEvent.DataReplaced(deleted, "deleted", false))
                .pledges(A, 102)
                .takesKey(A, 102)
                .becomesWritable(A, 1, 1, 0)
                .at(31)
                .acknowledges(A, 1, 150);
    }

    private static HistoryBuilder oldPrimaryWritesAfterAdoptionOf(InstanceId leader, boolean forced) {
        var story = afterAFailover().at(30).losesKey(B);
        return story.adopts(leader, false, new Evidence.OrderedByOperator(forced, story.now()))
                .pledges(A, 102)
                .takesKey(A, 102)
                .becomesWritable(A, 1, 1, 0)
                .at(31)
                .acknowledges(A, 1, 150);
    }

    private static HistoryBuilder leftBehindLeads(Evidence ordered) {
        return afterAFailover()
                .at(30)
                .failsOver(B, C, 3, 300)
                .at(31)
                .acknowledges(C, 3, 400)
                .ceases(C)
                .losesKey(C)
                .decides(4, C, A, ordered)
                .pledges(A, 4)
                .takesKey(A, 4)
                .becomesWritable(A, 2, 1, 100)
                .at(33)
                .acknowledges(A, 2, 150);
    }

    @Test
    void noticesTwoServersOnTheSameTimeline() {
        HistoryBuilder.ofAWholeCluster()
                .becomesWritable(B, 1, 1, 0)
                .acknowledges(B, 1, 100)
                .at(11)
                .acknowledges(A, 1, 100)
                .violates(RULE, "another server");
    }

    @Test
    void whoWasPromotedByHandCountsFromWhenItLeads() {
        var story = HistoryBuilder.ofAWholeCluster()
                .acknowledges(A, 1, 100)
                .ceases(A)
                .losesKey(A)
                .begins(new Fault.PromotedByHand(Target.STANDBY), B)
                .ends()
                .becomesWritable(B, 2, 1, 100)
                .at(20)
                .pledges(B, 2)
                .takesKey(B, 2)
                .at(30)
                .acknowledges(B, 2, 200)
                .keeps(RULE);
        assertThat(story.endsWellUnder(B).checkers().losses()).isEmpty();
    }

    @Test
    void countsTheWindowOfAMachineThatStoodStill() {
        var story = HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.MachineStalled(Target.LEADER), A)
                .at(20)
                .failsOver(A, B, 2, 100)
                .at(21)
                .acknowledges(B, 2, 200)
                .ends()
                .at(21.5)
                .acknowledges(A, 1, 120)
                .keeps(RULE);
        assertThat(story.checkers().exempted()).containsKey("1 machine stalled past its lease");
    }

    @Test
    void forgivesThatMachineNoLongerThanItTakesToWakeUp() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.MachineStalled(Target.LEADER), A)
                .at(20)
                .failsOver(A, B, 2, 100)
                .at(21)
                .acknowledges(B, 2, 200)
                .ends()
                .at(23)
                .acknowledges(A, 1, 120)
                .violates(RULE);
    }

    @Test
    void doesNotHoldAgainstTheHolderOfTheKeyThatAMachineWokeUpInMidStart() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.MachineStalled(Target.LEADER), A)
                .at(20)
                .failsOver(A, B, 2, 100)
                .at(21)
                .acknowledges(B, 2, 200)
                .ends()
                .at(21.2)
                .becomesWritable(A, 1, 1, 0)
                .acknowledges(A, 1, 120)
                .at(21.4)
                .ceases(A)
                .at(22)
                .acknowledges(B, 2, 300)
                .endsWellUnder(B)
                .keeps(RULE)
                .keeps(Invariant.LOSS_WITHIN_RPO);
    }
}
