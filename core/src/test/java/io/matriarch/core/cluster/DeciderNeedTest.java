package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.HostProbe;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class DeciderNeedTest {

    private static final String END = "0/3000000";

    @Test
    void noMemberOfAHealthyClusterNeedsADecider() {
        for (var scene : List.of(Scene.aCluster(), Scene.aQuorumCluster())) {
            assertThat(List.of(need(scene, 1), need(scene, 2), need(scene, 3))).allMatch(Optional::isEmpty);
        }
    }

    @Test
    void everyMemberNeedsOneWhenTheLeaderKeyExpires() {
        assertThat(need(Scene.aCluster().leaseRunsOut(), 3)).contains("pg-test-1 does not hold the leader key");
    }

    @Test
    void aSynchronousStandbyNeedsOneBeforeTheLeaseExpires() {
        assertThat(need(Scene.aQuorumCluster().silentStandbyAt(2, END, HostProbe.Result.NO_ANSWER), 2))
                .contains("it receives no WAL");
    }

    @Test
    void aCrashedPrimaryNeedsOne() {
        assertThat(need(Scene.aCluster().postgresCrashes(1, END), 1)).contains("the leader does not accept writes");
    }

    @Test
    void aStandbyThatIsRecordedAsLostNeedsOneOnlyOnceItStreams() {
        var scene = Scene.aCluster().cutOffStandbyAt(2, END);
        scene.happened(new InstanceLost(instance(2), "gone", scene.now()));
        assertThat(need(scene, 2)).isEmpty();
        assertThat(need(scene.standbyAt(2, END), 2)).contains("it streams and has not joined");
    }

    @Test
    void aLostHostIsNoticedByItsMemberKeyUntilThatIsRecorded() {
        var scene = Scene.aCluster();
        var others = new TreeSet<>(List.of(instance(1), instance(2)));
        assertThat(need(scene, 1, Assignments.of(scene.state(), instance(1)), others))
                .contains("the member key of pg-test-3 has expired");
        scene.happened(new InstanceLost(instance(3), "gone", scene.now()));
        assertThat(need(scene, 1, Assignments.of(scene.state(), instance(1)), others))
                .isEmpty();
    }

    @Test
    void aMemberThatMissedItsAssignmentNeedsOne() {
        var scene = Scene.aCluster();
        var old = Optional.<Assignment>of(new Assignment.Detach(Epoch.NONE));
        assertThat(need(scene, 2, old, new TreeSet<>(scene.state().instances().keySet())))
                .contains("its assignment is outdated");
    }

    private static Optional<String> need(Scene scene, int seq) {
        return need(
                scene,
                seq,
                Assignments.of(scene.state(), instance(seq)),
                new TreeSet<>(scene.state().instances().keySet()));
    }

    private static Optional<String> need(
            Scene scene, int seq, Optional<Assignment> assignment, SortedSet<InstanceId> registered) {
        var report = scene.observed().node(instance(seq)).report().orElseThrow();
        return DeciderNeed.of(
                scene.state(),
                new DeciderNeed.Member(report, assignment, scene.observed().key(), registered));
    }
}
