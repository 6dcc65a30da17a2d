package io.matriarch.simulator.invariant.internal.lease;

import static io.matriarch.simulator.invariant.Story.A;
import static io.matriarch.simulator.invariant.Story.B;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.Story;
import org.junit.jupiter.api.Test;

class KillsHaveCausesTest {

    private static final Invariant RULE = Invariant.NO_FAILOVER_WITHOUT_A_FAULT;

    @Test
    void noticesALeaderThatIsKilledForASwitchover() {
        Story.ofAWholeCluster()
                .begins(new Fault.Switchover())
                .happens(new Happening.KillOrdered(A, "agent"))
                .violates(
                        RULE,
                        "PostgreSQL on pg-test-1 was killed by agent while it accepted writes, although there was no fault");
    }

    @Test
    void isNotAskedOfOneThatAcceptsNoWrites() {
        Story.ofAWholeCluster()
                .begins(new Fault.ForcedFailover())
                .happens(new Happening.CeasedToBeWritable(A, "shutdown"))
                .happens(new Happening.KillOrdered(A, "agent"))
                .keeps(RULE);
    }

    @Test
    void isNotAskedWhereSomethingHasGoneWrong() {
        Story.ofAWholeCluster()
                .begins(new Fault.AgentFrozen(Target.STANDBY), B)
                .happens(new Happening.KillOrdered(A, "agent"))
                .keeps(RULE);
    }
}
