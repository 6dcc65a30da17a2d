package io.matriarch.simulator.invariant;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;
import static io.matriarch.simulator.invariant.HistoryBuilder.ORCHESTRATOR;

import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import org.junit.jupiter.api.Test;

class OrchestratorsReconnectTest {

    private static final Invariant RULE = Invariant.NO_OPERATION_STUCK;

    private static HistoryBuilder started() {
        return HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.OrchestratorEnded(ORCHESTRATOR, "crashed"))
                .at(40)
                .happens(new TraceEvent.OrchestratorStarted(ORCHESTRATOR));
    }

    @Test
    void noticesOneThatDoesNothing() {
        started().at(44).streams(B, A).violates(RULE, "has not contacted any agent");
    }

    @Test
    void isContentWithOneWord() {
        started()
                .at(41)
                .tells(B, new ToAgent.RequestReport())
                .at(60)
                .streams(B, A)
                .keeps(RULE);
    }

    @Test
    void demandsNothingWhileNobodyCanBeReached() {
        started()
                .begins(new Fault.HostCrashed(Target.ALL), A, B, C)
                .at(60)
                .streams(B, A)
                .keeps(RULE);
    }
}
