package io.matriarch.core.observation;

import static io.matriarch.core.observation.Servers.END;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterDecider;
import io.matriarch.core.cluster.UpgradingAgents;
import io.matriarch.core.cluster.UpgradingAgents.Data;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.failover.RecordedInputs;
import io.matriarch.core.replication.CommitWarning;
import io.matriarch.core.replication.NeededStandbys;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.HostEvents.HostWorkChanged;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.rollout.RestartScope;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Operations in quorum mode with {@code pg_sync_strict: false}. */
final class NonStrictOperationsTest {
    private static final String AHEAD = "0/3000100";
    private static final UpgradeRequest TO_18 =
            new UpgradeRequest.Start(18, Optional.empty(), false, false, false, UpgradeConsent.NONE);
    private static final HostOrder DRAIN =
            new HostOrder(new OperationId("drain"), Optional.empty(), Optional.empty(), false);

    @Test
    void twoInstancesUpgradeWithAnEmptySetThatIsJournaledWithTheStart() {
        var agents = pair();
        var scene = agents.scene;
        assertThat(CommitWarning.ofEvents(scene.state(), eventsOf(scene, upgrade(TO_18))))
                .contains("while pg-test-2 is the fallback, commits have one copy and nothing fails over");

        agents.ask(TO_18).runUntil(() -> agents.phase().equals(Optional.of(UpgradePhase.STARTING)));
        assertThat(agents.newVersionStarted).isFalse();
        assertThat(scene.recorded().getLast()).isInstanceOf(StandbySetChosen.class);
        assertThat(scene.state().standbys()).isEqualTo(StandbySet.NONE);

        assertThat(agents.run().end().succeeded()).isTrue();
        assertThat(agents.data.values()).containsExactly(Data.NEW, Data.OLD);
        agents.ask(new UpgradeRequest.Confirm()).run();
        assertThat(agents.data.values()).containsOnly(Data.NEW);
        assertThat(agents.phase()).isEmpty();
    }

    @Test
    void aPrimaryThatStartsAloneIsNotReplacedByTheFallbackWithoutAnOperator() {
        var agents = pair();
        agents.ask(TO_18).runUntil(() -> agents.phase().equals(Optional.of(UpgradePhase.STARTING)));
        agents.lose(1);
        agents.scene.leaseRunsOut();
        agents.run();

        assertThat(recorded(agents.scene, MajorUpgradeAdvanced.class))
                .extracting(MajorUpgradeAdvanced::phase)
                .doesNotContain(UpgradePhase.ABORTING, UpgradePhase.RESTARTING);
        agents.ask(new UpgradeRequest.Rollback(false)).run();
        assertThat(agents.scene.state().isLedBy(instance(2))).isTrue();
        assertThat(agents.isOnOldVersion()).isTrue();
    }

    @Test
    void anUpgradeGoesOnWhenItsLastSynchronousStandbyCannotBeLinked() {
        var agents = new UpgradingAgents(true);
        notStrict(agents.scene);
        agents.failing.add("LINK 2");

        assertThat(agents.ask(TO_18).run().end().succeeded()).isTrue();
        assertThat(agents.cloned).containsExactly(2);
        assertThat(agents.scene.state().standbys()).isEqualTo(StandbySet.NONE);
    }

    @Test
    void aFallbackThatDiffersIsClonedAlthoughTheMatchingStandbyIsNotSynchronous() {
        var agents = new UpgradingAgents(true);
        synchronous(notStrict(agents.scene), 3);
        agents.mismatching.add("VERIFY 3");
        agents.ask(new UpgradeRequest.Start(18, Optional.of(instance(3)), false, false, false, UpgradeConsent.NONE))
                .run();

        assertThat(agents.end().summary()).contains("pg-test-3 will be cloned");
    }

    @Test
    void aFailoverFromAHealthyPrimaryIsASwitchoverIfItNamesACandidateOrThePrimaryIsAlone() {
        assertThat(eventsOf(cluster(), failoverTo(3)))
                .singleElement()
                .isInstanceOfSatisfying(
                        SwitchoverStarted.class,
                        started -> assertThat(started.to()).isEqualTo(instance(3)));

        var unnamed = new ClusterCommand.Failover(Optional.empty(), false);
        assertThat(eventsOf(synchronous(cluster()), unnamed)).singleElement().isInstanceOf(SwitchoverStarted.class);
        assertThat(eventsOf(cluster(), unnamed)).singleElement().isInstanceOf(RevocationStarted.class);
        assertThat(Scene.aQuorumCluster().decide(failoverTo(3))).isInstanceOf(Decision.Refused.class);
    }

    @Test
    void aNamedCandidateIsAwaitedAndWinsAmongStandbysWithTheSameWal() {
        for (var named : List.of(2, 3)) {
            var scene = withoutPrimary(END).commanded(failoverTo(named));
            scene.detachedLeaderAt(1, END).detachedAt(5 - named, END).react();
            assertThat(recorded(scene, FailoverStarted.class)).isEmpty();

            assertThat(successor(scene.detachedAt(named, END).react()).to()).isEqualTo(instance(named));

            var lost = withoutPrimary(END).hostVanishes(1).commanded(failoverTo(named));
            assertThat(successor(lost.detachedAt(2, END).detachedAt(3, END).react())
                            .to())
                    .isEqualTo(instance(named));
        }
    }

    @Test
    void aNamedCandidateThatLacksWalIsRefusedOrPassedOver() {
        assertThat(withoutPrimary(AHEAD).decide(failoverTo(3)))
                .isInstanceOf(Decision.Refused.class)
                .asString()
                .contains("pg-test-3 lacks WAL that pg-test-2 has", "--force");

        var scene = withoutPrimary(END).hostVanishes(1).commanded(failoverTo(3));
        var started = successor(scene.detachedAt(2, AHEAD).detachedAt(3, END).react());
        assertThat(started.to()).isEqualTo(instance(2));
        assertThat(started.reason()).contains("pg-test-3 was named, but may lack a commit");
    }

    @Test
    void theRecordedInputsOfANamedFailoverGiveTheSameDecision() {
        var scene = withoutPrimary(END).commanded(failoverTo(3));
        var inputs =
                recorded(scene, RevocationStarted.class).getFirst().inputs().orElseThrow();

        assertThat(ClusterDecider.decide(
                        RecordedInputs.state(inputs),
                        failoverTo(3),
                        RecordedObservations.restore(inputs.observed()),
                        scene.now(),
                        () -> new OperationId("again")))
                .isInstanceOfSatisfying(
                        Decision.Accepted.class,
                        again -> assertThat(again.events()).singleElement().isInstanceOf(RevocationStarted.class));
    }

    @Test
    void aRollingRestartStopsTheNextMemberOnceTheLastIsSynchronousInEtcd() {
        var servers = restartingWithOnlyTheThirdInEtcd();
        assertThat(servers.recorded(InstanceTaskStarted.class)).hasSize(1);

        synchronous(servers.scene, 2, 3).react();
        assertThat(servers.recorded(InstanceTaskStarted.class)).hasSize(2);

        inEtcd(servers.scene, 2);
        assertThat(servers.finishRestart()).isEqualTo(3);
        assertThat(servers.recorded(SwitchoverStarted.class)).isEmpty();

        synchronous(servers.scene, 2, 3).react();
        assertThat(servers.recorded(SwitchoverStarted.class)).hasSize(1);
    }

    @Test
    void aRollingRestartGoesOnWithoutAStandbyThatNeverBecomesSynchronous() {
        var servers = restartingWithOnlyTheThirdInEtcd();
        servers.after(NeededStandbys.ADMISSION_TIMEOUT).scene.react();

        assertThat(servers.finishRestart()).isEqualTo(3);
    }

    private static Servers restartingWithOnlyTheThirdInEtcd() {
        var servers = new Servers(cluster());
        servers.scene
                .commanded(new ClusterCommand.Maintain(new Maintenance.RollingRestart(RestartScope.ALL)))
                .react();
        inEtcd(servers.scene, 3);
        assertThat(servers.finishRestart()).isEqualTo(2);
        return servers;
    }

    @Test
    void theLastSynchronousStandbyIsDrainedWithoutForceIfItCouldNotBePromotedAnyway() {
        var drain = new ClusterCommand.Host(instance(3), new HostRequest.Queue(DRAIN), false);
        assertThat(withOnlyAnOfflineStandby(Scene.aQuorumCluster()).decide(drain))
                .isInstanceOf(Decision.Refused.class)
                .asString()
                .contains("commits of pg-test would wait");

        var scene = withOnlyAnOfflineStandby(cluster());
        assertThat(scene.decide(drain)).isInstanceOf(Decision.Accepted.class);
        inPhase(scene, 3, HostWork.Phase.LEAVING)
                .after(Duration.ofSeconds(3))
                .primaryAt(1, END)
                .standbyAt(3, END)
                .react();
        assertThat(phaseOf(scene, 3)).isEqualTo(HostWork.Phase.STOPPING);
    }

    private static Scene withOnlyAnOfflineStandby(Scene scene) {
        var members = Scene.declaration().instances();
        var offline = new InstanceSpec(instance(3), members.getLast().address(), DeclaredRole.OFFLINE);
        scene.happened(new InstanceRemoved(instance(2), false, scene.now()))
                .commanded(new ClusterCommand.Apply(new ClusterSpec(
                        scene.state().name(), scene.state().settings(), List.of(members.getFirst(), offline))));
        return synchronous(scene, 3);
    }

    private static Scene inPhase(Scene scene, int seq, HostWork.Phase phase) {
        var work = new HostWork(DRAIN, phase, scene.now(), Optional.empty(), Optional.empty());
        return scene.happened(new HostWorkChanged(instance(seq), work, scene.now()));
    }

    private static HostWork.Phase phaseOf(Scene scene, int seq) {
        return HostEligibility.of(scene.state(), instance(seq))
                .member()
                .hostOrNone()
                .phase();
    }

    private static Scene cluster() {
        return notStrict(Scene.aQuorumCluster());
    }

    private static Scene notStrict(Scene scene) {
        var settings =
                new SyncPolicy(false, Optional.empty()).declaredIn(scene.state().settings());
        return scene.happened(new ClusterReconfigured(settings, scene.now()));
    }

    private static UpgradingAgents pair() {
        var agents = new UpgradingAgents(true);
        agents.data.remove(3);
        synchronous(notStrict(agents.scene).happened(new InstanceRemoved(instance(3), false, agents.scene.now())), 2);
        return agents;
    }

    /** A paused cluster whose primary has crashed. */
    private static Scene withoutPrimary(String endOfTheSecond) {
        return cluster()
                .paused()
                .postgresCrashes(1, endOfTheSecond)
                .cutOffStandbyAt(2, endOfTheSecond)
                .cutOffStandbyAt(3, END);
    }

    private static Scene synchronous(Scene scene, int... seqs) {
        var chosen = new StandbySetChosen(scene.state().epoch(), setOf(seqs), "as the test says", scene.now());
        return inEtcd(scene.happened(chosen), seqs);
    }

    private static Scene inEtcd(Scene scene, int... seqs) {
        return scene.recorded(StandbyRecord.settled(scene.state().epoch(), setOf(seqs)), 8);
    }

    private static StandbySet setOf(int... seqs) {
        return StandbySet.of(IntStream.of(seqs).mapToObj(Scene::instance).toList());
    }

    private static ClusterCommand upgrade(UpgradeRequest request) {
        return new ClusterCommand.UpgradeMajor(request);
    }

    private static ClusterCommand failoverTo(int seq) {
        return new ClusterCommand.Failover(Optional.of(instance(seq)), false);
    }

    private static List<ClusterEvent> eventsOf(Scene scene, ClusterCommand command) {
        var decision = scene.decide(command);
        assertThat(decision).isInstanceOf(Decision.Accepted.class);
        return ((Decision.Accepted) decision).events();
    }

    private static FailoverStarted successor(Scene scene) {
        return recorded(scene, FailoverStarted.class).getFirst();
    }

    private static <T> List<T> recorded(Scene scene, Class<T> type) {
        return scene.recorded().stream()
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }
}
