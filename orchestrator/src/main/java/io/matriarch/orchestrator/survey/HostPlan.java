package io.matriarch.orchestrator.survey;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a host lacks.
 *
 * @param steps in the order in which they have to run
 * @param findings what no step can fix
 */
public record HostPlan(List<PrepareStep> steps, List<Finding> findings) {

    public static final HostPlan NOTHING = new HostPlan(List.of(), List.of());

    public HostPlan {
        steps = List.copyOf(steps);
        findings = List.copyOf(findings);
    }

    /** Both plans, with all packages in one first step. */
    public HostPlan and(HostPlan other) {
        var packages = new ArrayList<String>();
        var masks = new ArrayList<String>();
        var rest = new ArrayList<PrepareStep>();
        Stream.concat(steps.stream(), other.steps.stream()).distinct().forEach(step -> {
            if (step instanceof PrepareStep.InstallPackages install) {
                packages.addAll(install.packages());
                masks.addAll(install.masks());
            } else {
                rest.add(step);
            }
        });
        if (!packages.isEmpty()) {
            rest.addFirst(new PrepareStep.InstallPackages(
                    packages.stream().distinct().toList(),
                    masks.stream().distinct().toList()));
        }
        return new HostPlan(
                rest,
                Stream.concat(findings.stream(), other.findings.stream())
                        .distinct()
                        .toList());
    }

    public static HostPlan of(PrepareStep step) {
        return new HostPlan(List.of(step), List.of());
    }

    public static HostPlan of(Finding finding) {
        return new HostPlan(List.of(), List.of(finding));
    }

    public List<String> packages() {
        return steps.stream()
                .flatMap(step -> step instanceof PrepareStep.InstallPackages install
                        ? install.packages().stream()
                        : Stream.empty())
                .toList();
    }
}
