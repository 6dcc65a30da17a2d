package io.matriarch.agent.rules;

import static io.matriarch.agent.state.AgentWorld.directory;
import static io.matriarch.agent.state.AgentWorld.lead;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.state.AgentWorld;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.Stall;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.site.PeerServer;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** How an agent leads a cluster that is a standby of a server outside. */
public class StandbyLeadingTest {

    private static final UpstreamSpec OUTSIDE = new UpstreamSpec(new NodeAddress("10.9.9.9"), 5436);

    private static Assignment leadStandbys(long epoch, boolean first) {
        return new Assignment.Lead(
                        new Epoch(epoch),
                        first,
                        first ? Optional.empty() : Optional.of(AgentWorld.SYSTEM),
                        Optional.empty(),
                        Optional.empty())
                .withUpstream(Optional.of(OUTSIDE));
    }

    @Test
    void copiesTheServerOutsideAndHoldsTheKeyWithoutEverAcceptingWrites() {
        var world = new AgentWorld().attached().told(leadStandbys(1, true)).runs(Duration.ofMinutes(1));
        assertThat(world.works())
                .containsExactly("Acquire 1", "Clone", "CheckFit", "StartStandby", "DiscardReplaced", "Converge");
        assertThat(world.upstream).contains(new Upstream("upstream", OUTSIDE.address(), OUTSIDE.port()));
        assertThat(world.holder).contains(AgentWorld.SELF.value());
        assertThat(world.state.lastReport()).get().matches(AgentReport::holdsKeyAsStandby);
        assertThat(world.state.leader()).contains(AgentWorld.SELF);
    }

    /** Else its pooler would take clients of a primary. */
    @Test
    void countsAsLeaderOfClientsOnlyOnceItIsPromoted() {
        var world = new AgentWorld().attached().told(leadStandbys(1, true)).settles();
        assertThat(new Availability(world.state).lastPrimaryNanos(Optional.empty(), 7))
                .isEmpty();
        world.told(lead(2)).settles();
        assertThat(new Availability(world.state).lastPrimaryNanos(Optional.empty(), 7))
                .contains(7L);
    }

    @Test
    void runsOnWithoutTheKeyAndTakesItAgain() {
        var world = new AgentWorld().attached().told(leadStandbys(1, true)).settles();
        world.etcdAnswers = false;
        world.runs(Duration.ofMinutes(1));
        assertThat(world.works()).doesNotContain("Stop");
        assertThat(world.running).isPresent();
        world.holder = Optional.empty();
        world.etcdAnswers = true;
        world.runs(Duration.ofSeconds(5));
        assertThat(world.holder).contains(AgentWorld.SELF.value());
    }

    /** Nothing else would show it: it has no lease to lose, and its next step needs etcd. */
    @Test
    void saysThatEtcdDoesNotHearIt() {
        var world = new AgentWorld().attached().told(leadStandbys(1, true)).settles();
        world.heard(false).runs(Duration.ofSeconds(30));
        assertThat(world.report().cannotBePromoted()).isTrue();
        assertThat(world.heard(true).report().cannotBePromoted()).isFalse();
    }

    @Test
    void isPromotedInALaterEpoch() {
        var world = new AgentWorld().attached().told(leadStandbys(1, true)).settles();
        world.told(lead(2)).settles();
        assertThat(world.works()).contains("Promote");
        assertThat(world.recorded).isEqualTo(new Epoch(2));
        assertThat(world.state.lastReport()).get().matches(AgentReport::servesWrites);
    }

    @Test
    void isPromotedInQuorumModeBeforeAnybodyIsToAcknowledge() {
        var world = new AgentWorld().attached().told(leadStandbys(1, true)).settles();
        world.told(AgentWorld.leadCounting(2, StandbySet.NONE)).settles();
        assertThat(world.state.lastReport()).get().matches(AgentReport::servesWrites);
    }

    @Test
    void givesTheKeyBackWhenAnotherShallLead() {
        var world = new AgentWorld().attached().told(leadStandbys(1, true)).settles();
        world.told(AgentWorld.follow(2, false)).settles();
        assertThat(world.holder).isEmpty();
        assertThat(world.works()).doesNotContain("Stop");
    }

    /** Else the next member would be made leader, and each in turn would be cloned from the other site. */
    @Test
    void isRebuildingUntilItRunsOnTheCloneThatFollowsAFailedRewind() {
        var world = cloningFromTheOtherSite(new Fit.OtherFork(new Lsn(900), new Lsn(1000)));
        assertThat(world.works()).containsSubsequence("Rewind", "Clone");
        assertThat(isRebuilding(world)).isTrue();

        world.fit = new Fit.CanStream();
        world.release().slow(ServerWork.StartStandby.class).runs(Duration.ofSeconds(5));
        assertThat(world.works()).endsWith("StartStandby");
        assertThat(isRebuilding(world)).isTrue();
    }

    @Test
    void isNoLongerRebuildingOnceACloneHasFailed() {
        for (var fit : List.of(new Fit.OtherFork(new Lsn(900), new Lsn(1000)), new Fit.WalRemoved("gone"))) {
            var world = cloningFromTheOtherSite(fit);
            assertThat(isRebuilding(world)).isTrue();

            world.fails(ServerWork.Clone.class)
                    .release()
                    .slow(ServerWork.Clone.class)
                    .runs(Duration.ofSeconds(5));
            assertThat(isRebuilding(world)).isFalse();
        }
    }

    @Test
    void aCloneIsForgottenOnceItStreams() {
        var world = cloningFromTheOtherSite(new Fit.WalRemoved("gone"));
        world.fit = new Fit.CanStream();
        world.release().runs(Duration.ofSeconds(30));

        assertThat(world.state.rejoin().stall()).isEqualTo(Stall.NONE);
    }

    private static boolean isRebuilding(AgentWorld world) {
        return world.report().site().orElseThrow().rebuilding();
    }

    @Test
    void clientsStayWithTheLastPrimaryUntilItIsLostOrAnotherIsPromoted() {
        var first = OUTSIDE.address();
        var second = new NodeAddress("10.9.9.2");
        var settings = ClusterSettings.defaults()
                .withNamed(new TreeMap<>(
                        Map.of("pg_site_peer", "pg-east", "pg_site_hosts", first.value() + "," + second.value())));
        var world = new AgentWorld()
                .stopped(directory(true, true))
                .attached()
                .told(new ToAgent.Configure(AgentWorld.config(settings)))
                .told(leadStandbys(2, false));
        world.step(peer(first, SiteRole.WRITABLE));

        world.step(new Input.PeerSeen(first, Optional.empty(), "the database system is shutting down"));
        world.step(peer(second, SiteRole.DEMOTED));

        assertThat(world.state.probe().site().primary().map(PeerServer::address))
                .contains(second);
        assertThat(new SiteClients(world.state).target()).contains(new UpstreamSpec(first, 6433));

        world.runs(AgentWorld.TIMINGS.demotion().plusSeconds(1));
        world.step(new Input.PeerSeen(first, Optional.empty(), "no route to host"));

        assertThat(new SiteClients(world.state).target()).contains(new UpstreamSpec(second, 6433));

        world.step(peer(first, SiteRole.WRITABLE));

        assertThat(new SiteClients(world.state).target()).contains(new UpstreamSpec(first, 6433));
    }

    public static Input peer(NodeAddress address, SiteRole role) {
        var server = new PeerServer(
                address,
                AgentWorld.SYSTEM,
                role == SiteRole.WRITABLE,
                new Timeline(1),
                Optional.of(SiteRecord.of(1, role)),
                Optional.of(6432),
                Optional.empty(),
                List.of(),
                List.of(),
                new Lsn(2000),
                Optional.empty());
        return new Input.PeerSeen(address, Optional.of(server), "");
    }

    private static AgentWorld cloningFromTheOtherSite(Fit fit) {
        var settings = ClusterSettings.defaults()
                .withNamed(new TreeMap<>(Map.of(
                        "pg_site_peer",
                        "pg-east",
                        "pg_site_hosts",
                        OUTSIDE.address().value())));
        var primary = new PeerServer(
                OUTSIDE.address(),
                AgentWorld.SYSTEM,
                true,
                new Timeline(2),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of(),
                new Lsn(2000),
                Optional.empty());
        var world = new AgentWorld()
                .stopped(directory(true, true))
                .fails(ServerWork.Rewind.class)
                .slow(ServerWork.Clone.class)
                .attached()
                .told(new ToAgent.Configure(AgentWorld.config(settings)));
        world.fit = fit;
        world.step(new Input.PeerSeen(OUTSIDE.address(), Optional.of(primary), ""));
        return world.told(leadStandbys(2, false)).runs(Duration.ofMinutes(1));
    }

    @Test
    void leavesThePrimaryAloneThatItFindsInsteadOfNothing() {
        var world = new AgentWorld()
                .stopped(directory(false, true))
                .attached()
                .told(leadStandbys(1, true))
                .runs(Duration.ofMinutes(1));
        assertThat(world.works()).doesNotContain("Clone", "Rewind", "StartStandby", "StartPrimary");
        assertThat(world.state.obstacle()).get().asString().contains("that of a primary");
    }
}
