package io.matriarch.orchestrator.apply;

import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.etcd.EtcdMoveOperation;
import io.matriarch.etcd.admin.ClusterLogin;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.etcd.EtcdChanges;
import io.matriarch.orchestrator.etcd.EtcdChanges.Cancel;
import io.matriarch.orchestrator.etcd.EtcdChanges.Move;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.orchestrator.wire.ApplyBody;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.etcd.EtcdMove;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** What one {@code apply} changes of the etcd of running clusters. */
record EtcdPlan(Optional<EtcdChanges> etcd, List<EtcdChanges.Finding> findings) {

    /** For the journal to record the end of a move. */
    private static final Duration END_TIMEOUT = Duration.ofSeconds(5);

    /** @throws Rejection if the inventory must not be applied */
    EtcdPlan orRefuse(String file) {
        var errors = only(EtcdChanges.Refused.class)
                .map(refused -> new InventoryError(file, refused.cluster() + ".etcd", 0, "", refused.why()))
                .toList();
        if (!errors.isEmpty()) {
            throw InventoryRequests.refused(errors);
        }
        return this;
    }

    void forEachStep(BiConsumer<ClusterName, String> step) {
        only(Cancel.class).forEach(cancel -> step.accept(cancel.cluster(), "cancel the move to another etcd"));
        only(EtcdChanges.Change.class)
                .forEach(change -> step.accept(
                        change.cluster(),
                        "reconnect to etcd at %s with the declared credentials".formatted(change.to())));
        moves().forEach(move -> step.accept(move.cluster(), "move to the etcd at " + move.to()));
    }

    List<ApplyBody.Notice> notices() {
        return only(EtcdChanges.Notice.class)
                .map(notice -> new ApplyBody.Notice("adjusted", "all.children.etcd", 0, notice.text()))
                .toList();
    }

    /** Sends the cluster's {@code apply}. For a move the answer waits until the old etcd is no longer needed. */
    CompletionStage<CommandAnswer> apply(ClusterSpec spec, ClusterGateway gateway, Call call, AsyncJournal blocking) {
        if (etcd.isEmpty() || ClusterLogin.of(spec.name(), spec.settings()).isEmpty()) {
            return send(spec, gateway, call, blocking);
        }
        return blocking.async(() -> {
                    etcd.orElseThrow().settings().shareLogin(spec.name(), spec.settings());
                    return spec;
                })
                .thenCompose(_ -> send(spec, gateway, call, blocking));
    }

    private CompletionStage<CommandAnswer> send(
            ClusterSpec spec, ClusterGateway gateway, Call call, AsyncJournal blocking) {
        var cluster = spec.name();
        var move = moves().filter(one -> one.cluster().equals(cluster)).findFirst();
        var cancel =
                only(Cancel.class).filter(one -> one.cluster().equals(cluster)).findFirst();
        var staying = only(EtcdChanges.Change.class)
                .filter(change -> change.cluster().equals(cluster))
                .findFirst()
                .map(EtcdChanges.Change::to)
                .or(() -> cancel.map(Cancel::inUse));
        if (move.isEmpty() && staying.isEmpty()) {
            return call.send(gateway, cluster, new ClusterCommand.Apply(spec));
        }
        var starting = move.filter(findings::contains);
        var command = new ClusterCommand.Apply(
                starting.map(one -> spec.movingTo(one.to().endpoints())).orElse(spec));
        return blocking.async(() -> {
            var obstacle = cancel.flatMap(one -> cancel(one, staying.orElseThrow(), gateway, call));
            if (obstacle.isPresent()) {
                return new CommandAnswer.Refused(new Refusal.NotReady(cluster, obstacle.get()));
            }
            // The keys are at these endpoints already, or are being moved there.
            move.filter(_ -> starting.isEmpty())
                    .map(Move::to)
                    .or(() -> staying)
                    .ifPresent(next -> etcd.orElseThrow().settings().accept(cluster, next));
            var answer =
                    call.send(gateway, cluster, command).toCompletableFuture().join();
            if (answer instanceof CommandAnswer.Accepted) {
                move.ifPresent(one -> awaitArrival(one, gateway));
            }
            return answer;
        });
    }

    private void awaitArrival(Move move, ClusterGateway gateway) {
        if (!etcd.orElseThrow().await(move)) {
            throw new Rejection(
                    Fault.TIMED_OUT,
                    "%s has not moved yet, so keep both etcd clusters running. The move goes on; matriarch operations and matriarch list show the cause"
                            .formatted(move.cluster()));
        }
        awaitEnd(move.cluster(), gateway);
    }

    /** Aborts the operation, and has etcd confirm it: a move that 0.3.0 has begun, or that a restored journal lacks, has no operation. */
    private Optional<String> cancel(Cancel cancel, EtcdConnection staying, ClusterGateway gateway, Call call) {
        var cluster = cancel.cluster();
        if (running(cluster, gateway)
                .filter(move -> move.phase() != EtcdMove.Phase.CANCELLING)
                .isPresent()) {
            var abort = new ClusterCommand.Abort(Optional.of(EtcdMoveOperation.KIND), false);
            if (call.send(gateway, cluster, abort).toCompletableFuture().join()
                    instanceof CommandAnswer.Refused(var refusal)) {
                return Optional.of("cannot cancel the move to another etcd: " + refusal.sentence());
            }
        }
        awaitEnd(cluster, gateway);
        return etcd.orElseThrow().cancel(cancel.keyspace(), staying);
    }

    private void awaitEnd(ClusterName cluster, ClusterGateway gateway) {
        etcd.orElseThrow().await(END_TIMEOUT, () -> running(cluster, gateway).isEmpty());
    }

    /** An outdated journal does not know what runs. */
    private static Optional<EtcdMove> running(ClusterName cluster, ClusterGateway gateway) {
        return gateway.view(cluster)
                .toCompletableFuture()
                .join()
                .filter(view -> !view.state().isOutdated())
                .flatMap(view -> view.state().etcdMove());
    }

    private Stream<Move> moves() {
        return Stream.concat(only(Move.class), only(EtcdChanges.Finish.class).map(EtcdChanges.Finish::move));
    }

    private <T> Stream<T> only(Class<T> kind) {
        return findings.stream().filter(kind::isInstance).map(kind::cast);
    }
}
