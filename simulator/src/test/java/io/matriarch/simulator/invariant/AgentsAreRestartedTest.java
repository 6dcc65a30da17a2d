package io.matriarch.simulator.invariant;

import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import org.junit.jupiter.api.Test;

class AgentsAreRestartedTest {

    private static final Invariant RULE = Invariant.NO_OPERATION_STUCK;

    @Test
    void noticesAnAgentThatNobodyStartsAgain() {
        killed().at(22.5).hearsStandby(HistoryBuilder.C, 100).violates(RULE, "the agent of pg-test-2 exited");
    }

    @Test
    void isContentWithAnotherOne() {
        killed().at(21)
                .happens(new TraceEvent.AgentStarted(B))
                .at(23)
                .hearsStandby(HistoryBuilder.C, 100)
                .keeps(RULE);
    }

    @Test
    void isNotAskedWhereSomethingStandsInTheWay() {
        killed().begins(new Fault.CutFromOrchestrators(Target.STANDBY), B)
                .at(23)
                .hearsStandby(HistoryBuilder.C, 100)
                .keeps(RULE);
    }

    @Test
    void isNotAskedOfWhoeverWasNotInTouch() {
        HistoryBuilder.ofAWholeCluster()
                .hearsStandby(B, 100)
                .at(20)
                .happens(new TraceEvent.AgentEnded(B, "killed"))
                .at(23)
                .hearsStandby(HistoryBuilder.C, 100)
                .keeps(RULE);
    }

    private static HistoryBuilder killed() {
        return HistoryBuilder.ofAWholeCluster()
                .at(20)
                .hearsStandby(B, 100)
                .begins(new Fault.AgentKilled(Target.STANDBY), B)
                .happens(new TraceEvent.AgentEnded(B, "killed"));
    }
}
