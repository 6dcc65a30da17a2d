package io.matriarch.core.drain;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.AgentTasks;
import io.matriarch.core.cluster.PlannedDecision;
import io.matriarch.core.cluster.UpgradingAgents;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Harm;
import io.matriarch.core.testing.Scene;
import io.matriarch.core.upgrade.UpgradeOrders;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.drain.ClientsReport;
import io.matriarch.protocol.drain.DrainOrder;
import io.matriarch.protocol.event.InstanceEvents.InstanceRedeclared;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.report.PostgresReport.Replay;
import io.matriarch.protocol.report.PostgresReport.Startup;
import io.matriarch.protocol.spec.CrossZoneSync;
import io.matriarch.protocol.spec.ZonePolicy;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** No client is held, and no primary stopped, while a standby's replay would keep them waiting. */
class AwaitedReplayTest {

    private static final ClientsReport IDLE = new ClientsReport(List.of(), Optional.empty());
    private static final ClientsReport REPORTING = new ClientsReport(List.of("pid 7 (report)"), Optional.empty());
    private static final ClusterCommand SWITCHOVER = new ClusterCommand.Switchover(Optional.of(Scene.instance(2)));

    private Scene scene = Scene.aCluster();

    @Test
    void aSwitchoverUnblocksItsSuccessorBeforeItDrains() {
        scene.commanded(SWITCHOVER);
        afterCheckpoint();
        replay(2, Startup.RECOVERY_CONFLICT, REPORTING);
        replay(3, Startup.RECOVERY_CONFLICT, REPORTING);
        assertThat(orders()).containsExactly("", "unblock", "");

        replay(2, Startup.WAITING_FOR_WAL, IDLE);
        assertThat(orders()).containsExactly("drain", "", "");
    }

    @Test
    void aSwitchoverUnblocksAnotherStandbyOnlyIfTheSuccessorsCommitsNeedIt() {
        scene = Scene.aQuorumCluster().commanded(SWITCHOVER);
        afterCheckpoint();
        replay(3, Startup.RECOVERY_CONFLICT, REPORTING);
        assertThat(orders()).containsExactly("drain", "", "");

        for (var member : scene.state().instances().values()) {
            var zone = member.id().equals(Scene.instance(3)) ? "b" : "a";
            scene.happened(new InstanceRedeclared(member.spec().inZone(zone), scene.now()));
        }
        var policy = new ZonePolicy(CrossZoneSync.REQUIRE, Optional.empty());
        scene.happened(new ClusterReconfigured(policy.declaredIn(scene.state().settings()), scene.now()));
        assertThat(orders()).containsExactly("", "", "unblock");
    }

    @Test
    void aConflictThatBeginsDuringTheDrainStillDelaysTheStop() {
        scene.commanded(SWITCHOVER);
        afterCheckpoint();
        var drained = new ClientsReport.Progress(
                scene.state().change().orElseThrow().operation(), ClientsReport.Phase.DRAINED);
        scene.withClients(1, new ClientsReport(List.of(), Optional.of(drained)));
        replay(2, Startup.RECOVERY_CONFLICT, REPORTING);
        assertThat(scene.react().recorded()).noneMatch(SwitchoverPrepared.class::isInstance);

        replay(2, Startup.WAITING_FOR_WAL, IDLE);
        assertThat(scene.react().recorded()).anyMatch(SwitchoverPrepared.class::isInstance);
    }

    @Test
    void thePlanNamesTheReadersThatWouldBeEnded() {
        replay(2, Startup.RECOVERY_CONFLICT, REPORTING);

        var plan = PlannedDecision.of(context(), CommandRequest.of(SWITCHOVER))
                .plan()
                .orElseThrow();

        assertThat(plan.warnings()).singleElement().asString().contains("WAL replay on pg-test-2", "pid 7 (report)");
        assertThat(plan.harms()).extracting(Harm::subject).containsExactly("pg-test-2");
    }

    @Test
    void noTerminateEndsNoReaderAndAbortsAfterTheWait() {
        scene.commandedWithoutTermination(SWITCHOVER);
        afterCheckpoint();
        replay(2, Startup.RECOVERY_CONFLICT, REPORTING);
        assertThat(orders()).containsOnly("");

        scene.after(Duration.ofSeconds(66));
        assertThat(refusal()).contains("--no-terminate", "WAL replay on pg-test-2");
    }

    @Test
    void onlyALargeBacklogThatOutlastsTheWaitAbortsTheOperation() {
        scene.commanded(SWITCHOVER).standbyAt(2, "0/9000000").applied(2, "0/3000000");
        afterCheckpoint();
        assertThat(orders()).containsOnly("");

        scene.after(Duration.ofSeconds(66));
        assertThat(refusal()).isEmpty();

        scene.standbyAt(2, "1/3000000").applied(2, "0/3000000");
        assertThat(refusal()).contains("pg-test-2 has 4096 MiB of WAL to replay");
    }

    @Test
    void aRestartUnblocksStandbysOnlyIfCommitsNeedThem() {
        scene = Scene.aQuorumCluster().withClients(1, IDLE).commanded(new ClusterCommand.Restart(Scene.instance(1)));
        replay(2, Startup.RECOVERY_CONFLICT, REPORTING);
        assertThat(orders()).containsExactly("drain", "", "");

        replay(3, Startup.RECOVERY_CONFLICT, REPORTING);
        assertThat(orders()).containsExactly("", "unblock", "unblock");
    }

    @Test
    void aMajorUpgradeGivesAReportItsTimeAndThenEndsItBeforeTheDrain() {
        var agents = upgradeUntil(UpgradePhase.REHEARSING);
        var rehearsed = new StepResult(UpgradeStep.REHEARSE, Optional.empty(), List.of(), List.of(), Optional.empty());
        var answer = new UpgradeMessage.Answer(
                scene.state().majorUpgrade().orElseThrow().operation(), rehearsed);
        scene.happened(UpgradeOrders.event(scene.state(), Scene.instance(1), answer, scene.now())
                .orElseThrow());
        scene.withClients(1, IDLE);
        replay(3, Startup.RECOVERY_CONFLICT, REPORTING);
        assertThat(orders()).containsOnly("");

        scene.after(DrainOrder.LONGEST_WAIT).react();
        assertThat(orders()).containsExactly("", "", "unblock");
        assertThat(agents.phase()).contains(UpgradePhase.REHEARSING);

        replay(3, Startup.WAITING_FOR_WAL, IDLE);
        assertThat(orders().getFirst()).isEqualTo("drain");

        replay(3, Startup.RECOVERY_CONFLICT, REPORTING);
        scene.hostVanishes(2);
        assertThat(orders()).as("while the upgrade cannot go on").containsOnly("");
    }

    @Test
    void aMajorUpgradeEndsAConflictThatThePrimarysLastWalHasCaused() {
        upgradeUntil(UpgradePhase.UPGRADING);
        replay(3, Startup.RECOVERY_CONFLICT, REPORTING);

        assertThat(orders()).containsExactly("", "", "unblock");
    }

    private UpgradingAgents upgradeUntil(UpgradePhase phase) {
        var agents = new UpgradingAgents(false)
                .ask(new UpgradeRequest.Start(18, Optional.empty(), false, false, false, UpgradeConsent.NONE));
        scene = agents.scene;
        return agents.runUntil(() -> agents.phase().equals(Optional.of(phase)));
    }

    private void afterCheckpoint() {
        scene.workEnded(1, scene.state().change().orElseThrow().operation(), Optional.empty())
                .withClients(1, IDLE);
    }

    private void replay(int seq, Startup startup, ClientsReport clients) {
        var server = scene.observed().node(Scene.instance(seq)).postgres().orElseThrow();
        scene.report(
                        seq,
                        server.withReplay(Optional.of(new Replay(false, Optional.empty(), Optional.of(startup)))),
                        Optional.empty())
                .withClients(seq, clients);
    }

    private List<String> orders() {
        return scene.state().instances().values().stream()
                .map(member -> AgentTasks.drain(context(), member)
                        .map(order -> order.unblockReplay().isPresent() ? "unblock" : "drain")
                        .orElse(""))
                .toList();
    }

    private String refusal() {
        var reason = new StringBuilder();
        AwaitedReplay.in(context()).orElseThrow().ofPrimary().then(List.of(), why -> {
            reason.append(why);
            return List.of();
        });
        return reason.toString();
    }

    private DecisionContext context() {
        return DecisionContext.preview(scene.state(), scene.observed(), scene.now());
    }
}
