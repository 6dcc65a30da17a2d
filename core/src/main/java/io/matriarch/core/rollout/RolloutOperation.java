package io.matriarch.core.rollout;

import io.matriarch.core.decision.Absence;
import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.Operation.Progress;
import io.matriarch.core.text.MemberNames;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.rollout.RestartScope;
import io.matriarch.protocol.state.Rollout;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** A parameter rollout, a rolling restart or a minor upgrade. */
public record RolloutOperation(DecisionContext context, Rollout rollout) implements Operation {

    public static Stream<RolloutOperation> in(DecisionContext context) {
        return context.state().rollout().stream().map(rollout -> new RolloutOperation(context, rollout));
    }

    /** Aborts a rollout at its deadline while the primary is suspected. {@link RolloutProgress} is not asked then. */
    public static Optional<ClusterEvent> expired(DecisionContext context) {
        var state = context.state();
        var now = context.now();
        return state.rollout()
                .filter(_ -> state.suspicion().isPresent() && state.change().isEmpty())
                .filter(rollout -> new RolloutOperation(context, rollout).isDue(now))
                .map(rollout -> rollout.abandoned(
                        "the primary is unhealthy (timed out after %d minutes)"
                                .formatted(RolloutProgress.STEP_TIMEOUT.toMinutes()),
                        now));
    }

    @Override
    public OperationId id() {
        return rollout.operation();
    }

    @Override
    public String kind() {
        return rollout.restart()
                .map(plan -> plan.scope() == RestartScope.OUTDATED ? "minor-upgrade" : "rolling-restart")
                .orElse("rollout");
    }

    @Override
    public String title() {
        return "a " + rollout.words();
    }

    @Override
    public Admission.Stage stage() {
        return Admission.Stage.MEMBER_BY_MEMBER;
    }

    @Override
    public ApiRole role() {
        return rollout.restart().isPresent() ? ApiRole.OPERATOR : ApiRole.ADMIN;
    }

    @Override
    public boolean includes(Operation other) {
        return rollout.turns().values().stream()
                .anyMatch(restart -> restart.operation().equals(other.id()));
    }

    @Override
    public Progress progress() {
        var last = rollout.turns().entrySet().stream()
                .max(Comparator.comparing(restart -> restart.getValue().at()));
        var unreachable = context.members(id -> !context.observed().node(id).isAttached());
        var waitsFor = last.map(restart -> restart.getKey() + " to be back from its restart")
                .orElse("every member to reload its parameters and to stream");
        return new Progress(
                last.isPresent() ? "restarting" : "reloading",
                rollout.lastStepAt(),
                waitsFor + (unreachable.isEmpty() ? "" : "; unreachable: " + MemberNames.names(unreachable)),
                context.deadline(rollout.lastStepAt(), RolloutProgress.STEP_TIMEOUT),
                "it is aborted");
    }

    @Override
    public Optional<String> blockedBy() {
        return Absence.ofPrimary(context).or(() -> RolloutProgress.blockedRestart(context, rollout));
    }

    @Override
    public Optional<Ending> abort() {
        return Optional.of(Ending.atOnce(
                "nothing; the current step is finished, and the other members are not restarted"
                        + (rollout.restart().isEmpty() ? "; the new parameters stay declared" : ""),
                rollout.abandoned(Ending.BY_OPERATOR, context.now())));
    }
}
