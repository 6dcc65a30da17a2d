package io.matriarch.core.rotation;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationAbandoned;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationCompleted;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationStarted;
import io.matriarch.protocol.event.RotationEvents.PasswordsDistributed;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.report.DatabaseObjectsReport;
import io.matriarch.protocol.report.DatabaseObjectsReport.Shortfall;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.sidecar.MetricsSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RotationProgressTest {

    private static final ClusterCommand ROTATE = new ClusterCommand.Rotate();
    private static final String END = "0/3000000";

    @Test
    void theRolesChangeOnlyAfterEveryRunningServerHasBothPasswords() {
        var scene = aCluster().commanded(ROTATE);
        assertThat(last(confirm(scene, 1, 2))).isInstanceOf(PasswordRotationStarted.class);
        assertThat(last(confirm(scene, 3))).isInstanceOf(PasswordsDistributed.class);
        assertThat(last(confirm(scene, 2, 3))).isInstanceOf(PasswordsDistributed.class);
        assertThat(last(confirm(scene, 1)))
                .isInstanceOfSatisfying(
                        PasswordRotationCompleted.class,
                        end -> assertThat(end.pending()).isEmpty());
        assertThat(scene.decide(ROTATE)).isInstanceOf(Decision.Accepted.class);
    }

    @Test
    void aStandbyThatIsDownIsNotWaitedFor() {
        var scene = aCluster().hostVanishes(3).streamedFromBy(1, 2).commanded(ROTATE);

        assertThat(last(confirm(confirm(scene, 1, 2), 1, 2)))
                .isInstanceOfSatisfying(
                        PasswordRotationCompleted.class,
                        end -> assertThat(end.pending()).containsExactly(instance(3)));
    }

    @Test
    void aStandbyThatStreamsWithoutAnAgentAbortsItBeforeAnyChange() {
        var scene = aCluster().agentVanishes(3).commanded(ROTATE);
        assertThat(last(confirm(scene, 1, 2))).isInstanceOf(PasswordRotationStarted.class);

        assertThat(last(confirm(muchLater(scene), 1, 2)))
                .isInstanceOfSatisfying(
                        PasswordRotationAbandoned.class,
                        end -> assertThat(end.reason()).contains("no password was changed", "pg-test-3"));
        assertThat(scene.state().rotation().orElseThrow().step().switched()).isFalse();
    }

    @Test
    void theTimeWithoutAnOrchestratorDoesNotCount() {
        var scene = aCluster().commanded(ROTATE).after(RotationProgress.TIMEOUT).anotherOrchestratorStarts();
        scene.leaderKeyHeldBy(1).attached(1).primaryAt(1, END);

        assertThat(last(confirm(scene, 1))).isInstanceOf(PasswordRotationStarted.class);
    }

    @Test
    void aPrimaryThatCannotSetAPasswordDoesNotCompleteIt() {
        var scene = confirm(aCluster().commanded(ROTATE), 1, 2, 3);
        var failure = List.of(Shortfall.of("role replicator", "no space left on device", false));
        confirm(scene, 2, 3).withParameters(1, report(scene, failure)).react();
        assertThat(last(scene)).isInstanceOf(PasswordsDistributed.class);

        muchLater(scene).withParameters(1, report(scene, failure)).react();
        assertThat(last(scene)).isInstanceOf(PasswordRotationAbandoned.class);
        assertThat(scene.state().rotation().orElseThrow().step().switched()).isTrue();
    }

    @Test
    void itsDeadlineHoldsWithoutAPrimary() {
        var scene = aCluster().paused().commanded(ROTATE).hostVanishes(1);
        assertThat(last(scene.after(RotationProgress.TIMEOUT.minusSeconds(1)).react()))
                .isInstanceOf(PasswordRotationStarted.class);

        assertThat(last(scene.after(Duration.ofSeconds(1)).react()))
                .isInstanceOfSatisfying(
                        PasswordRotationAbandoned.class,
                        end -> assertThat(end.reason()).contains("primary", "no password was changed"));
    }

    @Test
    void itDoesNotExpireDuringASwitchover() {
        var scene = aCluster().commanded(ROTATE);
        var deadline = scene.now().plus(RotationProgress.TIMEOUT);
        assertThat(RotationProgress.expired(DecisionContext.preview(scene.state(), scene.observed(), deadline)))
                .isPresent();

        scene.commanded(new ClusterCommand.Switchover(Optional.empty()));

        assertThat(RotationProgress.expired(DecisionContext.preview(scene.state(), scene.observed(), deadline)))
                .isEmpty();
    }

    @Test
    void theNewPasswordsStayIfThePrimaryNeverConfirmsThem() {
        var scene = confirm(aCluster().commanded(ROTATE), 1, 2, 3);

        assertThat(last(confirm(muchLater(scene), 2)))
                .isInstanceOfSatisfying(
                        PasswordRotationAbandoned.class,
                        end -> assertThat(end.reason()).contains("the new passwords stay"));
        assertThat(scene.state().rotation().orElseThrow().step().switched()).isTrue();
    }

    @Test
    void aDeclaredMonitoringPasswordIsKept() {
        var scene = aCluster();
        var settings = scene.state().settings().withRoles(List.of(MetricsSpec.ROLE));
        scene.happened(new ClusterReconfigured(settings, scene.now())).commanded(ROTATE);

        assertThat(last(scene)).isInstanceOfSatisfying(PasswordRotationStarted.class, started -> {
            assertThat(started.roles()).map(Object::toString).containsExactly("postgres", "replicator");
            assertThat(started.note().orElseThrow()).contains("the inventory declares it");
        });
    }

    @Test
    void refusals() {
        var standby = Scene.aStandbyClusterOf(new UpstreamSpec(new NodeAddress("10.9.9.9"), 5432));
        var handsOff = new ClusterCommand.Pause(Optional.of(true));

        assertThat(refusal(standby, ROTATE)).contains("standby cluster");
        assertThat(refusal(aCluster().agentVanishes(1), ROTATE)).contains("no healthy primary");
        assertThat(refusal(aCluster().commanded(handsOff), ROTATE)).contains("--hands-off");
        assertThat(refusal(aCluster().commanded(ROTATE), ROTATE)).contains("a password rotation");
        assertThat(refusal(aCluster().commanded(ROTATE), handsOff)).contains("a password rotation");
    }

    private static Scene muchLater(Scene scene) {
        return scene.after(RotationProgress.TIMEOUT).primaryAt(1, END).standbyAt(2, END);
    }

    private static Scene confirm(Scene scene, int... instances) {
        for (var seq : instances) {
            scene.withParameters(seq, report(scene, List.of()));
        }
        return scene.react();
    }

    private static ParameterReport report(Scene scene, List<Shortfall> shortfalls) {
        var mark = scene.state().rotation().map(rotation -> rotation.step().mark());
        return new ParameterReport(Optional.empty(), new TreeMap<>(), List.of(), new TreeMap<>())
                .withContents(Optional.of(new DatabaseObjectsReport("", shortfalls).withPasswords(mark)));
    }

    private static ClusterEvent last(Scene scene) {
        return scene.recorded().stream()
                .filter(event -> event.getClass().getSimpleName().startsWith("Password"))
                .toList()
                .getLast();
    }

    private static String refusal(Scene scene, ClusterCommand command) {
        return ((Decision.Refused) scene.decide(command)).refusal().sentence();
    }
}
