package io.matriarch.core.leadership;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.aQuorumCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.Assignments;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.failover.Assessment;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceRebuildStarted;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.wal.Rebuild;
import io.matriarch.protocol.wal.WalDamage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DamagedStorageTest {
    private static final String END = "0/3000500";

    private static StorageReport readableTo(String lsn) {
        return new StorageReport(
                Optional.of(new WalDamage(Optional.of(Lsn.parse(lsn)), "bad checksum")),
                Optional.empty(),
                false,
                List.of(),
                Optional.empty());
    }

    /** The primary's host is lost, and pg-test-2 is chosen with {@link #END}. */
    private static Scene failover(String other) {
        return aQuorumCluster()
                .hostVanishes(1)
                .after(Duration.ofSeconds(2))
                .cutOffStandbyAt(2, END)
                .cutOffStandbyAt(3, other)
                .react()
                .detachedAt(2, END)
                .detachedAt(3, other)
                .react();
    }

    private static Scene damagedCandidate(String other) {
        return failover(other)
                .cutOffStandbyAt(3, other)
                .cutOffStandbyAt(2, END)
                .withStorage(2, readableTo("0/3000100"))
                .react();
    }

    private static Optional<Lsn> required(Scene scene, int seq) {
        return ((Assignment.Lead) Assignments.of(scene.state(), instance(seq)).orElseThrow()).notBefore();
    }

    @Test
    void theOrderNamesThePositionOnWhichTheDecisionRelied() {
        assertThat(required(failover("0/3000400"), 2)).contains(Lsn.parse(END));
    }

    @Test
    void anotherStandbyWithAsMuchWalReplacesADamagedCandidate() {
        var scene = damagedCandidate(END)
                .detachedAt(2, END)
                .withStorage(2, readableTo("0/3000100"))
                .detachedAt(3, END)
                .react();

        assertThat(scene.recorded())
                .anyMatch(event -> event instanceof FailoverAbandoned abandoned
                        && abandoned.reason().contains("bad checksum"));
        assertThat(required(scene, 3)).contains(Lsn.parse(END));
    }

    @Test
    void aCommitThatOnlyTheDamagedStandbyMayHaveNeedsForce() {
        var scene = damagedCandidate("0/3000400");
        assertThat(scene.assessed())
                .isInstanceOfSatisfying(
                        Assessment.Refuse.class,
                        refusal -> assertThat(refusal.reason())
                                .contains("pg-test-2 does not count", "bad checksum", "--force"));

        scene.commanded(new ClusterCommand.Failover(Optional.empty(), true));

        assertThat(required(scene, 3)).contains(Lsn.parse("0/3000400"));
        assertThat(((FailoverStarted) scene.recorded().getLast()).possibleLoss())
                .contains(new PossibleLoss(0x100, Optional.empty()));
    }

    @Test
    void aStandbyThatReportsLessThanBeforeDoesNotCount() {
        var scene = aQuorumCluster()
                .standbyAt(2, END)
                .hostVanishes(1)
                .after(Duration.ofSeconds(2))
                .cutOffStandbyAt(2, "0/3000100")
                .cutOffStandbyAt(3, "0/3000400")
                .react();

        assertThat(scene.assessed())
                .isInstanceOfSatisfying(
                        Assessment.Refuse.class,
                        refusal -> assertThat(refusal.reason()).contains("it had 0/3000500"));
    }

    @Test
    void anIncompleteRecordThatARestartTookOffIsNoLoss() {
        var scene = aQuorumCluster()
                .standbyAt(2, "0/3002000")
                .hostVanishes(1)
                .after(Duration.ofSeconds(2))
                .cutOffStandbyAt(2, "0/3001F00")
                .cutOffStandbyAt(3, "0/3000400");

        assertThat(scene.react().recorded()).last().isInstanceOf(RevocationStarted.class);
    }

    @Test
    void thePrimarysEndOfWalIsNotBelievedIfAStandbyHasMore() {
        var scene = aQuorumCluster()
                .standbyAt(3, END)
                .postgresCrashes(1, "0/3000100")
                .react()
                .detachedLeaderAt(1, "0/3000100")
                .detachedAt(2, "0/3000100")
                .react();
        assertThat(scene.recorded()).noneMatch(FailoverStarted.class::isInstance);

        assertThat(required(scene.detachedAt(3, END).react(), 3)).contains(Lsn.parse(END));
    }

    @Test
    void aCandidateHasTimeWhileItsReplayAdvances() {
        var scene = failover(END)
                .after(Duration.ofMinutes(5))
                .detachedAt(2, END)
                .withStorage(
                        2, new StorageReport(Optional.empty(), Optional.empty(), true, List.of(), Optional.empty()));
        assertThat(scene.react().recorded()).noneMatch(FailoverAbandoned.class::isInstance);

        assertThat(scene.detachedAt(2, END).react().recorded()).anyMatch(FailoverAbandoned.class::isInstance);
    }

    @Test
    void theOthersStreamFromTheCandidateOnlyAfterItsReplay() {
        var scene = failover(END).applied(2, "0/3000100");
        assertThat(ChangeProgress.isHeldBack(scene.state(), scene.observed(), instance(3), scene.now()))
                .isTrue();

        scene.applied(2, END);
        assertThat(ChangeProgress.isHeldBack(scene.state(), scene.observed(), instance(3), scene.now()))
                .isFalse();
    }

    @Test
    void refusesASwitchoverToADamagedStandby() {
        assertThat(aCluster()
                        .withStorage(2, readableTo("0/2FFFF00"))
                        .decide(new ClusterCommand.Switchover(Optional.of(instance(2)))))
                .isInstanceOfSatisfying(
                        Decision.Refused.class,
                        refused -> assertThat(refused.refusal().sentence()).contains("bad checksum"));
    }

    @Test
    void aDamagedPrimaryContinuesOnlyByForce() {
        var scene = aQuorumCluster()
                .hostVanishes(2)
                .hostVanishes(3)
                .postgresCrashes(1, END)
                .withStorage(1, readableTo("0/3000100"))
                .react();
        assertThat(scene.recorded()).noneMatch(LeaderRestartOrdered.class::isInstance);
        assertThat(scene.decide(new ClusterCommand.Failover(Optional.of(instance(1)), false)))
                .isInstanceOf(Decision.Refused.class);

        assertThat(required(scene.commanded(new ClusterCommand.Failover(Optional.of(instance(1)), true)), 1))
                .contains(Lsn.parse("0/3000100"));
    }

    @Test
    void recordsEachRebuildOnceAcrossOrchestrators() {
        var rebuilds = Stream.of("a", "b", "c")
                .map(id -> new Rebuild(
                        id,
                        Rebuild.Method.CLONE,
                        new Epoch(1),
                        "pg-test-1",
                        "reinit",
                        Optional.empty(),
                        Optional.empty()))
                .toList();
        var scene = aCluster()
                .withStorage(
                        2,
                        new StorageReport(
                                Optional.empty(), Optional.empty(), false, rebuilds.subList(0, 1), Optional.empty()))
                .react()
                .anotherOrchestratorStarts()
                .attached(2)
                .withStorage(
                        2, new StorageReport(Optional.empty(), Optional.empty(), false, rebuilds, Optional.empty()))
                .react();

        assertThat(scene.recorded())
                .extracting(event -> ((InstanceRebuildStarted) event).rebuild())
                .isEqualTo(rebuilds);
    }
}
