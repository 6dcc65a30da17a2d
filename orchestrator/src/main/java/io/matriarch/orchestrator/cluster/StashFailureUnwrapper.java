package io.matriarch.orchestrator.cluster;

import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;

/**
 * Unwraps a {@link BehindTheJournalException} for Akka's supervision. Akka wraps a failure once for each stashed
 * message that is being handled, but supervision removes only one wrapper. With two it would stop the actor instead of
 * restarting it.
 */
final class StashFailureUnwrapper extends BehaviorInterceptor<Object, Object> {

    private StashFailureUnwrapper() {
        // Includes the journal's messages, which trigger the unstashing.
        super(Object.class);
    }

    @SuppressWarnings("unchecked") // every message passes as it is
    static <T> Behavior<T> around(Behavior<T> actor) {
        return Behaviors.intercept(StashFailureUnwrapper::new, (Behavior<Object>) actor)
                .narrow();
    }

    @Override
    public Behavior<Object> aroundReceive(
            TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
        try {
            return target.apply(context, message);
        } catch (RuntimeException failure) {
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                if (cause instanceof BehindTheJournalException behind) {
                    throw behind;
                }
            }
            throw failure;
        }
    }
}
