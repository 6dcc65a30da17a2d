package io.matriarch.orchestrator.cluster;

import io.matriarch.core.decision.ClusterCondition;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Reaction;
import io.matriarch.core.handover.HandoverProgress;
import io.matriarch.core.handover.HandoverProgress.Next;
import io.matriarch.core.handover.HandoverProgress.Outcome;
import io.matriarch.core.handover.HandoverRecovery;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Handover;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Runs the steps of an adoption or a release, one at a time. Only the cluster actor's thread may call it. */
public final class HandoverDriver {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(3);

    private record Result(Handover of, Outcome outcome) {

        /** A command may have replaced the handover meanwhile. */
        boolean belongsTo(Handover current) {
            return of.operation().equals(current.operation())
                    && of.step() == current.step()
                    && of.moved().equals(current.moved());
        }
    }

    private final HandoverWork work;
    private final Consumer<Runnable> inActor;

    private boolean performing;
    private Optional<Result> result = Optional.empty();
    private Instant notBefore = Instant.MIN;

    /** @param inActor runs a step on the actor's thread, after which the actor reacts */
    public HandoverDriver(HandoverWork work, Consumer<Runnable> inActor) {
        this.work = work;
        this.inActor = inActor;
    }

    /** The reaction that replaces all others; empty if the usual reactions apply. */
    public Optional<Reaction> react(ClusterState state, Observations observed, Instant now, IdGenerator ids) {
        return state.handover()
                .map(handover -> {
                    var recovery =
                            new HandoverRecovery(new DecisionContext(state, observed, now, ids), handover).events();
                    return recovery.isEmpty() ? events(state, handover, observed, now) : recovery;
                })
                .filter(events -> !events.isEmpty() || ClusterCondition.suspendsFailover(state))
                .map(events -> new Reaction(events, new TreeSet<>()));
    }

    private List<ClusterEvent> events(ClusterState state, Handover handover, Observations observed, Instant now) {
        var progress = new HandoverProgress(state, observed, now);
        var outcome = result.filter(last -> last.belongsTo(handover)).map(Result::outcome);
        result = Optional.empty();
        if (outcome.isPresent()) {
            notBefore = outcome.get() instanceof Outcome.Failed || outcome.get() instanceof Outcome.Lost
                    ? now.plus(RETRY_AFTER)
                    : now;
            return progress.finished(outcome.get());
        }
        if (performing || now.isBefore(notBefore)) {
            return List.of();
        }
        return switch (progress.next()) {
            case Next.Persist(var events) -> events;
            case Next.Perform _ -> {
                performing = true;
                work.perform(
                        state,
                        ended -> inActor.accept(() -> {
                            performing = false;
                            result = Optional.of(new Result(handover, ended));
                        }));
                yield List.of();
            }
        };
    }
}
