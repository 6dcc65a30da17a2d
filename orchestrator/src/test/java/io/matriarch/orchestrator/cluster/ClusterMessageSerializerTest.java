package io.matriarch.orchestrator.cluster;

import static io.matriarch.core.testing.Scene.CLUSTER;
import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.cluster.PlannedDecision;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.testing.Scene;
import io.matriarch.orchestrator.testing.FakeClusters;
import io.matriarch.orchestrator.testing.Sites;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.drain.Reconnection;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.job.SideJob;
import io.matriarch.protocol.logical.ImportPlan;
import io.matriarch.protocol.logical.ImportRequest;
import io.matriarch.protocol.logical.LinkSource;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.rollout.RestartScope;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterMessageSerializerTest {

    private final ActorTestKit kit = ActorTestKit.create();

    @AfterAll
    void stop() {
        kit.shutdownTestKit();
    }

    static Stream<ClusterCommand> commands() {
        return Stream.of(
                new ClusterCommand.Apply(Scene.declaration()),
                new ClusterCommand.AddInstance(
                        new InstanceSpec(instance(4), new NodeAddress("10.10.10.14"), DeclaredRole.OFFLINE)),
                new ClusterCommand.RemoveInstance(instance(2), true),
                new ClusterCommand.RemoveCluster(false),
                new ClusterCommand.Release(true),
                new ClusterCommand.Adopt(
                        new ClusterSpec(
                                instance(1).cluster(),
                                ClusterSettings.defaults(),
                                List.of(new InstanceSpec(
                                        instance(1), new NodeAddress("10.10.10.11"), DeclaredRole.PRIMARY))),
                        true),
                new ClusterCommand.Switchover(Optional.of(instance(2))),
                new ClusterCommand.Failover(Optional.empty(), true),
                new ClusterCommand.Pause(),
                new ClusterCommand.Resume(),
                new ClusterCommand.UpgradeMajor(new UpgradeRequest.Start(
                        18, Optional.of(instance(2)), false, true, false, UpgradeConsent.NONE)),
                new ClusterCommand.ImportDatabase(new ImportRequest.Start(new ImportPlan(
                        LinkSource.parse("postgresql://app@db.test/shop"),
                        "secret",
                        4,
                        List.of("app"),
                        List.of("public.log"),
                        List.of("audit"),
                        true,
                        false))),
                new ClusterCommand.Rotate(),
                new ClusterCommand.EndSession(
                        InstanceId.parse("pg-test-1"),
                        new SessionOrder(
                                SessionOrder.Action.CANCEL,
                                4711,
                                Instant.EPOCH,
                                Optional.of(Instant.EPOCH),
                                Optional.empty(),
                                Optional.of("app"),
                                Optional.empty(),
                                Optional.empty()),
                        false),
                new ClusterCommand.Host(
                        InstanceId.parse("pg-test-2"),
                        new HostRequest.Queue(
                                new HostOrder(new OperationId("drain"), Optional.empty(), Optional.empty(), true)),
                        true),
                new ClusterCommand.Site(new SiteRequest.Rejoin(), true),
                new ClusterCommand.StartJob(new SideJob.Check(), Optional.of(instance(2)), true),
                new ClusterCommand.Restart(instance(1)),
                new ClusterCommand.Maintain(
                        new Maintenance.RollingRestart(RestartScope.OUTDATED), Optional.of(Instant.EPOCH), true),
                new ClusterCommand.CancelSchedule(new OperationId("op-1")),
                new ClusterCommand.AbortRestart(),
                new ClusterCommand.Abort(Optional.of("backup"), true),
                new ClusterCommand.Unsupported("edit-config", "use apply"),
                new ClusterCommand.Reinit(instance(2)),
                new ClusterCommand.Backup(BackupType.DIFF),
                new ClusterCommand.Restore(
                        Optional.of(instance(2)), RestoreSpec.to(new RecoveryTarget.Position(new Lsn(4096)))));
    }

    static Stream<Refusal> refusals() {
        return Stream.of(
                new Refusal.NoSuchCluster(CLUSTER),
                new Refusal.NoSuchInstance(CLUSTER, instance(9)),
                new Refusal.AlreadyDeclared(instance(1)),
                new Refusal.NotReady(CLUSTER, "no leader"),
                new Refusal.Busy("a restart", new OperationId("op-1")),
                new Refusal.NoCandidate(List.of("pg-test-2: too far behind")),
                new Refusal.AlreadyLeads(instance(1)),
                new Refusal.LeadsTheCluster(instance(1)),
                new Refusal.NothingToDo("paused already"),
                new Refusal.Unfenced(instance(1), "its host answers"),
                new Refusal.Contradiction(List.of("another address")),
                new Refusal.PlanChanged(List.of("stops commits")),
                new Refusal.Guarded(CLUSTER));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void carriesEveryCommand(ClusterCommand command) {
        var probe = kit.<CommandAnswer>createTestProbe();
        kit.serializationTestKit().verifySerialization(new ClusterActor.Execute(command, probe.getRef()), true);
        var by = Optional.of(new Attribution("alice", Optional.of("10.0.0.7"), Optional.empty()));
        kit.serializationTestKit()
                .verifySerialization(
                        new ClusterActor.Execute(
                                new CommandRequest(
                                        command,
                                        new CommandRequest.Options(
                                                true, true, true, Optional.of(List.of("stops-cluster")))),
                                by,
                                probe.getRef(),
                                Optional.of(Instant.EPOCH)),
                        true);
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void carriesEveryRefusal(Refusal refusal) {
        kit.serializationTestKit().verifySerialization(new CommandAnswer.Refused(refusal), true);
    }

    @Test
    void carriesTheAnswerToAReconnect() {
        kit.serializationTestKit().verifySerialization(Reconnection.unknown("its agent is unreachable"), true);
    }

    @Test
    void everyCommandAndRefusalIsTried() {
        assertThat(commands().map(Object::getClass)).hasSize(ClusterCommand.class.getPermittedSubclasses().length);
        assertThat(refusals().map(Object::getClass)).hasSize(Refusal.class.getPermittedSubclasses().length);
    }

    @Test
    void carriesAPlan() {
        var scene = aCluster();
        var answer = PlannedDecision.of(
                        DecisionContext.preview(scene.state(), scene.observed(), scene.now()),
                        CommandRequest.of(new ClusterCommand.RemoveCluster(true)))
                .preview(7);

        assertThat(((CommandAnswer.Accepted) answer).plan()).isPresent();
        kit.serializationTestKit().verifySerialization(answer, true);
    }

    @Test
    void carriesQuestionsAnswersAndViews() {
        var probe = kit.<ClusterView>createTestProbe();
        var serialization = kit.serializationTestKit();
        serialization.verifySerialization(new ClusterActor.GetView(probe.getRef()), true);
        serialization.verifySerialization(
                new CommandAnswer.Accepted(
                        Optional.of(new OperationId("op-1")),
                        List.of(new CommandAnswer.Recorded(
                                7, Scene.historyOfAHealthyCluster().getLast())),
                        7),
                true);
        serialization.verifySerialization(
                new ClusterActor.FindDrift(
                        List.of(new CatalogObject(CatalogObject.Kind.ROLE, "old", Optional.empty(), Optional.empty())),
                        kit.<DriftReport>createTestProbe().getRef()),
                true);
        serialization.verifySerialization(
                new ClusterActor.ReadCatalog(
                        instance(2), true, kit.<BackupCatalog>createTestProbe().getRef(), Optional.empty()),
                true);
        serialization.verifySerialization(BackupCatalog.unknown("timed out"), true);
        serialization.verifySerialization(new DriftReport(List.of("role app"), Optional.of("no answer")), true);
        serialization.verifySerialization(new ClusterView(aCluster().state(), 7, List.of()), true);
    }

    @Test
    void carriesWhatACommandNeedNotWaitFor() {
        var scene = aCluster()
                .hostVanishes(3)
                .after(Duration.ofSeconds(20))
                .commanded(new ClusterCommand.Restart(instance(3)));
        var live = LiveInputs.of(scene.state(), scene.observed(), scene.now(), Optional.empty());
        assertThat(live.absences().orElseThrow().blocked()).isNotEmpty();

        kit.serializationTestKit()
                .verifySerialization(
                        new ClusterView(
                                scene.state(), 7, List.of(), new TreeMap<>(), new TreeMap<>(), Optional.of(live)),
                        true);
    }

    @Test
    void carriesEverySiteRequestAndTheStatus() {
        var requests = List.of(
                new SiteRequest.Check(true),
                new SiteRequest.Demote(true, false),
                new SiteRequest.Promote(Optional.of(Sites.TOKEN), SiteRequest.Force.NEVER),
                new SiteRequest.Refuse(Sites.TOKEN),
                new SiteRequest.Rejoin(),
                new SiteRequest.Supersede(Sites.TOKEN.system(), Sites.TOKEN.refusal()));
        var clusters = new FakeClusters();
        Sites.pair(clusters);

        assertThat(requests).hasSameSizeAs(SiteRequest.class.getPermittedSubclasses());
        requests.forEach(request -> carriesEveryCommand(new ClusterCommand.Site(request, false)));
        kit.serializationTestKit()
                .verifySerialization(
                        clusters.view(Sites.EAST).toCompletableFuture().join().orElseThrow(), true);
    }
}
