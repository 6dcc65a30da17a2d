package io.matriarch.simulator.journal;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.FakeFinalState;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplayIsLiveStateTest {

    private static final Invariant RULE = Invariant.REPLAY_IS_LIVE_STATE;

    private static ToAgent lead(int epoch, Optional<Lsn> notBefore) {
        return new ToAgent.Assign(
                new Assignment.Lead(new Epoch(epoch), false, Optional.empty(), notBefore, Optional.empty()));
    }

    private static ToAgent follow(int epoch, boolean ready) {
        return new ToAgent.Assign(
                new Assignment.Follow(new Epoch(epoch), B, new NodeAddress("10.0.0.2"), 5432, ready, Optional.empty()));
    }

    @Test
    void noticesAnOrderToLeadThatWasNotDecided() {
        HistoryBuilder.ofAWholeCluster().tells(B, lead(2, Optional.empty())).violates(RULE, "to be leader in epoch 2");
    }

    @Test
    void noticesAPledgeThatIsAskedForWithoutARevocation() {
        var detach = new ToAgent.Assign(new Assignment.Detach(new Epoch(2)));
        var story = HistoryBuilder.ofAWholeCluster();
        story.tells(B, detach).violates(RULE, "to detach for epoch 2");

        var revoked = HistoryBuilder.ofAWholeCluster().suspects(A);
        revoked.persists(new RevocationStarted(
                        revoked.operation(),
                        new Epoch(2),
                        A,
                        StandbyRecord.settled(new Epoch(1), StandbySet.of(List.of(B, C))),
                        9,
                        "nobody hears it",
                        revoked.now(),
                        revoked.now(),
                        List.of(),
                        revoked.now()))
                .tells(B, detach)
                .keeps(RULE);
    }

    @Test
    void letsTheChosenOneLeadOnceItWasDecided() {
        HistoryBuilder.ofAWholeCluster()
                .suspects(A)
                .decides(2, A, B)
                .tells(B, lead(2, Optional.empty()))
                .keeps(RULE);
    }

    @Test
    void noticesThatFollowersAreSentTooEarly() {
        HistoryBuilder.ofAWholeCluster()
                .suspects(A)
                .decides(2, A, B)
                .tells(C, follow(2, false))
                .keeps(RULE)
                .tells(C, follow(2, true))
                .violates(RULE, "which is ready");
    }

    @Test
    void noticesASuccessorThatIsToldToLeadBeforeTheOldLeaderHasStopped() {
        var story = HistoryBuilder.ofAWholeCluster();
        var operation = story.operation();
        story.persists(new SwitchoverStarted(operation, new Epoch(2), A, B, List.of(), story.now()))
                .tells(B, lead(2, Optional.of(new Lsn(100))))
                .violates(RULE, "to be leader in epoch 2");
    }

    @Test
    void noticesALeaderThatIsToldToHandOverBeforeItIsPrepared() {
        var story = HistoryBuilder.ofAWholeCluster();
        var operation = story.operation();
        story.persists(new SwitchoverStarted(operation, new Epoch(2), A, B, List.of(), story.now()))
                .persists(new SwitchoverPrepared(operation, A, story.now()))
                .tells(A, follow(2, false))
                .keeps(RULE);
        var hasty = HistoryBuilder.ofAWholeCluster();
        hasty.persists(new SwitchoverStarted(operation, new Epoch(2), A, B, List.of(), hasty.now()))
                .tells(A, follow(2, false))
                .violates(RULE, "to follow");
    }

    @Test
    void letsTheSuccessorLeadFromWhereTheOldLeaderStopped() {
        var story = HistoryBuilder.ofAWholeCluster();
        var operation = story.operation();
        story.persists(new SwitchoverStarted(operation, new Epoch(2), A, B, List.of(), story.now()))
                .persists(new SwitchoverLeaderStopped(operation, A, new Lsn(100), story.now()))
                .tells(B, lead(2, Optional.of(new Lsn(100))))
                .keeps(RULE)
                .tells(B, lead(2, Optional.of(new Lsn(90))))
                .violates(RULE);
    }

    @Test
    void noticesAFenceOfSomebodyWhoIsNotSuspected() {
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.FenceBegun(HistoryBuilder.ORCHESTRATOR, A))
                .violates(RULE, "not suspected");
    }

    @Test
    void noticesAWorkThatTheJournalDoesNotKnow() {
        var story = HistoryBuilder.ofAWholeCluster();
        story.tells(A, new ToAgent.Perform(story.operation(), new Epoch(1), ToAgent.Work.RESTART))
                .violates(RULE, "RESTART");
    }

    @Test
    void noticesALiveStateThatTheJournalDoesNotTell() {
        var story = HistoryBuilder.ofAWholeCluster();
        var truth = FakeFinalState.led(A, story.journal());
        truth.journal.removeLast();
        story.end(truth).violates(RULE);
    }

    @Test
    void noticesAnActorThatNeverLearnsWhatAnotherHasWritten() {
        endsBehind(30).keeps(RULE);
        endsBehind(80).violates(RULE, "and the last is 70 s old");
    }

    private static HistoryBuilder endsBehind(double seconds) {
        var story = HistoryBuilder.ofAWholeCluster();
        var truth = FakeFinalState.led(A, story.journal());
        story.persists(new ClusterPaused(story.now()));
        truth.journal = story.journal();
        return story.at(seconds).end(truth);
    }

    @Test
    void noticesWhatIsNotReadAsItWasWritten() {
        var story = HistoryBuilder.ofAWholeCluster();
        var truth = FakeFinalState.led(A, story.journal());
        truth.misread = Optional.of("this was written, and that is read");
        story.end(truth).violates(RULE, "that is read");
    }

    @Test
    void noticesALeaderThatIsToGiveWayThoughItMayBeBack() {
        var follow = new Assignment.Follow(new Epoch(2), B, new NodeAddress("10.0.0.2"), 5432, false, Optional.empty());
        HistoryBuilder.ofAWholeCluster()
                .suspects(A)
                .decides(2, A, B)
                .tells(A, new ToAgent.Assign(follow.forSuspectedPrimary()))
                .keeps(RULE)
                .tells(A, new ToAgent.Assign(follow))
                .violates(RULE, "to follow pg-test-2 in epoch 2");
    }

    @Test
    void noticesThatALeaderIsConfirmedWhileItIsReplaced() {
        var appeal = new FailsafeRequest(A, new Epoch(1), 7, 0, Duration.ofSeconds(7), Duration.ofSeconds(13), false);
        HistoryBuilder.ofAWholeCluster()
                .tells(B, new ToAgent.Consider(appeal))
                .suspects(A)
                .decides(2, A, B)
                .tells(B, new ToAgent.Consider(appeal.withdraw()))
                .keeps(RULE)
                .tells(A, new ToAgent.Confirm(appeal, List.of(B, C)))
                .violates(RULE, "that pg-test-1 may continue without etcd");
    }
}
