package io.matriarch.core.rollout;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.RolloutEvents.RolloutAbandoned;
import io.matriarch.protocol.event.RolloutEvents.RolloutCompleted;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.InstanceOverrides;
import io.matriarch.protocol.spec.InstanceSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RolloutProgressTest {

    private static final String END = "0/3000000";

    @Test
    void whatIsOnlyReadAnewRestartsNobody() {
        var scene = declaring(aCluster(), "work_mem", "8MB").react();
        assertThat(scene.recorded()).last().isInstanceOf(RolloutStarted.class);

        all(scene, List.of(), List.of()).react();
        assertThat(last(scene))
                .isInstanceOfSatisfying(
                        RolloutCompleted.class,
                        end -> assertThat(end.restarted()).isEmpty());
    }

    @Test
    void standbysAreRestartedOneByOneAndTheLeaderHandsOverAtTheEnd() {
        var scene = declaring(aCluster(), "max_connections", "200");
        all(scene, List.of("max_connections"), List.of()).react();
        assertThat(restarted(scene)).isEqualTo(2);

        restartEnds(scene, 2).react();
        assertThat(restarted(scene)).isEqualTo(3);

        restartEnds(scene, 3).react();
        assertThat(last(scene)).isInstanceOfSatisfying(SwitchoverStarted.class, started -> {
            assertThat(started.from()).isEqualTo(instance(1));
            assertThat(started.to()).isEqualTo(instance(2));
            assertThat(started.reason().orElseThrow()).contains("max_connections");
        });
    }

    @Test
    void aValueThatAlterSystemHasRaisedOnThePrimaryRestartsNoStandby() {
        var scene = declaring(aCluster(), "work_mem", "8MB");
        var altered = List.of(ParameterReport.overriding(List.of("max_connections", "work_mem")));
        all(scene, List.of(), List.of("max_connections"))
                .withParameters(
                        1,
                        new ParameterReport(
                                Optional.of(scene.state().settings().parameterDigest()),
                                new TreeMap<>(),
                                List.of(),
                                new TreeMap<>(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.of(altered),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.of(List.of("max_connections", "work_mem"))))
                .react();
        assertThat(last(scene))
                .isInstanceOfSatisfying(
                        RolloutCompleted.class,
                        end -> assertThat(end.restarted()).isEmpty());
    }

    @Test
    void theNextIsNotTakenBeforeTheLastStreamsAgain() {
        var scene = declaring(aCluster(), "max_connections", "200");
        all(scene, List.of("max_connections"), List.of()).react();
        var work = scene.state().instance(instance(2)).orElseThrow().task().orElseThrow();
        scene.cutOffStandbyAt(2, END).workEnded(2, work.operation(), Optional.empty());
        scene.withParameters(2, report(scene, List.of(), List.of())).react();
        assertThat(restarted(scene)).isEqualTo(2);

        scene.after(RolloutProgress.STEP_TIMEOUT).primaryAt(1, END).standbyAt(3, END);
        scene.withParameters(1, report(scene, List.of("max_connections"), List.of()))
                .withParameters(3, report(scene, List.of("max_connections"), List.of()))
                .react();
        assertThat(scene.recorded())
                .filteredOn(RolloutAbandoned.class::isInstance)
                .singleElement()
                .satisfies(event -> assertThat(((RolloutAbandoned) event).reason())
                        .contains("pg-test-2 has not recovered", "is not streaming"));
    }

    @Test
    void nobodyIsRestartedWhereTooFewOthersStream() {
        var scene = declaring(aCluster(), "max_connections", "200").cutOffStandbyAt(3, END);
        all(scene, List.of("max_connections"), List.of());
        scene.cutOffStandbyAt(3, END).withParameters(3, report(scene, List.of("max_connections"), List.of()));
        assertThat(scene.react().recorded()).noneMatch(InstanceTaskStarted.class::isInstance);
    }

    @Test
    void aRefusedParameterIsNamedWithItsValueBeforeAnybodyIsRestarted() {
        var scene = declaring(aCluster(), "max_connections", "200", "work_mem", "a lot");
        all(scene, List.of("max_connections"), List.of());
        var refused = new TreeMap<String, String>();
        refused.put("work_mem", "invalid value");
        var mark = Optional.of(scene.state().settings().parameterDigest());
        scene.withParameters(3, new ParameterReport(mark, new TreeMap<>(), List.of(), refused));
        assertThat(last(scene.react()))
                .isInstanceOfSatisfying(
                        RolloutAbandoned.class,
                        end -> assertThat(end.reason())
                                .contains("work_mem = 'a lot'", "pg-test-3", "invalid value", "restarted no member"));
        assertThat(scene.recorded()).noneMatch(InstanceTaskStarted.class::isInstance);
    }

    @Test
    void whatIsDeclaredForOneInstanceRestartsThatOneAlone() {
        var mine = new TreeMap<>(Map.of("shared_buffers", "2GB"));
        var scene = declaringFor(3, mine);
        assertThat(last(scene))
                .isInstanceOfSatisfying(
                        RolloutStarted.class,
                        started -> assertThat(started.parameters()).containsExactly("shared_buffers"));

        // The third says what it said before: it has not read what is its own.
        all(scene, List.of(), List.of()).react();
        assertThat(last(scene)).isInstanceOf(RolloutStarted.class);

        var mark = scene.state().settingsOf(instance(3)).parameterDigest();
        scene.withParameters(3, new ParameterReport(Optional.of(mark), mine, List.of(), new TreeMap<>()))
                .react();
        assertThat(restarted(scene)).isEqualTo(3);
        var work = scene.state().instance(instance(3)).orElseThrow().task().orElseThrow();
        scene.standbyAt(3, END)
                .workEnded(3, work.operation(), Optional.empty())
                .withParameters(3, new ParameterReport(Optional.of(mark), new TreeMap<>(), List.of(), new TreeMap<>()))
                .react();
        assertThat(last(scene))
                .isInstanceOfSatisfying(
                        RolloutCompleted.class,
                        end -> assertThat(end.restarted()).containsExactly(instance(3)));
    }

    @Test
    void theLeaderHandsOverForWhatIsDeclaredForItAlone() {
        var mine = new TreeMap<>(Map.of("shared_buffers", "2GB"));
        var scene = declaringFor(1, mine);
        all(scene, List.of(), List.of());
        var mark = Optional.of(scene.state().settingsOf(instance(1)).parameterDigest());
        scene.withParameters(1, new ParameterReport(mark, mine, List.of(), new TreeMap<>()))
                .react();

        assertThat(scene.recorded()).noneMatch(InstanceTaskStarted.class::isInstance);
        assertThat(last(scene))
                .isInstanceOfSatisfying(
                        SwitchoverStarted.class,
                        switchover -> assertThat(switchover.from()).isEqualTo(instance(1)));
    }

    private static Scene declaringFor(int seq, SortedMap<String, String> parameters) {
        var own = new InstanceOverrides(Optional.of(parameters), Optional.empty(), Optional.empty());
        var declared = Scene.declaration();
        var instances = declared.instances().stream()
                .map(spec -> spec.id().seq() == seq
                        ? new InstanceSpec(spec.id(), spec.address(), spec.role(), spec.tags(), Optional.of(own))
                        : spec)
                .toList();
        return aCluster()
                .commanded(new ClusterCommand.Apply(new ClusterSpec(declared.name(), declared.settings(), instances)));
    }

    @Test
    void whereLessIsDeclaredTheLeaderIsRestartedFirstAndInItsPlace() {
        var scene = declaring(aCluster(), "max_connections", "50");
        all(scene, List.of(), List.of("max_connections"));
        scene.withParameters(1, report(scene, List.of("max_connections"), List.of()))
                .react();
        assertThat(restarted(scene)).isEqualTo(1);

        var work = scene.state().instance(instance(1)).orElseThrow().task().orElseThrow();
        scene.primaryAt(1, END).workEnded(1, work.operation(), Optional.empty());
        scene.withParameters(1, report(scene, List.of(), List.of())).react();
        assertThat(restarted(scene)).isEqualTo(2);
        restartEnds(scene, 2).react();
        assertThat(restarted(scene)).isEqualTo(3);
        restartEnds(scene, 3).react();
        assertThat(last(scene))
                .isInstanceOfSatisfying(
                        RolloutCompleted.class,
                        end -> assertThat(end.restarted()).containsExactly(instance(1), instance(2), instance(3)));
    }

    @Test
    void aSwitchoverThatDoesNotWorkOutEndsIt() {
        var scene = declaring(aCluster(), "max_connections", "200");
        all(scene, List.of("max_connections"), List.of()).react();
        restartEnds(scene, 2).react();
        restartEnds(scene, 3).react();
        var switchover = (SwitchoverStarted) last(scene);
        scene.happened(new SwitchoverAbandoned(switchover.operation(), new Epoch(2), "no checkpoint", scene.now()));
        var state = scene.state();
        assertThat(RolloutProgress.events(
                        new DecisionContext(state, scene.observed(), scene.now(), () -> new OperationId("none")),
                        ClusterDecider.RULES,
                        state.leader().orElseThrow()))
                .singleElement()
                .isInstanceOfSatisfying(
                        RolloutAbandoned.class,
                        end -> assertThat(end.reason())
                                .contains(
                                        "pg-test-1",
                                        "no checkpoint",
                                        "restarted: pg-test-2, pg-test-3;",
                                        "parameters stay declared"));
    }

    @Test
    void theOldLeaderHasToFollowTheNewOneBeforeItIsOver() {
        var scene = declaring(aCluster(), "max_connections", "200");
        all(scene, List.of("max_connections"), List.of()).react();
        restartEnds(scene, 2).react();
        restartEnds(scene, 3).react();
        var switchover = (SwitchoverStarted) last(scene);
        scene.happened(new io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted(
                switchover.operation(), new Epoch(2), instance(2), new Timeline(2), List.of(), scene.now()));
        scene.leaderKeyHeldBy(2)
                .primaryAt(2, END)
                .standbyAt(3, END)
                .withParameters(2, report(scene, List.of(), List.of()));
        scene.withParameters(3, report(scene, List.of(), List.of())).react();
        assertThat(scene.recorded()).noneMatch(RolloutCompleted.class::isInstance);

        scene.standbyAt(1, END).withParameters(1, report(scene, List.of(), List.of()));
        assertThat(last(scene.react())).isInstanceOf(RolloutCompleted.class);
    }

    @Test
    void anOrchestratorThatTakesOverHearsEverybodyFirst() {
        var scene = declaring(aCluster(), "max_connections", "200").react();
        scene.withParameters(1, report(scene, List.of(), List.of())).react();
        assertThat(scene.recorded()).noneMatch(RolloutCompleted.class::isInstance);
    }

    @Test
    void theSameDeclarationJoinsWhatIsUnderWayAndAnotherTakesItsPlace() {
        var scene = declaring(aCluster(), "max_connections", "200");
        var first = scene.state().rollout().orElseThrow().operation();
        assertThat(scene.decide(new ClusterCommand.Apply(spec(scene, "max_connections", "200"))))
                .isEqualTo(new Decision.Accepted(Optional.of(first), List.of()));

        declaring(scene, "max_connections", "300");
        assertThat(scene.recorded())
                .filteredOn(RolloutAbandoned.class::isInstance)
                .singleElement()
                .satisfies(event ->
                        assertThat(((RolloutAbandoned) event).operation()).isEqualTo(first));
        assertThat(scene.state().rollout().orElseThrow().operation()).isNotEqualTo(first);
    }

    @Test
    void whatStillWaitsForARestartIsRolledOutByTheNextDeclaration() {
        var scene = aCluster();
        var unchanged = new ClusterCommand.Apply(Scene.declaration());
        assertThat(scene.decide(unchanged)).isEqualTo(new Decision.Accepted(Optional.empty(), List.of()));
        all(scene, List.of("max_connections"), List.of()).commanded(unchanged);
        assertThat(last(scene)).isInstanceOf(RolloutStarted.class);
    }

    private static ClusterEvent last(Scene scene) {
        return scene.recorded().getLast();
    }

    /** Whose restart began last. */
    private static int restarted(Scene scene) {
        return scene.recorded().stream()
                .filter(InstanceTaskStarted.class::isInstance)
                .map(InstanceTaskStarted.class::cast)
                .filter(started -> started.kind() == TaskKind.RESTART)
                .reduce((_, later) -> later)
                .orElseThrow()
                .instance()
                .seq();
    }

    private static Scene restartEnds(Scene scene, int seq) {
        var work = scene.state().instance(instance(seq)).orElseThrow().task().orElseThrow();
        return scene.standbyAt(seq, END)
                .workEnded(seq, work.operation(), Optional.empty())
                .withParameters(seq, report(scene, List.of(), List.of()));
    }

    private static Scene declaring(Scene scene, String... namesAndValues) {
        return scene.commanded(new ClusterCommand.Apply(spec(scene, namesAndValues)));
    }

    private static ClusterSpec spec(Scene scene, String... namesAndValues) {
        var parameters = new TreeMap<String, String>();
        for (var i = 0; i < namesAndValues.length; i += 2) {
            parameters.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        var declared = Scene.declaration();
        return new ClusterSpec(
                declared.name(), scene.state().settings().withParameters(parameters), declared.instances());
    }

    /** All servers say that they have read the declaration, and the same of it. */
    private static Scene all(Scene scene, List<String> pending, List<String> held) {
        for (var seq = 1; seq <= 3; seq++) {
            scene.withParameters(seq, report(scene, pending, held));
        }
        return scene;
    }

    private static ParameterReport report(Scene scene, List<String> pending, List<String> held) {
        var waiting = new TreeMap<String, String>();
        pending.forEach(name -> waiting.put(name, "100"));
        return new ParameterReport(
                Optional.of(scene.state().settings().parameterDigest()), waiting, held, new TreeMap<>());
    }
}
