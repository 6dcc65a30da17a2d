package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.aStandbyClusterOf;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.failover.FailoverPolicy;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRecovered;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.wal.DiscardableWal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which WAL each decision discards. */
final class GivenUpWalTest {

    private static final Instant AT = Instant.parse("2026-01-02T00:00:00Z");
    private static final Epoch SECOND = new Epoch(2);

    private static ClusterState failingOver() {
        var state = aCluster()
                .hostVanishes(1)
                .react()
                .after(Duration.ofSeconds(12))
                .leaseRunsOut()
                .after(Duration.ofMillis(10))
                .cutOffStandbyAt(2, "0/3000100")
                .cutOffStandbyAt(3, "0/3000000")
                .react()
                .state();
        assertThat(state.change().orElseThrow().subject()).isEqualTo(instance(2));
        return state;
    }

    private static ClusterState promoted(ClusterState state, int timeline) {
        var change = state.change().orElseThrow();
        return state.evolve(
                new LeaderPromoted(change.operation(), change.epoch(), change.subject(), new Timeline(timeline), AT));
    }

    private static String ranges(ClusterState state) {
        return state.givenUp().stream()
                .flatMap(givenUp -> givenUp.ranges().stream())
                .map(range -> range.first() + "-" + range.last() + "@" + range.from())
                .collect(Collectors.joining(" "));
    }

    @Test
    void aFailoverGivesUpWhatFollowsTheCandidatesPosition() {
        var state = promoted(failingOver(), 2);

        assertThat(ranges(state)).isEqualTo("1-1@0/3000100");
        assertThat(((Assignment.Follow) Assignments.of(state, instance(1)).orElseThrow())
                        .history()
                        .orElseThrow()
                        .givenUp())
                .isEqualTo(state.givenUp());
    }

    @Test
    void anAbortedFailoverGivesUpOnlyItsCandidatesTimeline() {
        var state = failingOver();

        var aborted =
                new FailoverAbandoned(state.change().orElseThrow().operation(), SECOND, instance(2), "timed out", AT);

        assertThat(ranges(state.evolve(aborted))).isEqualTo("2-2@0/0");
    }

    @Test
    void theTimelineOfAnUnreportedPromotionIsGivenUpOnlyUntilThePrimaryReportsIt() {
        var state = promoted(failingOver(), 1);
        assertThat(ranges(state)).isEqualTo("1-1@0/3000100 2-2@0/0");

        var reported = new LeaderRecovered(SECOND, instance(2), "reported", Optional.of(new Timeline(2)), AT);

        assertThat(ranges(state.evolve(reported))).isEqualTo("1-1@0/3000100");
    }

    @Test
    void thePromotionOfAStandbyClusterGivesUpTheRestOfItsUpstreamsTimelines() {
        var upstream = new UpstreamSpec(new NodeAddress("10.20.0.1"), 5432);
        var following = aStandbyClusterOf(upstream)
                .state()
                .evolve(new LeaderRecovered(new Epoch(1), instance(1), "rewound", Optional.of(new Timeline(3)), AT));
        assertThat(((Assignment.Follow) Assignments.of(following, instance(2)).orElseThrow())
                        .history()
                        .orElseThrow()
                        .givenUp()
                        .orElseThrow()
                        .ranges())
                .isEmpty();

        var state = following.evolve(
                new PromotionStarted(new OperationId("promotion"), SECOND, instance(1), upstream, "declared", AT));

        assertThat(ranges(promoted(state, 5))).isEqualTo("1-4@0/0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPromotionGivesUpNothingAfterAForcedAdoption(boolean isInThisJournal) {
        var upstream = new UpstreamSpec(new NodeAddress("10.20.0.1"), 5432);
        var found = aStandbyClusterOf(upstream).state();
        Function<Boolean, ClusterAdopted> adoption = forced -> new ClusterAdopted(
                instance(1),
                new Epoch(101),
                new Epoch(101),
                found.system().orElseThrow(),
                new Timeline(3),
                Optional.empty(),
                found.standbys(),
                List.of(),
                Optional.of(upstream),
                false,
                false,
                List.of(),
                Optional.empty(),
                List.of(new Evidence.OrderedByOperator(forced, AT)),
                AT);

        var state = found.evolve(adoption.apply(isInThisJournal))
                .evolve(adoption.apply(false))
                .evolve(new LeaderRecovered(new Epoch(101), instance(1), "rewound", Optional.of(new Timeline(2)), AT))
                .evolve(new PromotionStarted(
                        new OperationId("promotion"), new Epoch(102), instance(1), upstream, "declared", AT));

        assertThat(ranges(promoted(state, 5))).isEmpty();

        var aborted = state.evolve(
                new FailoverAbandoned(new OperationId("promotion"), new Epoch(102), instance(1), "no etcd", AT));
        assertThat(FailoverPolicy.followsAbortedPromotion(aborted))
                .as("its leader needs a new epoch to become writable")
                .isTrue();
    }

    @Test
    void aSiteThatIsPromotedAgainGivesUpNoTimelineThatItHadSkipped() {
        var settings = Scene.declaration()
                .settings()
                .withNamed(new TreeMap<>(Map.of("pg_site_peer", "pg-east", "pg_site_hosts", "10.20.0.1")));
        var state = aCluster()
                .state()
                .evolve(new ClusterReconfigured(settings, AT))
                .evolve(new SiteRoleChanged(
                        SiteRecord.of(1, SiteRole.WRITABLE), Optional.of(new Timeline(101)), "skipped", AT))
                .evolve(new SiteRoleChanged(SiteRecord.of(2, SiteRole.STANDBY), Optional.empty(), "demoted", AT))
                .evolve(new SiteRoleChanged(
                        SiteRecord.of(3, SiteRole.WRITABLE), Optional.of(new Timeline(102)), "promoted", AT));

        assertThat(ranges(state)).isEqualTo("102-" + DiscardableWal.OPEN + "@0/0");
    }

    @Test
    void decisionsOutlastARemovalButNotABootstrap() {
        var state = promoted(failingOver(), 2)
                .evolve(new ClusterRegistered(Scene.CLUSTER, Scene.declaration().settings(), AT));
        assertThat(ranges(state)).isEqualTo("1-1@0/3000100");

        var bootstrap = new BootstrapStarted(new OperationId("bootstrap"), new Epoch(3), instance(1), AT);

        assertThat(ranges(state.evolve(bootstrap))).isEmpty();
    }
}
