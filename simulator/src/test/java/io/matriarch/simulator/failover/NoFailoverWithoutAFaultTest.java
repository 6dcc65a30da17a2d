package io.matriarch.simulator.failover;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NoFailoverWithoutAFaultTest {

    private static final Invariant RULE = Invariant.NO_FAILOVER_WITHOUT_A_FAULT;

    @Test
    void noticesAFailoverOutOfTheBlue() {
        HistoryBuilder.ofAWholeCluster().decides(2, A, B).violates(RULE, "pg-test-2 replaces pg-test-1");
    }

    @Test
    void noticesAFailoverBecauseOfAnotherNode() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.HostCrashed(Target.STANDBY), B)
                .decides(2, A, B)
                .violates(RULE);
    }

    @Test
    void noticesAFailoverLongAfterTheFault() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.AgentKilled(Target.LEADER), A)
                .at(20)
                .ends()
                .at(51)
                .decides(2, A, B)
                .violates(RULE);
    }

    @Test
    void letsAFaultOfTheLeaderLeadToOne() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.HostCrashed(Target.LEADER), A)
                .decides(2, A, B)
                .keeps(RULE);
    }

    @Test
    void noticesThatALeaderIsReplacedForAMomentOfSilence() {
        HistoryBuilder.ofAWholeCluster()
                .at(12)
                .begins(new Fault.PostmasterHung(Target.LEADER), A)
                .at(13)
                .decides(2, A, B)
                .violates(RULE);
        HistoryBuilder.ofAWholeCluster()
                .at(12)
                .begins(new Fault.PostmasterHung(Target.LEADER), A)
                .at(22)
                .decides(2, A, B)
                .keeps(RULE);
    }

    @Test
    void letsAnOperatorHaveOne() {
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.CommandGiven(new ClusterCommand.Failover(Optional.empty(), false)))
                .decides(2, A, B)
                .keeps(RULE);
    }

    @Test
    void noticesThatALeaderIsReplacedWhileItIsRestarted() {
        restarted().at(13).decides(2, A, B).violates(RULE);
        restarted().at(23).decides(2, A, B).keeps(RULE);
    }

    private static HistoryBuilder restarted() {
        return HistoryBuilder.ofAWholeCluster()
                .at(12)
                .happens(new TraceEvent.CommandGiven(new ClusterCommand.Restart(A)));
    }

    @Test
    void letsASwitchoverThatWasGivenUpLeadToOne() {
        var story = HistoryBuilder.ofAWholeCluster();
        story.persists(new SwitchoverAbandoned(story.operation(), new Epoch(2), "it did not lead", story.now()))
                .decides(3, A, B)
                .keeps(RULE);
    }

    /** Whatever is declared before it has a successor. */
    @Test
    void letsALeaderBeReplacedThatLostItsStandbysInQuorumMode() {
        deserted(new Fault.HostCrashed(Target.STANDBY)).decides(2, A, B).keeps(RULE);
        deserted(new Fault.OrchestratorCrashed()).decides(2, A, B).violates(RULE, "pg-test-2 replaces pg-test-1");
    }

    private static HistoryBuilder deserted(Fault fault) {
        var story =
                HistoryBuilder.inQuorumMode().begins(fault, B).begins(fault, C).at(12);
        return story.persists(new RevocationStarted(
                        story.operation(),
                        new Epoch(2),
                        A,
                        StandbyRecord.settled(new Epoch(1), StandbySet.of(List.of(B, C))),
                        9,
                        "commits wait for standbys",
                        story.now(),
                        story.now(),
                        List.of(),
                        story.now()))
                .persists(new ClusterReconfigured(ClusterSettings.defaults(), story.now()));
    }

    @Test
    void letsALeaderBeConfirmed() {
        HistoryBuilder.ofAWholeCluster().decides(2, A, A).keeps(RULE);
    }

    @Test
    void noticesASuspicionOutOfTheBlue() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.OrchestratorCrashed())
                .suspects(A)
                .violates(RULE, "pg-test-1 is suspected");
    }

    @Test
    void letsASuspicionWaitUntilItCanBeWritten() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.JournalDown())
                .begins(new Fault.HostCrashed(Target.LEADER), A)
                .at(10)
                .ends()
                .at(38)
                .ends()
                .at(45)
                .suspects(A)
                .keeps(RULE);
    }

    @Test
    void noticesASuspicionThatCouldLongHaveBeenWritten() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.JournalDown())
                .begins(new Fault.HostCrashed(Target.LEADER), A)
                .at(10)
                .ends()
                .at(38)
                .ends()
                .at(69)
                .suspects(A)
                .violates(RULE, "pg-test-1 is suspected");
    }

    @Test
    void letsAFaultAnywhereArouseSuspicion() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.HostCrashed(Target.STANDBY), B)
                .suspects(A)
                .keeps(RULE);
    }
}
