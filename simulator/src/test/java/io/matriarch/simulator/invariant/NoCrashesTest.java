package io.matriarch.simulator.invariant;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.history.TraceEvent;
import org.junit.jupiter.api.Test;

class NoCrashesTest {

    private static final Invariant RULE = Invariant.NOTHING_BREAKS;
    private static final InstanceId INSTANCE = InstanceId.parse("pg-sim-1");

    @Test
    void noticesAnAgentThatFellOverABug() {
        HistoryBuilder.begin()
                .happens(new TraceEvent.AgentEnded(INSTANCE, "broken: java.lang.IllegalStateException: two works"))
                .violates(RULE, "two works");
    }

    @Test
    void noticesAnActorThatFellOverABug() {
        HistoryBuilder.begin()
                .happens(new TraceEvent.OrchestratorEnded(
                        "orchestrator-1", "its actor failed: java.lang.NullPointerException"))
                .violates(RULE, "NullPointerException");
    }

    @Test
    void letsFaultsEndThem() {
        HistoryBuilder.begin()
                .happens(new TraceEvent.AgentEnded(INSTANCE, "killed"))
                .happens(new TraceEvent.OrchestratorEnded("orchestrator-1", "crashed"))
                .happens(new TraceEvent.OrchestratorEnded(
                        "orchestrator-1",
                        "its actor failed: akka.persistence.typed.internal.JournalFailureException: down"))
                .keeps(RULE);
    }

    @Test
    void noticesTwoWorksAtATime() {
        var begins = new TraceEvent.WorkBegun(INSTANCE, new ServerWork.StartPrimary(), Epoch.NONE);
        var story = HistoryBuilder.begin()
                .happens(begins)
                .happens(new TraceEvent.WorkBegun(INSTANCE, new ServerWork.Checkpoint(), Epoch.NONE))
                .happens(new TraceEvent.WorkEnded(
                        INSTANCE, new ServerWork.StartPrimary(), new WorkResult.Plain(new Outcome.Done())))
                .happens(begins)
                .happens(new TraceEvent.AgentEnded(INSTANCE, "killed"))
                .happens(begins)
                .keeps(RULE);
        story.happens(new TraceEvent.WorkBegun(INSTANCE, new ServerWork.Converge(), Epoch.NONE))
                .violates(RULE, "Converge starts on pg-sim-1 while StartPrimary is running");
    }

    @Test
    void onlyOneChangeOfTheSynchronousSetMayRunBesideCatalogWork() {
        var count = new TraceEvent.WorkBegun(
                INSTANCE, new ServerWork.Count(Epoch.NONE, StandbySet.NONE, false), Epoch.NONE);
        var story = HistoryBuilder.begin()
                .happens(new TraceEvent.WorkBegun(INSTANCE, new ServerWork.Converge(), Epoch.NONE))
                .happens(count)
                .keeps(RULE);
        story.happens(count).violates(RULE, "Count starts on pg-sim-1 while Count is running");
        HistoryBuilder.begin()
                .happens(new TraceEvent.WorkBegun(INSTANCE, new ServerWork.StartPrimary(), Epoch.NONE))
                .happens(count)
                .violates(RULE, "while StartPrimary is running");
    }
}
