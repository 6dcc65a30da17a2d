package io.matriarch.simulator.invariant.internal.lease;

import static io.matriarch.simulator.invariant.Story.A;
import static io.matriarch.simulator.invariant.Story.B;

import io.matriarch.agent.Pledge;
import io.matriarch.agent.ServerWork;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.Appeal;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.Story;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PledgeBeforeAnswerTest {

    private static final Invariant RULE = Invariant.PLEDGE_BEFORE_ANSWER;

    @Test
    void noticesAPledgeThatIsToldBeforeItIsOnDisk() {
        Story.inQuorumMode().hearsPledge(B, 2).violates(RULE, "reports that it detached for epoch 2");
    }

    @Test
    void noticesAReportThatRunsAheadOfTheDisk() {
        Story.ofAWholeCluster().hearsPrimary(A, 2, 100).violates(RULE, "reports that it accepted epoch 2");
    }

    @Test
    void noticesAKeyThatRunsAheadOfTheDisk() {
        Story.ofAWholeCluster().losesKey(A).takesKey(B, 2).violates(RULE, "acquires the leader key for epoch 2");
    }

    @Test
    void noticesAWorkThatIsToldBeforeItIsOnDisk() {
        var done = new AgentReport.Outcome(new OperationId("restart"), Optional.empty());
        var failed = new AgentReport.Outcome(new OperationId("reinit"), Optional.of("the disk is full"));
        Story.ofAWholeCluster().hearsOutcome(B, failed).keeps(RULE);
        Story.ofAWholeCluster().hearsOutcome(B, done).violates(RULE, "reports restart as finished");
        Story.ofAWholeCluster()
                .happens(new Happening.PledgeSaved(
                        B, new Pledge(new Epoch(1), Optional.empty(), Optional.empty(), List.of(done))))
                .hearsOutcome(B, done)
                .keeps(RULE);
    }

    @Test
    void noticesAPromiseThatIsToldBeforeItIsOnDisk() {
        var binds = Duration.ofSeconds(12);
        var appeal = new Appeal(A, new Epoch(1), 7, 0, Duration.ofSeconds(8), binds, false);
        var promises = new Happening.AppealTold(B, appeal);
        Story.ofAWholeCluster().happens(promises).violates(RULE, "acknowledges the failsafe request of pg-test-1");
        Story.ofAWholeCluster()
                .happens(new Happening.PledgeSaved(
                        B, new Pledge(new Epoch(1), Optional.empty(), Optional.empty(), List.of(), Optional.of(binds))))
                .happens(promises)
                .keeps(RULE);
    }

    @Test
    void isContentWhenThePledgeCameFirst() {
        Story.ofAWholeCluster()
                .pledges(B, 2)
                .losesKey(A)
                .takesKey(B, 2)
                .works(B, 2, new ServerWork.Promote(Duration.ofSeconds(1), Optional.empty()))
                .hearsPrimary(B, 2, 100)
                .keeps(RULE);
    }
}
