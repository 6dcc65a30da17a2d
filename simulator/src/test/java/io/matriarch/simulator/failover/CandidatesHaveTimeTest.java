package io.matriarch.simulator.failover;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CandidatesHaveTimeTest {

    private static final Invariant RULE = Invariant.NO_FLAPPING;
    private static final OperationId AGENTS_OPERATION = new OperationId("op-agent");

    /** {@code B} is chosen at 30 s; {@code A} is gone for good. */
    private static HistoryBuilder chosen() {
        return HistoryBuilder.ofAWholeCluster()
                .has(A, 100)
                .has(B, 100)
                .at(30)
                .suspects(A)
                .ceases(A)
                .losesKey(A)
                .decides(2, A, B);
    }

    private static HistoryBuilder another(HistoryBuilder story) {
        return story.happens(new TraceEvent.JournalRead(HistoryBuilder.ORCHESTRATOR));
    }

    private static HistoryBuilder givesUp(HistoryBuilder story) {
        return story.persists(
                new FailoverAbandoned(story.operation(), new Epoch(2), B, "did not lead in time", story.now()));
    }

    @Test
    void noticesThatAnOrchestratorWhichHasJustBegunGivesUp() {
        givesUp(another(chosen().at(55)).at(55.3)).violates(RULE, "which had just started");
    }

    @Test
    void isContentWhenItHasWaited() {
        givesUp(another(chosen().at(55)).at(66)).keeps(RULE);
    }

    @Test
    void isContentWhenTheOldLeaderLeads() {
        givesUp(another(chosen().at(55)).takesKey(A, 1).at(55.3)).keeps(RULE);
    }

    @Test
    void isContentWhenTheOldLeaderHasMore() {
        givesUp(another(chosen().has(A, 200).at(55)).at(55.3)).keeps(RULE);
    }

    @Test
    void noticesThatWhoLeadsIsGivenUp() {
        givesUp(leads(chosen()))
                .violates(RULE, "the failover to pg-test-2 was aborted although it is already the leader");
    }

    @Test
    void isContentWhenTheNetworkMayHaveLostThatItLeads() {
        givesUp(leads(chosen().begins(new Fault.NetworkLossy(0.4)))).keeps(RULE);
    }

    @Test
    void allowsTheAbortOfAFailoverThatDuplicatesAnAgents() {
        givesUp(leads(alsoChosenByAnAgent())).keeps(RULE);
    }

    @Test
    void noticesTheAbortOfTheAgentsFailover() {
        var story = leads(alsoChosenByAnAgent());
        story.persists(new FailoverAbandoned(AGENTS_OPERATION, new Epoch(2), B, "timed out", story.now()))
                .violates(RULE, "although it is already the leader");
    }

    private static HistoryBuilder alsoChosenByAnAgent() {
        var story = chosen();
        var now = story.now();
        var started = new FailoverStarted(
                AGENTS_OPERATION,
                new Epoch(2),
                Optional.of(A),
                B,
                "crashed",
                now,
                now,
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                now);
        return story.happens(new TraceEvent.EventPersisted(TraceEvent.AGENTS, 0, "an agent", started));
    }

    private static HistoryBuilder leads(HistoryBuilder story) {
        return story.pledges(B, 2).takesKey(B, 2).becomesWritable(B, 2, 1, 100).at(40);
    }
}
