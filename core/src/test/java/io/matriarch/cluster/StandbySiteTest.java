package io.matriarch.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverStarted;
import io.matriarch.protocol.event.LeaderSuspected;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.internal.site.SiteRecord;
import io.matriarch.protocol.internal.site.SiteReport;
import io.matriarch.protocol.internal.site.SiteRequest;
import io.matriarch.protocol.internal.site.SiteRole;
import io.matriarch.protocol.spec.UpstreamSpec;
import io.matriarch.testing.Scene;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
