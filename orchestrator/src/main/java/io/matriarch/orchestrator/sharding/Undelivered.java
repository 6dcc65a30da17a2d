package io.matriarch.orchestrator.sharding;

import akka.actor.AllDeadLetters;
import akka.actor.WrappedMessage;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.Behaviors;
import io.matriarch.orchestrator.cluster.ClusterActor;
import java.util.Optional;

/**
 * The reply to a request that Akka has dropped, as Cluster Sharding does with some while it moves a shard. No cluster actor has seen the
 * request, so even a command may be sent again.
 */
enum Undelivered {
    INSTANCE;

    /** Sends this reply for the dead letters of its orchestrator. */
    static Behavior<AllDeadLetters> reporter() {
        return Behaviors.setup(context -> {
            context.getSystem()
                    .eventStream()
                    .tell(new EventStream.Subscribe<>(AllDeadLetters.class, context.getSelf()));
            return Behaviors.receiveMessage(letter -> {
                replyTo(WrappedMessage.unwrap(letter)).ifPresent(asker -> asker.tell(INSTANCE));
                return Behaviors.same();
            });
        });
    }

    private static Optional<ActorRef<Object>> replyTo(Object message) {
        return switch (message) {
            case ClusterActor.Execute execute -> Optional.of(execute.replyTo().unsafeUpcast());
            case ClusterActor.GetView view -> Optional.of(view.replyTo().unsafeUpcast());
            default -> Optional.empty();
        };
    }
}
