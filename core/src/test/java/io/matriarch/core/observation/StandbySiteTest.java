package io.matriarch.core.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.site.PeerServer;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteReport;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.site.SiteRole;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class StandbySiteTest {

    private static final NodeAddress PEER = new NodeAddress("10.9.0.1");

    private final Scene scene = Scene.aStandbyClusterOf(
            new UpstreamSpec(PEER, 5432),
            Scene.declaration()
                    .settings()
                    .withNamed(new TreeMap<>(Map.of("pg_site_peer", "pg-east", "pg_site_hosts", PEER.value()))));

    @Test
    void aForcedPromotionTakesTheMemberWithTheMostWal() {
        scene.withSite(1, site(false))
                .cutOffStandbyAt(3, "0/4000000")
                .commanded(promote(SiteRequest.Force.WITHOUT_PRIMARY));

        assertThat(scene.recorded().getLast())
                .isInstanceOfSatisfying(
                        FailoverStarted.class,
                        started -> assertThat(started.to()).isEqualTo(Scene.instance(3)));
    }

    @Test
    void anAbortedPromotionSaysWhichSiteIsWritable() {
        scene.withSite(1, site(false)).commanded(promote(SiteRequest.Force.WITHOUT_PRIMARY));

        assertThat(scene.decide(new ClusterCommand.Abort(Optional.of("site-switch"), true)))
                .asString()
                .contains("this site stays the writable one");
    }

    @Test
    void theOtherSiteIsNotUnreachableBeforeItWasAskedOrWhileItStreams() {
        assertThat(scene.decide(promote(SiteRequest.Force.WITHOUT_PRIMARY)))
                .asString()
                .contains("has not reported");
        assertThat(scene.withSite(1, site(false)).decide(promote(SiteRequest.Force.IF_UNREACHABLE)))
                .asString()
                .contains("shows no token");
    }

    @Test
    void aForcedPromotionTakesAMemberOnALaterTimeline() {
        scene.withSite(1, site(false))
                .cutOffStandbyAt(3, "0/4000000")
                .onTimeline(3, 2)
                .commanded(promote(SiteRequest.Force.WITHOUT_PRIMARY));

        assertThat(scene.recorded().getLast())
                .isInstanceOfSatisfying(
                        FailoverStarted.class,
                        started -> assertThat(started.to()).isEqualTo(Scene.instance(3)));
    }

    @Test
    void aForcedPromotionWaitsForEveryHostOfTheOtherSite() {
        var two = Scene.aStandbyClusterOf(
                new UpstreamSpec(PEER, 5432),
                Scene.declaration()
                        .settings()
                        .withNamed(
                                new TreeMap<>(Map.of("pg_site_peer", "pg-east", "pg_site_hosts", PEER + ",10.9.0.2"))));

        assertThat(two.withSite(1, site(false)).decide(promote(SiteRequest.Force.WITHOUT_PRIMARY)))
                .asString()
                .contains("has not reported");
    }

    @Test
    void aSiteThatSendsWalIsNotLostBecauseItAnswersNoQuery() {
        var force = promote(SiteRequest.Force.WITHOUT_PRIMARY);

        assertThat(streamingFromPeer(Duration.ofSeconds(3)).decide(force))
                .asString()
                .contains("10.9.0.1 answers no query, but sends WAL");
        assertThat(streamingFromPeer(Duration.ofSeconds(6)).decide(force)).isInstanceOf(Decision.Accepted.class);
    }

    @Test
    void theNextCandidateOfAForcedPromotionIsOnTheLatestTimelineToo() {
        var quorum = Scene.aStandbyClusterOf(
                new UpstreamSpec(PEER, 5432), scene.state().settings().withRtoAndRpo(Duration.ofSeconds(30), 0));
        quorum.withSite(1, site(false)).commanded(promote(SiteRequest.Force.WITHOUT_PRIMARY));
        quorum.hostVanishes(1).leaseRunsOut();

        for (var second = 0; second < 60 && failovers(quorum).size() < 2; second++) {
            quorum.after(Duration.ofSeconds(1))
                    .cutOffStandbyAt(2, "0/3000000")
                    .onTimeline(2, 2)
                    .cutOffStandbyAt(3, "0/4000000")
                    .onTimeline(3, 1)
                    .react();
        }

        assertThat(failovers(quorum)).containsExactly(Scene.instance(1), Scene.instance(2));
    }

    @Test
    void membersStayPromotableLongAfterTheLastCommitOfTheOtherSite() {
        scene.withSite(1, site(false))
                .cutOffStandbyAt(3, "0/4000000")
                .lastReplayedACommitLongAgo(3)
                .commanded(promote(SiteRequest.Force.WITHOUT_PRIMARY));

        assertThat(failovers(scene)).containsExactly(Scene.instance(3));
    }

    @Test
    void aSiteThatSendsWalThroughItsVirtualIpIsNotLost() {
        var virtualIp = new NodeAddress("10.9.0.100");
        var standby = Scene.aStandbyClusterOf(
                new UpstreamSpec(virtualIp, 5432), scene.state().settings());

        assertThat(streaming(standby, virtualIp, Duration.ofSeconds(1))
                        .decide(promote(SiteRequest.Force.WITHOUT_PRIMARY)))
                .asString()
                .contains("10.9.0.100 answers no query, but sends WAL");
    }

    @Test
    void positionsOnDifferentTimelinesDoNotUnderstateTheLoss() {
        var primary = new PeerServer(
                PEER,
                scene.state().system().orElseThrow(),
                true,
                new Timeline(2),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of(),
                Lsn.parse("0/1000000"),
                Optional.empty());
        scene.withSite(
                1,
                new SiteReport(
                        SiteRecord.of(0, SiteRole.STANDBY),
                        List.of(),
                        List.of(PEER + ": timed out"),
                        Optional.of(primary),
                        Optional.empty(),
                        false));

        assertThat(scene.decide(promote(SiteRequest.Force.WITHOUT_PRIMARY)))
                .asString()
                .contains("all that pg-east has committed on timelines after 1, and after ");
    }

    private static List<InstanceId> failovers(Scene scene) {
        return scene.recorded().stream()
                .flatMap(event -> event instanceof FailoverStarted started ? Stream.of(started.to()) : Stream.empty())
                .toList();
    }

    private Scene streamingFromPeer(Duration silence) {
        return streaming(scene, PEER, silence);
    }

    private static Scene streaming(Scene scene, NodeAddress sender, Duration silence) {
        var own =
                scene.observed().node(Scene.instance(1)).report().orElseThrow().postgres();
        var upstream = new PostgresReport.Upstream(Optional.of(sender), true, Optional.of(silence), own.position());
        var server = new PostgresReport(
                own.state(),
                own.role(),
                own.system(),
                own.timeline(),
                own.position(),
                own.replayed(),
                Optional.of(upstream),
                own.standbys(),
                own.version(),
                own.failure());
        return scene.report(1, server, Optional.of(scene.state().epoch())).withSite(1, site(false));
    }

    @Test
    void aLeaderThatIsBeingRewoundIsNotReplaced() {
        assertThat(scene.starting(1).withSite(1, site(true)).react().recorded()).isEmpty();
        assertThat(scene.withSite(1, site(false)).react().recorded()).hasAtLeastOneElementOfType(LeaderSuspected.class);
    }

    private static SiteReport site(boolean rebuilding) {
        return new SiteReport(
                SiteRecord.of(0, SiteRole.STANDBY),
                List.of(),
                List.of(PEER + ": timed out"),
                Optional.empty(),
                Optional.empty(),
                rebuilding);
    }

    private static ClusterCommand promote(SiteRequest.Force force) {
        return new ClusterCommand.Site(new SiteRequest.Promote(Optional.empty(), force), false);
    }
}
