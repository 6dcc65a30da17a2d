package io.matriarch.core.rollout;

import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.Operation.Progress;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.event.RolloutEvents.ScheduleCancelled;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.rollout.Schedule;
import java.util.Optional;
import java.util.stream.Stream;

/** An operation that has not started yet. The state does not say when it was scheduled, so its phase counts from when it is due. */
public record ScheduledOperation(DecisionContext context, Schedule schedule) implements Operation {

    public static Stream<ScheduledOperation> in(DecisionContext context) {
        return context.state().scheduled().stream().map(schedule -> new ScheduledOperation(context, schedule));
    }

    @Override
    public OperationId id() {
        return schedule.id();
    }

    @Override
    public String kind() {
        return "schedule";
    }

    @Override
    public String title() {
        return "the scheduled " + schedule.what().words();
    }

    @Override
    public Admission.Stage stage() {
        return Admission.Stage.WAITING;
    }

    @Override
    public ApiRole role() {
        return ApiRole.OPERATOR;
    }

    @Override
    public Progress progress() {
        var deadline = Scheduling.deadline(schedule);
        return context.now().isBefore(schedule.due())
                ? new Progress("scheduled", context.now(), schedule.due().toString(), deadline, "it is skipped")
                : new Progress(
                        "due",
                        schedule.due(),
                        "a healthy cluster that is not paused and runs no other operation",
                        deadline,
                        "it is skipped");
    }

    @Override
    public Optional<Ending> abort() {
        return Optional.of(Ending.atOnce(Ending.NOTHING, new ScheduleCancelled(id(), schedule.what(), context.now())));
    }

    @Override
    public boolean isIdle() {
        return true;
    }
}
