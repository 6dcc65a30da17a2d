package io.matriarch.simulator.durability;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import org.junit.jupiter.api.Test;

class DataIsNeverDeletedUnreplacedTest {

    private static final Invariant RULE = Invariant.DATA_IS_NEVER_DELETED_UNREPLACED;

    @Test
    void noticesDataThatIsGoneWithoutACopy() {
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.DataReplaced(B, "clone", false))
                .violates(RULE, "deleted without a replacement");
    }

    @Test
    void noticesThatTheOldIsDeletedTooEarly() {
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.DataReplaced(B, "clone", true))
                .happens(new TraceEvent.LeftoverDeleted(B, false))
                .violates(RULE, "before the new one has streamed");
    }

    @Test
    void letsTheStreamEndWhileTheOldIsDeleted() {
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.DataReplaced(B, "clone", true))
                .streams(B, A)
                .happens(new TraceEvent.LeftoverDeleted(B, false))
                .keeps(RULE);
    }

    @Test
    void noticesARewindThatKeepsNothing() {
        HistoryBuilder.ofAWholeCluster()
                .works(A, 1, new ServerWork.Rewind(new Upstream("pg-test-2", new NodeAddress("10.0.0.2"), 5432)))
                .happens(new TraceEvent.WalDiscarded(A, new Timeline(1), new Lsn(100), new Lsn(200), false))
                .violates(RULE, "discards WAL");
    }

    @Test
    void noticesAStandbyThatReceivesTheWalOfAnotherFork() {
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.ForksMixed(B, A, new Timeline(2)))
                .violates(RULE, "pg-test-2 overwrites its WAL with that of pg-test-1");
    }

    @Test
    void letsACopyReplaceWhatLiesBesideIt() {
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.DataReplaced(B, "clone", true))
                .streams(B, A)
                .happens(new TraceEvent.LeftoverDeleted(B, true))
                .keeps(RULE);
    }

    @Test
    void noticesAnEmptyDatabaseInPlaceOfTheClusters() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.DataLost(Target.LEADER), A)
                .works(A, 1, new ServerWork.Initialize())
                .violates(RULE, "pg-test-1 runs initdb although the cluster already has data");
    }

    @Test
    void letsACopyReplaceDataThatIsLost() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.DataLost(Target.STANDBY), B)
                .happens(new TraceEvent.DataReplaced(B, "clone", false))
                .keeps(RULE);
    }

    @Test
    void letsAnOperatorHaveDataDeleted() {
        var story = HistoryBuilder.ofAWholeCluster();
        story.persists(new InstanceTaskStarted(story.operation(), B, TaskKind.REMOVE_WITH_DATA, story.now()))
                .happens(new TraceEvent.DataReplaced(B, "deleted", false))
                .keeps(RULE);
    }

    @Test
    void mixedTimelinesAreNeverExempt() {
        var mixed = new TraceEvent.ForksMixed(B, A, new Timeline(2));
        var onLeader = new TraceEvent.ForksMixed(A, new InstanceId(new ClusterName("pg-other"), 1), new Timeline(2));

        leaderIsCloned(false).happens(mixed).violates(RULE, "different histories");
        leaderIsCloned(true).happens(mixed).violates(RULE, "different histories");
        HistoryBuilder.ofAWholeCluster().adopts(A, true).happens(onLeader).violates(RULE, "different histories");
        HistoryBuilder.ofAWholeCluster().happens(onLeader).violates(RULE, "different histories");
    }

    private static HistoryBuilder leaderIsCloned(boolean inStandbyCluster) {
        var story = HistoryBuilder.ofAWholeCluster().adopts(A, inStandbyCluster);
        return story.persists(new InstanceTaskStarted(story.operation(), A, TaskKind.REINIT, story.now()))
                .happens(new TraceEvent.DataReplaced(A, "clone", true));
    }

    @Test
    void noticesThatTheDataOfAnotherClusterAreTaken() {
        var story = HistoryBuilder.ofAWholeCluster().begins(new Fault.VolumeSwapped(Target.LEADER), A);
        story.becomesWritable(A, 1, 1, 0).violates(RULE, "accepts writes on the data directory of another cluster");
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.VolumeSwapped(Target.STANDBY), B)
                .happens(new TraceEvent.DataReplaced(B, "clone", true))
                .violates(RULE, "replaces the data directory of another cluster");
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.VolumeSwapped(Target.STANDBY), B)
                .ends()
                .happens(new TraceEvent.DataReplaced(B, "clone", true))
                .keeps(RULE);
    }
}
