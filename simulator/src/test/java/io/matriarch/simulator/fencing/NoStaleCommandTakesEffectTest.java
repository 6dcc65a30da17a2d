package io.matriarch.simulator.fencing;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.AgentReport.Outcome;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NoStaleCommandTakesEffectTest {

    private static final Invariant RULE = Invariant.NO_STALE_COMMAND_TAKES_EFFECT;

    @Test
    void noticesWorkInAnEpochThatWasGivenUp() {
        HistoryBuilder.ofAWholeCluster()
                .pledges(B, 3)
                .works(B, 2, new ServerWork.Promote(Duration.ofSeconds(1), Optional.empty()))
                .violates(RULE, "after it persisted epoch 3");
    }

    @Test
    void noticesAPledgeThatGoesBack() {
        HistoryBuilder.ofAWholeCluster().pledges(B, 3).pledges(B, 2).violates(RULE, "decreases from 3 to 2");
    }

    @Test
    void noticesAPrimaryStartedBelowTheRecord() {
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.EpochRecorded(new Epoch(2), "pg-test-2", 20))
                .works(A, 1, new ServerWork.StartPrimary())
                .violates(RULE, "is already recorded");
    }

    @Test
    void noticesAWorkThatWasOrderedTooLateAndDoneAllTheSame() {
        var story = HistoryBuilder.ofAWholeCluster().pledges(B, 3);
        var operation = story.operation();
        story.tells(B, new ToAgent.Perform(operation, new Epoch(2), ToAgent.Work.RESTART))
                .happens(new TraceEvent.PledgeSaved(
                        B,
                        PersistedState.NONE
                                .withAccepted(new Epoch(3))
                                .withOutcomes(List.of(new Outcome(operation, Optional.empty())))))
                .violates(RULE, operation.value());
    }

    @Test
    void noticesAnOlderWordThatOverrulesTheNewerOneOfTheSameEpoch() {
        HistoryBuilder.ofAWholeCluster()
                .pledges(C, HistoryBuilder.follow(2, true))
                .pledges(C, HistoryBuilder.follow(2, false))
                .violates(RULE, "pg-test-3 reverts from Follow to Follow in epoch 2");
    }

    @Test
    void isContentWithWhoIsToLetGoOnceMoreInTheNextEpochOrToRest() {
        HistoryBuilder.ofAWholeCluster()
                .pledges(C, HistoryBuilder.follow(2, false))
                .pledges(C, HistoryBuilder.follow(2, true))
                .pledges(C, new Assignment.Detach(new Epoch(3)))
                .pledges(C, HistoryBuilder.follow(3, true))
                .pledges(C, new Assignment.Rest(new Epoch(3)))
                .keeps(RULE);
    }

    @Test
    void letsWorkGoOnInTheEpochOfThePledge() {
        HistoryBuilder.ofAWholeCluster()
                .pledges(B, 3)
                .works(B, 3, new ServerWork.Promote(Duration.ofSeconds(1), Optional.empty()))
                .pledges(B, 4)
                .keeps(RULE);
    }

    @Test
    void noticesWhatIsDoneTwice() {
        var outcome = new Outcome(new OperationId("op-9"), Optional.empty());
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.PledgeSaved(
                        B, PersistedState.NONE.withAccepted(new Epoch(1)).withOutcomes(List.of(outcome, outcome))))
                .violates(RULE, "pg-test-2 performed op-9 twice");
    }
}
