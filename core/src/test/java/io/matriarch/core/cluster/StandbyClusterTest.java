package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.aStandbyClusterOf;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A cluster that is a standby of a server outside, until it is promoted. */
class StandbyClusterTest {

    private static final UpstreamSpec OUTSIDE = new UpstreamSpec(new NodeAddress("10.9.9.9"), 5432);

    private static Assignment.Lead leads(Scene scene, int seq) {
        return (Assignment.Lead) Assignments.of(scene.state(), instance(seq)).orElseThrow();
    }

    private static ClusterCommand.Apply declaredWithoutUpstream() {
        return new ClusterCommand.Apply(Scene.declaration());
    }

    @Test
    void itsLeaderFollowsTheServerOutsideAndTheOthersFollowIt() {
        var scene = aStandbyClusterOf(OUTSIDE).react();
        assertThat(scene.recorded()).isEmpty();
        assertThat(leads(scene, 1).upstream()).contains(OUTSIDE);
        assertThat(Assignments.of(scene.state(), instance(2)))
                .get()
                .isInstanceOfSatisfying(Assignment.Follow.class, follow -> {
                    assertThat(follow.leader()).isEqualTo(instance(1));
                    assertThat(follow.relay().map(Assignment.Relay::instance))
                            .as("a standby itself")
                            .contains(instance(1));
                });
        assertThat(InstanceRows.of(scene.state(), scene.observed()))
                .extracting(row -> row.role() + " " + row.state())
                .containsExactly("standby_leader streaming", "replica streaming", "replica streaming");
    }

    @Test
    void allOfItMayBeLate() {
        var late = new UpstreamSpec(OUTSIDE.address(), OUTSIDE.port(), Optional.of(Duration.ofHours(8)));
        var scene = aStandbyClusterOf(late).cutOffStandbyAt(3, "0/2000000").after(Duration.ofMinutes(5));
        scene.standbyLeaderAt(1, "0/3000000").standbyAt(2, "0/3000000").cutOffStandbyAt(3, "0/2000000");
        assertThat(scene.react().recorded()).isEmpty();
        assertThat(InstanceRows.of(scene.state(), scene.observed()))
                .extracting(row -> row.state() + ": " + row.note().orElseThrow())
                .containsExactly(
                        "streaming: upstream 10.9.9.9:5432, delayed replica: replays WAL after 8 h",
                        "streaming: delayed replica: replays WAL after 8 h",
                        "delayed: delayed replica: replays WAL after 8 h");
    }

    @Test
    void whoReplacesItsLeaderIsNotPromoted() {
        var scene = aStandbyClusterOf(OUTSIDE).hostVanishes(1).after(Duration.ofSeconds(30));
        scene.standbyAt(2, "0/3000000").standbyAt(3, "0/2000000").react();
        scene.leaseRunsOut().after(Duration.ofSeconds(5));
        scene.standbyAt(2, "0/3000000").standbyAt(3, "0/2000000").react();
        assertThat(scene.recorded().getLast())
                .isInstanceOfSatisfying(
                        FailoverStarted.class,
                        started -> assertThat(started.to()).isEqualTo(instance(2)));
        assertThat(leads(scene, 2).upstream()).contains(OUTSIDE);

        scene.leaderKeyHeldBy(2).standbyLeaderAt(2, "0/3000000").react();
        assertThat(scene.recorded().getLast()).isInstanceOf(FailoverCompleted.class);
        assertThat(leads(scene, 2).upstream()).contains(OUTSIDE);
    }

    /** Its agent goes on reporting, so its last report is not when it was last healthy. */
    @Test
    void itsLeaderWasLastWellWhenItLastRan() {
        var scene = aStandbyClusterOf(OUTSIDE);
        var well = scene.now();
        scene.after(Duration.ofSeconds(2)).postgresCrashes(1, "0/3000000").react();
        assertThat(scene.recorded().getFirst())
                .isInstanceOfSatisfying(
                        LeaderSuspected.class,
                        suspected -> assertThat(suspected.lastWellAt()).isEqualTo(well));
    }

    @Test
    void aSwitchoverStopsNobody() {
        var scene = aStandbyClusterOf(OUTSIDE).commanded(new ClusterCommand.Switchover(Optional.of(instance(3))));
        assertThat(scene.recorded()).singleElement().isInstanceOf(FailoverStarted.class);
        assertThat(leads(scene, 3).upstream()).contains(OUTSIDE);
    }

    /** All but its leader have been restarted. */
    @Test
    void whoHandsOverForParametersSaysSoAndNotThatAnOperatorAskedForIt() {
        var scene = aStandbyClusterOf(OUTSIDE);
        var settings = scene.state().settings().withParameters(new TreeMap<>(Map.of("shared_buffers", "2GB")));
        scene.commanded(new ClusterCommand.Apply(
                new ClusterSpec(Scene.CLUSTER, settings, Scene.declaration().instances())));
        var mark = Optional.of(scene.state().settings().parameterDigest());
        for (var seq = 1; seq <= 3; seq++) {
            var pending = new TreeMap<>(seq == 1 ? Map.of("shared_buffers", "2GB") : Map.of());
            scene.withParameters(seq, new ParameterReport(mark, pending, List.of(), new TreeMap<>()));
        }
        assertThat(scene.react().recorded().getLast()).isInstanceOfSatisfying(FailoverStarted.class, started -> {
            assertThat(started.reason()).contains("shared_buffers requires a restart of pg-test-1");
            assertThat(started.evidence()).isEmpty();
        });
    }

    /** The server outside has more connections than are declared here. */
    @Test
    void whatItsMembersKeepForTheirUpstreamRestartsNobody() {
        var scene = aStandbyClusterOf(OUTSIDE);
        var mark = Optional.of(scene.state().settings().parameterDigest());
        for (var seq = 1; seq <= 3; seq++) {
            scene.withParameters(
                    seq, new ParameterReport(mark, new TreeMap<>(), List.of("max_connections"), new TreeMap<>()));
        }
        scene.commanded(new ClusterCommand.Apply(new ClusterSpec(
                        Scene.CLUSTER,
                        scene.state().settings(),
                        Scene.declaration().instances())))
                .react();
        assertThat(scene.recorded()).isEmpty();
    }

    @Test
    void isPromotedInAnEpochOfItsOwnOnceItIsDeclaredWithoutUpstream() {
        var scene = aStandbyClusterOf(OUTSIDE).commanded(declaredWithoutUpstream());
        assertThat(scene.recorded())
                .<Class<?>>extracting(ClusterEvent::getClass)
                .containsExactly(ClusterReconfigured.class, PromotionStarted.class);
        assertThat(leads(scene, 1).epoch()).isEqualTo(new Epoch(2));
        assertThat(leads(scene, 1).upstream()).isEmpty();
        // It was a standby under the key of that epoch for a moment: that is not the end of it.
        scene.standbyLeaderAt(1, "0/3000000").react();
        assertThat(scene.recorded()).hasSize(2);
        scene.leaderKeyHeldBy(1).primaryAt(1, "0/3000000").react();
        assertThat(scene.recorded().getLast()).isInstanceOf(FailoverCompleted.class);
    }

    @Test
    void nobodyAcceptsWritesBeforeThatIsDecidedAlsoWhenTheLeaderIsNotWell() {
        var scene = aStandbyClusterOf(OUTSIDE).hostVanishes(1).commanded(declaredWithoutUpstream());
        assertThat(scene.recorded()).singleElement().isInstanceOf(ClusterReconfigured.class);
        assertThat(leads(scene, 1).upstream()).contains(OUTSIDE);

        scene.attached(1).standbyLeaderAt(1, "0/3000000").react();
        assertThat(scene.recorded().getLast()).isInstanceOf(PromotionStarted.class);
        // The decision holds, whichever member is promoted in the end.
        var begun = (PromotionStarted) scene.recorded().getLast();
        scene.happened(new FailoverAbandoned(
                begun.operation(), begun.epoch(), begun.leader(), "it did not lead in time", scene.now()));
        assertThat(scene.state().isStandby()).isFalse();
    }

    /** It runs and reports, but cannot reach etcd. Clients have waited long enough for its promotion. */
    @Test
    void anotherIsPromotedAtOnceWhenTheLeaderCouldNotBe() {
        var scene = aStandbyClusterOf(OUTSIDE).commanded(declaredWithoutUpstream());
        scene.leaseRunsOut().after(Duration.ofSeconds(21));
        scene.standbyAt(1, "0/3000000").standbyAt(2, "0/3000000").standbyAt(3, "0/3000000");
        scene.react().react();
        assertThat(scene.recorded())
                .<Class<?>>extracting(ClusterEvent::getClass)
                .endsWith(LeaderSuspected.class, FailoverAbandoned.class, FailoverStarted.class);
        assertThat(((FailoverStarted) scene.recorded().getLast()).to()).isNotEqualTo(instance(1));
    }

    @Test
    void inQuorumModeItsLeaderIsTriedAgainAlthoughAllHaveFollowedTheUpstreamToALaterTimeline() {
        var quorum = Scene.declaration().settings().withRtoAndRpo(Duration.ofSeconds(30), 0);
        var scene = aStandbyClusterOf(OUTSIDE, quorum);
        var declared = Scene.declaration();
        scene.commanded(new ClusterCommand.Apply(new ClusterSpec(declared.name(), quorum, declared.instances())));
        var begun = (PromotionStarted) scene.recorded().getLast();
        scene.happened(new FailoverAbandoned(begun.operation(), begun.epoch(), begun.leader(), "no etcd", scene.now()));

        scene.after(Duration.ofSeconds(3)).standbyAt(1, "0/3000000").onTimeline(1, 2);
        List.of(2, 3).forEach(seq -> scene.standbyAt(seq, "0/3000000").onTimeline(seq, 3));
        assertThat(scene.react().state().change())
                .as("while the others are ahead of it")
                .isEmpty();

        for (var round = 0; round < 2; round++) {
            scene.after(Duration.ofSeconds(3));
            List.of(1, 2, 3).forEach(seq -> scene.standbyAt(seq, "0/3000000").onTimeline(seq, 2));
            scene.react();
        }

        assertThat(scene.state().change().map(change -> change.subject())).contains(instance(1));
    }

    private static Scene promotingTheSecondInPlaceOfTheLeader() {
        var scene = aStandbyClusterOf(OUTSIDE).hostVanishes(1).commanded(declaredWithoutUpstream());
        scene.after(Duration.ofSeconds(30)).standbyAt(2, "0/3000000").standbyAt(3, "0/2000000");
        assertThat(scene.react().state().change().orElseThrow().subject()).isEqualTo(instance(2));
        return scene;
    }

    @Test
    void aSubstituteThatIsReachableAndIsNotPromotedIsReplaced() {
        var scene = promotingTheSecondInPlaceOfTheLeader().after(Duration.ofMinutes(1));
        scene.standbyAt(2, "0/3000000").standbyAt(3, "0/2000000").react();

        assertThat(scene.recorded().getLast()).isInstanceOfSatisfying(PromotionStarted.class, again -> {
            assertThat(again.leader()).isEqualTo(instance(3));
            assertThat(again.reason()).startsWith("pg-test-2 did not become leader");
        });
    }

    @Test
    void aMemberThatReturnsWithMoreWalIsTheNextSubstitute() {
        var scene = promotingTheSecondInPlaceOfTheLeader().after(Duration.ofMinutes(1));
        scene.happened(new InstanceAdded(
                        new InstanceSpec(instance(4), new NodeAddress("10.10.10.14"), DeclaredRole.REPLICA),
                        scene.now()))
                .happened(new InstanceJoined(
                        instance(4), new Timeline(1), "streams", Optional.empty(), Optional.empty(), scene.now()));
        scene.attached(4)
                .standbyAt(4, "0/4000000")
                .standbyAt(2, "0/3000000")
                .standbyAt(3, "0/2000000")
                .react();

        assertThat(scene.state().change().map(LeadershipChange::subject)).contains(instance(4));
    }

    @Test
    void aLeaderThatReturnsAfterASubstituteHasHadTheKeyIsNotPreferred() {
        var scene = promotingTheSecondInPlaceOfTheLeader();
        var begun = scene.state().change().orElseThrow();
        scene.happened(new FailoverAbandoned(begun.operation(), begun.epoch(), instance(2), "lost", scene.now()));
        scene.leaderKeyHeldBy(2, begun.epoch()).hostVanishes(2).leaseRunsOut().after(Duration.ofMinutes(1));
        scene.attached(1).standbyAt(1, "0/3000000").standbyAt(3, "0/4000000").react();
        assertThat(scene.state().change()).isEmpty();

        scene.after(Duration.ofSeconds(11));
        scene.standbyAt(1, "0/3000000").standbyAt(3, "0/4000000").react();

        assertThat(scene.state().change().map(LeadershipChange::subject)).contains(instance(3));
    }

    @Test
    void aLeaderThatReturnsWhenAllSubstitutesAreLostIsPromotedInANewEpoch() {
        var scene = promotingTheSecondInPlaceOfTheLeader().hostVanishes(2).hostVanishes(3);
        scene.leaseRunsOut().after(Duration.ofMinutes(1)).react();
        scene.attached(1).standbyAt(1, "0/3000000").react().react();

        assertThat(scene.recorded().getLast()).isInstanceOf(FailoverStarted.class);
        assertThat(leads(scene, 1).epoch()).isEqualTo(new Epoch(3));
    }

    @Test
    void neitherIsALeaderWaitedForThatStandsStill() {
        var scene = aStandbyClusterOf(OUTSIDE).commanded(declaredWithoutUpstream());
        scene.after(Duration.ofSeconds(21));
        var standby =
                scene.standbyAt(1, "0/3000000").observed().node(instance(1)).postgres();
        scene.standbyAt(2, "0/3000000").standbyAt(3, "0/3000000");
        scene.report(1, silent(standby.orElseThrow()), Optional.of(new Epoch(2)))
                .react()
                .react();
        assertThat(scene.recorded()).last().isInstanceOf(FailoverStarted.class);
    }

    private static PostgresReport silent(PostgresReport standby) {
        return new PostgresReport(
                PostgresReport.ServerState.UNKNOWN,
                standby.role(),
                standby.system(),
                standby.timeline(),
                standby.position(),
                standby.replayed(),
                standby.upstream(),
                standby.standbys(),
                standby.version(),
                Optional.of("no answer in time"));
    }

    @Test
    void aLeaderThatHearsLateOfItsPromotionHasTimeForIt() {
        var scene =
                aStandbyClusterOf(OUTSIDE).commanded(declaredWithoutUpstream()).react();
        scene.hostVanishes(1).after(Duration.ofMinutes(1)).react();

        scene.attached(1).unawareStandbyAt(1, "0/3000000").react();
        assertThat(scene.recorded().getLast()).isInstanceOf(PromotionStarted.class);

        scene.after(Duration.ofSeconds(2)).unawareStandbyAt(1, "0/3000000").react();
        assertThat(scene.recorded()).hasAtLeastOneElementOfType(FailoverAbandoned.class);
    }

    @Test
    void aClusterWithDataOfItsOwnBecomesNoStandby() {
        var settings = Scene.declaration().settings();
        var declared = new ClusterSpec(
                Scene.CLUSTER,
                settings.withInterior(settings.databaseSettings().from(OUTSIDE)),
                Scene.declaration().instances());
        assertThat(aCluster().decide(new ClusterCommand.Apply(declared)))
                .isInstanceOfSatisfying(
                        Decision.Refused.class,
                        refused -> assertThat(refused.refusal()).isInstanceOf(Refusal.Contradiction.class));
    }
}
