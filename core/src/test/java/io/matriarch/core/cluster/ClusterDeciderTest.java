package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.CLUSTER;
import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.postgres.RoleDetails;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.SlotReport;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterDeciderTest {

    @Test
    void refusesEverythingForAClusterThatNobodyDeclared() {
        var decision = ClusterDecider.decide(
                ClusterState.unknown(CLUSTER),
                new ClusterCommand.Pause(),
                Observations.none(Instant.EPOCH),
                Instant.EPOCH,
                () -> new OperationId("x"));
        assertThat(decision).isEqualTo(new Decision.Refused(new Refusal.NoSuchCluster(CLUSTER)));
    }

    @Test
    void applyingTheSameAgainChangesNothing() {
        assertThat(aCluster().decide(new ClusterCommand.Apply(spec(ClusterSettings.defaults()))))
                .isEqualTo(new Decision.Accepted(Optional.empty(), List.of()));
    }

    @Test
    void aNewerPasswordIsGoodForItsWholeTermAndTheSameOneNoLonger() {
        var details =
                new RoleDetails(new TreeMap<>(), Optional.of(7), Optional.empty(), Optional.empty(), Optional.empty());
        var guest = new RoleSpec(
                new RoleName("guest"),
                1,
                true,
                false,
                false,
                false,
                true,
                false,
                false,
                -1,
                List.of(),
                Optional.empty(),
                Optional.of(details));
        var declared = ClusterSettings.defaults().withRoles(List.of(guest));
        var before = declared.datedAt(Instant.EPOCH);
        var later = Instant.EPOCH.plus(Duration.ofDays(3));

        var same = declared.keepingDatesOf(before, later).datedAt(later);
        assertThat(same).isEqualTo(before);
        var newer = declared.withRoles(List.of(declared.roles().getFirst().withPasswordRevision(2)))
                .keepingDatesOf(before, later)
                .datedAt(later);
        assertThat(newer.roles().getFirst().detailsOrNone().validUntil()).contains(later.plus(Duration.ofDays(7)));
    }

    @Test
    void applyingAnotherInstanceAddsIt() {
        var fourth = new InstanceSpec(instance(4), new NodeAddress("10.10.10.14"), DeclaredRole.REPLICA);
        assertThat(aCluster().decide(new ClusterCommand.Apply(spec(ClusterSettings.defaults(), fourth))))
                .asInstanceOf(type(Decision.Accepted.class))
                .satisfies(accepted -> assertThat(accepted.events())
                        .singleElement()
                        .isInstanceOfSatisfying(
                                InstanceAdded.class,
                                added -> assertThat(added.instance()).isEqualTo(fourth)));
    }

    @Test
    void applyingOtherSettingsReconfigures() {
        var scene = aCluster().withRpoBytes(5);
        assertThat(scene.decide(new ClusterCommand.Apply(spec(ClusterSettings.defaults()))))
                .asInstanceOf(type(Decision.Accepted.class))
                .satisfies(accepted -> assertThat(accepted.events()).hasOnlyElementsOfType(ClusterReconfigured.class));
    }

    @Test
    void refusesAnInstanceOnAnotherNodeThanItRunsOn() {
        var moved = new ClusterSpec(
                CLUSTER,
                ClusterSettings.defaults(),
                List.of(new InstanceSpec(instance(1), new NodeAddress("10.10.10.99"), DeclaredRole.PRIMARY)));
        assertRefused(aCluster().decide(new ClusterCommand.Apply(moved)), "contradicts-cluster");
    }

    @Test
    void refusesANodeThatIsInUse() {
        var twin = new InstanceSpec(instance(4), new NodeAddress("10.10.10.11"), DeclaredRole.REPLICA);
        assertRefused(aCluster().decide(new ClusterCommand.AddInstance(twin)), "contradicts-cluster");
    }

    @Test
    void switchesOverToTheMostAdvancedUnlessTold() {
        var scene = aCluster().standbyAt(3, "0/3000100");
        assertSwitchesOverTo(3, scene);
        scene.outOfReachOfEtcd(3);
        assertSwitchesOverTo(2, scene);
        assertRefused(scene.decide(new ClusterCommand.Switchover(Optional.of(instance(3)))), "no-candidate");
    }

    /** A journal may have been restored from a time before the last changes of leader. */
    @Test
    void ordersAChangeOfLeaderInAnEpochAfterAllThatEtcdHasRecorded() {
        assertThat(switchover(aCluster().leaderKeyHeldBy(1, new Epoch(7)).react())
                        .epoch())
                .isEqualTo(new Epoch(8));
    }

    private static void assertSwitchesOverTo(int seq, Scene scene) {
        assertThat(switchover(scene).to()).isEqualTo(instance(seq));
    }

    private static SwitchoverStarted switchover(Scene scene) {
        var decision = scene.decide(new ClusterCommand.Switchover(Optional.empty()));
        assertThat(decision).isInstanceOf(Decision.Accepted.class);
        var events = ((Decision.Accepted) decision).events();
        assertThat(events).singleElement().isInstanceOf(SwitchoverStarted.class);
        return (SwitchoverStarted) events.getFirst();
    }

    @Test
    void refusesASwitchoverToTheLeaderToNobodyAndWithoutAHealthyLeader() {
        assertRefused(aCluster().decide(new ClusterCommand.Switchover(Optional.of(instance(1)))), "already-leader");
        assertRefused(aCluster().decide(new ClusterCommand.Switchover(Optional.of(instance(9)))), "no-such-instance");
        assertRefused(aCluster().hostVanishes(1).decide(new ClusterCommand.Switchover(Optional.empty())), "not-ready");
        assertRefused(
                aCluster().hostVanishes(2).decide(new ClusterCommand.Switchover(Optional.of(instance(2)))),
                "no-candidate");
    }

    @Test
    void refusesASecondChangeOfLeaderWhileOneIsUnderWay() {
        var scene = aCluster().commanded(new ClusterCommand.Switchover(Optional.empty()));
        assertRefused(scene.decide(new ClusterCommand.Switchover(Optional.empty())), "operation-in-progress");
        assertRefused(scene.decide(new ClusterCommand.Restart(instance(2))), "operation-in-progress");
    }

    @Test
    void forceOverrulesTheRpoAndNothingElse() {
        var scene = aCluster()
                .withRpoBytes(1000)
                .primaryAt(1, "0/4000000")
                .hostVanishes(1)
                .after(Duration.ofMillis(1500))
                .cutOffStandbyAt(2, "0/3000000")
                .cutOffStandbyAt(3, "0/3000000");
        assertRefused(scene.decide(new ClusterCommand.Failover(Optional.empty(), false)), "no-candidate");
        assertThat(scene.decide(new ClusterCommand.Failover(Optional.empty(), true)))
                .asInstanceOf(type(Decision.Accepted.class))
                .satisfies(accepted -> assertThat(accepted.events()).hasOnlyElementsOfType(FailoverStarted.class));
    }

    @Test
    void forceLetsOneLeadThatHasMissedTheLastFailover() {
        var scene = aCluster()
                .hostVanishes(1)
                .after(Duration.ofMillis(1500))
                .cutOffStandbyAt(2, "0/3000000")
                .cutOffStandbyAt(3, "0/3000000");
        scene.happened(new FailoverCompleted(
                new OperationId("op"), new Epoch(1), instance(1), new Timeline(3), List.of(), scene.now()));
        scene.onTimeline(2, 1).onTimeline(3, 1);
        assertRefused(scene.decide(new ClusterCommand.Failover(Optional.empty(), false)), "no-candidate");
        assertThat(scene.decide(new ClusterCommand.Failover(Optional.empty(), true)))
                .isInstanceOf(Decision.Accepted.class);
    }

    @Test
    void forceStillPrefersWhoHasWhatTheLeaderWrote() {
        var scene = aCluster()
                .hostVanishes(1)
                .after(Duration.ofMillis(1500))
                .cutOffStandbyAt(2, "0/5000000")
                .cutOffStandbyAt(3, "0/4000000");
        scene.happened(new FailoverCompleted(
                new OperationId("op"), new Epoch(1), instance(1), new Timeline(3), List.of(), scene.now()));
        scene.onTimeline(2, 1).onTimeline(3, 3);
        assertThat(scene.decide(new ClusterCommand.Failover(Optional.empty(), true)))
                .asInstanceOf(type(Decision.Accepted.class))
                .satisfies(accepted -> assertThat(accepted.events())
                        .singleElement()
                        .isInstanceOfSatisfying(
                                FailoverStarted.class,
                                started -> assertThat(started.to()).isEqualTo(instance(3))));
    }

    @Test
    void noForceOverrulesSignsOfLife() {
        var streaming = aCluster().hostVanishes(1).leaseRunsOut();
        assertRefused(streaming.decide(new ClusterCommand.Failover(Optional.empty(), true)), "old-leader-not-fenced");
        var unfenced = aCluster().agentVanishes(1).leaseRunsOut();
        assertRefused(unfenced.decide(new ClusterCommand.Failover(Optional.empty(), true)), "old-leader-not-fenced");
    }

    @Test
    void theLeaderIsNeitherReinitialisedNorRemoved() {
        assertRefused(aCluster().decide(new ClusterCommand.Reinit(instance(1))), "instance-is-leader");
        assertRefused(aCluster().decide(new ClusterCommand.RemoveInstance(instance(1), false)), "instance-is-leader");
    }

    @Test
    void aClusterThatDeclaresNoBackupsIsNotBackedUp() {
        assertRefused(aCluster().decide(new ClusterCommand.Backup(BackupType.FULL)), "not-ready");
    }

    @Test
    void doesNotPromiseToDeleteDataThatItCannotReach() {
        var scene = aCluster().hostVanishes(2);
        assertRefused(scene.decide(new ClusterCommand.RemoveInstance(instance(2), true)), "not-ready");
    }

    @Test
    void noCommandDeletesDataThatAreGuarded() {
        var guarded = aCluster().state().settings().withSafeguard(Optional.of(true));
        var scene = aCluster().happened(new ClusterReconfigured(guarded, Instant.parse("2026-01-01T00:00:00Z")));

        assertRefused(scene.decide(new ClusterCommand.RemoveInstance(instance(2), true)), "data-guarded");
        assertRefused(scene.decide(new ClusterCommand.RemoveCluster(true)), "data-guarded");
        assertThat(scene.decide(new ClusterCommand.RemoveCluster(false))).isInstanceOf(Decision.Accepted.class);
    }

    @Test
    void removesAnInstanceWhoseWorkNeverEnds() {
        var scene = aCluster()
                .commanded(new ClusterCommand.Restart(instance(2)))
                .hostVanishes(2)
                .commanded(new ClusterCommand.RemoveInstance(instance(2), false));
        assertThat(scene.recorded())
                .extracting(Object::getClass)
                .containsExactly(InstanceTaskStarted.class, InstanceTaskFailed.class, InstanceTaskStarted.class);
        assertThat(scene.react().state().instance(instance(2))).isEmpty();
    }

    @Test
    void aBackupGivesWayToARestart() {
        var backup = new InstanceTaskStarted(
                new OperationId("backup"), instance(1), TaskKind.BACKUP_FULL, Instant.parse("2026-01-01T00:00:00Z"));
        var scene = aCluster().happened(backup).commanded(new ClusterCommand.Restart(instance(1)));
        assertThat(scene.recorded())
                .extracting(Object::getClass)
                .containsExactly(InstanceTaskStarted.class, InstanceTaskFailed.class, InstanceTaskStarted.class);
    }

    @Test
    void pausesOnceAndResumesOnce() {
        assertRefused(aCluster().decide(new ClusterCommand.Resume()), "nothing-to-do");
        assertRefused(aCluster().paused().decide(new ClusterCommand.Pause()), "nothing-to-do");
    }

    @Test
    void refusesEveryChangeWhileHandsAreOff() {
        var handsOff = new ClusterCommand.Pause(Optional.of(true));
        var event = new ClusterPaused(Instant.EPOCH, Optional.of(true));
        assertThat(aCluster().paused().decide(handsOff)).isInstanceOf(Decision.Accepted.class);
        assertRefused(aCluster().happened(event).decide(handsOff), "nothing-to-do");
        assertRefused(aCluster().happened(event).decide(new ClusterCommand.Restart(instance(2))), "not-ready");
        assertRefused(aCluster().happened(event).decide(new ClusterCommand.RemoveCluster(false)), "not-ready");
        assertThat(aCluster().happened(event).decide(new ClusterCommand.Resume()))
                .isInstanceOf(Decision.Accepted.class);
        assertThat(aCluster()
                        .happened(event)
                        .happened(new ClusterResumed(Instant.EPOCH))
                        .decide(new ClusterCommand.Restart(instance(2))))
                .isInstanceOf(Decision.Accepted.class);
    }

    @Test
    void refusesASwitchoverThatWouldLoseAReplicationSlot() {
        var hasSlot = ParameterReport.NONE.with(SlotReport.of(List.of("cdc")));
        var cluster = aCluster().withParameters(1, hasSlot).withParameters(3, hasSlot);
        assertThat(cluster.decide(new ClusterCommand.Switchover(Optional.of(instance(2)))))
                .isInstanceOfSatisfying(
                        Decision.Refused.class,
                        refused -> assertThat(refused.refusal().sentence())
                                .contains("on pg-test-2, replication slot cdc " + SlotReport.NOT_READY));
        assertThat(cluster.decide(new ClusterCommand.Switchover(Optional.of(instance(3)))))
                .isInstanceOf(Decision.Accepted.class);
    }

    private static ClusterSpec spec(ClusterSettings settings, InstanceSpec... more) {
        var instances = new java.util.ArrayList<InstanceSpec>();
        for (var seq = 1; seq <= 3; seq++) {
            instances.add(new InstanceSpec(
                    instance(seq),
                    new NodeAddress("10.10.10.1" + seq),
                    seq == 1 ? DeclaredRole.PRIMARY : DeclaredRole.REPLICA));
        }
        instances.addAll(List.of(more));
        return new ClusterSpec(CLUSTER, settings, instances);
    }

    private static void assertRefused(Decision decision, String code) {
        assertThat(decision)
                .asInstanceOf(type(Decision.Refused.class))
                .extracting(refused -> refused.refusal().code())
                .isEqualTo(code);
    }
}
