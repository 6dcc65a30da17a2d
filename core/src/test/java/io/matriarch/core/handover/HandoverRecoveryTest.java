package io.matriarch.core.handover;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.event.HandoverEvents.HandoverProgressed;
import io.matriarch.protocol.event.HandoverEvents.HandoverStarted;
import io.matriarch.protocol.handover.HandoverKind;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.id.OperationId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HandoverRecoveryTest {

    private static final OperationId RELEASE = new OperationId("release");
    private static final HandoverStep STEP = HandoverStep.RESTORE_PATRONI;

    private final Scene scene = Scene.aCluster();

    @Test
    void aReleaseCanBeForcedOnlyWithoutItsPrimary() {
        scene.happened(new HandoverStarted(RELEASE, HandoverKind.TO_PATRONI, STEP, scene.now()));
        new HandoverProgress(scene.state(), scene.observed(), scene.now())
                .finished(new HandoverProgress.Outcome.Lost(List.of(instance(1)), "no route to host"))
                .forEach(scene::happened);

        assertThat(scene.state().handover().orElseThrow().primaryLost()).contains(true);
        assertThat(canBeForced("reworded", Optional.of(true))).isTrue();
        assertThat(canBeForced("the primary is unreachable or stopped: no route to host", Optional.empty()))
                .isTrue();
        assertThat(canBeForced("no route to host", Optional.empty())).isFalse();
    }

    private boolean canBeForced(String problem, Optional<Boolean> primaryLost) {
        var state = scene.state()
                .evolve(new HandoverProgressed(
                        RELEASE, STEP, Optional.empty(), Optional.of(problem), scene.now(), primaryLost));
        return new HandoverRecovery(
                        DecisionContext.preview(state, scene.observed(), scene.now()),
                        state.handover().orElseThrow())
                .withoutPrimary()
                .isPresent();
    }
}
