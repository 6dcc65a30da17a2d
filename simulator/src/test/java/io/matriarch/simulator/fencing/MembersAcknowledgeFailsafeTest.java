package io.matriarch.simulator.fencing;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class MembersAcknowledgeFailsafeTest {

    private static final Invariant RULE = Invariant.NO_OPERATION_STUCK;

    private static FailsafeRequest appeal(int token, double asked) {
        return new FailsafeRequest(
                A, new Epoch(1), token, Math.round(asked * 1e9), Duration.ofSeconds(8), Duration.ofSeconds(12), false);
    }

    private static HistoryBuilder isAskedUntil(HistoryBuilder story, double from, double until) {
        for (var at = from; at <= until; at++) {
            story.at(at).tells(B, new ToAgent.Consider(appeal(7, at)));
        }
        return story;
    }

    @Test
    void noticesAMemberThatIsAskedOverAndOverAndPromisesNothing() {
        isAskedUntil(HistoryBuilder.ofAWholeCluster(), 20, 24)
                .violates(RULE, "pg-test-2 does not acknowledge the failsafe request of pg-test-1");
    }

    @Test
    void isContentWithWhoHasPromised() {
        var story = isAskedUntil(HistoryBuilder.ofAWholeCluster(), 20, 21);
        isAskedUntil(story.happens(new TraceEvent.AppealTold(B, appeal(7, 20))), 22, 30)
                .keeps(RULE);
    }

    @Test
    void isContentWithWhoIsAskedAnewAfterAPause() {
        var story = isAskedUntil(HistoryBuilder.ofAWholeCluster(), 20, 20);
        isAskedUntil(story, 28, 30).keeps(RULE);
        isAskedUntil(story, 31, 32).violates(RULE, "pg-test-2 does not acknowledge the failsafe request of pg-test-1");
    }

    @Test
    void isContentWithWhoMayNotHearTheQuestion() {
        var story = HistoryBuilder.ofAWholeCluster().begins(new Fault.NodeCutOff(Target.STANDBY), B);
        isAskedUntil(story, 20, 30).keeps(RULE);
    }

    @Test
    void isContentWithWhoKnowsOfALaterEpoch() {
        isAskedUntil(HistoryBuilder.ofAWholeCluster().pledges(B, 2), 20, 30).keeps(RULE);
    }

    @Test
    void isContentWithAFormerLeaderWhoseClockHasStoodStill() {
        var story = HistoryBuilder.ofAWholeCluster()
                .takesKey(B, 1)
                .losesKey(B)
                .takesKey(A, 1)
                .begins(new Fault.MachineStalled(Target.LEADER), B)
                .at(28)
                .ends();
        isAskedUntil(story, 32, 42).keeps(RULE);
    }
}
