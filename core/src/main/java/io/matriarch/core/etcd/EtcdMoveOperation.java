package io.matriarch.core.etcd;

import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.protocol.etcd.EtcdMove;
import io.matriarch.protocol.etcd.EtcdMove.Outcome;
import io.matriarch.protocol.etcd.EtcdMove.Phase;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.EtcdEvents.EtcdMoveAdvanced;
import io.matriarch.protocol.event.EtcdEvents.EtcdMoveEnded;
import io.matriarch.protocol.id.OperationId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A move of the cluster's keys to another etcd. */
public record EtcdMoveOperation(DecisionContext context, EtcdMove move) implements Operation {

    public static final String KIND = "etcd-move";

    public static Stream<EtcdMoveOperation> in(DecisionContext context) {
        return context.state().etcdMove().stream().map(move -> new EtcdMoveOperation(context, move));
    }

    /** Begins a move. One that runs already is repeated from its first phase, under its id. */
    public static ClusterEvent start(DecisionContext context, List<String> to) {
        var id = context.state().etcdMove().map(EtcdMove::operation).orElseGet(context.ids()::next);
        return new EtcdMoveAdvanced(
                new EtcdMove(id, to, Phase.INVITING, context.now(), Optional.empty()), context.now());
    }

    /** What is recorded after an attempt at the present phase. */
    Optional<ClusterEvent> after(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Invited _ -> Optional.of(entering(Phase.MOVING));
            case Outcome.Arrived _ ->
                Optional.of(ended(
                        true,
                        move.phase() == Phase.CANCELLING ? "completed before it could be cancelled" : "completed"));
            case Outcome.Cancelled _ ->
                Optional.of(ended(false, "was cancelled; the inventory has to declare the old etcd again"));
            case Outcome.Waiting(var obstacle) ->
                obstacle.filter(_ -> move.obstacle().isEmpty())
                        .map(why -> new EtcdMoveAdvanced(move.hinderedBy(why), context.now()));
        };
    }

    @Override
    public OperationId id() {
        return move.operation();
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public String title() {
        return move.title();
    }

    @Override
    public Admission.Stage stage() {
        return Admission.Stage.ETCD_MOVE;
    }

    @Override
    public Progress progress() {
        return new Progress(
                Progress.word(move.phase()),
                move.since(),
                move.waitsFor(),
                move.since().plus(EtcdMove.TIMEOUT),
                Progress.OVERDUE);
    }

    @Override
    public Optional<Ending> abort() {
        return Optional.of(Ending.through(
                        id(),
                        List.of(entering(Phase.CANCELLING)),
                        "nothing; if the old etcd is sealed already, the move completes"))
                .filter(_ -> move.phase() != Phase.CANCELLING);
    }

    /** For an etcd that does not answer. At most one of the two grants the leader key, whatever the journal says. */
    @Override
    public Optional<Ending> force() {
        var left =
                "; keep both etcd clusters running, because the cluster may still move until the previous inventory is applied";
        return Optional.of(Ending.atOnce(
                        "no commit" + left, ended(false, "was aborted without a cancellation in etcd" + left)))
                .filter(_ -> move.phase() == Phase.CANCELLING);
    }

    private ClusterEvent entering(Phase next) {
        return new EtcdMoveAdvanced(move.entering(next, context.now()), context.now());
    }

    private ClusterEvent ended(boolean succeeded, String how) {
        return new EtcdMoveEnded(id(), succeeded, title() + " " + how, context.now());
    }
}
