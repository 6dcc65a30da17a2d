package io.matriarch.simulator.fencing;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import org.junit.jupiter.api.Test;

class RestartsAreRecordedInEtcdTest {

    private static final Invariant RULE = Invariant.LOSS_WITHIN_RPO;
    private static final ServerWork START = new ServerWork.StartPrimary();

    private static HistoryBuilder crashed() {
        return HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.PostmasterKilled(Target.LEADER), A)
                .ceases(A);
    }

    @Test
    void noticesAStartThatEtcdHasNotHeardOf() {
        crashed().works(A, 1, START).violates(RULE, "without first recording that in etcd");
    }

    @Test
    void isContentWhereEtcdWasToldOrCouldNotBe() {
        crashed()
                .happens(new TraceEvent.EpochRecorded(new Epoch(1), A.value(), 20))
                .works(A, 1, START)
                .keeps(RULE);
        crashed()
                .begins(new Fault.CutFromEtcd(Target.LEADER), A)
                .works(A, 1, START)
                .keeps(RULE);
    }
}
