package io.matriarch.simulator.failover;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SilenceIsNoticedTest {

    private static final Invariant RULE = Invariant.NO_OPERATION_STUCK;

    @Test
    void noticesALeaderThatNobodyMisses() {
        silent().at(50).hearsStandby(B, 100).violates(RULE, "pg-test-1 has not reported for 25 s");
    }

    @Test
    void isContentWithASuspicion() {
        silent().at(22).suspects(A).defers(A).at(50).hearsStandby(B, 100).keeps(RULE);
    }

    @Test
    void nobodyMissesItWhileNoOrchestratorListens() {
        silent().begins(new Fault.OrchestratorCrashed())
                .at(50)
                .hearsStandby(B, 100)
                .keeps(RULE);
    }

    @Test
    void noticesASuspicionAfterOneHeartbeatThatDidNotCome() {
        suspectedAfter(Duration.ofMillis(600))
                .violates(
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        "pg-test-1 is suspected after only 600 ms without a report");
        suspectedAfter(Duration.ofSeconds(2)).keeps(Invariant.NO_FAILOVER_WITHOUT_A_FAULT);
    }

    private static HistoryBuilder suspectedAfter(Duration silence) {
        var story = silent();
        var unheard = new Evidence.AgentUnreachable(A, silence, story.now());
        return story.persists(new LeaderSuspected(new Epoch(1), A, story.now(), List.of(unheard), story.now()));
    }

    private static HistoryBuilder silent() {
        return HistoryBuilder.ofAWholeCluster()
                .at(20)
                .hearsPrimaryServing(A, 1, B)
                .begins(new Fault.AgentBroken(Target.LEADER), A);
    }
}
