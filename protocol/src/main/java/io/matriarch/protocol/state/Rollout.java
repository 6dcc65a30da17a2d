package io.matriarch.protocol.state;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.event.RolloutEvents.RolloutAbandoned;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.rollout.RestartPlan;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A parameter change or a rolling restart that goes through the instances one at a time.
 *
 * @param turns the instances that it has restarted or switched away from
 * @param restart present for a rolling restart or a minor upgrade
 */
public record Rollout(
        OperationId operation,
        Instant startedAt,
        SortedMap<InstanceId, Step> turns,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RestartPlan> restart) {

    /** Of changed parameters. */
    public Rollout(OperationId operation, Instant startedAt, SortedMap<InstanceId, Step> turns) {
        this(operation, startedAt, turns, Optional.empty());
    }

    public Rollout {
        turns = Collections.unmodifiableSortedMap(new TreeMap<>(turns));
    }

    /**
     * The step of one instance.
     *
     * @param operation the restart, or the switchover that restarts it
     * @param times how often it was attempted
     * @param failure why it failed
     */
    public record Step(
            OperationId operation,
            int times,
            Instant at,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> failure) {}

    static Rollout begun(OperationId operation, Instant at) {
        return new Rollout(operation, at, new TreeMap<>());
    }

    static Rollout begun(RolloutStarted event) {
        return new Rollout(event.operation(), event.at(), new TreeMap<>(), event.restart());
    }

    /** Its name in messages. */
    public String words() {
        return restart.map(plan -> plan.scope().words()).orElse("parameter rollout");
    }

    /** The event that ends it early. Its reason also says what is left. */
    public RolloutAbandoned abandoned(String reason, Instant at) {
        var restarted = turns.entrySet().stream()
                .filter(step ->
                        step.getValue().failure().isEmpty() || step.getValue().times() > 1)
                .map(step -> step.getKey().value())
                .collect(Collectors.joining(", "));
        var left = (turns.isEmpty() ? "; it has restarted no member" : "")
                + (restarted.isEmpty() ? "" : "; restarted or being restarted: " + restarted)
                + (restart.isEmpty() ? "; the new parameters stay declared until `apply` changes them" : "");
        return new RolloutAbandoned(operation, reason + left, restart.map(RestartPlan::scope), at);
    }

    /** When the last step began. */
    public Instant lastStepAt() {
        return turns.values().stream().map(Step::at).max(Instant::compareTo).orElse(startedAt);
    }

    Rollout withStep(InstanceId instance, OperationId by, Instant at) {
        var before = Optional.ofNullable(turns.get(instance)).map(Step::times).orElse(0);
        return with(instance, new Step(by, before + 1, at, Optional.empty()));
    }

    /** Marks the step with operation {@code by} as failed, if there is one. */
    Rollout withFailedStep(OperationId by, String why) {
        var next = this;
        for (var entry : turns.entrySet()) {
            var step = entry.getValue();
            if (step.operation().equals(by)) {
                next = next.with(entry.getKey(), new Step(by, step.times(), step.at(), Optional.of(why)));
            }
        }
        return next;
    }

    private Rollout with(InstanceId instance, Step step) {
        var next = new TreeMap<>(turns);
        next.put(instance, step);
        return new Rollout(operation, startedAt, next, restart);
    }
}
