package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an operator still wants of a cluster of three when a trial is over. */
class TeardownScenarioTest {

    private final AkkaRuntime runtime = AkkaRuntime.create();

    @SuppressWarnings("NullAway.Init") // made before each test
    private World world;

    @BeforeEach
    void build() {
        build(0);
    }

    private void build(long rpoBytes) {
        runtime.begin(7);
        world = new World(
                runtime,
                TrialSettings.defaults(Calibration.shipped()).withBounds(Duration.ofSeconds(30), rpoBytes),
                new FaultPlan(3, List.of()),
                7,
                new History(runtime.time(), History.Precision.MOMENTS));
        world.orchestrators.start();
        world.orchestrators.execute(new ClusterCommand.Apply(world.spec), _ -> {});
        runtime.runUntil(Duration.ofSeconds(15).toNanos());
        assertThat(world.isHealthy()).isTrue();
        world.clients.start();
    }

    @AfterEach
    void end() {
        runtime.end();
        runtime.close();
    }

    @Test
    void aClusterThatIsWellGoesWithItsDataAndItsNameIsUsedAgain() {
        assertThat(new TeardownScenario(runtime, world, true).complaint()).isEmpty();
        assertThat(world.isHealthy()).isTrue();
    }

    @Test
    void soDoesOneThatMayLoseSomething() {
        runtime.end();
        build(1 << 20);
        assertThat(new TeardownScenario(runtime, world, true).complaint()).isEmpty();
    }

    @Test
    void aClusterThatIsWellGoesWithoutItsData() {
        assertThat(new TeardownScenario(runtime, world, false).complaint()).isEmpty();
        assertThat(world.all())
                .noneMatch(node -> node.postgres().isRunning())
                .allMatch(node -> node.postgres().hasData());
    }

    @Test
    void complainsOfAStandbyThatDoesNotGo() {
        world.all().stream()
                .reduce((_, last) -> last)
                .ifPresent(last -> last.postgres().stallFsync(true));
        assertThat(new TeardownScenario(runtime, world, true).complaint())
                .get()
                .asString()
                .contains("pg-sim-3");
    }

    @Test
    void complainsOfAnAgentThatGoesOnAfterItsInstanceWasRemoved() {
        var last = world.all().stream().reduce((_, next) -> next).orElseThrow();
        world.history.listen((_, traceEvent) -> {
            if (traceEvent instanceof TraceEvent.EventPersisted persisted
                    && persisted.event() instanceof InstanceRemoved) {
                world.orchestratorPlaces().forEach(place -> world.network.cut(place, last.place()));
            }
        });
        assertThat(new TeardownScenario(runtime, world, true).complaint())
                .get()
                .asString()
                .contains("the agents of the removed instances have exited");
    }

    @Test
    void complainsWhereNobodyAnswers() {
        world.orchestrators.crash();
        assertThat(new TeardownScenario(runtime, world, true).complaint())
                .get()
                .asString()
                .contains("was not refused");
    }
}
