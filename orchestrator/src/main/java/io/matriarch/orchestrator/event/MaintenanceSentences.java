package io.matriarch.orchestrator.event;

import io.matriarch.protocol.event.RolloutEvents.RolloutAbandoned;
import io.matriarch.protocol.event.RolloutEvents.RolloutCompleted;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.event.RolloutEvents.ScheduleTriggered;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.rollout.RestartPlan;
import io.matriarch.protocol.rollout.RestartScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The sentences for rollouts, rolling restarts and scheduled operations. */
final class MaintenanceSentences {

    private MaintenanceSentences() {}

    static String started(RolloutStarted e) {
        return e.restart()
                .map(plan -> "starting a " + plan.title())
                .orElseGet(() -> e.parameters().isEmpty()
                        ? "applying pending parameter changes"
                        : "applying parameter changes to all instances: " + String.join(", ", e.parameters()));
    }

    /** The steps in their order, then the warnings. */
    static List<String> steps(RestartPlan plan) {
        var steps = new ArrayList<>(
                plan.standbys().stream().map("restart standby %s"::formatted).toList());
        plan.primary()
                .ifPresent(primary -> steps.add(
                        plan.inPlace()
                                ? "restart primary %s in place".formatted(primary)
                                : "switch over, and restart %s as a standby".formatted(primary)));
        return Stream.concat(
                        IntStream.range(0, steps.size()).mapToObj(i -> "step %d: %s".formatted(i + 1, steps.get(i))),
                        plan.warnings().stream().map("warning: "::concat))
                .toList();
    }

    static String completed(RolloutCompleted e) {
        return "%s completed; %s"
                .formatted(
                        name(e.scope()),
                        e.restarted().isEmpty()
                                ? "no restart was needed"
                                : e.restarted().stream()
                                        .map(InstanceId::value)
                                        .collect(Collectors.joining(", ", "restarted: ", "")));
    }

    static String aborted(RolloutAbandoned e) {
        return "%s aborted: %s".formatted(name(e.scope()), e.reason());
    }

    static String triggered(ScheduleTriggered e) {
        return "the scheduled %s is due%s"
                .formatted(e.what().words(), e.operation().isPresent() ? "" : "; nothing needs a restart");
    }

    private static String name(Optional<RestartScope> scope) {
        return scope.map(RestartScope::words).orElse("parameter rollout");
    }
}
