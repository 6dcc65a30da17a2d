package io.matriarch.orchestrator.event;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.id.OperationId;
import java.util.Optional;

/**
 * A new epoch for the same leader, as after an aborted switchover. The journal records it with the events of a failover,
 * and only the first of them shows that the leader stays.
 *
 * @param operation of the last one that has begun
 */
public record Reconfirmation(Optional<OperationId> operation) {

    public static final Reconfirmation NONE = new Reconfirmation(Optional.empty());

    public static boolean isBegunBy(FailoverStarted started) {
        return started.restored().isEmpty() && started.from().equals(Optional.of(started.to()));
    }

    /** After the next event of the same cluster. */
    public Reconfirmation after(ClusterEvent event) {
        return event instanceof FailoverStarted started
                ? new Reconfirmation(Optional.of(started.operation()).filter(_ -> isBegunBy(started)))
                : this;
    }

    public boolean isEndedBy(FailoverCompleted completed) {
        return operation.equals(Optional.of(completed.operation()));
    }

    /** Empty for an event that is none of its later steps. */
    Optional<String> sentence(ClusterEvent event) {
        return operation.map(id -> switch (event) {
            case LeaderPromoted e
            when e.operation().equals(id) ->
                "%s has taken epoch %s, timeline %s; waiting for the first acknowledged write"
                        .formatted(e.leader(), e.epoch(), e.timeline());
            case FailoverCompleted e
            when e.operation().equals(id) ->
                "%s goes on as the leader, epoch %s, timeline %s".formatted(e.leader(), e.epoch(), e.timeline());
            case FailoverAbandoned e
            when e.operation().equals(id) ->
                "the new epoch %s of %s is aborted: %s".formatted(e.epoch(), e.candidate(), e.reason());
            default -> null;
        });
    }
}
