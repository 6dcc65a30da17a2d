package io.matriarch.core.drain;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.AgentTasks;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.leadership.LeaderChangeOperation;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.drain.ClientsReport;
import io.matriarch.protocol.drain.ClientsReport.Phase;
import io.matriarch.protocol.drain.DrainOrder;
import io.matriarch.protocol.drain.Termination;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.SwitchoverEvents.TerminationDecided;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.rollout.Maintenance;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DrainTest {

    private static final ClusterCommand SWITCHOVER = new ClusterCommand.Switchover(Optional.of(Scene.instance(2)));
    private static final ClusterCommand RESTART = new ClusterCommand.Restart(Scene.instance(2));
    private static final List<String> EXPORT = List.of("pid 7 (export)");
    private static final ClientsReport BUSY = new ClientsReport(EXPORT, Optional.empty());

    private final Scene scene = Scene.aCluster().withClients(1, BUSY).withClients(2, BUSY);

    @Test
    void aSwitchoverPrewarmsThenWritesItsCheckpointThenDrains() {
        scene.commanded(SWITCHOVER);
        assertThat(order(1).flatMap(DrainOrder::prewarm)).contains(Scene.instance(2));
        assertThat(work(1)).isEmpty();

        reports(1, Phase.PREWARMED);
        assertThat(order(1)).isEmpty();
        assertThat(work(1)).contains(ToAgent.Work.CHECKPOINT);

        afterCheckpoint(Phase.DRAINING);
        assertThat(order(1)).contains(new DrainOrder(operation(), Optional.empty(), true));
        assertThat(LeaderChangeOperation.in(context())
                        .findFirst()
                        .orElseThrow()
                        .progress()
                        .waitsFor())
                .contains(EXPORT);
        assertThat(last()).isInstanceOf(SwitchoverStarted.class);

        reports(1, Phase.DRAINED);
        assertThat(last()).isInstanceOf(SwitchoverPrepared.class);
        assertThat(scene.recorded()).noneMatch(TerminationDecided.class::isInstance);
    }

    @Test
    void aSwitchoverWaitsForASilentSuccessorAndHoldsNoClient() {
        scene.commanded(SWITCHOVER).workEnded(1, operation(), Optional.empty());
        scene.after(context().timings().silence().multipliedBy(2).plusMillis(1)).streamed(2);
        reports(1, Phase.DRAINED);
        assertThat(order(1)).isEmpty();
        assertThat(last()).isInstanceOf(SwitchoverStarted.class);

        scene.withClients(2, BUSY).react();
        assertThat(last()).isInstanceOf(SwitchoverPrepared.class);
    }

    @Test
    void transactionsAreNamedBeforeTheyAreEnded() {
        scene.commanded(SWITCHOVER);
        afterCheckpoint(Phase.OVERDUE);

        assertThat(scene.recorded())
                .endsWith(
                        new TerminationDecided(operation(), true, EXPORT, scene.now()),
                        new SwitchoverPrepared(operation(), Scene.instance(1), scene.now()));
    }

    @Test
    void noTerminateAbortsTheSwitchover() {
        scene.commandedWithoutTermination(SWITCHOVER);
        afterCheckpoint(Phase.OVERDUE);

        assertThat(scene.recorded())
                .anyMatch(SwitchoverAbandoned.class::isInstance)
                .noneMatch(SwitchoverPrepared.class::isInstance);
    }

    @Test
    void noTerminateAbortsItAlsoWhereNobodyCanDrain() {
        scene.commandedWithoutTermination(SWITCHOVER);
        scene.workEnded(1, operation(), Optional.empty()).react();

        assertThat(scene.recorded())
                .anyMatch(SwitchoverAbandoned.class::isInstance)
                .noneMatch(SwitchoverPrepared.class::isInstance);
    }

    @Test
    void aSwitchoverFromAFullDiskWaitsForNothing() {
        scene.commanded(SWITCHOVER)
                .withWalDisk(1, 1 << 20, Optional.of(AgentReport.HealthCondition.WAL_DISK_FULL))
                .withClients(1, BUSY);

        assertThat(order(1)).isEmpty();
        assertThat(work(1)).isEmpty();
        assertThat(new Drain(context(), operation(), Scene.instance(1)).allowsStop())
                .isTrue();
        assertThat(scene.react().recorded()).last().isInstanceOf(SwitchoverPrepared.class);
    }

    @Test
    void aSwitchoverFromAnAlmostFullDiskWaitsOnlyForItsCheckpoint() {
        var full = Optional.of(AgentReport.HealthCondition.WAL_DISK_FULL);
        scene.commanded(SWITCHOVER)
                .withWalDisk(1, 100 << 20, full)
                .withClients(1, BUSY)
                .react();

        assertThat(order(1)).isEmpty();
        assertThat(work(1)).contains(ToAgent.Work.CHECKPOINT);
        assertThat(last()).isInstanceOf(SwitchoverStarted.class);

        scene.workEnded(1, operation(), Optional.empty())
                .withWalDisk(1, 100 << 20, full)
                .react();
        assertThat(last()).isInstanceOf(SwitchoverPrepared.class);
    }

    /** The agent reports used-up inodes as a full volume, beside disks that have space. */
    @Test
    void aSwitchoverFromAVolumeWithoutInodesWritesNoCheckpoint() {
        scene.commanded(SWITCHOVER).withWalDisk(1, 50L << 30, Optional.empty()).withVolume(1, 0);

        assertThat(work(1)).isEmpty();
        assertThat(scene.react().recorded()).last().isInstanceOf(SwitchoverPrepared.class);
    }

    @Test
    void aFailedCheckpointAbortsOnlyASwitchoverFromAHealthyPrimary() {
        var healthy = Scene.aCluster().commanded(SWITCHOVER);
        healthy.workEnded(1, healthy.state().change().orElseThrow().operation(), Optional.of("no space left"))
                .react();
        scene.commanded(SWITCHOVER).workEnded(1, operation(), Optional.of("no space left"));
        scene.withWalDisk(1, 0, Optional.of(AgentReport.HealthCondition.WAL_DISK_FULL))
                .react();

        assertThat(healthy.recorded()).anyMatch(SwitchoverAbandoned.class::isInstance);
        assertThat(last()).isInstanceOf(SwitchoverPrepared.class);
    }

    @Test
    void aCrashEndsThePrewarmingAtOnce() {
        scene.commanded(SWITCHOVER);
        reports(1, Phase.PREWARMING);

        scene.postgresCrashes(1, "0/5000000").react();

        assertThat(scene.recorded())
                .anyMatch(SwitchoverAbandoned.class::isInstance)
                .anyMatch(LeaderSuspected.class::isInstance);
    }

    @Test
    void aRestartIsSentOnlyAfterItsDrain() {
        scene.commanded(RESTART);
        reports(2, Phase.DRAINING);
        assertThat(work(2)).isEmpty();

        reports(2, Phase.OVERDUE);
        assertThat(last()).isInstanceOf(TerminationDecided.class);
        assertThat(work(2)).contains(ToAgent.Work.RESTART);
    }

    @Test
    void aNewOrchestratorDoesNotSendARestartBeforeItKnowsOfTheClients() {
        scene.commanded(RESTART).anotherOrchestratorStarts();

        assertThat(work(2)).isEmpty();
    }

    @Test
    void aScheduledRestartKeepsNoTerminate() {
        var what = Maintenance.Restart.of(Scene.instance(2), false);
        scene.commandedWithoutTermination(
                new ClusterCommand.Maintain(what, Optional.of(scene.now().plusMillis(10)), false));
        scene.after(Duration.ofMillis(10)).react();
        assertThat(order(2).map(DrainOrder::mayTerminate)).contains(false);

        reports(2, Phase.OVERDUE);
        assertThat(last()).isInstanceOf(InstanceTaskFailed.class);

        scene.commandedWithoutTermination(RESTART);
        assertThat(scene.state().terminations()).contains(List.of(new Termination(operation(), false, scene.now())));
    }

    @Test
    void theStepOfAnAbortedRolloutKeepsNoTerminate() {
        var rollout = new OperationId("rollout");
        scene.happened(new RolloutStarted(rollout, List.of(), scene.now()))
                .happened(new TerminationDecided(rollout, false, List.of(), scene.now()))
                .happened(new InstanceTaskStarted(
                        new OperationId("step"), Scene.instance(2), TaskKind.RESTART, scene.now()));
        scene.happened(scene.state().rollout().orElseThrow().abandoned("aborted", scene.now()));

        assertThat(order(2).map(DrainOrder::mayTerminate)).contains(false);
    }

    @Test
    void thePrimarysRestartAfterALongDrainIsNoFailure() {
        scene.commanded(new ClusterCommand.Restart(Scene.instance(1))).after(Duration.ofSeconds(30));
        scene.happened(new TerminationDecided(member(1).task().orElseThrow().operation(), true, EXPORT, scene.now()));

        scene.ending(1).react();

        assertThat(scene.recorded()).noneMatch(LeaderSuspected.class::isInstance);
    }

    @Test
    void aRestartAfterACrashHoldsNoClientOfTheRecoveredPrimary() {
        scene.postgresCrashes(1, "0/3000500")
                .after(Duration.ofMillis(50))
                .cutOffStandbyAt(2, "0/3000400")
                .cutOffStandbyAt(3, "0/3000400")
                .react();
        scene.after(Duration.ofSeconds(1))
                .primaryAt(1, "0/3000600")
                .withClients(1, BUSY)
                .react();

        assertThat(scene.state().suspicion()).isEmpty();
        assertThat(member(1).task()).isPresent();
        assertThat(order(1)).isEmpty();
    }

    @Test
    void aSwitchoverFromAPrimaryWithoutALeaseIsRefused() {
        assertThat(scene.leaseRunsOut().decide(SWITCHOVER))
                .isInstanceOfSatisfying(
                        Decision.Refused.class,
                        refused -> assertThat(refused.refusal().sentence()).contains("cannot renew its lease"));
    }

    @Test
    void aSwitchoverWaitsForEtcdAndHoldsNoClient() {
        scene.commanded(SWITCHOVER).etcdFallsSilent();
        afterCheckpoint(Phase.DRAINED);
        assertThat(order(1)).isEmpty();
        assertThat(last()).isInstanceOf(SwitchoverStarted.class);

        scene.leaderKeyHeldBy(1, scene.state().leader().orElseThrow().epoch()).react();
        assertThat(last()).isInstanceOf(SwitchoverPrepared.class);
    }

    @Test
    void aSwitchoverWaitsForALeaseThatOutlastsTheDemotion() {
        scene.commanded(SWITCHOVER).workEnded(1, operation(), Optional.empty());
        scene.withClients(
                1, new ClientsReport(EXPORT, Optional.of(new ClientsReport.Progress(operation(), Phase.DRAINED))));
        scene.after(Duration.ofSeconds(5)).standbyAt(2, "0/3000000").react();
        assertThat(order(1)).isEmpty();
        assertThat(last()).isInstanceOf(SwitchoverStarted.class);

        reports(1, Phase.DRAINED);
        assertThat(last()).isInstanceOf(SwitchoverPrepared.class);
    }

    @Test
    void aSwitchoverIsAbortedBeforeTheDemotionIfItsSuccessorHasLostEtcd() {
        scene.commanded(SWITCHOVER).outOfReachOfEtcd(2);
        afterCheckpoint(Phase.DRAINED);

        assertThat(scene.recorded())
                .anyMatch(SwitchoverAbandoned.class::isInstance)
                .noneMatch(SwitchoverPrepared.class::isInstance);
    }

    private void afterCheckpoint(Phase phase) {
        scene.workEnded(1, operation(), Optional.empty());
        reports(1, phase);
    }

    private void reports(int seq, Phase phase) {
        scene.withClients(seq, new ClientsReport(EXPORT, Optional.of(new ClientsReport.Progress(operation(), phase))))
                .react();
    }

    private OperationId operation() {
        return scene.state()
                .change()
                .map(LeadershipChange::operation)
                .orElseGet(() -> member(2).task().orElseThrow().operation());
    }

    private Optional<DrainOrder> order(int seq) {
        return AgentTasks.drain(context(), member(seq));
    }

    private Optional<ToAgent.Work> work(int seq) {
        return AgentTasks.work(scene.state(), scene.observed(), member(seq)).map(ToAgent.Perform::work);
    }

    private InstanceState member(int seq) {
        return scene.state().instance(Scene.instance(seq)).orElseThrow();
    }

    private DecisionContext context() {
        return DecisionContext.preview(scene.state(), scene.observed(), scene.now());
    }

    private ClusterEvent last() {
        return scene.recorded().getLast();
    }
}
