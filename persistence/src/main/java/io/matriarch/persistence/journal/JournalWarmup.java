package io.matriarch.persistence.journal;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.RecoveryFailed;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.SignalHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Recovers an actor that has no events. The first recovery in a process starts the plugins and compiles their queries, which takes
 * seconds; an orchestrator should not spend them when it takes over from another.
 */
public final class JournalWarmup {

    private JournalWarmup() {}

    /** Completes when the recovery has ended, also if it failed. Writes nothing. */
    public static CompletionStage<Void> run(ActorSystem<?> system) {
        var ended = new CompletableFuture<Void>();
        var actor =
                system.systemActorOf(Behaviors.<String>setup(_ -> new Empty(ended)), "journal-warmup", Props.empty());
        actor.tell("stop");
        return ended;
    }

    private static final class Empty extends EventSourcedBehavior<String, String, String> {
        private final CompletableFuture<Void> ended;

        Empty(CompletableFuture<Void> ended) {
            super(PersistenceId.ofUniqueId("warmup"));
            this.ended = ended;
        }

        @Override
        public String emptyState() {
            return "";
        }

        @Override
        public CommandHandler<String, String, String> commandHandler() {
            return (_, _) -> Effect().stop();
        }

        @Override
        public EventHandler<String, String> eventHandler() {
            return (state, _) -> state;
        }

        @Override
        public SignalHandler<String> signalHandler() {
            return newSignalHandlerBuilder()
                    .onSignal(RecoveryCompleted.instance(), _ -> ended.complete(null))
                    .onSignal(RecoveryFailed.class, (_, _) -> ended.complete(null))
                    .build();
        }
    }
}
