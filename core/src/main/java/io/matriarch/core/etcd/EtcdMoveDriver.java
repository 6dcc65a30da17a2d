package io.matriarch.core.etcd;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.journal.JournalGap;
import io.matriarch.core.observation.LeaderWatch;
import io.matriarch.protocol.etcd.EtcdMove;
import io.matriarch.protocol.event.ClusterEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** Attempts the recorded phase of a move, one attempt at a time. Part of the cluster actor. */
public final class EtcdMoveDriver {

    private static final Duration REPEAT_AFTER = Duration.ofSeconds(1);

    private record Result(EtcdMove of, EtcdMove.Outcome outcome) {}

    private final Consumer<Runnable> inActor;
    private boolean attempting;
    private Optional<Result> result = Optional.empty();
    private Instant notBefore = Instant.MIN;

    /** @param inActor runs something in the actor's turn, after which the actor reacts */
    public EtcdMoveDriver(Consumer<Runnable> inActor) {
        this.inActor = inActor;
    }

    /** The event of an attempt that has ended. Without one it starts the next attempt, if that is due. */
    public Optional<ClusterEvent> react(DecisionContext context, LeaderWatch.Subscription etcd) {
        var state = context.state();
        if (state.etcdMove().isEmpty() || JournalGap.exists(state, context.observed())) {
            return Optional.empty();
        }
        var move = state.etcdMove().get();
        // A command may have changed the phase during the attempt.
        var event = result.filter(last -> last.of().equals(move))
                .flatMap(last -> new EtcdMoveOperation(context, move).after(last.outcome()));
        result = Optional.empty();
        if (event.isEmpty() && !attempting && !context.now().isBefore(notBefore)) {
            attempting = true;
            notBefore = context.now().plus(REPEAT_AFTER);
            etcd.attempt(
                    move,
                    state.settings(),
                    outcome -> inActor.accept(() -> {
                        attempting = false;
                        result = Optional.of(new Result(move, outcome));
                    }));
        }
        return event;
    }
}
