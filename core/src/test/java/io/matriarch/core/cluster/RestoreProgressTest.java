package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.instance.TaskProgress;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.sidecar.SidecarSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** From the restore command to the promotion of the restored data. */
class RestoreProgressTest {

    private static final RestoreSpec BEFORE = RestoreSpec.to(new RecoveryTarget.RestorePoint("before"));
    private static final ClusterCommand RESTORE = new ClusterCommand.Restore(Optional.empty(), BEFORE);

    private static Scene withBackups() {
        var scene = aCluster();
        var settings =
                scene.state().settings().withPeriphery(SidecarSettings.NONE.withBackups(Optional.of(BackupSpec.LOCAL)));
        return scene.happened(new ClusterReconfigured(settings, scene.now()));
    }

    private static OperationId operation(Scene scene) {
        return scene.state()
                .instance(instance(1))
                .orElseThrow()
                .task()
                .orElseThrow()
                .operation();
    }

    @Test
    void changesNothingForTheClusterWhileTheDataAreBeingMade() {
        var scene = withBackups().commanded(RESTORE);
        var instance = scene.state().instance(instance(1)).orElseThrow();

        assertThat(AgentTasks.work(scene.state(), scene.observed(), instance))
                .contains(
                        new ToAgent.Perform(operation(scene), new Epoch(1), ToAgent.Work.RESTORE, Optional.of(BEFORE)));
        assertThat(scene.react().recorded()).last().isInstanceOf(InstanceTaskStarted.class);
        assertThat(scene.state().change()).isEmpty();
    }

    @Test
    void leadsWithThemUnderANewEpochAndNobodyElseIsACandidateBeforeItHasThem() {
        var scene = withBackups().commanded(RESTORE);
        var restore = operation(scene);
        scene.workEnded(1, restore, Optional.empty()).react();

        assertThat(scene.recorded()).last().isInstanceOfSatisfying(FailoverStarted.class, started -> {
            assertThat(started.operation()).isEqualTo(restore);
            assertThat(started.to()).isEqualTo(instance(1));
            assertThat(started.restored()).contains(BEFORE);
            assertThat(started.reason()).isEqualTo("point-in-time recovery to restore point before");
        });
        assertThat(Assignments.of(scene.state(), instance(1)))
                .contains(new Assignment.Lead(
                                new Epoch(2), false, scene.state().system(), Optional.empty(), Optional.empty())
                        .withRestored(Optional.of(restore)));
        assertThat(Assignments.of(scene.state(), instance(2)))
                .hasValueSatisfying(goal -> assertThat(goal)
                        .isInstanceOfSatisfying(
                                Assignment.Follow.class,
                                follow -> assertThat(follow.leaderReady()).isFalse()));

        scene.happened(
                new FailoverCompleted(restore, new Epoch(2), instance(1), new Timeline(2), List.of(), scene.now()));
        assertThat(scene.state().instances().values())
                .extracting(instance -> instance.membership())
                .containsExactly(Membership.JOINED, Membership.LOST, Membership.LOST);
        assertThat(scene.state().instance(instance(1)).orElseThrow().task()).isEmpty();
    }

    @Test
    void leavesThePrimaryRunningUntilEtcdAnswers() {
        var scene = withBackups().commanded(RESTORE).etcdFallsSilent();
        scene.workEnded(1, operation(scene), Optional.empty()).react();

        assertThat(scene.state().change()).isEmpty();
        var waiting = RunningOperations.of(scene.state(), scene.observed(), scene.now())
                .getFirst();
        assertThat(waiting.progress().waitsFor()).startsWith("etcd");
        assertThat(scene.decide(waiting.exits().getFirst().command())).isInstanceOf(Decision.Accepted.class);

        assertThat(scene.leaderKeyHeldBy(1).react().recorded()).last().isInstanceOf(FailoverStarted.class);
    }

    @Test
    void namesThePreviousDataDirectoryWhenItsPromotionIsAborted() {
        var scene = withBackups().commanded(RESTORE);
        scene.workEnded(1, operation(scene), Optional.empty()).react();

        assertThat(scene.decide(new ClusterCommand.Abort(Optional.empty(), true)))
                .asString()
                .contains("FailoverAbandoned", "data.before-restore-*");
    }

    @Test
    void hasCostNothingWhenItFails() {
        var scene = withBackups().commanded(RESTORE);
        scene.workEnded(1, operation(scene), Optional.of("no such restore point"))
                .react();

        assertThat(scene.recorded())
                .last()
                .isInstanceOfSatisfying(
                        InstanceTaskFailed.class,
                        failed -> assertThat(failed.reason())
                                .isEqualTo("no such restore point; the restore has not changed the cluster's data"));
        assertThat(scene.state().change()).isEmpty();
        assertThat(scene.state().epoch()).isEqualTo(new Epoch(1));
    }

    @Test
    void isOfNoUseOnceAnotherHasComeToLead() {
        var scene = withBackups().commanded(RESTORE).after(Duration.ofMinutes(1));
        var restore = operation(scene);
        scene.happened(new FailoverCompleted(
                        new OperationId("failover"),
                        new Epoch(2),
                        instance(2),
                        new Timeline(2),
                        List.of(),
                        scene.now()))
                .leaderKeyHeldBy(2)
                .primaryAt(2, "0/3000000")
                .standbyAt(1, "0/3000000")
                .workEnded(1, restore, Optional.empty())
                .react();

        assertThat(scene.recorded())
                .filteredOn(InstanceTaskFailed.class::isInstance)
                .singleElement()
                .isInstanceOfSatisfying(
                        InstanceTaskFailed.class,
                        failed -> assertThat(failed.reason()).contains("pg-test-2 became primary during the restore"));
    }

    @Test
    void doesNotTakeTheLeadFromOneWhoMayStillWriteAndCannotBeTold() {
        var scene = withBackups().commanded(new ClusterCommand.Restore(Optional.of(instance(2)), BEFORE));
        var restore = scene.state()
                .instance(instance(2))
                .orElseThrow()
                .task()
                .orElseThrow()
                .operation();
        scene.agentVanishes(1).leaseRunsOut().workEnded(2, restore, Optional.empty());

        assertThat(TaskProgress.events(
                        DecisionContext.preview(scene.state(), scene.observed(), scene.now()), _ -> true))
                .singleElement()
                .isInstanceOfSatisfying(
                        InstanceTaskFailed.class,
                        failed -> assertThat(failed.reason()).contains("pg-test-1 may still accept writes"));
    }

    @Test
    void isRefusedWhereThereAreNoBackups() {
        assertThat(aCluster().decide(RESTORE))
                .isInstanceOfSatisfying(
                        Decision.Refused.class,
                        refused -> assertThat(refused.refusal().sentence()).contains("declares no backups"));
    }
}
