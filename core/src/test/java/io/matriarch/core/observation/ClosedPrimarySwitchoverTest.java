package io.matriarch.core.observation;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.ClosedPrimary;
import io.matriarch.protocol.report.Condition;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClosedPrimarySwitchoverTest {

    private final Scene scene =
            aCluster().primaryAt(1, "0/3000000").standbyAt(2, "0/3000000").standbyAt(3, "0/3000000");

    private static Condition closed(int... reached) {
        return new ClosedPrimary(
                        instance(1),
                        IntStream.of(reached).mapToObj(Scene::instance).toList())
                .condition();
    }

    @Test
    void theSentenceOfAnAgentBefore050DecidesNothing() {
        var report = scene.withHealthCondition(2, closed(3))
                .observed()
                .node(instance(2))
                .report()
                .orElseThrow();
        var older = report.withConditions(Optional.empty());

        assertThat(older.troubles()).containsExactly(closed(3).message());
        assertThat(Condition.in(older)).isEmpty();
    }

    private List<SwitchoverStarted> switchovers() {
        return scene.react().react().recorded().stream()
                .filter(SwitchoverStarted.class::isInstance)
                .map(SwitchoverStarted.class::cast)
                .toList();
    }

    @Test
    void handsOverToAStandbyThatTheOthersReach() {
        scene.withHealthCondition(2, closed(3)).withHealthCondition(3, closed());

        assertThat(switchovers()).singleElement().satisfies(started -> {
            assertThat(started.to()).isEqualTo(instance(3));
            assertThat(started.reason()).contains("no standby can open a new connection to pg-test-1");
            assertThat(started.withoutInputs().closedPrimary()).contains(true);
        });
    }

    @Test
    void theAttemptIsRememberedByItsFlagOrByTheReasonInAnOlderJournal() {
        var started = new SwitchoverStarted(
                new OperationId("switchover"),
                scene.state().epoch().next(),
                instance(1),
                instance(2),
                List.of(),
                scene.now());

        assertThat(isRemembered(started.because("reworded"))).isFalse();
        assertThat(isRemembered(started.because("reworded").fromClosedPrimary()))
                .isTrue();
        assertThat(isRemembered(started.because("no standby can open a new connection to pg-test-1")))
                .isTrue();
    }

    private boolean isRemembered(SwitchoverStarted started) {
        var primary = scene.state().evolve(started).instance(instance(1)).orElseThrow();
        return primary.integrityOrNone().switchoverAt().isPresent();
    }

    @Test
    void staysWhileOneStandbyReachesIt() {
        scene.withHealthCondition(2, closed(3));

        assertThat(switchovers()).isEmpty();
    }

    @Test
    void staysIfEveryMemberIsClosed() {
        scene.withHealthCondition(2, closed()).withHealthCondition(3, closed());

        assertThat(switchovers()).isEmpty();
    }
}
