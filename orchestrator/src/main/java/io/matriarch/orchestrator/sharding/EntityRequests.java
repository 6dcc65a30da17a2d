package io.matriarch.orchestrator.sharding;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.MemberRemoved;
import akka.cluster.sharding.typed.javadsl.EntityRef;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.time.Ticker;
import io.matriarch.orchestrator.cluster.ClusterActor;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Requests to cluster actors that may be moving to another orchestrator. A request is sent again only for a known reason, never because
 * it is slow, so overload is not amplified. A command is sent again only if it was {@link Undelivered}.
 */
final class EntityRequests {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** Longer than it takes to remove a lost orchestrator and start its clusters elsewhere. */
    private static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(20);

    /** One late cluster fails the apply of a whole inventory. Only for a single orchestrator, whose actors cannot be lost meanwhile. */
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration AFTER_UNDELIVERED = Duration.ofMillis(100);
    /** Twice, because the shard region may learn of the removal later than we do. */
    private static final List<Duration> AFTER_REMOVAL = List.of(Duration.ofMillis(250), Duration.ofSeconds(2));

    private final ActorSystem<?> system;
    private final Cluster cluster;
    private final Ticker ticker;
    private final Set<Request<?>> openReads = ConcurrentHashMap.newKeySet();

    /** A command, its caller, and how long that caller still waits. */
    record Order(CommandRequest request, Optional<Attribution> by, Optional<Supplier<Duration>> left) {}

    private EntityRequests(ActorSystem<?> system, Ticker ticker) {
        this.system = system;
        this.cluster = Cluster.get(system);
        this.ticker = ticker;
    }

    static EntityRequests start(ActorSystem<?> system, Ticker ticker) {
        var requests = new EntityRequests(system, ticker);
        system.systemActorOf(Undelivered.reporter(), "undelivered", Props.empty());
        ActorRef<MemberRemoved> removals = system.systemActorOf(
                Behaviors.receiveMessage(_ -> {
                    AFTER_REMOVAL.forEach(
                            delay -> requests.after(delay, () -> requests.openReads.forEach(Request::send)));
                    return Behaviors.same();
                }),
                "removals",
                Props.empty());
        requests.cluster.subscriptions().tell(Subscribe.create(removals, MemberRemoved.class));
        return requests;
    }

    CompletionStage<ClusterView> view(EntityRef<ClusterActor.Message> entity) {
        return view(entity, hasOtherMembers() ? TAKEOVER_TIMEOUT : TIMEOUT);
    }

    private CompletionStage<ClusterView> view(EntityRef<ClusterActor.Message> entity, Duration timeout) {
        var request = new Request<>(entity, ClusterView.class, ClusterActor.GetView::new, timeout);
        openReads.add(request);
        request.send();
        return request.reply.whenComplete((_, _) -> openReads.remove(request));
    }

    /**
     * The actor has to respond to a read first, because a command sent to a lost orchestrator would have an unknown outcome. The response
     * has the time by the actor's clock, so the command's deadline holds whatever the clocks of two orchestrators say.
     */
    CompletionStage<CommandAnswer> execute(EntityRef<ClusterActor.Message> entity, Order order) {
        var timeout = order.request().command() instanceof ClusterCommand.Apply && !hasOtherMembers()
                ? APPLY_TIMEOUT
                : TIMEOUT;

        UnaryOperator<Duration> limited = wanted -> order.left()
                .map(Supplier::get)
                .filter(left -> left.compareTo(wanted) < 0)
                .orElse(wanted);
        return view(entity, limited.apply(hasOtherMembers() ? TAKEOVER_TIMEOUT : timeout))
                .handle((view, failure) -> failure == null
                        ? send(entity, order, view, limited.apply(timeout))
                        : CompletableFuture.<CommandAnswer>failedStage(
                                new ClusterUnavailableException(entity.getEntityId())))
                .thenCompose(answer -> answer);
    }

    /** The actor's clock may be a tenth slow while it follows the wall clock, so the command expires before its time-out. */
    private CompletionStage<CommandAnswer> send(
            EntityRef<ClusterActor.Message> entity, Order order, ClusterView view, Duration timeout) {
        var notAfter = view.live().map(live -> live.at().plusMillis(timeout.toMillis() * 9 / 10));
        var request = new Request<>(
                entity,
                CommandAnswer.class,
                replyTo -> new ClusterActor.Execute(order.request(), order.by(), replyTo, notAfter),
                timeout);
        request.send();
        return request.reply;
    }

    private boolean hasOtherMembers() {
        return cluster.state().members().size() > 1;
    }

    private void after(Duration delay, Runnable task) {
        system.scheduler().scheduleOnce(delay, task, system.executionContext());
    }

    private final class Request<T> {
        private final EntityRef<ClusterActor.Message> entity;
        private final Class<T> type;
        private final Function<ActorRef<T>, ClusterActor.Message> message;
        private final long endNanos;
        private final CompletableFuture<T> reply = new CompletableFuture<>();

        Request(
                EntityRef<ClusterActor.Message> entity,
                Class<T> type,
                Function<ActorRef<T>, ClusterActor.Message> message,
                Duration timeout) {
            this.entity = entity;
            this.type = type;
            this.message = message;
            this.endNanos = ticker.nanos() + timeout.toNanos();
        }

        void send() {
            var remaining = Duration.ofNanos(endNanos - ticker.nanos());
            if (!remaining.isPositive()) {
                reply.completeExceptionally(new ClusterUnavailableException(entity.getEntityId()));
                return;
            }
            entity.<Object>ask(replyTo -> message.apply(replyTo.narrow()), remaining)
                    .whenComplete((answer, failure) -> {
                        if (failure != null) {
                            reply.completeExceptionally(failure);
                        } else if (answer instanceof Undelivered) {
                            after(AFTER_UNDELIVERED, this::send);
                        } else {
                            reply.complete(type.cast(answer));
                        }
                    });
        }
    }
}
