package io.matriarch.simulator.failover;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.time.VirtualTime;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NoFlappingTest {

    private static final Invariant RULE = Invariant.NO_FLAPPING;

    @Test
    void noticesMoreChangesThanThereWereFaults() {
        HistoryBuilder.ofAWholeCluster()
                .completes(2, B, 2)
                .keeps(RULE)
                .at(50)
                .completes(3, A, 3)
                .violates(RULE, "leader change number 2 after only 0 faults");
    }

    @Test
    void noticesALeaderThatComesBackAtOnce() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.AgentKilled(Target.STANDBY), B)
                .ends()
                .at(50)
                .completes(2, A, 2)
                .completes(3, B, 3)
                .at(55)
                .completes(4, A, 4)
                .violates(RULE, "without a cause");
    }

    @Test
    void aLeaderMayComeBackForOtherParameters() {
        var back = new SwitchoverStarted(new OperationId("op-9"), new Epoch(4), B, A, List.of(), VirtualTime.START)
                .withReason(Optional.of("max_connections"));
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.ParametersChanged())
                .ends()
                .at(50)
                .completes(2, A, 2)
                .completes(3, B, 3)
                .at(55)
                .persists(back)
                .completes(4, A, 4)
                .keeps(RULE);
    }

    @Test
    void noticesAServerThatEndsAgainAndAgain() {
        var story = HistoryBuilder.ofAWholeCluster().heals().at(30);
        for (var i = 0; i < 4; i++) {
            story.happens(new TraceEvent.ServerEnded(B, "it fell"));
        }
        story.violates(RULE, "4 times");
    }

    @Test
    void letsServersEndWhileThereAreFaults() {
        var story = HistoryBuilder.ofAWholeCluster().at(30);
        for (var i = 0; i < 9; i++) {
            story.happens(new TraceEvent.ServerEnded(B, "it fell"));
        }
        story.keeps(RULE);
    }
}
