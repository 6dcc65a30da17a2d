package io.matriarch.agent.process;

import static io.matriarch.agent.state.AgentWorld.OTHER;
import static io.matriarch.agent.state.AgentWorld.SELF;
import static io.matriarch.agent.state.AgentWorld.bootstrap;
import static io.matriarch.agent.state.AgentWorld.follow;
import static io.matriarch.agent.state.AgentWorld.lead;
import static io.matriarch.agent.state.AgentWorld.leadCounting;
import static io.matriarch.agent.state.AgentWorld.link;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.agent.rules.StandbyLeadingTest;
import io.matriarch.agent.state.Action;
import io.matriarch.agent.state.AgentWorld;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.FrozenPrimary;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.state.DeadlineWaiver;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules W1 to W6 of ADR 61. */
class WriteDeadlineTest {

    private static final StandbySet STANDBY = new StandbySet(1, new TreeSet<>(List.of(OTHER)));

    private static AgentWorld primary() {
        return new AgentWorld()
                .attached()
                .told(bootstrap(1))
                .settles()
                .told(lead(1))
                .settles()
                .forgetsActions();
    }

    private static AgentWorld frozen() {
        var world = primary();
        world.etcdAnswers = false;
        assertThat(world.runs(ofSeconds(9)).isFrozen()).isTrue();
        return world;
    }

    private static Assignment waived(long epoch) {
        return ((Assignment.Lead) leadCounting(epoch, STANDBY))
                .withWaiver(Optional.of(DeadlineWaiver.SYNCHRONOUS_STANDBYS));
    }

    private static AgentWorld quorumPrimary() {
        var world = primary();
        world.links = List.of(link(OTHER, 1, 1000));
        assertThat(world.told(waived(1)).runs(ofSeconds(3)).watchdogDeadline)
                .isEqualTo(new WatchdogDeadline.Disarmed());
        return world.forgetsActions();
    }

    private static AgentWorld onlyMember() {
        var two = AgentWorld.config();
        var one = new AgentConfig(
                SELF,
                two.address(),
                two.baseDirectory(),
                Optional.empty(),
                two.etcdEndpoints(),
                two.lease(),
                two.settings(),
                two.members().subList(0, 1),
                two.postgresPassword(),
                two.replicationPassword(),
                new TreeMap<>());
        var world = primary()
                .told(new ToAgent.Configure(one))
                .told(lead(1).withWaiver(Optional.of(DeadlineWaiver.ONLY_MEMBER)));
        assertThat(world.settles().watchdogDeadline).isEqualTo(new WatchdogDeadline.Disarmed());
        return world;
    }

    private static void assertRunsOn(AgentWorld world) {
        assertThat(world.works()).doesNotContain("Kill", "Stop", "StartPrimary");
        assertThat(world.isWritable()).isTrue();
        assertThat(world.report().servesWrites()).isTrue();
    }

    private static void assertKilledWithoutAThaw(AgentWorld world) {
        for (var i = 0; i < 2_000 && world.running.isPresent(); i++) {
            assertThat(world.isFrozen()).isTrue();
            world.runs(java.time.Duration.ofMillis(1));
        }
        assertThat(world.running).isEmpty();
    }

    private static void emptyEtcd(AgentWorld world) {
        world.holder = Optional.empty();
        world.recorded = Epoch.NONE;
        world.etcdAnswers = true;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFrozenPrimaryGoesOnWhenEtcdIsBack(boolean underANewAgent) {
        var world = underANewAgent ? frozen().agentRestarts() : frozen();
        assertThat(FrozenPrimary.isShownBy(world.runs(ofSeconds(15)).postgres()))
                .isTrue();
        assertThat(world.isFrozen()).isTrue();
        world.etcdAnswers = true;
        assertRunsOn(world.runs(ofSeconds(2)));
    }

    @Test
    void anAgentThatWakesAcquiresItsExpiredKeyAndThaws() {
        var world = primary().freezes(ofSeconds(15));
        world.holder = Optional.empty();
        assertRunsOn(world.settles());
        assertThat(world.works()).contains("Acquire 1");
    }

    @Test
    void workThatHangsOnTheFrozenServerDoesNotDelayTheThaw() {
        var world = primary().slow(ServerWork.Reconfigure.class).told(new ToAgent.Reload());
        assertRunsOn(world.freezes(ofSeconds(15)).settles());
    }

    @Test
    void aFrozenPrimaryIsKilledPgRtoAfterTheLastRenewal() {
        var world = frozen();
        assertThat(world.runs(ofSeconds(20)).isFrozen()).isTrue();
        assertThat(world.runs(ofSeconds(1)).running).isEmpty();
    }

    @Test
    void inAPauseItStaysFrozen() {
        var world = frozen().told(new ToAgent.Configure(AgentWorld.paused()));
        assertThat(world.runs(ofMinutes(5)).isFrozen()).isTrue();
        world.etcdAnswers = true;
        assertRunsOn(world.runs(ofSeconds(2)));
    }

    @Test
    void aLaterEpochKillsWithoutAThaw() {
        var world = frozen().keyHeld(OTHER.value(), 2);
        world.etcdAnswers = true;
        assertKilledWithoutAThaw(world);
        assertKilledWithoutAThaw(frozen().told(follow(2)));
        assertKilledWithoutAThaw(frozen().told(lead(2)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void backendsWithoutTheirPostmasterAreKilledBeforeTheWatchdogRests(boolean underANewAgent) {
        var world = frozen();
        world.leftovers = true;
        if (underANewAgent) {
            world.running = Optional.empty();
            world.agentRestarts();
        } else {
            world.told(new ToAgent.Configure(AgentWorld.config().withHandsOff()))
                    .settles()
                    .postmasterDies();
        }

        for (var i = 0; i < 2_000 && world.leftovers; i++) {
            assertThat(world.watchdogDeadline.hasPassed(world.now)).isTrue();
            world.runs(java.time.Duration.ofMillis(1));
        }
        assertThat(world.leftovers).isFalse();
    }

    @Test
    void anEmptiedEtcdThawsNothing() {
        var world = frozen();
        emptyEtcd(world);
        assertKilledWithoutAThaw(world);
    }

    @Test
    void aQuorumPrimaryNeedsNeitherItsAgentNorEtcd() {
        var world = quorumPrimary();
        world.etcdAnswers = false;
        assertRunsOn(world.freezes(ofMinutes(5)).runs(ofMinutes(1)));
        assertThat(world.actions)
                .noneMatch(action -> action instanceof Action.MoveDeadline move
                        && move.untilNanos().isPresent());

        world.watchdogDeadline = new WatchdogDeadline.NoWatchdog();
        assertRunsOn(world.freezes(ofMinutes(5)).agentRestarts().runs(ofMinutes(1)));
        assertThat(world.actions)
                .noneMatch(action -> action instanceof Action.MoveDeadline move
                        && move.untilNanos().isPresent());
        assertThat(world.works()).as("the persisted set may be outdated").doesNotContain("Count");
    }

    @Test
    void aRunningAgentFreezesAQuorumPrimaryThatHasNoProof() {
        var world = quorumPrimary().runs(ofSeconds(10));
        world.etcdAnswers = false;
        world.standbysAcknowledge = false;
        assertThat(world.runs(ofSeconds(8)).isFrozen()).isTrue();
    }

    @Test
    void anEmptiedEtcdTakesAPrimaryWithAWaiverOnlyAfterAHeartbeatWrite() {
        var replaced = quorumPrimary().freezes(ofMinutes(1));
        replaced.standbysAcknowledge = false;
        emptyEtcd(replaced);
        assertThat(replaced.agentRestarts().runs(ofSeconds(10)).holder).isEmpty();
        assertThat(replaced.running).isEmpty();

        var current = quorumPrimary().freezes(ofMinutes(1));
        current.heartbeatMillis = 300;
        emptyEtcd(current);
        assertRunsOn(current.agentRestarts().runs(ofSeconds(10)));
        assertThat(current.holder).contains(SELF.value());
    }

    @Test
    void theDeadlineStaysWhileTheEmptySetIsInForceOrTheDeciderPermitsNoWaiver() {
        assertThat(primary().told(waived(1)).runs(ofSeconds(3)).watchdogDeadline)
                .isInstanceOf(WatchdogDeadline.Armed.class);
        assertThat(quorumPrimary().told(leadCounting(1, STANDBY)).settles().watchdogDeadline)
                .isInstanceOf(WatchdogDeadline.Armed.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theEmptySetWaitsForTheWatchdogAndForTheDisk(boolean watchdogAnswers) {
        var world = quorumPrimary();
        world.watchdogAnswers = watchdogAnswers;
        world.diskWorks = !watchdogAnswers;
        assertThat(world.told(lead(1))
                        .runs(ofSeconds(4))
                        .standbys
                        .orElseThrow()
                        .record()
                        .inForce())
                .containsExactly(STANDBY);
        world.watchdogAnswers = true;
        world.diskWorks = true;
        assertThat(world.runs(ofSeconds(3)).waitsFor()).isEqualTo(StandbySet.NONE);
    }

    @Test
    void theKeyOfALaterEpochWaitsForTheWatchdog() {
        var world = quorumPrimary();
        world.watchdogAnswers = false;
        assertThat(world.told(lead(2)).runs(ofSeconds(4)).recorded).isEqualTo(new Epoch(1));
    }

    @Test
    void theOnlyMemberNeedsNeitherItsAgentNorEtcd() {
        var world = onlyMember().forgetsActions();
        world.etcdAnswers = false;
        assertRunsOn(world.freezes(ofMinutes(5)).runs(ofMinutes(1)));
        assertThat(world.report().authority()).isPositive();
        assertThat(world.actions)
                .noneMatch(action -> action instanceof Action.MoveDeadline move
                        && move.untilNanos().isPresent());
    }

    @Test
    void itReportsBeingTheOnlyMemberUntilTheWatchdogIsArmed() {
        var world = onlyMember();
        assertThat(world.runs(ofSeconds(1)).report().onlyMember()).contains(true);
        world.watchdogAnswers = false;
        assertThat(world.told(new ToAgent.Configure(AgentWorld.config()))
                        .told(lead(1))
                        .runs(ofSeconds(1))
                        .report()
                        .onlyMember())
                .contains(true);
        world.watchdogAnswers = true;
        assertThat(world.runs(ofSeconds(2)).report().onlyMember()).isEmpty();
        assertThat(world.watchdogDeadline).isInstanceOf(WatchdogDeadline.Armed.class);
    }

    @Test
    void anEtcdThatIsSlowerThanTheRenewalsStillRecordsTheStandbys() {
        var world = primary();
        world.etcdMillis = 1_100;
        assertRunsOn(world.runs(ofSeconds(5)).told(leadCounting(1, STANDBY)).runs(ofSeconds(20)));
        assertThat(world.waitsFor()).isEqualTo(STANDBY);
    }

    @ParameterizedTest
    @EnumSource(names = {"STANDBY", "WRITABLE"})
    void aThawWaitsForANewAnswerOfTheOtherSite(SiteRole answer) {
        var host = new NodeAddress("10.9.9.2");
        var settings = ClusterSettings.defaults()
                .withNamed(new TreeMap<>(Map.of("pg_site_peer", "pg-east", "pg_site_hosts", host.value())));
        var world = primary().told(new ToAgent.Configure(AgentWorld.config(settings)));
        var beforeTheStall = StandbyLeadingTest.peer(host, SiteRole.STANDBY);
        world.step(beforeTheStall);
        world.freezes(ofSeconds(15)).settles().step(beforeTheStall);
        assertThat(world.runs(ofSeconds(2)).isFrozen()).isTrue();

        world.step(StandbyLeadingTest.peer(host, answer));

        if (answer == SiteRole.STANDBY) {
            assertRunsOn(world.settles());
        } else {
            assertKilledWithoutAThaw(world);
        }
    }

    @Test
    void anAnswerOfTheOtherSiteFromBeforeAStallThawsNothing() {
        var host = new NodeAddress("10.9.9.2");
        var settings = ClusterSettings.defaults()
                .withNamed(new TreeMap<>(Map.of("pg_site_peer", "pg-east", "pg_site_hosts", host.value())));
        var world = frozen().told(new ToAgent.Configure(AgentWorld.config(settings)));
        var answer = StandbyLeadingTest.peer(host, SiteRole.STANDBY);
        world.step(answer);
        world.step(answer);

        world.freezes(ofSeconds(10)).etcdAnswers = true;
        assertThat(world.runs(ofSeconds(3)).isFrozen()).isTrue();

        world.step(answer);
        world.step(answer);
        assertRunsOn(world.settles());
    }

    @Test
    void theStateFileKeepsTheWaiver() {
        for (var world : List.of(quorumPrimary(), onlyMember())) {
            assertThat(world.onDisk.waiver()).isPresent();
            assertThat(ProtocolJson.read(ProtocolJson.write(world.onDisk), PersistedState.class))
                    .isEqualTo(world.onDisk);
        }
    }

    @Test
    void aNewAgentWithAWaiverWithdrawsTheDeadlineThatItsPredecessorLeft() {
        var world = quorumPrimary();
        world.watchdogDeadline = new WatchdogDeadline.Armed(
                world.now + ofSeconds(5).toNanos(), ofSeconds(22).toNanos());
        assertRunsOn(world.agentRestarts().runs(ofMinutes(1)));
    }

    @Test
    void aFrozenPrimaryKeepsItsClaimToTheVirtualIpUntilItIsKilled() {
        var world = frozen();
        assertThat(SideFeatures.remainsPrimaryOf(world.state)).contains(new Epoch(1));
        assertThat(SideFeatures.remainsPrimaryOf(world.runs(ofSeconds(30)).state))
                .isEmpty();
    }
}
