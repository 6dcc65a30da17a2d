package io.matriarch.core.handover;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.AgentReactions;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.handover.HandoverProgress.Next;
import io.matriarch.core.handover.HandoverProgress.Outcome;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.HandoverEvents.HandoverEnded;
import io.matriarch.protocol.event.HandoverEvents.HandoverProgressed;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Handover;
import io.matriarch.protocol.state.Lifecycle;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

class HandoverProgressTest {

    private static final Outcome DONE = new Outcome.Done();
    private static final Outcome FOUND = new Outcome.Found(instance(2), new SystemIdentifier("7"), new Timeline(5));

    /** A name that was used before, so that the new epoch has to be above an old one. */
    private final Scene scene = aCluster().happened(new ClusterRemoved(new OperationId("old"), false, Instant.EPOCH));

    @Test
    void theServerThatIsFoundToBePrimaryIsRecordedAndNoAgentStartsBefore() {
        var before = scene.state().epoch();
        adopt(DONE, DONE);
        assertThat(those(Handover::supervises)).isEmpty();

        finish(FOUND);

        assertThat(scene.state().isLedBy(instance(2))).isTrue();
        assertThat(before.isBefore(scene.state().epoch())).isTrue();
        assertThat(scene.state().paused()).isTrue();
        assertThat(AgentReactions.mayDecideOn(scene.state())).isFalse();
        assertThat(those(Handover::supervises)).isEmpty();
        finish(DONE);
        assertThat(those(Handover::supervises)).containsExactly(instance(1), instance(3));
    }

    @Test
    void agentsTakeOverOneStandbyAtATimeAndThePrimaryLast() {
        adopt(DONE, DONE, FOUND, DONE, DONE);
        assertThat(those(Handover::keepsHandsOff)).hasSize(3);
        finish(DONE);
        assertThat(those(Handover::keepsHandsOff)).containsExactly(instance(2), instance(3));
        finish(DONE);
        assertThat(those(Handover::keepsHandsOff)).containsExactly(instance(2));
        finish(DONE);
        assertThat(those(Handover::keepsHandsOff)).isEmpty();
        assertThat(scene.state().paused()).isTrue();

        finish(DONE, DONE);

        assertThat(scene.state().handover()).isEmpty();
        assertThat(scene.state().paused()).isFalse();
    }

    @Test
    void aFailureBeforeAnyServerIsTouchedUndoesTheAdoption() {
        adopt(DONE, new Outcome.Failed("no pause"), new Outcome.Failed("no DCS"));
        assertThat(step()).isEqualTo(HandoverStep.UNDO);

        assertThat(progress().finished(DONE).getFirst())
                .isInstanceOfSatisfying(
                        HandoverEnded.class,
                        end -> assertThat(end.failure().orElseThrow()).startsWith("no pause; no server was stopped"));
        finish(DONE);
        assertThat(scene.state().lifecycle()).isEqualTo(Lifecycle.REMOVED);
    }

    @Test
    void aLaterFailureIsRecordedOnceAndTheStepIsRepeated() {
        adopt(DONE, DONE, FOUND, DONE, DONE, DONE, DONE, DONE, DONE, new Outcome.Failed("disk full"));
        scene.after(HandoverProgress.QUIET);

        assertThat(progress().finished(new Outcome.Failed("disk full"))).isEmpty();
        assertThat(step()).isEqualTo(HandoverStep.DROP_SLOTS);
        assertThat(progress().next()).isEqualTo(new Next.Perform());
    }

    @Test
    void reportsFromBeforeTheAdoptionDoNotCount() {
        scene.standbyAt(1, "0/3000000").standbyAt(3, "0/3000000").after(Duration.ofSeconds(1));
        adopt(DONE, DONE, FOUND, DONE);
        assertThat(progress().next()).isEqualTo(new Next.Persist(List.of()));

        scene.after(Duration.ofSeconds(1)).standbyAt(1, "0/3000000").standbyAt(3, "0/3000000");

        assertThat(((Next.Persist) progress().next()).events()).hasSize(1);
    }

    @Test
    void aLongWaitIsRecordedWithItsReason() {
        adopt(DONE, DONE, FOUND, DONE);
        scene.agentVanishes(1);
        assertThat(progress().next()).isEqualTo(new Next.Persist(List.of()));

        scene.after(HandoverProgress.QUIET);

        assertThat(((Next.Persist) progress().next()).events())
                .singleElement()
                .isInstanceOfSatisfying(
                        HandoverProgressed.class,
                        event -> assertThat(event.problem().orElseThrow())
                                .startsWith("pg-test-1: its agent is unreachable"));
    }

    @Test
    void failoverCannotBeResumedWhilePatroniMayStillRun() {
        adopt(DONE, DONE, FOUND, DONE, DONE);
        for (var command : List.of(
                new ClusterCommand.Resume(),
                new ClusterCommand.Failover(Optional.empty(), true),
                new ClusterCommand.RemoveCluster(false))) {
            assertThat(scene.decide(command))
                    .isInstanceOfSatisfying(
                            Decision.Refused.class,
                            refused -> assertThat(refused.refusal()).isInstanceOf(Refusal.Busy.class));
        }

        finish(DONE);
        scene.commanded(new ClusterCommand.Resume());

        assertThat(scene.state().handover()).isEmpty();
        assertThat(scene.state().paused()).isFalse();
    }

    @Test
    void aReleaseWaitsForTheAgentsAndAManagedClusterIsNotAdopted() {
        var managed = aCluster();
        assertThat(managed.decide(new ClusterCommand.Adopt(Scene.declaration(), true)))
                .isInstanceOf(Decision.Refused.class);

        managed.commanded(new ClusterCommand.Release(true));

        assertThat(managed.state().handsOff()).isPresent();
        assertThat(new HandoverProgress(managed.state(), managed.observed(), managed.now()).next())
                .isEqualTo(new Next.Persist(List.of()));
    }

    private void adopt(Outcome... outcomes) {
        scene.commanded(new ClusterCommand.Adopt(Scene.declaration(), true));
        finish(outcomes);
    }

    private void finish(Outcome... outcomes) {
        for (var outcome : outcomes) {
            for (ClusterEvent event : progress().finished(outcome)) {
                scene.happened(event);
            }
        }
    }

    private HandoverProgress progress() {
        return new HandoverProgress(scene.state(), scene.observed(), scene.now());
    }

    private HandoverStep step() {
        return scene.state().handover().orElseThrow().step();
    }

    private List<InstanceId> those(BiPredicate<ClusterState, InstanceId> which) {
        return scene.state().instances().keySet().stream()
                .filter(id -> which.test(scene.state(), id))
                .toList();
    }
}
