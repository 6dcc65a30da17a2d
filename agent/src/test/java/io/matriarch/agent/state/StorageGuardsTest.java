package io.matriarch.agent.state;

import static io.matriarch.agent.state.AgentWorld.directory;
import static io.matriarch.agent.state.AgentWorld.follow;
import static io.matriarch.agent.state.AgentWorld.lead;
import static io.matriarch.agent.state.AgentWorld.leadNotBefore;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.Rebuild;
import io.matriarch.protocol.wal.RecordedHistory;
import io.matriarch.protocol.wal.WalDamage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StorageGuardsTest {
    private static final WalDamage DAMAGE = new WalDamage(Optional.of(new Lsn(950)), "bad checksum");

    private static StorageReport storage(AgentWorld world) {
        return world.report().storage().orElse(StorageReport.NONE);
    }

    private static AgentWorld behind() {
        var world = new AgentWorld().runningStandby();
        world.applied = Optional.of(new Lsn(950));
        return world;
    }

    private static AgentWorld diverged(boolean beyondDecision) {
        var world = new AgentWorld().stopped(directory(false, true));
        world.fit = new Fit.Diverged(new Lsn(950), new Lsn(1000));
        world.discard = new WalStorage.Discard.Known(
                Optional.of(new DiscardedWal(
                        new Timeline(1),
                        new Lsn(950),
                        new Lsn(1000),
                        Optional.of(1L),
                        Optional.empty(),
                        beyondDecision)),
                Optional.empty());
        return world;
    }

    @Test
    void acquiresTheLeaderKeyOnlyAfterTheReplay() {
        for (var order : List.of(leadNotBefore(2, 1000), lead(2))) {
            var world = behind().told(order).runs(Duration.ofSeconds(30));
            assertThat(world.works()).containsOnly("AwaitReplay");
            assertThat(storage(world).replaying()).isFalse();

            world.applied = Optional.of(new Lsn(990));
            assertThat(storage(world.settles()).replaying()).isTrue();
            assertThat(world.holder).isEmpty();

            world.applied = Optional.empty();
            assertThat(world.settles().isWritable()).isTrue();
        }
    }

    @Test
    void reportsWalThatNoMemberCanSupplyAndIsNotPromoted() {
        var world = behind();
        world.waitsForWal = true;
        world.wal = new WalStorage.Check.Damaged(DAMAGE);

        world.told(leadNotBefore(2, 1000)).runs(Duration.ofSeconds(30));

        assertThat(storage(world).damage()).contains(DAMAGE);
        assertThat(world.works()).containsOnly("AwaitReplay", "RepairWal");
        assertThat(world.told(leadNotBefore(3, 950)).settles().isWritable()).isTrue();
    }

    @Test
    void aPositionInsideARecordIsReachedWithTheRecordBefore() {
        var world = behind();
        world.waitsForWal = true;
        world.wal = new WalStorage.Check.EndsInRecord(new Lsn(950));

        assertThat(world.told(leadNotBefore(2, 1000)).settles().isWritable()).isTrue();
    }

    @Test
    void startsNoPrimaryWhoseRecoveryWouldEndEarly() {
        var world = new AgentWorld().stopped(directory(false, false));
        world.wal = new WalStorage.Check.Damaged(DAMAGE);

        assertThat(world.told(lead(1)).runs(Duration.ofMinutes(1)).works()).isEmpty();
        assertThat(storage(world).damage()).contains(DAMAGE);
        assertThat(world.told(leadNotBefore(2, 950)).settles().works()).containsSubsequence("StartAlone", "Promote");
    }

    @Test
    void startsAReplacedPrimaryOnlyUnderADecisionThatKnowsItsSuccessor() {
        var world = new AgentWorld().stopped(directory(false, false));
        world.wal = new WalStorage.Check.Replaced(new Timeline(3));
        world.told(lead(1)).runs(Duration.ofSeconds(5));
        world.wal = new WalStorage.Check.Intact();

        assertThat(world.told(leadReserving(2, 3)).runs(Duration.ofMinutes(1)).works())
                .isEmpty();
        assertThat(world.holder).isEmpty();
        assertThat(world.report().obstacle().orElseThrow()).contains("timeline 3");
        assertThat(world.told(leadReserving(3, 4)).settles().isWritable()).isTrue();
    }

    private static Assignment.Lead leadReserving(int epoch, int timeline) {
        var plain = lead(epoch);
        return new Assignment.Lead(plain.epoch(), false, plain.system(), Optional.empty(), Optional.empty())
                .withTimeline(Optional.of(new Timeline(timeline)));
    }

    @Test
    void asksTheMembersAgainAfterWaitingForTheLeaderKey() {
        var world = new AgentWorld().stopped(directory(false, false));
        world.etcdAnswers = false;
        world.told(lead(1)).runs(Duration.ofSeconds(30));

        world.wal = new WalStorage.Check.Damaged(DAMAGE);
        world.etcdAnswers = true;

        assertThat(world.runs(Duration.ofSeconds(5)).works()).doesNotContain("StartPrimary");
        assertThat(storage(world).damage()).contains(DAMAGE);
    }

    @Test
    void aCascadingStandbyIsComparedWithTheLeader() {
        var relay = new Assignment.Relay(InstanceId.parse("pg-test-3"), new NodeAddress("10.0.0.3"));

        var world = diverged(true)
                .told(((Assignment.Follow) follow(2)).streamingFrom(relay))
                .settles();

        assertThat(world.actions)
                .anyMatch(action -> action instanceof Action.RunWork(var _, ServerWork.AssessDiscard work)
                        && work.upstream().equals(AgentWorld.UPSTREAM));
    }

    @Test
    void startsNoCopyFromBeforeItsPromotion() {
        var world = new AgentWorld()
                .stopped(directory(true, false))
                .told(lead(2).withHistory(Optional.of(new RecordedHistory(
                        new Timeline(2),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(DiscardableWal.nothing(AgentWorld.SYSTEM)),
                        Optional.empty()))))
                .runs(Duration.ofSeconds(10));

        assertThat(world.works()).isEmpty();
        assertThat(storage(world).damage().orElseThrow().cause()).contains("older copy");
    }

    @Test
    void restartsAndThenClonesAStandbyThatStaysStuck() {
        var world = behind();
        world.streams = false;
        world.wal = new WalStorage.Check.Damaged(DAMAGE);
        world.replay = Optional.of(new PostgresReport.Replay(
                false, Optional.empty(), Optional.of(PostgresReport.Startup.WAITING_FOR_WAL)));

        world.told(follow(1)).runs(Duration.ofSeconds(30));

        assertThat(world.works())
                .containsSubsequence("RepairWal", "Stop", "StartStandby", "RepairWal", "Stop", "Clone");
        assertThat(storage(world).rebuilds().getFirst().reason()).isEqualTo("bad checksum");
    }

    @Test
    void persistsARewindBeforeItBegins() {
        var world = diverged(false)
                .slow(ServerWork.AssessDiscard.class)
                .told(follow(2))
                .settles();
        world.diskWorks = false;
        assertThat(world.release().runs(Duration.ofSeconds(5)).works()).doesNotContain("Rewind");

        world.diskWorks = true;
        assertThat(world.runs(Duration.ofSeconds(1)).works()).contains("Rewind");
        assertThat(storage(world.agentRestarts().settles()).rebuilds())
                .extracting(Rebuild::method)
                .containsExactly(Rebuild.Method.REWIND);
    }

    @Test
    void aReinitQuarantinesWhatItDiscardsBeforeItClones() {
        var world = diverged(true).told(follow(2)).settles();

        world.fit = new Fit.CanStream();
        world.told("reinit", 2, ToAgent.Work.REINIT).runs(Duration.ofSeconds(1));

        assertThat(world.works()).containsSubsequence("QuarantineWal", "Clone");
    }

    @Test
    void keepsItsDataAndRunsAgainIfItsUpstreamNeverSaysWhatItGaveUp() {
        var world = diverged(true);
        world.discard = new WalStorage.Discard.Unpublished(
                ((WalStorage.Discard.Known) world.discard).wal().orElseThrow());

        assertThat(storage(world.told(follow(2)).runs(Duration.ofSeconds(20))).kept())
                .isEmpty();
        assertThat(storage(world.runs(Duration.ofMinutes(2))).kept()).isPresent();
        assertThat(world.works()).contains("StartAlone").doesNotContain("Rewind", "Clone");
    }

    @Test
    void recordsRetriesOfACloneOnce() {
        var world = diverged(false)
                .fails(ServerWork.Rewind.class)
                .fails(ServerWork.Clone.class)
                .told(follow(2))
                .runs(Duration.ofMinutes(2));

        assertThat(world.works()).containsSubsequence("Rewind", "Clone", "Clone", "Clone");
        assertThat(storage(world).rebuilds())
                .extracting(Rebuild::method)
                .containsExactly(Rebuild.Method.REWIND, Rebuild.Method.CLONE);
    }

    @Test
    void keepsTheBetterCopyAcrossRestartsAndEpochsUntilAReinit() {
        var world = diverged(true).told(follow(2)).runs(Duration.ofMinutes(1));
        assertThat(world.works()).containsOnly("CheckFit", "StartAlone");

        world.discard = diverged(false).discard;
        world.stopped(directory(true, false)).agentRestarts().told(follow(3)).runs(Duration.ofMinutes(1));
        assertThat(world.works()).containsOnly("CheckFit", "StartAlone");
        assertThat(storage(world).kept()).isPresent();

        world.fit = new Fit.CanStream();
        world.told("reinit", 3, ToAgent.Work.REINIT).runs(Duration.ofSeconds(1));
        assertThat(storage(world).kept()).isEmpty();
        assertThat(storage(world).rebuilds())
                .extracting(Rebuild::method)
                .containsExactly(Rebuild.Method.KEEP, Rebuild.Method.CLONE);
    }

    @Test
    void followsALaterPrimaryThatHasTheKeptWal() {
        var world = diverged(true).told(follow(2)).runs(Duration.ofSeconds(5));
        world.fit = new Fit.CanStream();

        assertThat(world.told(follow(3)).runs(Duration.ofSeconds(1)).works())
                .contains("Follow")
                .doesNotContain("Rewind", "Clone");
        assertThat(storage(world).kept()).isEmpty();
    }

    @Test
    void anEndOfWalThatIsNotFoundIsDamageOnlyInATestedVersion() {
        assertThat(damageWithoutAnEndOfWal(18)).isPresent();
        assertThat(damageWithoutAnEndOfWal(99)).isEmpty();
    }

    private static Optional<WalDamage> damageWithoutAnEndOfWal(int version) {
        var world = new AgentWorld()
                .stopped(new DataDirectory.Present(
                        AgentWorld.SYSTEM,
                        new Timeline(1),
                        new Timeline(1),
                        false,
                        false,
                        new Lsn(900),
                        version,
                        Optional.empty()));
        world.endIsReadable = false;
        return storage(world.runs(Duration.ofSeconds(5))).damage();
    }
}
