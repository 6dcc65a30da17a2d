package io.matriarch.core.failover;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.LastLeader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UnfencedPrimariesTest {

    /** The host of the first became unreachable, and the second is primary. */
    private static Scene replacedUnseen() {
        return replacedUnseen(aCluster());
    }

    private static Scene replacedUnseen(Scene scene) {
        scene.hostVanishes(1).after(Duration.ofSeconds(10)).leaseRunsOut();
        scene.after(Duration.ofMillis(10))
                .cutOffStandbyAt(2, "0/3000000")
                .cutOffStandbyAt(3, "0/3000000")
                .react();
        scene.leaderKeyHeldBy(2).primaryAt(2, "0/3000000").react();
        assertThat(scene.state().isLedBy(instance(2))).isTrue();
        return scene;
    }

    private static List<InstanceId> toBeFenced(Scene scene) {
        return UnfencedPrimaries.toBeFenced(scene.state(), scene.observed());
    }

    @Test
    void isFencedOnceWhenItsHostIsBackWithoutAnAgent() {
        var scene = replacedUnseen();

        assertThat(toBeFenced(scene)).isEmpty();
        assertThat(toBeFenced(scene.agentVanishes(1))).containsExactly(instance(1));
        assertThat(toBeFenced(scene.fencedOverSsh(1))).isEmpty();
    }

    @Test
    void isNotFencedAgainWhenItsNewAgentIsSlowToReport() {
        var scene =
                replacedUnseen().agentVanishes(1).fencedOverSsh(1).attached(1).after(Duration.ofSeconds(3));

        assertThat(toBeFenced(scene.agentVanishes(1))).isEmpty();
    }

    @Test
    void isFencedIfItsLastAgentNeverHadTheLeaderKey() {
        var running = aCluster().observed().node(instance(1)).postgres().orElseThrow();

        assertThat(toBeFenced(afterAnAgentThatReported(running, 1))).containsExactly(instance(1));
    }

    @Test
    void aServerThatItsAgentHasNotSeenYetIsFencedOnlyIfItWasThePrimary() {
        var unknown = PostgresReport.of(PostgresReport.ServerState.UNKNOWN);

        assertThat(toBeFenced(afterAnAgentThatReported(unknown, 1))).containsExactly(instance(1));
        assertThat(toBeFenced(afterAnAgentThatReported(unknown, 3))).isEmpty();
    }

    private static Scene afterAnAgentThatReported(PostgresReport server, int lastPrimary) {
        var scene = aCluster();
        var last = new LastLeader(
                instance(lastPrimary),
                scene.state().epoch(),
                true,
                Optional.empty(),
                DiscardableWal.nothing(scene.state().system().orElseThrow()),
                Optional.empty());
        scene.report(1, server, Optional.empty())
                .withStorage(
                        1,
                        new StorageReport(
                                Optional.empty(),
                                Optional.empty(),
                                false,
                                List.of(),
                                Optional.empty(),
                                Optional.of(last)));
        return replacedUnseen(scene).agentVanishes(1);
    }

    @Test
    void isLeftAloneOnceItWasSeenAsAStandby() {
        var scene = replacedUnseen().attached(1).standbyAt(1, "0/3000000");

        assertThat(toBeFenced(scene.agentVanishes(1).agentVanishes(2).agentVanishes(3)))
                .isEmpty();
    }

    @Test
    void isLeftAloneWhereItMayLeadAgain() {
        assertThat(toBeFenced(replacedUnseen().agentVanishes(1).etcdFallsSilent()))
                .isEmpty();
        assertThat(toBeFenced(replacedUnseen().agentVanishes(1).leaderKeyHeldBy(1, new Epoch(3))))
                .isEmpty();
    }

    @Test
    void isLeftAloneDuringAPause() {
        assertThat(toBeFenced(replacedUnseen().agentVanishes(1).paused())).isEmpty();
    }
}
