package io.matriarch.simulator.durability;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import org.junit.jupiter.api.Test;

class DetachedStandbysStayDetachedTest {

    private static final Invariant RULE = Invariant.PLEDGE_BEFORE_ANSWER;

    @Test
    void noticesAStandbyThatComesBackUnderAnEpochBelowItsPledge() {
        pledged().streams(B, A, "pg-test-2@2").keeps(RULE);
        pledged().streams(B, A, "pg-test-2@1").violates(RULE, "after reporting that it detached for epoch 2");
        pledged().streams(B, A, "pg-test-2").violates(RULE, "after reporting that it detached for epoch 2");
    }

    @Test
    void noticesAStandbyThatIsNotCutOff() {
        HistoryBuilder.inQuorumMode()
                .streams(B, A, "pg-test-2@1")
                .pledges(B, 2)
                .hearsDetached(B, 2)
                .violates(RULE, "has detached for epoch 2, but streams as pg-test-2@1");
    }

    @Test
    void aFormerStandbyClusterMayStreamWithoutAnEpochButNotUnderAnOldOne() {
        pledged().adopts(A, true).adopts(A, false).streams(B, A, "pg-test-2@1").violates(RULE, "as pg-test-2@1");
        pledged().adopts(A, true).adopts(A, false).streams(B, A, "pg-test-2").keeps(RULE);
        pledged().adopts(A, false).streams(B, A, "pg-test-2").violates(RULE, "after reporting that it detached");
    }

    @Test
    void noticesAStandbyThatHasMoreThanItTells() {
        HistoryBuilder.inQuorumMode()
                .happens(new TraceEvent.StreamingEnded(B, "it was detached"))
                .pledges(B, 2)
                .has(B, 101)
                .hearsDetached(B, 2)
                .violates(RULE, "but now has WAL up to");
    }

    private static HistoryBuilder pledged() {
        return HistoryBuilder.inQuorumMode()
                .happens(new TraceEvent.StreamingEnded(B, "it was detached"))
                .pledges(B, 2)
                .has(B, 100)
                .hearsDetached(B, 2)
                .keeps(RULE);
    }
}
