package io.matriarch.simulator.fencing;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import org.junit.jupiter.api.Test;

class KillsHaveCausesTest {

    private static final Invariant RULE = Invariant.NO_FAILOVER_WITHOUT_A_FAULT;

    @Test
    void noticesALeaderThatIsKilledForASwitchover() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.Switchover())
                .happens(new TraceEvent.KillOrdered(A, "agent"))
                .violates(
                        RULE,
                        "PostgreSQL on pg-test-1 was killed by agent while it accepted writes, although there was no fault");
    }

    @Test
    void isNotAskedOfOneThatAcceptsNoWrites() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.ForcedFailover())
                .happens(new TraceEvent.CeasedToBeWritable(A, "shutdown"))
                .happens(new TraceEvent.KillOrdered(A, "agent"))
                .keeps(RULE);
    }

    @Test
    void isNotAskedWhereSomethingHasGoneWrong() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.AgentFrozen(Target.STANDBY), B)
                .happens(new TraceEvent.KillOrdered(A, "agent"))
                .keeps(RULE);
    }
}
