package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.Absence;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.HostEvents.HostWorkChanged;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.host.HostJob;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whom a command stops waiting for, and whom it does not. */
final class AbsencesTest {

    private static final String END = "0/3000000";
    private static final Duration LONG = Duration.ofSeconds(20);

    @Test
    void aStandbyIsLostAfterALeaseAndNotAtOnce() {
        var scene = aCluster().hostVanishes(3).after(Duration.ofSeconds(2));
        assertThat(absences(scene).members()).isEmpty();

        assertThat(absences(scene.after(LONG)).members()).isEqualTo(Map.of(instance(3), Absence.LOST));
    }

    @Test
    void anAgentWhoseHostAnswersHasAMinute() {
        var scene = aCluster().agentVanishes(3).after(Duration.ofSeconds(59));
        assertThat(absences(scene).members()).isEmpty();

        assertThat(absences(scene.after(Duration.ofSeconds(1))).members()).containsOnlyKeys(instance(3));
    }

    @Test
    void aPrimaryIsLostOnceAFailoverShouldHaveReplacedIt() {
        var scene = aCluster().hostVanishes(1).after(LONG);
        assertThat(absences(scene).members()).isEmpty();

        assertThat(absences(scene.after(LONG)).members()).containsOnlyKeys(instance(1));
    }

    @Test
    void aDrainedStandbyIsAbsentButNotAPrimaryThatServesOnADrainedHost() {
        var scene = aCluster();
        var order = new HostOrder(new OperationId("drain"), Optional.empty(), Optional.empty(), true);
        var drained = new HostWork(order, HostWork.Phase.DRAINED, scene.now(), Optional.empty(), Optional.empty());
        scene.happened(new HostWorkChanged(instance(1), drained, scene.now()))
                .happened(new HostWorkChanged(instance(3), drained, scene.now()));

        assertThat(absences(scene).members()).isEqualTo(Map.of(instance(3), Absence.DRAINED));
    }

    @Test
    void anOrchestratorThatIsSlowToConnectHasLostNoMember() {
        assertThat(absences(aCluster().anotherOrchestratorStarts().after(Duration.ofMinutes(5)))
                        .members())
                .isEmpty();
    }

    @Test
    void aSuspectedPrimaryIsNotLostWhileItsFirstAgentIsBeingInstalled() {
        var scene = aCluster().anotherOrchestratorStarts();
        scene.happened(new LeaderSuspected(new Epoch(1), instance(1), scene.now(), List.of(), scene.now()))
                .after(Duration.ofMinutes(5));
        assertThat(absences(scene).members()).containsOnlyKeys(instance(1));

        scene.seen(1, node -> node.withActivity("uploading the agent"));
        assertThat(absences(scene).members()).isEmpty();

        scene.seen(1, node -> node.failedAgain("the connection was closed"));
        assertThat(absences(scene).members()).containsOnlyKeys(instance(1));
    }

    @Test
    void aRestartOfTheLastStandbyIsBlockedByOneThatWasLostBeforeTheRollout() {
        var scene = rollingOut(aCluster().hostVanishes(3).after(LONG));
        assertThat(absences(scene).blocked())
                .as("a reload needs no other standby")
                .isEmpty();

        assertThat(absences(withPendingRestart(scene)).blocked().values())
                .containsExactly(
                        "pg-test-2 needs a restart, and without pg-test-3 too few other standbys are streaming");
    }

    @Test
    void aStandbyThatIsLostDuringARolloutHasUntilItsDeadline() {
        var scene = rollingOut(aCluster())
                .after(Duration.ofSeconds(1))
                .hostVanishes(3)
                .after(LONG);

        assertThat(absences(withPendingRestart(scene)).blocked()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"STOPPING", "DRAINED", "PATCHING", "PATCHED", "REBOOTING"})
    void aMaintenanceEndsByItselfAndBlocksNoRestart(HostWork.Phase phase) {
        var scene = outOfService(Optional.of(new HostJob(true, true)), phase);

        assertThat(absences(withPendingRestart(rollingOut(scene))).blocked()).isEmpty();
    }

    @Test
    void aDrainThatAwaitsAnOperatorBlocksARestart() {
        var scene = outOfService(Optional.empty(), HostWork.Phase.DRAINED);

        assertThat(absences(withPendingRestart(rollingOut(scene))).blocked()).containsOnlyKeys("rollout");
    }

    @Test
    void aDeletionGivesAStalledAgentAMinute() {
        var scene = aCluster();
        var removal = new OperationId("removal");
        scene.happened(new ClusterRemovalStarted(removal, true, scene.now()))
                .workEnded(1, removal, Optional.empty())
                .workEnded(2, removal, Optional.empty())
                .agentVanishes(3)
                .after(Duration.ofSeconds(59));
        assertThat(absences(scene).blocked()).isEmpty();

        assertThat(absences(scene.after(Duration.ofSeconds(1))).blocked().values())
                .containsExactly("the data of pg-test-3 cannot be deleted");
    }

    @Test
    void onlyTheApplyThatDeclaresANewHostWaitsForIt() {
        var scene = withNewMember().hostVanishes(4).after(Duration.ofMinutes(9));
        assertThat(absences(scene).members()).isEmpty();

        assertThat(absences(scene.appliedAgain()).members()).isEqualTo(Map.of(instance(4), Absence.UNBUILT));
    }

    @Test
    void aLaterApplyGivesANewHostTwoMinutesFromItsDeclaration() {
        var scene = withNewMember().hostVanishes(4).after(Duration.ofMinutes(1)).appliedAgain();
        assertThat(absences(scene).members()).isEmpty();

        assertThat(absences(scene.after(Duration.ofMinutes(1))).members()).containsOnlyKeys(instance(4));
    }

    @Test
    void anotherOrchestratorFindsAnUnbuiltMemberLostOnceItsLoginHasFailed() {
        var scene = withNewMember()
                .anotherOrchestratorStarts()
                .after(Duration.ofMinutes(5))
                .appliedAgain();
        assertThat(absences(scene).members()).as("no login was tried").isEmpty();

        scene.hostVanishes(4).seen(4, node -> node.failedAgain("the connection timed out"));
        assertThat(absences(scene).members()).isEqualTo(Map.of(instance(4), Absence.UNBUILT));
    }

    @Test
    void aNewHostThatAnswersAtLastIsWaitedForAgain() {
        var scene = withNewMember().hostVanishes(4).after(Duration.ofHours(1)).appliedAgain();

        assertThat(absences(scene.seen(4, node -> node.withActivity("uploading the agent")))
                        .members())
                .isEmpty();
    }

    @Test
    void aReleaseIsBlockedByALostPrimary() {
        var cluster = ModelCluster.managed(false).commanded(new ClusterCommand.Release(true));
        for (var round = 0; round < 10; round++) {
            cluster.round(() -> cluster.state()
                    .handover()
                    .filter(release -> release.step() == HandoverStep.RESTORE_PATRONI)
                    .ifPresent(_ -> cluster.lose(1)));
        }
        assertThat(cluster.state().handover().orElseThrow().problem()).isPresent();
        assertThat(cluster.live().absences().stream().flatMap(found -> found.blocked().values().stream()))
                .isEmpty();

        assertThat(cluster.runFor(Duration.ofMinutes(1))
                        .live()
                        .absences()
                        .orElseThrow()
                        .blocked()
                        .values())
                .containsExactly("the primary is unreachable or stopped");
    }

    private static Scene withNewMember() {
        var scene = aCluster();
        var spec = new InstanceSpec(instance(4), new NodeAddress("10.10.10.14"), DeclaredRole.REPLICA);
        return scene.happened(new InstanceAdded(spec, scene.now()))
                .after(Duration.ofMillis(1))
                .appliedAgain();
    }

    private static Scene outOfService(Optional<HostJob> job, HostWork.Phase phase) {
        var scene = aCluster();
        var order = new HostOrder(new OperationId("host"), job, Optional.empty(), false);
        var work = new HostWork(order, phase, scene.now(), Optional.empty(), Optional.empty());
        return scene.happened(new HostWorkChanged(instance(3), work, scene.now()));
    }

    private static Scene rollingOut(Scene scene) {
        return scene.happened(new RolloutStarted(new OperationId("rollout"), List.of("shared_buffers"), scene.now()));
    }

    private static Scene withPendingRestart(Scene scene) {
        return scene.standbyAt(2, END)
                .withParameters(
                        2,
                        new ParameterReport(
                                Optional.of(scene.state().settings().parameterDigest()),
                                new TreeMap<>(Map.of("shared_buffers", "128MB")),
                                List.of(),
                                new TreeMap<>()));
    }

    private static Absences absences(Scene scene) {
        return LiveInputs.of(scene.state(), scene.observed(), scene.now(), Optional.empty())
                .absences()
                .orElseGet(() -> new Absences(new TreeMap<>(), new TreeMap<>()));
    }
}
