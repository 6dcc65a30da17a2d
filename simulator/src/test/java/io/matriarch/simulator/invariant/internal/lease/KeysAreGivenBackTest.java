package io.matriarch.simulator.invariant.internal.lease;

import static io.matriarch.simulator.invariant.Story.A;
import static io.matriarch.simulator.invariant.Story.B;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.Story;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeysAreGivenBackTest {

    private static final Invariant RULE = Invariant.NO_OPERATION_STUCK;

    private static Story aLeaderThatGivesWay() {
        return Story.ofAWholeCluster()
                .at(20)
                .pledges(A, Story.follow(2, false))
                .ceases(A)
                .happens(new Happening.ServerEnded(A, "stopped"));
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
