package io.matriarch.core.leadership;

import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.Operation.Progress;
import io.matriarch.core.decision.OperationEndings;
import io.matriarch.core.drain.Drain;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.LeadershipChange;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A bootstrap, a failover or a switchover. {@link ChangeProgress} has the deadlines. */
public record LeaderChangeOperation(DecisionContext context, LeadershipChange change) implements Operation {

    public static Stream<LeaderChangeOperation> in(DecisionContext context) {
        return context.state().change().stream().map(change -> new LeaderChangeOperation(context, change));
    }

    @Override
    public OperationId id() {
        return change.operation();
    }

    @Override
    public String kind() {
        return switch (change) {
            case LeadershipChange.Bootstrap _ -> "bootstrap";
            case LeadershipChange.Revocation _ -> "failover";
            case LeadershipChange.Failover failover -> failover.restored().isPresent() ? "restore" : "failover";
            case LeadershipChange.Switchover _ -> "switchover";
        };
    }

    @Override
    public String title() {
        return "a leader change to " + change.subject();
    }

    @Override
    public Admission.Stage stage() {
        return Admission.Stage.LEADER_CHANGE;
    }

    @Override
    public ApiRole role() {
        return change instanceof LeadershipChange.Switchover ? ApiRole.OPERATOR : ApiRole.ADMIN;
    }

    @Override
    public Progress progress() {
        var since = change.lastStepAt();
        return switch (change) {
            case LeadershipChange.Bootstrap c ->
                new Progress(
                        "initializing",
                        since,
                        c.to() + " to create its data directory and start",
                        deadline(),
                        Progress.OVERDUE);
            case LeadershipChange.Revocation c ->
                phase("detaching", "the synchronous standbys to detach from " + c.from());
            case LeadershipChange.Switchover c
            when c.isBeingPrepared() ->
                new Drain(context, id(), c.from()).shownIn(phase("checkpoint", "a checkpoint on " + c.from()));
            case LeadershipChange.Switchover c
            when c.stoppedAt().isEmpty() -> phase("demoting", c.from() + " to shut down");
            case LeadershipChange.Switchover _, LeadershipChange.Failover _ ->
                phase("promoting", change.subject() + " to acquire the leader key and be promoted");
        };
    }

    private Instant deadline() {
        return ChangeProgress.of(context.state(), context.observed(), context.now(), change)
                .deadline();
    }

    private Progress phase(String name, String waitsFor) {
        return new Progress(
                name,
                change.lastStepAt(),
                waitsFor,
                deadline(),
                change instanceof LeadershipChange.Failover failover
                                && Promotion.outlastsItsTimeout(context.state(), context.observed(), failover)
                        ? Progress.OVERDUE
                        : "it is aborted unless it makes progress, and a primary is chosen again");
    }

    @Override
    public Optional<Ending> abort() {
        return change instanceof LeadershipChange.Switchover switchover && switchover.isBeingPrepared()
                ? OperationEndings.aborted(change, Ending.BY_OPERATOR, context.now())
                        .map(event -> Ending.atOnce(Ending.NOTHING, event))
                : Optional.empty();
    }

    /**
     * As after a timeout. A candidate that has acquired the leader key may have acknowledged commits, so its promotion
     * is not aborted.
     */
    @Override
    public Optional<Ending> force() {
        if (change instanceof LeadershipChange.Bootstrap) {
            return Optional.of(OperationEndings.removalKeepingData(
                    context, "the cluster's registration; its files stay on the hosts"));
        }
        return OperationEndings.aborted(change, Ending.BY_OPERATOR, context.now())
                .filter(_ ->
                        abort().isEmpty() && context.observed().recordedEpoch().isBefore(change.epoch()))
                .map(event -> withoutPrimary(event)
                        .orElseGet(() -> Ending.atOnce(
                                "this attempt; there may be no writes until a primary is chosen again"
                                        + OperationEndings.sideEffects(change),
                                event)));
    }

    /** If a standby answers and cannot detach, one attempt follows the other at once, and the exit of the pending failover is never offered. */
    private Optional<Ending> withoutPrimary(ClusterEvent abandoned) {
        var after = context.withState(context.state().evolve(abandoned));
        return PendingFailover.in(after)
                .filter(_ -> change instanceof LeadershipChange.Revocation)
                // A first attempt that is only slow would lose nothing.
                .filter(pending -> !change.lastStepAt()
                        .isBefore(pending.suspicion()
                                .since()
                                .plus(context.timings().promotion())))
                .findFirst()
                .flatMap(PendingFailover::force)
                .map(ending -> ending.after(List.of(abandoned)));
    }
}
