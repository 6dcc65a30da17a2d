package io.matriarch.simulator.invariant;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.agent.LoggedDecision;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.JournalEvents.AgentDecisionsImported;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.LogPosition;
import io.matriarch.simulator.history.TraceEvent;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What stays checked when an orchestrator without etcd records events while agents decide. */
class JournalForkExemptionTest {

    private final HistoryBuilder story = HistoryBuilder.whereAgentsDecide();
    private final ClusterEvent restartByAgent = restart();

    private LeaderRestartOrdered restart() {
        return new LeaderRestartOrdered(
                story.operation(), new Epoch(1), A, List.of(), List.of(), "it has more WAL", story.now());
    }

    private HistoryBuilder storeState() {
        return story.happens(new TraceEvent.StateStored(story.sequence(), Optional.empty(), false));
    }

    /** The orchestrator and an agent both order the restart. */
    private HistoryBuilder fork() {
        return storeState()
                .persists(restart())
                .happens(new TraceEvent.AgentDecided(
                        1, new LoggedDecision(B, story.now(), Optional.empty(), List.of(restartByAgent))));
    }

    private HistoryBuilder importDecisions() {
        return story.persists(new AgentDecisionsImported(B, new LogPosition(1, 1), 1, story.now(), story.now()))
                .persists(restartByAgent);
    }

    @Test
    void bothSidesMayRecordTheSameDecisionUntilTheMergedStateIsStored() {
        fork().keeps(Invariant.NO_FLAPPING);
        importDecisions().persists(restart()).persists(restart()).keeps(Invariant.NO_FLAPPING);
    }

    @Test
    void theExemptionEndsWhenTheMergedStateIsStored() {
        fork();
        importDecisions();
        storeState().persists(restart()).keeps(Invariant.NO_FLAPPING);
        story.persists(restart()).violates(Invariant.NO_FLAPPING, "restarted in place a second time");
    }

    @Test
    void aBusyAgentIsNotExempt() {
        fork().happens(new TraceEvent.AgentRestless(A, 400)).violates(Invariant.NO_FLAPPING, "busy loop");
    }

    @Test
    void aSuspicionWithoutEvidenceIsNotExempt() {
        fork().persists(new LeaderSuspected(new Epoch(1), A, story.now(), List.of(), story.now()))
                .violates(Invariant.PEOPLE_ARE_TOLD_WHAT_IS_SO, "suspected without evidence");
    }
}
