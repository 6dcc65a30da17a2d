package io.matriarch.simulator.failover;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;
import static io.matriarch.simulator.invariant.HistoryBuilder.ORCHESTRATOR;

import io.matriarch.orchestrator.node.NodeConnector.FenceOutcome;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OldPrimaryIsFencedTest {

    private static final Invariant RULE = Invariant.NO_FAILOVER_WITHOUT_A_FAULT;
    private static final FailsafeRequest APPEAL =
            new FailsafeRequest(A, new Epoch(1), 1, 0, Duration.ofSeconds(8), Duration.ofSeconds(12), false);

    private static Evidence unreachable(HistoryBuilder story) {
        return new Evidence.AgentUnreachable(A, Duration.ofSeconds(3), story.now());
    }

    private static Evidence absent(HistoryBuilder story) {
        return new Evidence.LeaderKeyAbsent(12, story.now());
    }

    private static Evidence held(HistoryBuilder story) {
        return new Evidence.LeaderKeyHeld(A.value(), 12, story.now());
    }

    private static Evidence fenced(HistoryBuilder story) {
        return new Evidence.FencedOverSsh(A, story.now());
    }

    private static Evidence ordered(HistoryBuilder story) {
        return new Evidence.OrderedByOperator(true, story.now());
    }

    @Test
    void noticesAFenceThatWasBeforeTheLeaderAcceptedWritesAgain() {
        var story = cutOff().losesKey(A)
                .happens(new TraceEvent.FenceEnded(HistoryBuilder.ORCHESTRATOR, A, new FenceOutcome.Fenced()))
                .takesKey(A, 1)
                .becomesWritable(A, 1, 1, 0)
                .losesKey(A)
                .at(60);
        story.decides(2, A, B, unreachable(story), absent(story), fenced(story))
                .violates(RULE, "on the evidence that it was fenced, but it was not");
    }

    @Test
    void noticesThatALeaderIsKilledThatHoldsTheKey() {
        var fence = new TraceEvent.FenceBegun(ORCHESTRATOR, A);
        cutOff().losesKey(A).happens(fence).keeps(RULE);
        cutOff().happens(fence).violates(RULE, "fencing pg-test-1 over SSH although it holds the leader key");
    }

    private static HistoryBuilder cutOff() {
        return HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.CutFromOrchestrators(Target.LEADER), A)
                .at(30);
    }

    @Test
    void noticesALeaderReplacedWhileNobodyKnowsWhoHoldsTheKey() {
        var story = cutOff();
        var unknown = new Evidence.LeaderKeyUnknown(Duration.ofSeconds(3), story.now());
        story.decides(2, A, B, unreachable(story), unknown).violates(RULE, "the holder of the leader key is unknown");
    }

    private static HistoryBuilder frozen() {
        return HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.AgentFrozen(Target.LEADER), A)
                .at(30);
    }

    @Test
    void noticesAFailoverOfAPausedCluster() {
        var story = cutOff();
        story.persists(new ClusterPaused(story.now())).decides(2, A, B).violates(RULE, "paused");
    }

    @Test
    void letsAnOperatorHaveOneOfAPausedCluster() {
        var story = cutOff();
        story.persists(new ClusterPaused(story.now()))
                .decides(2, A, B, ordered(story))
                .keeps(RULE);
    }

    @Test
    void noticesThatTheLeaderStillHoldsItsKey() {
        var story = cutOff();
        story.decides(2, A, B, unreachable(story), held(story)).violates(RULE, "holds the leader key");
    }

    @Test
    void noticesAStandbyThatIsStillServed() {
        var story = cutOff();
        story.hearsStreaming(B, 100, Duration.ofMillis(200))
                .at(30.5)
                .decides(2, A, B, unreachable(story), absent(story))
                .violates(RULE, "still receives WAL");
    }

    @Test
    void noticesAStandbyThatHasPromisedTheLeaderToTakeNoKey() {
        var story = cutOff();
        story.hearsConsent(B, APPEAL)
                .at(30.5)
                .decides(2, A, B, unreachable(story), absent(story))
                .violates(RULE, "the failsafe acknowledgement of pg-test-2 is still valid");
    }

    @Test
    void holdsNobodyToAPromiseThatWasGivenBack() {
        var story = cutOff();
        story.hearsConsent(B, APPEAL.withdraw())
                .at(30.5)
                .decides(2, A, B, unreachable(story), absent(story))
                .keeps(RULE);
    }

    @Test
    void noticesThatAnOperatorIsAllowedWhatIsDangerous() {
        var story = cutOff();
        story.hearsStreaming(B, 100, Duration.ofMillis(200))
                .at(30.5)
                .decides(2, A, B, unreachable(story), absent(story), ordered(story))
                .violates(RULE, "still receives WAL");
    }

    @Test
    void takesAStandbyForCutOffThatHasHeardNothing() {
        var story = cutOff();
        story.hearsStreaming(B, 100, Duration.ofSeconds(5))
                .at(30.5)
                .decides(2, A, B, unreachable(story), absent(story))
                .keeps(RULE);
    }

    @Test
    void noticesThatAHostInReachWasNotFenced() {
        var story = frozen();
        story.decides(2, A, B, unreachable(story), absent(story))
                .violates(RULE, "without fencing although its host was reachable");
    }

    @Test
    void takesAFenceForOne() {
        var story = frozen();
        story.happens(new TraceEvent.FenceEnded(ORCHESTRATOR, A, new FenceOutcome.Fenced()))
                .decides(2, A, B, unreachable(story), absent(story), fenced(story))
                .keeps(RULE);
    }

    @Test
    void noticesAFenceThatWasNone() {
        var story = frozen();
        story.happens(new TraceEvent.FenceEnded(ORCHESTRATOR, A, new FenceOutcome.Unreachable("nobody answers")))
                .decides(2, A, B, unreachable(story), absent(story), fenced(story))
                .violates(RULE, "but it was not");
    }

    @Test
    void noticesALeaderThatHasCrashedAndCountsAsHavingHandedOver() {
        handsOver(HistoryBuilder.ofAWholeCluster().switchesOver(2, A, B).ceases(A))
                .violates(RULE, "may accept writes again");
    }

    @Test
    void noticesALeaderThatHandsOverAndAcceptsWrites() {
        handsOver(HistoryBuilder.ofAWholeCluster().switchesOver(2, A, B).pledges(A, 2))
                .violates(RULE, "may accept writes again");
    }

    @Test
    void takesALeaderThatHasPromisedAndStoppedForOneThatHasHandedOver() {
        handsOver(HistoryBuilder.ofAWholeCluster()
                        .switchesOver(2, A, B)
                        .pledges(A, 2)
                        .ceases(A))
                .keeps(RULE);
    }

    @Test
    void aStoppedPrimaryNeedsTheEpochOfTheLatestSwitchover() {
        var story = HistoryBuilder.ofAWholeCluster()
                .switchesOver(2, A, B)
                .pledges(A, 2)
                .switchesOver(3, A, C);
        handsOver(story.ceases(A)).violates(RULE, "may accept writes again");
    }

    private static HistoryBuilder handsOver(HistoryBuilder story) {
        return story.persists(new SwitchoverLeaderStopped(story.operation(), A, new Lsn(100), story.now()));
    }

    @Test
    void aStreamingStandbyIsDetachedOnlyLongAfterTheLeaseHasExpired() {
        detached(cutOff(), 60).violates(RULE, "still receives WAL");
        detached(cutOff().losesKey(A), 38).violates(RULE, "still receives WAL");
        detached(cutOff().losesKey(A), 40).keeps(RULE);
    }

    private static HistoryBuilder detached(HistoryBuilder story, int second) {
        story.at(second).hearsStreaming(B, 100, Duration.ofMillis(200)).at(second + 0.5);
        return story.persists(new RevocationStarted(
                story.operation(),
                new Epoch(2),
                A,
                StandbyRecord.settled(new Epoch(1), StandbySet.of(List.of(B))),
                9,
                "no agent",
                story.now(),
                story.now(),
                List.of(unreachable(story)),
                story.now()));
    }
}
