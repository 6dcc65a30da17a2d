package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.evidence.PhaseDuration;
import io.matriarch.protocol.evidence.PhaseDuration.Phase;
import io.matriarch.protocol.leadership.Leadership;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class FirstWriteTest {

    private static Scene promoted() {
        var scene = aCluster().postgresCrashes(1, "0/3000000").react();
        return scene.leaderKeyHeldBy(2).awaitingFirstWriteAt(2, "0/3000000").react();
    }

    @Test
    void aFailoverIsCompleteOnlyWhenAWriteIsAcknowledged() {
        var scene = promoted()
                .after(Duration.ofSeconds(1))
                .awaitingFirstWriteAt(2, "0/3000000")
                .react();
        assertThat(scene.recorded())
                .anyMatch(LeaderPromoted.class::isInstance)
                .noneMatch(FailoverCompleted.class::isInstance);

        scene.after(Duration.ofSeconds(1)).primaryAt(2, "0/3000100").react();

        assertThat(scene.recorded())
                .filteredOn(FailoverCompleted.class::isInstance)
                .singleElement()
                .isInstanceOfSatisfying(
                        FailoverCompleted.class,
                        completed -> assertThat(completed.phases())
                                .contains(new PhaseDuration(Phase.PROMOTE, Duration.ofSeconds(2))));
        assertThat(scene.state().leader().flatMap(Leadership::unfinished)).isEmpty();
    }

    @Test
    void theOthersMayRewindBeforeThat() {
        assertThat(Assignments.of(promoted().state(), instance(1)))
                .get()
                .isInstanceOfSatisfying(
                        Assignment.Follow.class,
                        follow -> assertThat(follow.leaderReady()).isTrue());
    }

    @Test
    void aFailoverWithoutAWriteEndsWhenTheNextBegins() {
        var scene = promoted()
                .after(Duration.ofSeconds(1))
                .standbyAt(3, "0/3000000")
                .postgresCrashes(2, "0/3000000")
                .react();

        var started = scene.recorded().stream()
                .filter(FailoverStarted.class::isInstance)
                .map(FailoverStarted.class::cast)
                .toList();
        assertThat(started).hasSize(2);
        assertThat(scene.recorded())
                .noneMatch(FailoverCompleted.class::isInstance)
                .filteredOn(FailoverAbandoned.class::isInstance)
                .singleElement()
                .isInstanceOfSatisfying(
                        FailoverAbandoned.class,
                        abandoned -> assertThat(abandoned.operation())
                                .isEqualTo(started.getFirst().operation()));
    }
}
