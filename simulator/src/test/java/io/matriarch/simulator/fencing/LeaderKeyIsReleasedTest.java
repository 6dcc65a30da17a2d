package io.matriarch.simulator.fencing;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeaderKeyIsReleasedTest {

    private static final Invariant RULE = Invariant.NO_OPERATION_STUCK;

    private static HistoryBuilder aLeaderThatGivesWay() {
        return HistoryBuilder.ofAWholeCluster()
                .at(20)
                .pledges(A, HistoryBuilder.follow(2, false))
                .ceases(A)
                .happens(new TraceEvent.ServerEnded(A, "stopped"));
    }

    @Test
    void noticesWhoKeepsTheKeyOfNoUse() {
        aLeaderThatGivesWay()
                .at(25)
                .pledges(B, 2)
                .violates(
                        RULE,
                        "pg-test-1 is demoted and its PostgreSQL has exited, but it has not released the leader key for 4 s");
    }

    @Test
    void isContentWhenItIsGivenBack() {
        aLeaderThatGivesWay().losesKey(A).at(25).pledges(B, 2).keeps(RULE);
    }

    @Test
    void isContentWhileEtcdDoesNotAnswer() {
        aLeaderThatGivesWay()
                .begins(new Fault.CutFromEtcd(Target.LEADER), A)
                .at(25)
                .pledges(B, 2)
                .keeps(RULE);
    }

    @Test
    void isContentWithALeaderThatIsToLeadAgain() {
        aLeaderThatGivesWay()
                .pledges(
                        A,
                        new Assignment.Lead(new Epoch(3), false, Optional.empty(), Optional.empty(), Optional.empty()))
                .at(25)
                .pledges(B, 2)
                .keeps(RULE);
    }
}
