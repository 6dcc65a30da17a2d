package io.matriarch.core.decision;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterDecider;
import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.cluster.PlannedDecision;
import io.matriarch.core.plan.Guards;
import io.matriarch.core.plan.Planner;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.drain.ClientsReport;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeOrdered;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.HostEvents.HostWorkChanged;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.host.HostJob;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.rollout.RestartScope;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import io.matriarch.protocol.wal.Destruction;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The plans of commands, and the guards and agreements that rest on them. */
final class PlansTest {

    private static final ClusterCommand REMOVE_THIRD = new ClusterCommand.RemoveInstance(instance(3), false);
    private static final ClusterCommand ROLLING_RESTART =
            new ClusterCommand.Maintain(new Maintenance.RollingRestart(RestartScope.ALL));

    private static PlannedDecision decide(Scene scene, CommandRequest request) {
        var planned =
                PlannedDecision.of(DecisionContext.preview(scene.state(), scene.observed(), scene.now()), request);
        assertThat(planned.failure()).isEmpty();
        return planned;
    }

    private static Plan plan(Scene scene, ClusterCommand command) {
        return plan(scene, CommandRequest.of(command));
    }

    private static Plan plan(Scene scene, CommandRequest request) {
        var planned = decide(scene, request);
        assertThat(planned.decision()).isInstanceOf(Decision.Accepted.class);
        return planned.plan().orElseThrow();
    }

    private static List<Harm.Kind> harms(Scene scene, ClusterCommand command) {
        return plan(scene, command).harms().stream().map(Harm::kind).distinct().toList();
    }

    private static String refusal(Scene scene, ClusterCommand command) {
        return refusal(scene, CommandRequest.of(command));
    }

    private static String refusal(Scene scene, CommandRequest request) {
        var refusal = ((Decision.Refused) decide(scene, request).decision()).refusal();
        return refusal.code() + ": " + refusal.sentence();
    }

    private static CommandRequest agreed(ClusterCommand command, Plan shown) {
        return new CommandRequest(command, new CommandRequest.Options(false, false, false, Optional.of(ids(shown))));
    }

    private static ClusterCommand host(int seq, Optional<HostJob> job, boolean force) {
        return new ClusterCommand.Host(
                instance(seq),
                new HostRequest.Queue(new HostOrder(new OperationId("host"), job, Optional.empty(), force)),
                false);
    }

    private static Scene drained(Scene scene, int seq) {
        var order = new HostOrder(new OperationId("drain"), Optional.empty(), Optional.empty(), false);
        var work = new HostWork(order, HostWork.Phase.DRAINED, scene.now(), Optional.empty(), Optional.empty());
        return scene.happened(new HostWorkChanged(instance(seq), work, scene.now()));
    }

    @Test
    void everydayCommandsHaveStepsAndDoNoHarm() {
        for (var scene : List.of(Scene.aCluster(), Scene.aQuorumCluster())) {
            for (var command : List.of(
                    new ClusterCommand.Switchover(Optional.empty()),
                    new ClusterCommand.Pause(),
                    new ClusterCommand.Restart(instance(2)),
                    new ClusterCommand.AddInstance(
                            new InstanceSpec(instance(4), new NodeAddress("10.9.9.9"), DeclaredRole.REPLICA)),
                    new ClusterCommand.Release(false),
                    host(2, Optional.empty(), false),
                    REMOVE_THIRD)) {
                var plan = plan(scene, command);
                assertThat(plan.steps()).as(command.word()).isNotEmpty();
                assertThat(plan.protection()).as(command.word()).isNotEmpty();
                assertThat(plan.harms()).as(command.word()).isEmpty();
            }
        }
    }

    @Test
    void aPlanNamesWhatItStopsRebootsOrDestroys() {
        var scene = Scene.aQuorumCluster();

        assertThat(harms(scene, new ClusterCommand.RemoveCluster(false))).containsExactly(Harm.Kind.STOPS_CLUSTER);
        assertThat(plan(scene, new ClusterCommand.RemoveCluster(true)).destroys())
                .hasSize(3);
        assertThat(harms(scene, new ClusterCommand.Restart(instance(1)))).containsExactly(Harm.Kind.STOPS_COMMITS);
        assertThat(harms(scene, new ClusterCommand.Reinit(instance(2)))).containsExactly(Harm.Kind.DESTROYS_DATA);
        assertThat(harms(scene, host(2, Optional.of(new HostJob(false, true)), false)))
                .containsExactly(Harm.Kind.REBOOTS_HOST);
        var later = new ClusterCommand.Maintain(
                Maintenance.Restart.of(instance(1), false),
                Optional.of(scene.now().plusSeconds(60)),
                false);
        assertThat(harms(scene, later)).containsExactly(Harm.Kind.STOPS_COMMITS);
    }

    private static Scene exporting(Scene scene, int seq) {
        return scene.withClients(seq, new ClientsReport(List.of("pid 7 (export)"), Optional.empty()));
    }

    @Test
    void aPlanSaysThatItTerminatesTheTransactionsForWhichItWaits() {
        var scene = exporting(Scene.aCluster(), 1);
        var switchover = new ClusterCommand.Switchover(Optional.empty());
        var gentle = new CommandRequest(switchover, new CommandRequest.Options(false, false, true, Optional.empty()));

        assertThat(plan(scene, switchover).warnings())
                .singleElement()
                .asString()
                .contains("waits", "pid 7 (export)");
        assertThat(plan(scene, switchover).harms())
                .extracting(Harm::sentence)
                .containsExactly("terminates the transactions on pg-test-1 that outlast the drain");
        assertThat(plan(scene, gentle).harms()).isEmpty();
        assertThat(plan(scene, gentle).clients()).anyMatch(line -> line.endsWith("aborts the operation"));
        assertThat(plan(Scene.aCluster(), switchover).clients()).anyMatch(line -> line.endsWith("is terminated"));
        assertThat(plan(exporting(Scene.aCluster(), 3), REMOVE_THIRD).harms())
                .extracting(Harm::sentence)
                .containsExactly("terminates the open transactions on pg-test-3 without waiting: pid 7 (export)");
    }

    @Test
    void aNewTransactionRefusesOnlyACommandThatWasShownAsHarmless() {
        var reinit = new ClusterCommand.Reinit(instance(3));
        var busy = exporting(Scene.aCluster(), 3);

        assertThat(refusal(busy, agreed(REMOVE_THIRD, plan(Scene.aCluster(), REMOVE_THIRD))))
                .startsWith("plan-changed")
                .contains("pid 7 (export)");
        assertThat(plan(busy, agreed(reinit, plan(Scene.aCluster(), reinit))).harms())
                .hasSize(2);
    }

    private static Plan rollingRestartWithTransactionOn(int seq) {
        var export = new ClientsReport(List.of("pid 7 (export)"), Optional.empty());
        var cluster = ModelCluster.managed(false)
                .reporting((_, report) -> report.instance().seq() == seq ? report.withClients(export) : report)
                .runFor(Duration.ofSeconds(2));
        return PlannedDecision.of(cluster.context(), CommandRequest.of(ROLLING_RESTART))
                .plan()
                .orElseThrow();
    }

    private static List<String> ids(Plan plan) {
        return plan.harms().stream().map(harm -> harm.id(plan.cluster())).toList();
    }

    @Test
    void aConfirmedCommandRunsAlthoughTheTransactionIsOnAnotherMemberNow() {
        var moved = rollingRestartWithTransactionOn(3);

        assertThat(moved.harms()).extracting(Harm::subject).containsExactly("pg-test-3");
        assertThat(moved.beyond(ids(rollingRestartWithTransactionOn(2)))).isEmpty();
        for (var nothing : List.of("none", "", "yes")) {
            assertThat(moved.beyond(List.of(nothing))).isPresent();
        }
    }

    @Test
    void consentForAnotherClusterCoversNewTransactionsAndNoLossOfData() {
        var reinit = plan(exporting(Scene.aCluster(), 3), new ClusterCommand.Reinit(instance(3)));
        var elsewhere = ids(reinit.withCluster(new ClusterName("pg-other")));

        assertThat(rollingRestartWithTransactionOn(3).beyond(elsewhere)).isEmpty();
        assertThat(reinit.beyond(elsewhere).orElseThrow().sentence())
                .contains("the data directory of pg-test-3")
                .doesNotContain("pid 7");
    }

    @Test
    void consentToEndOneSessionCoversNoOther() {
        var shown = plan(Scene.aCluster(), terminate(7));

        assertThat(shown.beyond(ids(shown))).isEmpty();
        assertThat(plan(Scene.aCluster(), terminate(8)).beyond(ids(shown))).isPresent();
    }

    private static ClusterCommand terminate(int pid) {
        var order = new SessionOrder(
                SessionOrder.Action.TERMINATE,
                pid,
                Instant.EPOCH,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        return new ClusterCommand.EndSession(instance(1), order, false);
    }

    private static ModelCluster failingOverAfterAnUpgrade(Duration wait) {
        var cluster = ModelCluster.managed(false)
                .commanded(new ClusterCommand.UpgradeMajor(
                        new UpgradeRequest.Start(18, Optional.empty(), false, false, false, UpgradeConsent.NONE)))
                .runFor(wait)
                .lose(1);
        assertThat(cluster.runUntil(
                        Duration.ofMinutes(2), () -> cluster.state().change().isPresent()))
                .isTrue();
        return cluster;
    }

    @Test
    void consentToEndOneFailoverHoldsForTheNext() {
        var rollback = new ClusterCommand.UpgradeMajor(new UpgradeRequest.Rollback(false));
        var first = failingOverAfterAnUpgrade(Duration.ofMinutes(2));
        var next = failingOverAfterAnUpgrade(Duration.ofMinutes(3));
        var shown = PlannedDecision.of(first.context(), CommandRequest.of(rollback))
                .plan()
                .orElseThrow();

        assertThat(next.state().change().orElseThrow().operation())
                .isNotEqualTo(first.state().change().orElseThrow().operation());
        assertThat(shown.harms()).extracting(Harm::kind).contains(Harm.Kind.ENDS_OPERATION);
        assertThat(next.send(rollback, agreed(rollback, shown).options())).isInstanceOf(Decision.Accepted.class);
    }

    @Test
    void aScheduledRestartNamesItsOwnHarmAndNotThatOfThisMoment() {
        var scene = exporting(Scene.aCluster(), 1);
        var later = new ClusterCommand.Maintain(
                Maintenance.Restart.of(instance(1), false),
                Optional.of(scene.now().plusSeconds(3600)),
                false);

        assertThat(harms(scene, later)).containsExactly(Harm.Kind.STOPS_COMMITS);

        scene.commanded(new ClusterCommand.Restart(instance(1)));

        assertThat(harms(scene, later)).containsExactly(Harm.Kind.STOPS_COMMITS);
        assertThat(plan(scene, later).warnings()).singleElement().asString().startsWith("it would be refused now");
    }

    @Test
    void aDropNamesTheSessionsThatItTerminates() {
        var scene = Scene.aCluster();
        var order = CatalogOrder.opened(
                scene.now(),
                CatalogOrder.Cause.APPLY,
                List.of(new CatalogObject(CatalogObject.Kind.ROLE, "app", Optional.empty(), Optional.of(9L))));

        assertThat(Planner.of(
                                ClusterDecider.RULES,
                                DecisionContext.preview(scene.state(), scene.observed(), scene.now()),
                                new ClusterCommand.Apply(Scene.declaration()),
                                List.of(new CatalogChangeOrdered(order, scene.now())))
                        .clients())
                .containsExactly("the sessions of role app are terminated");
    }

    @Test
    void aPlanSaysWhenAnotherNumberOfStandbysMustConfirm() {
        var offline = new InstanceSpec(instance(4), new NodeAddress("10.10.10.14"), DeclaredRole.OFFLINE);

        var plan = plan(Scene.aQuorumCluster(), new ClusterCommand.AddInstance(offline));

        assertThat(plan.protection()).contains("each commit waits for any 2 of pg-test-2, pg-test-3, pg-test-4");
        assertThat(plan.warnings()).singleElement().asString().contains("must confirm", "from 1 to 2");
        assertThat(plan(Scene.aQuorumCluster(), REMOVE_THIRD).warnings()).isEmpty();
        assertThat(plan(Scene.aCluster(), new ClusterCommand.AddInstance(offline))
                        .warnings())
                .isEmpty();
    }

    @Test
    void aPlanSaysInSecondsWhatAsyncModeCanLose() {
        assertThat(plan(Scene.aCluster(), REMOVE_THIRD).protection())
                .anyMatch(sentence -> sentence.contains("(pg_rpo 1.0 MB): those of up to 8 s"));
    }

    @Test
    void aPlanSaysWhatProtectionIsLeft() {
        assertThat(plan(Scene.aQuorumCluster(), REMOVE_THIRD).protection())
                .contains(
                        "automatic failover from pg-test-1 to one of: pg-test-2",
                        "each commit waits for any 1 of pg-test-2");
        assertThat(plan(Scene.aCluster(), new ClusterCommand.Switchover(Optional.of(instance(2))))
                        .protection()
                        .getFirst())
                .startsWith("automatic failover from pg-test-2")
                .contains("pg-test-1", "pg-test-3");
        assertThat(plan(Scene.aCluster(), new ClusterCommand.Pause())
                        .protection()
                        .getFirst())
                .contains("paused");
        assertThat(plan(Scene.aQuorumCluster().hostVanishes(2), REMOVE_THIRD).protection())
                .anyMatch(left -> left.startsWith("no automatic failover"))
                .anyMatch(left -> left.startsWith("commits wait"));
    }

    @Test
    void theLastStandbyBesideADrainedOneIsTakenAwayOnlyByForce() {
        var scene = drained(Scene.aQuorumCluster(), 2);
        var replace = new ClusterCommand.Host(
                instance(3), new HostRequest.Replace(instance(4), new NodeAddress("10.9.9.9")), false);

        for (var command : List.of(
                REMOVE_THIRD,
                new ClusterCommand.RemoveInstance(instance(3), true),
                new ClusterCommand.Reinit(instance(3)),
                replace)) {
            assertThat(refusal(scene, command)).contains("pg-test-2 is drained", "--force");
            assertThat(refusal(
                            scene,
                            new CommandRequest(
                                    command, new CommandRequest.Options(false, false, true, Optional.empty()))))
                    .as("with --no-terminate")
                    .contains("--force");
            assertThat(plan(
                                    scene,
                                    new CommandRequest(
                                            command, new CommandRequest.Options(false, true, false, Optional.empty())))
                            .steps())
                    .isNotEmpty();
        }
        assertThat(refusal(scene, host(3, Optional.empty(), false))).contains("would wait");
        assertThat(harms(scene, host(3, Optional.empty(), true))).containsExactly(Harm.Kind.STOPS_COMMITS);
        assertThat(harms(scene, new ClusterCommand.RemoveInstance(instance(2), false)))
                .isEmpty();
    }

    @Test
    void scalingDownAndAsyncModeAreNotRefused() {
        var two = Scene.aQuorumCluster();
        two.happened(new InstanceRemoved(instance(2), false, two.now()));

        assertThat(harms(two, REMOVE_THIRD)).containsExactly(Harm.Kind.STOPS_COMMITS);
        assertThat(harms(drained(Scene.aCluster(), 2), REMOVE_THIRD)).isEmpty();
    }

    @Test
    void aPlanThatHasBecomeWorseIsRefusedAndABetterOneRuns() {
        var reinit = new ClusterCommand.Reinit(instance(3));
        var mild = plan(Scene.aQuorumCluster(), reinit);
        var severe = plan(Scene.aQuorumCluster().hostVanishes(2), reinit);

        assertThat(refusal(Scene.aQuorumCluster().hostVanishes(2), agreed(reinit, mild)))
                .startsWith("plan-changed")
                .contains("commits wait");
        assertThat(plan(Scene.aQuorumCluster(), agreed(reinit, severe))).isEqualTo(mild);
    }

    @Test
    void theSafeguardRefusesDeletedDataAndDroppedDatabasesButNoRole() {
        var scene = Scene.aCluster();
        var guarded = scene.state().settings().withSafeguard(Optional.of(true));
        scene.happened(new ClusterReconfigured(guarded, scene.now()));

        assertThat(refusal(scene, new ClusterCommand.RemoveCluster(true))).startsWith("data-guarded");
        assertThat(refusal(scene, new ClusterCommand.RemoveInstance(instance(3), true)))
                .startsWith("data-guarded");
        assertThat(harms(scene, REMOVE_THIRD)).isEmpty();
        var before = DecisionContext.preview(scene.state(), scene.observed(), scene.now());
        for (var kind : CatalogObject.Kind.values()) {
            var order = CatalogOrder.opened(
                    scene.now(),
                    CatalogOrder.Cause.APPLY,
                    List.of(new CatalogObject(kind, "shop", Optional.empty(), Optional.of(9L))));
            List<ClusterEvent> events = List.of(new CatalogChangeOrdered(order, scene.now()));
            var instances = Scene.declaration().instances();

            assertThat(Guards.refusal(
                                    before,
                                    CommandRequest.of(new ClusterCommand.Apply(
                                            new ClusterSpec(Scene.CLUSTER, guarded, instances))),
                                    events)
                            .isPresent())
                    .as(kind.name())
                    .isEqualTo(kind == CatalogObject.Kind.DATABASE || kind == CatalogObject.Kind.SCHEMA);
            assertThat(Guards.refusal(before, CommandRequest.of(new ClusterCommand.Apply(Scene.declaration())), events))
                    .isEmpty();
        }
    }

    @Test
    void aHostTakesItsOwnRepositoryAlong() {
        var scene = Scene.aCluster();
        var settings = scene.state().settings();
        scene.happened(new ClusterReconfigured(
                settings.withPeriphery(settings.sidecars().withBackups(Optional.of(BackupSpec.LOCAL))), scene.now()));
        var replace = new ClusterCommand.Host(
                instance(1), new HostRequest.Replace(instance(4), new NodeAddress("10.9.9.9")), false);

        assertThat(plan(scene, replace).destroys())
                .extracting(Destruction::kind)
                .containsExactly(Destruction.Kind.BACKUP);
        assertThat(harms(scene, new ClusterCommand.Backup(BackupType.FULL, Optional.of("found"))))
                .containsExactly(Harm.Kind.TAKES_STANZA);
    }

    @Test
    void aStandbyWithoutItsAgentMayStillBeTheLastOne() {
        assertThat(refusal(drained(Scene.aQuorumCluster(), 2).agentVanishes(3), REMOVE_THIRD))
                .contains("--force");
    }

    @Test
    void anApplyThatRestartsThePrimaryInPlaceStopsCommits() {
        var all = List.of(instance(2), instance(3), instance(1));
        for (var connections : List.of("50", "500")) {
            var scene = Scene.aCluster();
            var present = scene.state().settings().withParameters(new TreeMap<>(Map.of("max_connections", "200")));
            scene.happened(new ClusterReconfigured(present, scene.now()));
            var apply = new ClusterCommand.Apply(new ClusterSpec(
                    Scene.CLUSTER,
                    present.withParameters(new TreeMap<>(Map.of("max_connections", connections))),
                    Scene.declaration().instances()));

            assertThat(Planner.of(
                                    ClusterDecider.RULES,
                                    DecisionContext.preview(scene.state(), scene.observed(), scene.now()),
                                    apply,
                                    List.of(),
                                    all)
                            .harms())
                    .hasSize(connections.equals("50") ? 1 : 0);
            scene.hostVanishes(2).hostVanishes(3);
            assertThat(Planner.of(
                                    ClusterDecider.RULES,
                                    DecisionContext.preview(scene.state(), scene.observed(), scene.now()),
                                    apply,
                                    List.of(),
                                    all)
                            .harms())
                    .hasSize(1);
        }
    }
}
