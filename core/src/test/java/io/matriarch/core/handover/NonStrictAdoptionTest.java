package io.matriarch.core.handover;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.state.Handover;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The primary's agent has taken over from a Patroni that may have committed alone. */
class NonStrictAdoptionTest {

    private final Scene scene = aCluster().happened(new ClusterRemoved(new OperationId("old"), false, Instant.EPOCH));

    @BeforeEach
    void takeOver() {
        var usual = ModelCluster.declaration(true);
        scene.commanded(new ClusterCommand.Adopt(
                new ClusterSpec(
                        usual.name(),
                        new SyncPolicy(false, Optional.of(1)).declaredIn(usual.settings()),
                        usual.instances()),
                true));
        while (handover().step() != HandoverStep.MOVE_STANDBY) {
            progress()
                    .finished(
                            handover().step() == HandoverStep.VERIFY
                                    ? new HandoverProgress.Outcome.Found(
                                            instance(1), new SystemIdentifier("7"), new Timeline(1))
                                    : new HandoverProgress.Outcome.Done())
                    .forEach(scene::happened);
        }
        scene.after(Duration.ofSeconds(1))
                .leaderKeyHeldBy(1, scene.state().epoch())
                .primaryAt(1, "0/5000000");
    }

    @Test
    void aStandbyIsPromotedOnlyIfOneHasAllThatThePrimaryHasReported() {
        scene.hostVanishes(1).after(Duration.ofSeconds(40)).leaseRunsOut().after(Duration.ofSeconds(40));

        scene.cutOffStandbyAt(2, "0/4000000").cutOffStandbyAt(3, "0/4000000");
        assertThat(recovery()).isEmpty();
        scene.cutOffStandbyAt(3, "0/5000000");
        assertThat(recovery()).hasAtLeastOneElementOfType(RevocationStarted.class);
    }

    @Test
    void commitsDoNotWaitForEverForStandbysThatCannotStream() {
        scene.after(HandoverProgress.QUIET)
                .primaryAt(1, "0/5000000")
                .cutOffStandbyAt(2, "0/4000000")
                .cutOffStandbyAt(3, "0/4000000");
        assertThat(recovery()).isEmpty();

        ((HandoverProgress.Next.Persist) progress().next()).events().forEach(scene::happened);
        assertThat(recovery()).hasAtLeastOneElementOfType(ClusterResumed.class);
    }

    private Handover handover() {
        return scene.state().handover().orElseThrow();
    }

    private HandoverProgress progress() {
        return new HandoverProgress(scene.state(), scene.observed(), scene.now());
    }

    private List<ClusterEvent> recovery() {
        return new HandoverRecovery(DecisionContext.preview(scene.state(), scene.observed(), scene.now()), handover())
                .events();
    }
}
