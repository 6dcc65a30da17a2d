package io.matriarch.http.internal.inventory;

import io.matriarch.cluster.CommandAnswer;
import io.matriarch.dcs.internal.EtcdChanges;
import io.matriarch.dcs.internal.EtcdChanges.Cancel;
import io.matriarch.dcs.internal.EtcdChanges.Move;
import io.matriarch.http.internal.route.Fault;
import io.matriarch.http.internal.route.Journal;
import io.matriarch.http.internal.route.Rejection;
import io.matriarch.http.wire.ApplyBody;
import io.matriarch.inventory.InventoryError;
import io.matriarch.lease.internal.EtcdConnection;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.ClusterName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What one {@code apply} changes of the etcd of running clusters. */
record EtcdPlan(Optional<EtcdChanges> etcd, List<EtcdChanges.Finding> findings) {

    /** @throws Rejection if the inventory must not be applied */
    EtcdPlan orRefuse(String file) {
        var errors = only(EtcdChanges.Refused.class)
                .map(refused -> new InventoryError(file, refused.cluster() + ".etcd", 0, "", refused.why()))
                .toList();
        if (!errors.isEmpty()) {
            throw ApplyResource.refused(errors);
        }
        return this;
    }

    void forEachStep(BiConsumer<ClusterName, String> step) {
        only(Cancel.class).forEach(cancel -> step.accept(cancel.cluster(), "cancel the move to another etcd"));
        only(EtcdChanges.Change.class)
                .forEach(change -> step.accept(
                        change.cluster(),
                        "reconnect to etcd at %s with the declared credentials".formatted(change.to())));
        only(Move.class).forEach(move -> step.accept(move.cluster(), "move to the etcd at " + move.to()));
    }

    List<ApplyBody.Notice> notices() {
        return only(EtcdChanges.Notice.class)
                .map(notice -> new ApplyBody.Notice("adjusted", "all.children.etcd", 0, notice.text()))
                .toList();
    }

    /** Sends the cluster's command. For a move the answer waits until the old etcd is no longer needed. */
    CompletionStage<CommandAnswer> around(
            ClusterName cluster, Journal blocking, Supplier<CompletionStage<CommandAnswer>> command) {
        var move = only(Move.class).filter(one -> one.cluster().equals(cluster)).findFirst();
        if (move.isEmpty()) {
            return withoutMove(cluster, blocking, command);
        }
        return blocking.async(() -> {
            var obstacle = etcd.orElseThrow().invite(move.get());
            if (obstacle.isPresent()) {
                return new CommandAnswer.Refused(new Refusal.NotReady(cluster, obstacle.get()));
            }
            var answer = accept(cluster, move.get().to(), command);
            if (answer instanceof CommandAnswer.Accepted && !etcd.orElseThrow().await(move.get())) {
                throw new Rejection(
                        Fault.TIMED_OUT,
                        "%s has not moved yet, so keep both etcd clusters running. Its primary's agent keeps trying; matriarch list shows the cause"
                                .formatted(cluster));
            }
            return answer;
        });
    }

    private CompletionStage<CommandAnswer> withoutMove(
            ClusterName cluster, Journal blocking, Supplier<CompletionStage<CommandAnswer>> command) {
        var cancel =
                only(Cancel.class).filter(one -> one.cluster().equals(cluster)).findFirst();
        var staying = only(EtcdChanges.Change.class)
                .filter(change -> change.cluster().equals(cluster))
                .findFirst()
                .map(EtcdChanges.Change::to)
                .or(() -> cancel.map(Cancel::inUse));
        if (staying.isEmpty()) {
            return command.get();
        }
        return blocking.async(() -> {
            var obstacle = cancel.flatMap(one -> etcd.orElseThrow().cancel(one.keyspace(), staying.get()));
            if (obstacle.isPresent()) {
                return new CommandAnswer.Refused(new Refusal.NotReady(cluster, obstacle.get()));
            }
            return accept(cluster, staying.get(), command);
        });
    }

    private CommandAnswer accept(
            ClusterName cluster, EtcdConnection next, Supplier<CompletionStage<CommandAnswer>> command) {
        etcd.orElseThrow().settings().accept(cluster, next);
        return command.get().toCompletableFuture().join();
    }

    private <T> Stream<T> only(Class<T> kind) {
        return findings.stream().filter(kind::isInstance).map(kind::cast);
    }
}
