package io.matriarch.orchestrator.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.handover.HandoverProgress;
import io.matriarch.core.testing.Scene;
import io.matriarch.etcd.client.EtcdCaller;
import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.orchestrator.testing.MemorySecrets;
import io.matriarch.protocol.event.HandoverEvents.HandoverProgressed;
import io.matriarch.protocol.event.HandoverEvents.HandoverStarted;
import io.matriarch.protocol.handover.HandoverKind;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A release that loses its primary makes no second one. */
final class ReleaseStepsTest implements HandoverHosts, EtcdCaller {
    private final Scene scene = Scene.aCluster();
    private final InstanceId primary = scene.state().leader().orElseThrow().instance();
    private final List<InstanceId> started = new ArrayList<>();
    private final List<InstanceId> promoted = new ArrayList<>();
    private final List<InstanceId> madeFinal = new ArrayList<>();
    private boolean primaryRuns = true;

    @Test
    void itIsUndoneWhileThePrimaryHasItsAgent() {
        primaryRuns = false;
        assertThat(perform(HandoverStep.STOP_AGENTS)).isInstanceOf(HandoverProgress.Outcome.Undone.class);
    }

    @Test
    void itIsNotUndoneAfterAnAttemptThatWasNotRecorded() {
        assertThat(perform(HandoverStep.STOP_AGENTS)).isInstanceOf(HandoverProgress.Outcome.Done.class);
        primaryRuns = false;
        assertThat(perform(HandoverStep.STOP_AGENTS)).isInstanceOf(HandoverProgress.Outcome.Lost.class);
    }

    @Test
    void aCrashedPrimaryIsStarted() {
        primaryRuns = false;
        perform(HandoverStep.START_PATRONI);
        assertThat(started).contains(primary);
    }

    @Test
    void noPrimaryIsStartedOnceAStandbyWasPromotedByHand() {
        primaryRuns = false;
        promoted.add(scene.state().instances().lastKey());
        perform(HandoverStep.START_PATRONI);
        assertThat(started).isNotEmpty().doesNotContain(primary, promoted.getFirst());
    }

    private HandoverProgress.Outcome perform(HandoverStep step) {
        var release = new OperationId("release");
        var state = scene.state()
                .evolve(new HandoverStarted(release, HandoverKind.TO_REPLICATION, HandoverStep.SUSPEND, scene.now()))
                .evolve(new HandoverProgressed(
                        release,
                        step,
                        Optional.empty(),
                        Optional.empty(),
                        scene.now().plusSeconds(1)));
        var outcomes = new ArrayList<HandoverProgress.Outcome>();
        new HandoverSteps(this, _ -> this, new MemorySecrets(), Runnable::run).perform(state, outcomes::add);
        return outcomes.getFirst();
    }

    @Override
    public List<String> run(NodeProfile host, String action, List<String> arguments) {
        var id = host.instance();
        var succeeds = switch (action) {
            case "start-if-stopped" -> started.add(id);
            case "make-release-final" -> madeFinal.add(id);
            case "is-release-reversible" -> !madeFinal.contains(id);
            case "is-standby" -> !promoted.contains(id);
            default -> primaryRuns || !id.equals(primary);
        };
        if (!succeeds) {
            throw new HandoverFailure(List.of(action + " has failed on " + id));
        }
        return List.of();
    }

    @Override
    public <R> void call(EtcdStep<R> step, Duration patience, Consumer<R> done) {
        if (step instanceof EtcdStep.Transact<R>(var _, var then)) {
            // The leader key stays until its lease expires.
            var key = Optional.of(new EtcdTransaction.Stored(primary.toString(), 1, 1));
            call(then.apply(new EtcdReply.Answer<>(new EtcdTransaction.Answer(true, List.of(key), 1))), patience, done);
        } else if (step instanceof EtcdStep.Done<R>(var result)) {
            done.accept(result);
        }
    }

    @Override
    public EtcdCaller.Watch watch(List<String> keys, Runnable changed) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void store(NodeProfile host, String name, String text) {}

    @Override
    public void storeScript(NodeProfile host, String name) {}

    @Override
    public void installAgent(NodeProfile host) {}

    @Override
    public void storeStandIn(NodeProfile host) {}
}
