package io.matriarch.agent.state;

import static io.matriarch.agent.state.AgentWorld.directory;
import static io.matriarch.agent.state.AgentWorld.follow;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.CatchUp;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.PostgresReport.Replay;
import io.matriarch.protocol.report.PostgresReport.Startup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every state in which a standby waits has a next step, and progress puts it off. */
class RejoinDeadlinesTest {

    private static final Duration LONG = Duration.ofMinutes(15);

    private static AgentWorld standbyThatStopsStreaming(Assignment goal) {
        var world = new AgentWorld()
                .runningStandby()
                .attached()
                .told(goal)
                .settles()
                .forgetsActions();
        world.streams = false;
        return world;
    }

    private static Assignment synchronous() {
        return new Assignment.Follow(
                        new Epoch(1),
                        AgentWorld.OTHER,
                        AgentWorld.OTHER_ADDRESS,
                        5432,
                        true,
                        Optional.of(AgentWorld.SYSTEM))
                .withQuorum(true);
    }

    private static Optional<Replay> startup(Startup doing) {
        return Optional.of(new Replay(false, Optional.empty(), Optional.of(doing)));
    }

    private static List<CatchUp> catchUps(AgentWorld world) {
        return world.actions.stream()
                .flatMap(action -> switch (action) {
                    case Action.RunWork(var _, ServerWork.Follow(var leader)) -> Stream.of(leader.catchUp());
                    case Action.RunWork(var _, ServerWork.StartStandby(var leader)) -> Stream.of(leader.catchUp());
                    default -> Stream.<CatchUp>empty();
                })
                .toList();
    }

    @Test
    void aStandbyThatCouldStreamAndDoesNotIsRestartedAndThenClonedOnce() {
        var world = standbyThatStopsStreaming(follow(1)).runs(Duration.ofSeconds(55));
        assertThat(world.works()).doesNotContain("Stop");
        // The deadlines are 1, 2, 4 and 8 minutes before the clone, and 16 after it.
        world.runs(Duration.ofMinutes(35));
        assertThat(world.works())
                .containsSubsequence("Stop", "Stop", "Stop", "Stop", "Clone", "Stop")
                .containsOnlyOnce("Clone");
    }

    @Test
    void replayThatAdvancesIsNotInterrupted() {
        var world = standbyThatStopsStreaming(follow(1));
        for (var step = 1; step <= 40; step++) {
            world.applied = Optional.of(new Lsn(step));
            world.runs(Duration.ofSeconds(30));
        }
        world.replay = startup(Startup.APPLYING);
        assertThat(world.runs(LONG).works()).doesNotContain("Stop", "Clone");
    }

    @Test
    void recoveryThatAdvancesIsNotInterruptedAndOneThatDoesNotIs() {
        var world = standbyThatStopsStreaming(follow(1));
        world.starting = true;
        world.fit = new Fit.Untold(true);
        assertThat(world.runs(LONG).works()).doesNotContain("Stop");
        world.fit = new Fit.Untold(false);
        assertThat(world.runs(Duration.ofMinutes(3)).works()).contains("Stop");
    }

    @Test
    void recoveryThatAdvancesIsNotInterruptedForANewLeader() {
        var world = new AgentWorld().runningStandby().attached();
        world.starting = true;
        world.fit = new Fit.Untold(true);
        assertThat(world.told(follow(1)).runs(Duration.ofMinutes(5)).works()).doesNotContain("Stop");
    }

    @Test
    void aFormerPrimaryWhoseWalCannotBeReadGoesThroughQuarantineToAClone() {
        var world = new AgentWorld().stopped(directory(false, false)).attached().fails(ServerWork.Rewind.class);
        world.fit = new Fit.Untold();
        world.told(follow(2)).runs(Duration.ofMinutes(1));
        assertThat(world.works()).containsSubsequence("Rewind", "Clone");
    }

    @Test
    void rewindsThatChangeNothingEndInAClone() {
        var world = standbyThatStopsStreaming(follow(1));
        for (var second = 0; second < 60; second++) {
            world.fit = new Fit.Diverged(new Lsn(900), new Lsn(1000));
            world.runs(Duration.ofSeconds(1));
        }
        assertThat(world.works())
                .containsSubsequence("Rewind", "Rewind", "Clone")
                .containsOnlyOnce("Clone");
    }

    @Test
    void startsThatKeepFailingEndInOneCloneUnlessTheDiskIsFull() {
        var world = new AgentWorld().stopped(directory(true, true)).attached().fails(ServerWork.StartStandby.class);
        world.hasRoom = false;
        assertThat(world.told(follow(1)).runs(LONG).works()).doesNotContain("Clone");
        world.hasRoom = true;
        assertThat(world.runs(LONG).works()).containsOnlyOnce("Clone");
    }

    @Test
    void nothingIsReplacedWhileTheLeaderIsSilentOrHasLess() {
        for (var fit : List.of(new Fit.Unknown("no answer in time"), new Fit.Ahead(new Lsn(900), new Lsn(1000)))) {
            var world = standbyThatStopsStreaming(follow(1));
            world.fit = fit;
            assertThat(world.runs(LONG).works()).containsOnly("CheckFit");
        }
    }

    @Test
    void walThatIsOnlyInTheArchiveIsRestoredFromThere() {
        var running = standbyThatStopsStreaming(follow(1));
        running.fit = new Fit.InArchive();
        assertThat(catchUps(running.runs(Duration.ofSeconds(30)))).containsExactly(CatchUp.RESTORE_FROM_ARCHIVE);

        var stopped = new AgentWorld().stopped(directory(true, true)).attached();
        stopped.fit = new Fit.InArchive();
        assertThat(catchUps(stopped.told(follow(1)).settles())).containsExactly(CatchUp.RESTORE_FROM_ARCHIVE);
    }

    @Test
    void aRecoveryConflictIsLeftAloneUntilCommitsWaitForIt() {
        var world = standbyThatStopsStreaming(synchronous());
        world.applied = Optional.of(new Lsn(900));
        world.replay = startup(Startup.RECOVERY_CONFLICT);
        assertThat(world.runs(Duration.ofMinutes(5)).works()).containsOnly("CheckFit");
        world.fit = new Fit.BlocksCommits();
        assertThat(catchUps(world.runs(Duration.ofSeconds(2)))).contains(CatchUp.UNBLOCK_REPLAY);
    }
}
