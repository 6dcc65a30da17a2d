package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.Observations;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.Condition;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class InstanceRowsTest {

    private final Scene scene = aCluster();

    @Test
    void whatIsInTheWayOfAnInstanceDoesNotHideWhatIsWrongAroundIt() {
        assertThat(noteOf(Optional.of("no extension"), List.of("no sudo", "haproxy has ended")))
                .contains("no extension; no sudo; haproxy has ended");
        assertThat(noteOf(Optional.of("no extension"), List.of())).contains("no extension");
        assertThat(noteOf(Optional.empty(), List.of("no sudo"))).contains("no sudo");
        assertThat(noteOf(Optional.empty(), List.of())).isEmpty();
    }

    private Optional<String> noteOf(Optional<String> obstacle, List<String> troubles) {
        return InstanceRows.of(scene.state(), saying(obstacle, troubles))
                .getFirst()
                .note();
    }

    private Observations saying(Optional<String> obstacle, List<String> troubles) {
        var last = scene.observed().node(instance(1)).report().orElseThrow();
        var next = new AgentReport(
                        last.sequence() + 1,
                        last.instance(),
                        last.accepted(),
                        last.postgres(),
                        last.heldEpoch(),
                        last.authority(),
                        last.activity(),
                        last.outcomes(),
                        obstacle)
                .with()
                .pledged(last.pledged())
                .ailment(last.ailment())
                .troubles(troubles)
                .appeal(last.appeal())
                .archive(last.archive())
                .build()
                .withConditions(Optional.of(troubles.stream()
                        .map(text -> Condition.of(Condition.Code.SIDECAR_FAILING, text))
                        .toList()));
        return scene.observed().with(instance(1), node -> node.reported(next, scene.now()));
    }
}
