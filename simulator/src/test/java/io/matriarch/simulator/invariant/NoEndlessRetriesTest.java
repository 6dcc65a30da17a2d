package io.matriarch.simulator.invariant;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.orchestrator.node.NodeConnector.FenceOutcome;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.history.TraceEvent;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NoEndlessRetriesTest {

    private static final Invariant RULE = Invariant.NO_FLAPPING;

    private static void fails(HistoryBuilder story, ServerWork work) {
        story.happens(new TraceEvent.WorkEnded(
                B, work, new WorkResult.Plain(new PostgresServer.Outcome.Failed("the disk is full"))));
    }

    private static void restarts(HistoryBuilder story) {
        story.persists(new LeaderRestartOrdered(
                story.operation(), new Epoch(1), A, List.of(), List.of(), "it has more WAL", story.now()));
    }

    @Test
    void noticesAnAgentThatNeverRests() {
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.AgentRestless(A, 400))
                .violates(RULE, "the agent of pg-test-1 is in a busy loop: 400 steps in one second");
    }

    @Test
    void noticesAWorkThatFailsWithoutAPause() {
        var story = HistoryBuilder.ofAWholeCluster();
        for (var i = 0; i < 9; i++) {
            story.at(10 + i);
            fails(story, new ServerWork.StartPrimary());
        }
        story.violates(RULE, "StartPrimary fails on pg-test-2 9 times");
    }

    @Test
    void givesEachLeaderAFewQuickTries() {
        var story = HistoryBuilder.ofAWholeCluster().failsOver(A, B, 2, 100);
        for (var i = 0; i < 11; i++) {
            fails(story, new ServerWork.StartPrimary());
        }
        story.keeps(RULE);
        fails(story, new ServerWork.StartPrimary());
        story.violates(RULE, "StartPrimary fails on pg-test-2 12 times");
    }

    @Test
    void noticesAHostThatIsAskedWithoutAPause() {
        times(12, new TraceEvent.FenceEnded("orchestrator-1", B, new FenceOutcome.Failed("no")))
                .keeps(RULE);
        times(13, new TraceEvent.FenceEnded("orchestrator-1", B, new FenceOutcome.Failed("no")))
                .violates(RULE, "orchestrator-1 fails to fence pg-test-2 13 times");
        times(40, new TraceEvent.LinkSought("orchestrator-1", B)).keeps(RULE);
        times(41, new TraceEvent.LinkSought("orchestrator-1", B))
                .violates(RULE, "orchestrator-1 connects to pg-test-2 41 times");
    }

    private static HistoryBuilder times(int times, TraceEvent traceEvent) {
        var story = HistoryBuilder.ofAWholeCluster();
        for (var i = 0; i < times; i++) {
            story.happens(traceEvent);
        }
        return story;
    }

    @Test
    void letsAWorkFailAgainAfterAPause() {
        var story = HistoryBuilder.ofAWholeCluster();
        for (var i = 0; i < 30; i++) {
            story.at(10 + 2 * i);
            fails(story, new ServerWork.StartPrimary());
        }
        story.keeps(RULE);
    }

    @Test
    void noticesAWorkThatIsDoneAgainAndAgain() {
        checkpointsOnceIn(1).violates(RULE, "Checkpoint completes on pg-test-2 26 times in 30 s");
        checkpointsOnceIn(2).keeps(RULE);
    }

    @Test
    void letsEachChangeOfLeaderHaveItsWorks() {
        checkpointsOnceIn(
                        1,
                        HistoryBuilder.ofAWholeCluster()
                                .decides(2, A, B)
                                .decides(3, B, A)
                                .decides(4, A, B))
                .keeps(RULE);
    }

    private static HistoryBuilder checkpointsOnceIn(int seconds) {
        return checkpointsOnceIn(seconds, HistoryBuilder.ofAWholeCluster());
    }

    private static HistoryBuilder checkpointsOnceIn(int seconds, HistoryBuilder story) {
        for (var i = 0; i < 30; i++) {
            story.at(10 + seconds * i)
                    .happens(new TraceEvent.WorkEnded(
                            B, new ServerWork.Checkpoint(), new WorkResult.Plain(new PostgresServer.Outcome.Done())));
        }
        return story;
    }

    @Test
    void noticesALeaderThatIsRestartedWithoutEnd() {
        var story = HistoryBuilder.ofAWholeCluster().suspects(A);
        restarts(story);
        story.keeps(RULE);
        restarts(story);
        story.violates(RULE, "a second time");
    }

    @Test
    void letsALeaderBeRestartedInTheNextSuspicion() {
        var story = HistoryBuilder.ofAWholeCluster().suspects(A);
        restarts(story);
        story.suspects(A);
        restarts(story);
        story.keeps(RULE);
    }

    @Test
    void noticesARefusalThatIsWrittenOnEveryTick() {
        var story = HistoryBuilder.ofAWholeCluster();
        for (var i = 0; i < 5; i++) {
            story.persists(new FailoverRefused(
                    new Epoch(1), A, "no-candidate", "nobody may lead", List.of(), List.of(), story.now()));
        }
        story.violates(RULE, "no-candidate 5 times");
    }

    @Test
    void noticesADecisionThatIsTakenBackWithoutEnd() {
        var story = HistoryBuilder.ofAWholeCluster();
        for (var i = 0; i < 30; i++) {
            story.suspects(A);
        }
        story.keeps(RULE);
        story.suspects(A).violates(RULE, "LeaderSuspected is journaled 31 times in 10 s");
    }

    @Test
    void allowsSettingTheSynchronousStandbysToFailEverySecondButNotFaster() {
        var failed = new TraceEvent.WorkEnded(
                B,
                new ServerWork.Count(new Epoch(1), StandbySet.NONE, false),
                new WorkResult.Counted(new PostgresServer.Outcome.Failed("the disk is full"), Optional.empty()));
        var story = HistoryBuilder.ofAWholeCluster();
        for (var second = 10; second < 50; second++) {
            story.at(second).happens(failed);
        }
        story.keeps(RULE);
        times(16, failed).violates(RULE, "Count fails on pg-test-2 16 times");
    }
}
