package io.matriarch.simulator.invariant;

import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.event.InstanceEvents.InstanceHealthChanged;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HealthIsRecordedTest {

    private static final Invariant RULE = Invariant.CONVERGES_AFTER_HEALING;

    private static HistoryBuilder aStandbyWithoutConnections() {
        return HistoryBuilder.ofAWholeCluster().begins(new Fault.ConnectionsExhausted(Target.STANDBY), B);
    }

    @Test
    void noticesThatNobodyIsTold() {
        aStandbyWithoutConnections()
                .at(20)
                .ends()
                .violates(
                        RULE,
                        "pg-test-2 is not recorded as unhealthy, although its agent reports: no connection slots are left for clients");
    }

    @Test
    void isContentWhenTheJournalSaysIt() {
        var story = aStandbyWithoutConnections();
        story.persists(new InstanceHealthChanged(
                        B, Optional.of("no connection slots are left for clients (max_connections)"), story.now()))
                .at(20)
                .ends()
                .keeps(RULE);
    }

    @Test
    void isContentWithAFormerLeaderThatWasStartedAnew() {
        HistoryBuilder.ofAWholeCluster()
                .takesKey(B, 1)
                .begins(new Fault.ConnectionsExhausted(Target.LEADER), B)
                .at(20)
                .losesKey(B)
                .ends()
                .keeps(RULE);
    }

    @Test
    void noticesAStandbyWhoseHostIsGoneAndThatIsThoughtToBeThere() {
        var story = HistoryBuilder.ofAWholeCluster().begins(new Fault.HostCrashed(Target.STANDBY), B);
        story.at(30)
                .ends()
                .violates(RULE, "the host of pg-test-2 is down, but the instance is not recorded as unavailable");
    }

    @Test
    void isContentWhenItIsSaidToBeLost() {
        var story = HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.HostCrashed(Target.STANDBY), B)
                .at(20);
        story.persists(new InstanceLost(B, "its agent is unreachable", story.now()))
                .at(30)
                .ends()
                .keeps(RULE);
    }

    @Test
    void isContentWithWhatIsOverSoon() {
        aStandbyWithoutConnections().at(12).ends().keeps(RULE);
    }
}
