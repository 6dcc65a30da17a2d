package io.matriarch.simulator.fencing;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PersistBeforeAnswerTest {

    private static final Invariant RULE = Invariant.PLEDGE_BEFORE_ANSWER;

    @Test
    void noticesAPledgeThatIsToldBeforeItIsOnDisk() {
        HistoryBuilder.inQuorumMode().hearsDetached(B, 2).violates(RULE, "reports that it detached for epoch 2");
    }

    @Test
    void noticesAReportThatRunsAheadOfTheDisk() {
        HistoryBuilder.ofAWholeCluster().hearsPrimary(A, 2, 100).violates(RULE, "reports that it accepted epoch 2");
    }

    @Test
    void noticesAKeyThatRunsAheadOfTheDisk() {
        HistoryBuilder.ofAWholeCluster()
                .losesKey(A)
                .takesKey(B, 2)
                .violates(RULE, "acquires the leader key for epoch 2");
    }

    @Test
    void noticesAWorkThatIsToldBeforeItIsOnDisk() {
        var done = new AgentReport.Outcome(new OperationId("restart"), Optional.empty());
        var failed = new AgentReport.Outcome(new OperationId("reinit"), Optional.of("the disk is full"));
        HistoryBuilder.ofAWholeCluster().hearsOutcome(B, failed).keeps(RULE);
        HistoryBuilder.ofAWholeCluster().hearsOutcome(B, done).violates(RULE, "reports restart as finished");
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.PledgeSaved(
                        B, PersistedState.NONE.withAccepted(new Epoch(1)).withOutcomes(List.of(done))))
                .hearsOutcome(B, done)
                .keeps(RULE);
    }

    @Test
    void noticesAPromiseThatIsToldBeforeItIsOnDisk() {
        var binds = Duration.ofSeconds(12);
        var appeal = new FailsafeRequest(A, new Epoch(1), 7, 0, Duration.ofSeconds(8), binds, false);
        var promises = new TraceEvent.AppealTold(B, appeal);
        HistoryBuilder.ofAWholeCluster()
                .happens(promises)
                .violates(RULE, "acknowledges the failsafe request of pg-test-1");
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.PledgeSaved(
                        B, PersistedState.NONE.withAccepted(new Epoch(1)).withAbstains(Optional.of(binds))))
                .happens(promises)
                .keeps(RULE);
    }

    @Test
    void isContentWhenThePledgeCameFirst() {
        HistoryBuilder.ofAWholeCluster()
                .pledges(B, 2)
                .losesKey(A)
                .takesKey(B, 2)
                .works(B, 2, new ServerWork.Promote(Duration.ofSeconds(1), Optional.empty()))
                .hearsPrimary(B, 2, 100)
                .keeps(RULE);
    }
}
