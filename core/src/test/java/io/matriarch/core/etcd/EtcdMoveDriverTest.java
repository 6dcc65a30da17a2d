package io.matriarch.core.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterDecider;
import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.cluster.RunningOperations;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Requested;
import io.matriarch.core.observation.LeaderWatch;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.etcd.EtcdMove;
import io.matriarch.protocol.etcd.EtcdMove.Outcome;
import io.matriarch.protocol.etcd.EtcdMove.Phase;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.EtcdEvents.EtcdMoveEnded;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class EtcdMoveDriverTest {

    private final ModelCluster cluster = ModelCluster.managed(true);
    private final List<Phase> attempts = new ArrayList<>();
    private final List<Consumer<Outcome>> unanswered = new ArrayList<>();
    private final LeaderWatch.Subscription etcd = new LeaderWatch.Subscription() {
        @Override
        public void attempt(EtcdMove move, ClusterSettings settings, Consumer<Outcome> done) {
            attempts.add(move.phase());
            unanswered.add(done);
        }

        @Override
        public void refresh() {}

        @Override
        public void close() {}
    };
    private EtcdMoveDriver driver = new EtcdMoveDriver(Runnable::run);
    private ClusterState state = cluster.state();
    private Instant now = cluster.live().at();

    @Test
    void aMoveGoesOnAfterARestartAndKeepsAnUpgradeOut() {
        react();
        assertThat(attempts).isEmpty();
        send(move());
        answer(new Outcome.Invited());
        assertThat(RunningOperations.refusal(state, Requested.UPGRADE)).containsInstanceOf(Refusal.Busy.class);
        assertThat(RunningOperations.refusal(state, Requested.FAILOVER)).isEmpty();

        driver = new EtcdMoveDriver(Runnable::run);

        assertThat(((EtcdMoveEnded) answer(new Outcome.Arrived()).orElseThrow()).succeeded())
                .isTrue();
        assertThat(attempts).containsExactly(Phase.INVITING, Phase.MOVING);
        assertThat(RunningOperations.ids(state, now)).isEmpty();
    }

    @Test
    void anAbortDuringTheInvitationCancelsAfterIt() {
        send(move());
        react();
        send(new ClusterCommand.Abort(Optional.empty(), false));
        react();
        assertThat(attempts).containsExactly(Phase.INVITING);

        assertThat(answer(new Outcome.Invited())).isEmpty();

        assertThat(((EtcdMoveEnded) answer(new Outcome.Cancelled()).orElseThrow()).succeeded())
                .isFalse();
        assertThat(attempts).containsExactly(Phase.INVITING, Phase.CANCELLING);
    }

    @Test
    void aCancellationThatFailsIsRecordedOnceAndCanBeForced() {
        send(move());
        send(new ClusterCommand.Abort(Optional.empty(), false));

        assertThat(answer(new Outcome.Waiting(Optional.of("connection refused"))))
                .isPresent();
        assertThat(answer(new Outcome.Waiting(Optional.of("timed out")))).isEmpty();
        var shown = RunningOperations.of(state, context().observed(), now).getFirst();
        assertThat(shown.progress().waitsFor()).contains("connection refused");

        send(shown.exits().getFirst().command());
        assertThat(state.etcdMove()).isEmpty();
    }

    @Test
    void theTableRefusesAMoveDuringASwitchover() {
        cluster.commanded(new ClusterCommand.Switchover(Optional.empty()));

        assertThat(((Decision.Refused) cluster.send(move())).refusal()).isInstanceOf(Refusal.Busy.class);
    }

    private ClusterCommand move() {
        var members =
                state.instances().values().stream().map(InstanceState::spec).toList();
        return new ClusterCommand.Apply(
                new ClusterSpec(state.name(), state.settings(), members).movingTo(List.of("http://10.0.0.9:2379")));
    }

    private DecisionContext context() {
        return DecisionContext.preview(state, Observations.none(now), now);
    }

    private void send(ClusterCommand command) {
        var decision = ClusterDecider.decide(
                state, command, context().observed(), now, context().ids());
        ((Decision.Accepted) decision).events().forEach(event -> state = state.evolve(event));
    }

    private Optional<ClusterEvent> answer(Outcome outcome) {
        react();
        unanswered.removeFirst().accept(outcome);
        return react();
    }

    private Optional<ClusterEvent> react() {
        now = now.plusSeconds(1);
        var event = driver.react(context(), etcd);
        event.ifPresent(recorded -> state = state.evolve(recorded));
        return event;
    }
}
