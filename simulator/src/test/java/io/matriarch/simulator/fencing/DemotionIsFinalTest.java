package io.matriarch.simulator.fencing;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import org.junit.jupiter.api.Test;

class DemotionIsFinalTest {

    private static final Invariant RULE = Invariant.WRITABLE_ONLY_UNDER_AUTHORITY;

    /** Its leader was restarted, and is only coming up as it hears of another. */
    private static HistoryBuilder aLeaderThatStartsAndGivesWay() {
        return HistoryBuilder.ofAWholeCluster()
                .ceases(A)
                .works(A, 1, new ServerWork.StartPrimary())
                .pledges(A, HistoryBuilder.follow(2, false));
    }

    @Test
    void noticesALeaderThatComesToAcceptWritesAfterItHasPledgedToFollow() {
        aLeaderThatStartsAndGivesWay()
                .becomesWritable(A, 1, 1, 0)
                .violates(
                        RULE,
                        "pg-test-1 becomes writable although its agent has persisted an epoch with another leader");
    }

    @Test
    void isContentWhenItIsBeingKilled() {
        aLeaderThatStartsAndGivesWay()
                .happens(new TraceEvent.KillOrdered(A, "agent"))
                .becomesWritable(A, 1, 1, 0)
                .keeps(RULE);
    }

    @Test
    void isContentWhenSomebodyHasPromotedItByHand() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.PromotedByHand(Target.STANDBY), B)
                .ends()
                .pledges(B, HistoryBuilder.follow(2, false))
                .becomesWritable(B, 2, 1, 100)
                .keeps(RULE);
    }

    @Test
    void isContentWhenItsAgentIsGone() {
        aLeaderThatStartsAndGivesWay()
                .happens(new TraceEvent.AgentEnded(A, "killed"))
                .becomesWritable(A, 1, 1, 0)
                .keeps(RULE);
    }
}
