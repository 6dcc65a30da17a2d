package io.matriarch.simulator.invariant.internal.wal;

import static io.matriarch.simulator.invariant.Story.A;
import static io.matriarch.simulator.invariant.Story.B;

import io.matriarch.agent.ServerWork;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.protocol.event.InstanceTaskStarted;
import io.matriarch.protocol.event.TaskKind;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.Story;
import org.junit.jupiter.api.Test;

class DataIsNeverDeletedUnreplacedTest {

    private static final Invariant RULE = Invariant.DATA_IS_NEVER_DELETED_UNREPLACED;

    @Test
    void noticesDataThatIsGoneWithoutACopy() {
        Story.ofAWholeCluster()
                .happens(new Happening.DataReplaced(B, "clone", false))
                .violates(RULE, "deleted without a replacement");
    }

    @Test
    void noticesThatTheOldIsDeletedTooEarly() {
        Story.ofAWholeCluster()
                .happens(new Happening.DataReplaced(B, "clone", true))
                .happens(new Happening.LeftoverDeleted(B, false))
                .violates(RULE, "before the new one has streamed");
    }

    @Test
    void letsTheStreamEndWhileTheOldIsDeleted() {
        Story.ofAWholeCluster()
                .happens(new Happening.DataReplaced(B, "clone", true))
                .streams(B, A)
                .happens(new Happening.LeftoverDeleted(B, false))
                .keeps(RULE);
    }

    @Test
    void noticesARewindThatKeepsNothing() {
        Story.ofAWholeCluster()
                .works(A, 1, new ServerWork.Rewind(new Upstream("pg-test-2", new NodeAddress("10.0.0.2"), 5432)))
                .happens(new Happening.WalDiscarded(A, new Timeline(1), new Lsn(100), new Lsn(200), false))
                .violates(RULE, "discards WAL");
    }

    @Test
    void noticesAStandbyThatReceivesTheWalOfAnotherFork() {
        Story.ofAWholeCluster()
                .happens(new Happening.ForksMixed(B, A, new Timeline(2)))
                .violates(RULE, "pg-test-2 overwrites its WAL with that of pg-test-1");
    }

    @Test
    void letsACopyReplaceWhatLiesBesideIt() {
        Story.ofAWholeCluster()
                .happens(new Happening.DataReplaced(B, "clone", true))
                .streams(B, A)
                .happens(new Happening.LeftoverDeleted(B, true))
                .keeps(RULE);
    }

    @Test
    void noticesAnEmptyDatabaseInPlaceOfTheClusters() {
        Story.ofAWholeCluster()
                .begins(new Fault.DataLost(Target.LEADER), A)
                .works(A, 1, new ServerWork.Initialize())
                .violates(RULE, "pg-test-1 runs initdb although the cluster already has data");
    }

    @Test
    void letsACopyReplaceDataThatIsLost() {
        Story.ofAWholeCluster()
                .begins(new Fault.DataLost(Target.STANDBY), B)
                .happens(new Happening.DataReplaced(B, "clone", false))
                .keeps(RULE);
    }

    @Test
    void letsAnOperatorHaveDataDeleted() {
        var story = Story.ofAWholeCluster();
        story.persists(new InstanceTaskStarted(story.operation(), B, TaskKind.REMOVE_WITH_DATA, story.now()))
                .happens(new Happening.DataReplaced(B, "deleted", false))
                .keeps(RULE);
    }

    @Test
    void mixedTimelinesAreNeverExempt() {
        var mixed = new Happening.ForksMixed(B, A, new Timeline(2));
        var onLeader = new Happening.ForksMixed(A, new InstanceId(new ClusterName("pg-other"), 1), new Timeline(2));

        leaderIsCloned(false).happens(mixed).violates(RULE, "different histories");
        leaderIsCloned(true).happens(mixed).violates(RULE, "different histories");
        Story.ofAWholeCluster().adopts(A, true).happens(onLeader).violates(RULE, "different histories");
        Story.ofAWholeCluster().happens(onLeader).violates(RULE, "different histories");
    }

    private static Story leaderIsCloned(boolean inStandbyCluster) {
        var story = Story.ofAWholeCluster().adopts(A, inStandbyCluster);
        return story.persists(new InstanceTaskStarted(story.operation(), A, TaskKind.REINIT, story.now()))
                .happens(new Happening.DataReplaced(A, "clone", true));
    }

    @Test
    void noticesThatTheDataOfAnotherClusterAreTaken() {
        var story = Story.ofAWholeCluster().begins(new Fault.VolumeSwapped(Target.LEADER), A);
        story.becomesWritable(A, 1, 1, 0).violates(RULE, "accepts writes on the data directory of another cluster");
        Story.ofAWholeCluster()
                .begins(new Fault.VolumeSwapped(Target.STANDBY), B)
                .happens(new Happening.DataReplaced(B, "clone", true))
                .violates(RULE, "replaces the data directory of another cluster");
        Story.ofAWholeCluster()
                .begins(new Fault.VolumeSwapped(Target.STANDBY), B)
                .ends()
                .happens(new Happening.DataReplaced(B, "clone", true))
                .keeps(RULE);
    }
}
