package io.matriarch.agent.rules;

import static io.matriarch.agent.state.AgentWorld.directory;
import static io.matriarch.agent.state.AgentWorld.follow;
import static io.matriarch.agent.state.AgentWorld.lead;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.state.Action;
import io.matriarch.agent.state.AgentWorld;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.SharedWal;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How an agent makes a standby of whatever it finds. */
class FollowingTest {

    private static AgentWorld formerPrimary() {
        return new AgentWorld().stopped(directory(false, true)).attached();
    }

    private static List<ServerWork> stops(AgentWorld world) {
        return world.actions.stream()
                .flatMap(action -> action instanceof Action.RunWork(var _, ServerWork.Stop stop)
                        ? Stream.<ServerWork>of(stop)
                        : Stream.<ServerWork>empty())
                .toList();
    }

    @Test
    void clonesWhatIsNotThereAndDeletesNothingUntilItStreams() {
        var world = new AgentWorld().attached();
        world.streams = false;
        world.told(follow(1)).settles();
        assertThat(world.works()).containsExactly("Clone", "CheckFit", "StartStandby");
        world.streams = true;
        world.settles();
        assertThat(world.works()).endsWith("StartStandby", "DiscardReplaced", "Converge");
    }

    /** Its last primary may have become a standby while the next one is unreachable. */
    @Test
    void streamsOnlyFromWhoLeadsUnlessItIsToldOfARelayOrOfALeaderThatCounts() {
        assertThat(AgentDecider.upstreamOf(of(follow(1))).onlyAsPrimary()).isTrue();
        assertThat(AgentDecider.upstreamOf(of(follow(1, false))).onlyAsPrimary())
                .isFalse();
        assertThat(AgentDecider.upstreamOf(counted(true)).onlyAsPrimary()).isFalse();
        var relay = new Assignment.Relay(AgentWorld.OTHER, AgentWorld.OTHER_ADDRESS);
        assertThat(AgentDecider.upstreamOf(of(follow(1)).streamingFrom(relay)).onlyAsPrimary())
                .isFalse();
    }

    private static Assignment.Follow of(Assignment assignment) {
        return (Assignment.Follow) assignment;
    }

    @Test
    void restartsForThePrimarysHigherLimitAsStandbyAndBeforeItsPromotion() {
        var world = new AgentWorld().attached().told(follow(1)).settles().forgetsActions();
        world.exceeded = List.of("max_connections = 600");
        assertThat(world.runs(Duration.ofSeconds(2)).works()).containsOnlyOnce("Stop", "StartStandby");

        world.exceeded = List.of("max_connections = 700");
        assertThat(world.forgetsActions()
                        .told(follow(2, false))
                        .runs(Duration.ofSeconds(1))
                        .works())
                .doesNotContain("Stop");
        assertThat(world.told(lead(3)).runs(Duration.ofSeconds(2)).works())
                .containsSubsequence("Stop", "StartAlone", "Promote");
    }

    /** Such as a library, which it loads with its next start then. */
    @Test
    void readsItsConfigurationAnewWhenSoftwareHasCome() {
        var world = new AgentWorld().attached().told(follow(1)).settles().forgetsActions();
        world.step(new Input.SoftwareInstalled());
        assertThat(world.settles().works()).containsExactly("Reconfigure", "Converge");
    }

    /** A slot that a standby has used retains WAL until it is created again. */
    @Test
    void bringsItsSlotsUpToDateWhenSomebodyStreamsFromItNoMore() {
        var world = new AgentWorld().attached().told(follow(1)).settles();
        world.cascading = List.of(AgentWorld.link(AgentWorld.OTHER, 1, 100));
        world.settles().forgetsActions();
        world.runs(Duration.ofSeconds(2));
        assertThat(world.works()).isEmpty();
        world.cascading = List.of();
        world.runs(Duration.ofSeconds(2));
        assertThat(world.works()).containsExactly("Converge");
    }

    /** Who streamed from it between two looks was never seen. */
    @Test
    void looksThroughItsSlotsNowAndThen() {
        var world = new AgentWorld().attached().told(follow(1)).settles().forgetsActions();
        world.runs(Duration.ofSeconds(50));
        assertThat(world.works()).isEmpty();
        world.runs(Duration.ofSeconds(20));
        assertThat(world.works()).containsExactly("Converge");
    }

    /** It was promoted by hand, so it may have WAL that the primary lacks. */
    @Test
    void asksAnewWhetherItFitsAfterItAcceptedWrites() {
        var world = new AgentWorld().runningStandby().attached().fails(ServerWork.Follow.class);
        world.told(follow(1)).runs(Duration.ofMillis(300));
        assertThat(world.works()).containsExactly("CheckFit", "Follow");
        world.fit = new Fit.Diverged(new Lsn(900), new Lsn(1000));
        world.runningPrimary().runs(Duration.ofSeconds(5));
        assertThat(world.works()).contains("Rewind").doesNotContain("StartAlone");
    }

    @Test
    void clonesNothingBeforeTheLeaderIsReady() {
        var world = new AgentWorld().attached().told(follow(1, false)).runs(Duration.ofSeconds(10));
        assertThat(world.works()).isEmpty();
        assertThat(world.told(follow(1)).settles().works()).contains("Clone");
    }

    @Test
    void waitsLongForAPrimaryToShipItsWal() {
        var world = new AgentWorld(AgentWorld.persisted(lead(1), 1))
                .keyHeld("pg-test-1", 1)
                .runningPrimary();
        world.lease = 1;
        world.attached().settles().told(follow(2, false)).settles();
        assertThat(stops(world)).containsExactly(new ServerWork.Stop(AgentWorld.TIMINGS.demotion()));
    }

    @Test
    void givesWayToItsSuccessorWhereClientsWaitForThat() {
        var world = new AgentWorld(AgentWorld.persisted(lead(1), 1))
                .keyHeld("pg-test-1", 1)
                .runningPrimary();
        world.lease = 1;
        world.attached()
                .settles()
                .told(((Assignment.Follow) follow(2, false)).inSwitchover())
                .settles();
        assertThat(stops(world))
                .containsExactly(new ServerWork.Stop(
                        AgentWorld.TIMINGS.lease().ttl().dividedBy(2), Optional.of(AgentWorld.OTHER)));
    }

    @Test
    void doesNotWaitLongForAPrimaryThatDoesNotAnswer() {
        var world = new AgentWorld(AgentWorld.persisted(lead(1), 1))
                .keyHeld("pg-test-1", 1)
                .runningPrimary();
        world.lease = 1;
        world.attached().settles();
        world.leftovers = true;
        world.runs(Duration.ofSeconds(1)).told(follow(2, false)).settles();
        assertThat(stops(world)).containsExactly(new ServerWork.Stop(AgentWorld.TIMINGS.silence()));
    }

    @Test
    void streamsFromANewLeaderWithoutARestart() {
        var world = new AgentWorld().runningStandby().attached().told(follow(1)).settles();
        assertThat(world.works()).startsWith("CheckFit", "Follow").doesNotContain("Stop", "StartStandby");
    }

    @Test
    void doesNotStreamFromANewLeaderOfAnotherForkBeforeItIsCopied() {
        var world = new AgentWorld().runningStandby().attached().fails(ServerWork.Rewind.class);
        world.fit = new Fit.OtherFork(new Lsn(900), new Lsn(1000));
        world.told(follow(1)).settles();
        assertThat(world.works()).containsExactly("CheckFit", "Stop", "Rewind");
        world.fit = new Fit.CanStream();
        world.runs(Duration.ofSeconds(2));
        assertThat(world.works()).containsSequence("Rewind", "Clone", "CheckFit", "StartStandby");
    }

    /** PostgreSQL would write another fork's WAL over its own. */
    @Test
    void asksANewLeaderUntilItSaysWhetherItFits() {
        var world = new AgentWorld().runningStandby().attached();
        world.fit = new Fit.Unknown("no answer in time");
        world.told(follow(1)).runs(Duration.ofSeconds(2));
        assertThat(world.works()).hasSizeBetween(5, 10).allMatch("CheckFit"::equals);
        assertThat(world.report().obstacle()).contains("the upstream is unreachable: no answer in time");
        world.fit = new Fit.CanStream();
        world.runs(Duration.ofSeconds(1));
        assertThat(world.works()).containsSequence("CheckFit", "Follow");
    }

    @Test
    void findsOutOnDiskWhatAServerCannotSayThatDoesNotComeUp() {
        var world = new AgentWorld().runningStandby().attached();
        world.starting = true;
        world.fit = new Fit.Untold();
        world.told(follow(1)).runs(Duration.ofSeconds(20));
        assertThat(world.works()).doesNotContain("Stop");
        world.runs(Duration.ofSeconds(15));
        assertThat(world.works()).contains("Stop");
    }

    /** Perhaps not even the disk says where its WAL ends: then nothing helps but to let it recover. */
    @Test
    void stopsAServerThatRecoversLessAndLessOften() {
        var world = new AgentWorld().runningStandby().attached();
        world.starting = true;
        world.fit = new Fit.Untold();
        world.told(follow(1)).runs(Duration.ofMinutes(5));
        assertThat(world.works()).filteredOn("Stop"::equals).hasSizeBetween(2, 4);
    }

    /** Or its recovery would begin anew each time. */
    @Test
    void doesNotStopAServerThatRecoversBecauseTheLeaderDoesNotAnswer() {
        var world = new AgentWorld().runningStandby().attached();
        world.starting = true;
        world.fit = new Fit.Unknown("no answer in time");
        world.told(follow(1)).runs(Duration.ofMinutes(2));
        assertThat(world.works()).doesNotContain("Stop");
    }

    /** The old leader is deaf, or gone: its answer may take seconds. */
    @Test
    void followsANewLeaderAlsoWhileAnOldOneHasNotAnswered() {
        var world = new AgentWorld().runningStandby().attached().slow(ServerWork.CheckFit.class);
        world.told(follow(1)).settles();
        world.slow.clear();
        world.told(follow(2)).settles();
        assertThat(world.works()).startsWith("CheckFit", "CheckFit", "Follow");

        world.forgetsActions().release().settles();
        assertThat(world.works()).isEmpty();
    }

    @Test
    void leavesAStandbyAloneThatReceivesFromTheNextLeaderAlready() {
        var world = new AgentWorld()
                .runningStandby()
                .attached()
                .told(follow(2, false))
                .runs(Duration.ofSeconds(10));
        assertThat(world.works()).isEmpty();
    }

    @Test
    void streamsFromTheNextLeaderBeforeThatOneLeads() {
        var world = standbyOfAnother().attached().told(counted(false)).settles();
        assertThat(world.works()).startsWith("CheckFit", "Follow");
        world.forgetsActions().told(counted(true)).settles();
        assertThat(world.works()).doesNotContain("Follow");
    }

    @Test
    void goesOnReceivingWhileTheNextLeaderHasLess() {
        var world = standbyOfAnother().attached();
        world.fit = new Fit.Ahead(new Lsn(900), new Lsn(1000));
        world.told(counted(false)).runs(Duration.ofSeconds(2));
        assertThat(world.works()).hasSizeBetween(20, 45).containsOnly("CheckFit");
        world.fit = new Fit.CanStream();
        assertThat(world.settles().works()).contains("Follow");
    }

    @Test
    void isNotStoppedForALeaderThatDoesNotLeadYet() {
        for (var fit : List.of(
                new Fit.Diverged(new Lsn(900), new Lsn(1000)),
                new Fit.OtherFork(new Lsn(900), new Lsn(1000)),
                new Fit.WalRemoved("gone"))) {
            var world = standbyOfAnother().attached();
            world.fit = fit;
            world.told(counted(false)).runs(Duration.ofSeconds(10));
            assertThat(world.works()).containsExactly("CheckFit");
            world.told(counted(true)).settles();
            assertThat(world.works()).contains("Stop");
        }
    }

    @Test
    void waitsForANextLeaderThatCountsNobodyUntilItLeads() {
        var world = standbyOfAnother().attached().told(follow(2, false)).runs(Duration.ofSeconds(10));
        assertThat(world.works()).isEmpty();
        assertThat(world.told(follow(2)).settles().works()).startsWith("CheckFit", "Follow");
    }

    /** The first write waits for it. */
    @Test
    void asksNothingWhereTheNextLeaderIsKnownToHaveAllThatItHas() {
        var world = cutOff();
        var end = world.postgres().position().orElseThrow();
        var timeline = world.postgres().timeline().orElseThrow();

        for (var other : List.of(
                new SharedWal(new Epoch(1), timeline, new Lsn(end.value() - 1)),
                new SharedWal(new Epoch(1), new Timeline(timeline.value() + 1), end),
                new SharedWal(new Epoch(2), timeline, end))) {
            var asking = cutOff().told(counted(false).withSharedWal(Optional.of(other)));
            assertThat(asking.settles().works()).startsWith("CheckFit");
        }
        world.told(counted(false).withSharedWal(Optional.of(new SharedWal(new Epoch(1), timeline, end))));
        assertThat(world.settles().works()).startsWith("Follow").doesNotContain("CheckFit");
    }

    /** Nothing was taken away from it, but there is nothing more to come either. */
    @Test
    void asksNothingAtAHandoverWhereTheOldLeaderHasEnded() {
        var shared = Optional.of(new SharedWal(
                new Epoch(1),
                counted().postgres().timeline().orElseThrow(),
                counted().postgres().position().orElseThrow()));
        assertThat(counted()
                        .told(counted(false).withSharedWal(shared))
                        .settles()
                        .works())
                .startsWith("CheckFit");
        assertThat(counted()
                        .told(counted(false).inSwitchover().withSharedWal(shared))
                        .settles()
                        .works())
                .startsWith("Follow")
                .doesNotContain("CheckFit");
    }

    /** It has detached in epoch 2. */
    private static AgentWorld cutOff() {
        return counted().told(new Assignment.Detach(new Epoch(2))).settles().forgetsActions();
    }

    /** It streams from the leader of epoch 1, which counts it. */
    private static AgentWorld counted() {
        var first = new Assignment.Follow(
                        new Epoch(1),
                        new InstanceId(AgentWorld.OTHER.cluster(), 3),
                        new NodeAddress("10.0.0.3"),
                        5432,
                        true,
                        Optional.of(AgentWorld.SYSTEM))
                .withQuorum(true);
        return new AgentWorld()
                .runningStandby()
                .attached()
                .told(first)
                .settles()
                .forgetsActions();
    }

    /** Of a leader that counts acknowledgements. */
    private static Assignment.Follow counted(boolean ready) {
        return new Assignment.Follow(
                        new Epoch(2),
                        AgentWorld.OTHER,
                        AgentWorld.OTHER_ADDRESS,
                        5432,
                        ready,
                        Optional.of(AgentWorld.SYSTEM))
                .withQuorum(true);
    }

    private static AgentWorld standbyOfAnother() {
        var world = new AgentWorld().runningStandby();
        world.upstream = Optional.of(new Upstream("pg-test-3", new NodeAddress("10.0.0.3"), 5432));
        return world;
    }

    @Test
    void saysThatItCouldNotLeadOnceEtcdHasNotHeardItForTheTimeOfALease() {
        var world = new AgentWorld().runningStandby().attached().told(follow(2)).settles();
        world.heard(false).runs(Duration.ofSeconds(5));
        assertThat(world.report().cannotBePromoted()).isFalse();
        world.runs(Duration.ofSeconds(10));
        assertThat(world.report().cannotBePromoted()).isTrue();
        assertThat(world.heard(true).report().cannotBePromoted()).isFalse();
    }

    @Test
    void rewindsAFormerPrimaryThatDiverged() {
        var world = formerPrimary();
        world.fit = new Fit.Diverged(new Lsn(900), new Lsn(1000));
        world.told(follow(2)).settles();
        assertThat(world.works()).startsWith("CheckFit", "Rewind", "StartStandby");
        assertThat(world.postgres().state()).isEqualTo(ServerState.RUNNING);
    }

    @Test
    void rewindsAStandbyWhoseWalReceiverRepeatsTheEndOfTheOldTimeline() {
        var world = new AgentWorld().runningStandby().attached().told(follow(2)).settles();
        var fork = new Lsn(world.position.value() - 8);
        world.fit = new Fit.Diverged(fork, world.position);
        world.replay = Optional.of(new PostgresReport.Replay(false, Optional.of(world.position), Optional.empty()));
        world.runs(Duration.ofSeconds(10));
        assertThat(world.works()).doesNotContain("Stop");

        world.replay = Optional.of(new PostgresReport.Replay(false, Optional.of(fork), Optional.empty()));
        for (var second = 0; second < 10; second++) {
            world.streams = second % 2 == 0;
            world.runs(Duration.ofSeconds(1));
        }
        assertThat(world.works()).containsSubsequence("Stop", "Rewind", "StartStandby");
    }

    @Test
    void clonesWhenTheRewindFailsButNotAtOnce() {
        var world = formerPrimary().fails(ServerWork.Rewind.class);
        world.fit = new Fit.Diverged(new Lsn(900), new Lsn(1000));
        world.told(follow(2)).settles();
        assertThat(world.works()).containsExactly("CheckFit", "Rewind");
        assertThat(world.report().obstacle()).contains("rewind failed: no");
        world.fit = new Fit.CanStream();
        world.runs(Duration.ofSeconds(2));
        assertThat(world.works()).containsSequence("Rewind", "Clone", "CheckFit", "StartStandby");
    }

    @Test
    void rewindsLaterWhereTheLeaderIsNotReadyForItAndCopiesNothing() {
        var world = formerPrimary().runsOutOfTime(ServerWork.Rewind.class);
        world.fit = new Fit.Diverged(new Lsn(900), new Lsn(1000));
        world.told(follow(2)).runs(Duration.ofMinutes(5));
        assertThat(world.works()).contains("Rewind").doesNotContain("Clone", "StartStandby");
        world.succeeds(ServerWork.Rewind.class).runs(Duration.ofSeconds(25));
        assertThat(world.works()).doesNotContain("Clone").containsSubsequence("Rewind", "StartStandby");
    }

    @Test
    void doesNotCloneInALoop() {
        var world = new AgentWorld().attached().fails(ServerWork.Clone.class);
        world.told(follow(1)).runs(Duration.ofHours(1));
        assertThat(world.works().stream().filter("Clone"::equals).count()).isBetween(15L, 35L);
        assertThat(world.report().obstacle()).contains("clone failed: no");
    }

    @Test
    void triesToStartForHoursAndNeverWaitsForMinutes() {
        var world = new AgentWorld()
                .stopped(directory(true, true))
                .attached()
                .fails(ServerWork.StartStandby.class)
                .told(follow(1))
                .runs(Duration.ofHours(1))
                .forgetsActions()
                .runs(Duration.ofSeconds(25));
        assertThat(world.works()).contains("StartStandby");
    }

    @Test
    void startsAsSoonAsTheDiskHasRoomAgain() {
        var world = new AgentWorld().stopped(directory(true, true)).attached().fails(ServerWork.StartStandby.class);
        world.hasRoom = false;
        world.told(follow(1)).runs(Duration.ofMinutes(10));
        world.outcomes.clear();
        world.hasRoom = true;
        world.forgetsActions().runs(Duration.ofSeconds(1));
        assertThat(world.works()).contains("StartStandby");
    }

    @Test
    void checksAStandbyThatDoesNotStreamAndMendsItWhenItDiverged() {
        var world = new AgentWorld()
                .runningStandby()
                .attached()
                .told(follow(1))
                .settles()
                .forgetsActions();
        world.streams = false;
        world.fit = new Fit.Diverged(new Lsn(900), new Lsn(1000));
        world.runs(Duration.ofSeconds(4));
        assertThat(world.works()).containsSubsequence("CheckFit", "Stop", "Rewind", "StartStandby");
    }

    @Test
    void clonesAStandbyWhoseNextWalIsGone() {
        var world = new AgentWorld()
                .runningStandby()
                .attached()
                .told(follow(1))
                .settles()
                .forgetsActions();
        world.streams = false;
        world.fit = new Fit.WalRemoved("segment 7 is gone");
        world.runs(Duration.ofSeconds(4));
        assertThat(world.works()).containsSubsequence("CheckFit", "Stop", "Clone");
    }

    @Test
    void isNotHeldUpByACheckThatHangsWhenItShallLead() {
        var world = new AgentWorld().runningStandby().attached().told(follow(1)).settles();
        world.streams = false;
        world.slow(ServerWork.CheckFit.class).runs(Duration.ofSeconds(5));
        assertThat(world.works()).contains("CheckFit");
        world.told(lead(2)).runs(Duration.ofMillis(100));
        assertThat(world.isWritable()).isTrue();
    }

    @Test
    void startsAStandbyAlsoWhenItsLeaderDoesNotAnswerAndStreamsOnceItDoes() {
        var world = new AgentWorld().stopped(directory(true, true)).attached();
        world.fit = new Fit.Unknown("no route");
        world.told(follow(1)).settles();
        assertThat(world.works()).startsWith("CheckFit", "StartAlone").doesNotContain("Follow");
        world.fit = new Fit.CanStream();
        world.runs(Duration.ofSeconds(1));
        assertThat(world.works()).containsSequence("CheckFit", "Follow");
    }

    /** PostgreSQL would connect to it, and take its WAL as soon as there is more of it, of whatever fork. */
    @Test
    void tellsAStandbyThatStartsOfNobodyWhoHasLess() {
        var world = new AgentWorld().stopped(directory(true, true)).attached();
        world.fit = new Fit.Ahead(new Lsn(900), new Lsn(1000));
        world.told(follow(1)).settles();
        assertThat(world.works()).contains("StartAlone").doesNotContain("StartStandby", "Follow");
        world.fit = new Fit.CanStream();
        assertThat(world.settles().works()).contains("Follow");
    }

    @Test
    void forgetsTheLastLeaderWhileTheNextDoesNotAnswer() {
        var world = counted();
        world.streams = false;
        world.fit = new Fit.Unknown("no connection is left");
        world.runs(Duration.ofSeconds(1)).told(follow(2)).runs(Duration.ofSeconds(5));
        assertThat(world.works()).containsOnlyOnce("Detach").doesNotContain("Follow");
        world.fit = new Fit.CanStream();
        assertThat(world.settles().works()).contains("Follow");
    }

    /** It was told to forget it, and PostgreSQL heard that late: the last leader leads again by then. */
    @Test
    void isToldOfItsLastLeaderAgainWhenItMayHaveForgottenIt() {
        var world = new AgentWorld()
                .runningStandby()
                .attached()
                .told(followThird(1))
                .settles();
        world.streams = false;
        world.fit = new Fit.Unknown("it hangs");
        world.runsOutOfTime(ServerWork.Detach.class)
                .runs(Duration.ofSeconds(1))
                .told(follow(2))
                .runs(Duration.ofSeconds(5));
        assertThat(world.works()).contains("Detach");
        world.outcomes.clear();
        world.fit = new Fit.CanStream();
        world.forgetsActions().told(followThird(3)).runs(Duration.ofSeconds(30));
        assertThat(world.works()).contains("Follow");
    }

    private static Assignment followThird(int epoch) {
        return new Assignment.Follow(
                new Epoch(epoch),
                new InstanceId(AgentWorld.OTHER.cluster(), 3),
                new NodeAddress("10.0.0.3"),
                5432,
                true,
                Optional.of(AgentWorld.SYSTEM));
    }

    /** The last leader may be well, and this one only be to relieve it. */
    @Test
    void goesOnReceivingWhileTheNextLeaderDoesNotAnswer() {
        var world = counted();
        world.fit = new Fit.Unknown("no route");
        world.told(follow(2)).runs(Duration.ofSeconds(5));
        assertThat(world.works()).isNotEmpty().containsOnly("CheckFit");
    }

    @Test
    void leavesAFormerPrimaryStoppedWhileTheLeaderDoesNotAnswer() {
        var world = formerPrimary();
        world.fit = new Fit.Unknown("no route");
        world.told(follow(2)).runs(Duration.ofSeconds(20));
        assertThat(world.works()).isNotEmpty().allMatch("CheckFit"::equals);
        assertThat(world.report().obstacle()).contains("the upstream is unreachable: no route");
    }

    @Test
    void endsACopyBeforeItTurnsToAnotherLeader() {
        var world = new AgentWorld()
                .attached()
                .slow(ServerWork.Clone.class)
                .told(follow(1))
                .settles();
        assertThat(world.postgres().state()).isEqualTo(ServerState.CLONING);
        world.told(follow(2)).runs(Duration.ofSeconds(10));
        assertThat(world.works()).containsExactly("Clone");
        assertThat(world.report().accepted().value()).isEqualTo(2);
        world.release().settles();
        assertThat(world.works()).startsWith("Clone", "CheckFit", "StartStandby");
    }

    @Test
    void reportsACopyWithItsProgress() {
        var world = new AgentWorld()
                .attached()
                .slow(ServerWork.Clone.class)
                .told(follow(1))
                .settles();
        var id = world.actions.stream()
                .flatMap(action -> action instanceof Action.RunWork(var serve, ServerWork.Clone _)
                        ? java.util.stream.Stream.of(serve)
                        : java.util.stream.Stream.<Long>empty())
                .findFirst()
                .orElseThrow();
        world.step(new Input.Progressed(
                id, new io.matriarch.agent.postgres.PostgresServer.Progress(5, java.util.Optional.of(10L))));
        world.runs(Duration.ofSeconds(1));
        assertThat(world.report().activity().orElseThrow().doneBytes()).contains(5L);
    }

    @Test
    void movesAsideWhatIsNoWholeDataDirectory() {
        var world = new AgentWorld()
                .stopped(new DataDirectory.Unusable("half a copy"))
                .attached()
                .told(follow(1))
                .settles();
        assertThat(world.works()).startsWith("Clone");
    }
}
