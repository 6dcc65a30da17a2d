package io.matriarch.simulator.fencing;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyBeforePromotionTest {

    private static final Invariant RULE = Invariant.KEY_BEFORE_PROMOTION;
    private static final ServerWork PROMOTE = new ServerWork.Promote(Duration.ofSeconds(1), Optional.empty());

    @Test
    void noticesAPromotionWithoutTheKey() {
        HistoryBuilder.ofAWholeCluster()
                .pledges(B, 2)
                .works(B, 2, PROMOTE)
                .violates(RULE, "held by pg-test-1 for epoch 1");
    }

    @Test
    void noticesAPromotionUnderTheKeyOfAnotherEpoch() {
        HistoryBuilder.ofAWholeCluster()
                .pledges(B, 2)
                .losesKey(A)
                .takesKey(B, 2)
                .pledges(B, 3)
                .works(B, 3, PROMOTE)
                .violates(RULE, "for epoch 2");
    }

    @Test
    void letsALeaderRestartThatStandbysVouchFor() {
        var vouched = new TraceEvent.CanaryAcknowledged(A, new Epoch(1), 19_000_000_000L);
        HistoryBuilder.ofAWholeCluster()
                .at(19.1)
                .happens(vouched)
                .ceases(A)
                .losesKey(A)
                .at(20)
                .works(A, 1, new ServerWork.StartPrimary())
                .keeps(RULE);
        HistoryBuilder.ofAWholeCluster()
                .at(19.1)
                .ceases(A)
                .losesKey(A)
                .at(20)
                .works(A, 1, new ServerWork.StartPrimary())
                .violates(RULE, "held by no instance");
    }

    @Test
    void isContentWithAPromotionUnderTheKey() {
        HistoryBuilder.ofAWholeCluster()
                .pledges(B, 2)
                .losesKey(A)
                .takesKey(B, 2)
                .works(B, 2, PROMOTE)
                .becomesWritable(B, 2, 1, 100)
                .keeps(RULE);
    }

    @Test
    void noticesAKeyThatWasLostMeanwhile() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.CutFromEtcd(Target.LEADER), A)
                .losesKey(A)
                .works(A, 1, new ServerWork.StartPrimary())
                .violates(RULE, "held by no instance");
    }
}
