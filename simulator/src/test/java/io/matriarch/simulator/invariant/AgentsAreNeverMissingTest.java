package io.matriarch.simulator.invariant;

import static io.matriarch.simulator.invariant.Story.B;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.Happening;
import org.junit.jupiter.api.Test;

class AgentsAreNeverMissingTest {

    private static final Invariant RULE = Invariant.NO_OPERATION_STUCK;

    @Test
    void noticesAnAgentThatNobodyStartsAgain() {
        killed().at(22.5).hearsStandby(Story.C, 100).violates(RULE, "the agent of pg-test-2 exited");
    }

    @Test
    void isContentWithAnotherOne() {
        killed().at(21)
                .happens(new Happening.AgentStarted(B))
                .at(23)
                .hearsStandby(Story.C, 100)
                .keeps(RULE);
    }

    @Test
    void isNotAskedWhereSomethingStandsInTheWay() {
        killed().begins(new Fault.CutFromOrchestrators(Target.STANDBY), B)
                .at(23)
                .hearsStandby(Story.C, 100)
                .keeps(RULE);
    }

    @Test
    void isNotAskedOfWhoeverWasNotInTouch() {
        Story.ofAWholeCluster()
                .hearsStandby(B, 100)
                .at(20)
                .happens(new Happening.AgentEnded(B, "killed"))
                .at(23)
                .hearsStandby(Story.C, 100)
                .keeps(RULE);
    }

    private static Story killed() {
        return Story.ofAWholeCluster()
                .at(20)
                .hearsStandby(B, 100)
                .begins(new Fault.AgentKilled(Target.STANDBY), B)
                .happens(new Happening.AgentEnded(B, "killed"));
    }
}
