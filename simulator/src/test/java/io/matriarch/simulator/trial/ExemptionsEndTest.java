package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.HandoverEvents.HandoverEnded;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.PlanFile;
import io.matriarch.simulator.fault.PlanReading;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Violation;
import io.matriarch.simulator.node.Node;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** An operation exempts only its own window. Each test does harm that no plan declares, after that window, and the checker has to object. */
class ExemptionsEndTest {

    @ParameterizedTest
    @MethodSource("operations")
    void aPrimaryThatIsLostLaterHasToBeReplaced(String operation, Predicate<ClusterEvent> shows) {
        var plan = "{'nodes': 4, 'settings': {'pg_rpo': 0}, 'faults': [" + operation
                + ", {'at': '80s', 'lasts': '3600s', 'fault': 'host-crashed', 'target': 'leader'}]}";
        var journal = new ArrayList<ClusterEvent>();

        assertThat(violations(plan, (_, traceEvent) -> {
                    if (traceEvent instanceof TraceEvent.EventPersisted persisted) {
                        journal.add(persisted.event());
                    }
                }))
                .isEmpty();
        assertThat(journal).anyMatch(shows);
        assertThat(violations(plan, (world, traceEvent) -> {
                    if (traceEvent instanceof TraceEvent.FaultBegan began
                            && began.fault().fault() instanceof Fault.HostCrashed) {
                        world.etcd.loseQuorum(true);
                    }
                }))
                .anyMatch(what -> what.startsWith("O3: writes need an operator"));
    }

    static List<Arguments> operations() {
        return List.of(
                operation(
                        "{'at': '8s', 'fault': 'command', 'name': 'restore'}",
                        event -> event instanceof FailoverStarted started
                                && started.restored().isPresent()),
                operation(
                        "{'at': '8s', 'fault': 'command', 'name': 'upgrade'}",
                        event -> event instanceof MajorUpgradeAdvanced next && next.phase() == UpgradePhase.ANALYZING),
                operation(
                        "{'at': '8s', 'fault': 'command', 'name': 'adopt'},"
                                + "{'at': '8s', 'upon': 'handover-move-standby', 'after': '0s', 'fault': 'command', 'name': 'resume'}",
                        event -> event instanceof HandoverEnded ended
                                && ended.failure().isPresent()));
    }

    private static Arguments operation(String commands, Predicate<ClusterEvent> shows) {
        return Arguments.of(commands, shows);
    }

    @Test
    void aForcedFailoverGivesUpNoCommitThatItsCandidateHas() {
        var plan = """
                {'profile': 'quorum-operator', 'nodes': 3, 'settings': {'pg_rpo': 0, 'write_rate': 0, 'local_client': true}, 'faults': [
                  {'at': '0s', 'fault': 'command', 'name': 'one-cluster'},
                  {'at': '1s', 'fault': 'command', 'name': 'pause'},
                  {'at': '5s', 'lasts': '3600s', 'fault': 'data-lost', 'target': 'leader'},
                  {'at': '20s', 'fault': 'command', 'name': 'force-failover'}]}""";

        assertThat(violations(plan, (_, _) -> {})).isEmpty();
        assertThat(violations(plan, (world, traceEvent) -> {
                    if (traceEvent instanceof TraceEvent.EventPersisted(var _, var _, var _, FailoverStarted _)) {
                        world.time.afterNanos(1, () -> {
                            world.all().forEach(Node::loseData);
                            world.all().forEach(Node::boot);
                            world.all().forEach(Node::killAgent);
                        });
                    }
                }))
                .anyMatch(what -> what.endsWith("which no decision or consent names"));
    }

    private static List<String> violations(String json, BiConsumer<World, TraceEvent> harm) {
        var plan = ((PlanReading.Read) PlanFile.read("plan.json", json.replace('\'', '"'))).plan();
        var settings = TrialSettings.defaults(Calibration.shipped()).of(plan);
        try (var trial = new Trial(
                AkkaRuntime.create(),
                world -> world.history.listen((_, traceEvent) -> harm.accept(world, traceEvent)))) {
            return trial.run(settings, plan.plan(), 1, History.Precision.MOMENTS).violations().stream()
                    .map(Violation::what)
                    .toList();
        }
    }
}
