package io.matriarch.app.cli.shell;

import io.matriarch.orchestrator.explain.PlanBody;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A command's plans as text. */
public final class PlanText {

    private PlanText() {}

    /** All but what they destroy. */
    public static List<String> lines(List<PlanBody> plans, boolean withSteps) {
        var lines = new ArrayList<String>();
        for (var plan : plans) {
            lines.add("%s of %s:".formatted(plan.command(), plan.cluster()));
            plan.steps().stream().filter(_ -> withSteps).forEach(step -> lines.add("  step:       " + step));
            (plan.clients().isEmpty() ? List.of("no connection is closed") : plan.clients())
                    .forEach(effect -> lines.add("  clients:    " + effect));
            plan.protection().forEach(left -> lines.add("  afterwards: " + left));
            plan.warnings().forEach(warning -> lines.add("  warning:    " + warning));
            plan.harms().stream()
                    .filter(harm -> !harm.kind().equals("destroys-data"))
                    .forEach(harm -> lines.add("  warning:    " + harm.message()));
        }
        return lines;
    }

    public static List<String> whole(List<PlanBody> plans) {
        var destroys = plans.stream().flatMap(plan -> plan.destroys().stream()).toList();
        return Stream.concat(lines(plans, true).stream(), DestroysText.lines(Optional.of(destroys)).stream())
                .toList();
    }
}
