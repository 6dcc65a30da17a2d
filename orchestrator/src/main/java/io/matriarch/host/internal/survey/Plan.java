package io.matriarch.host.internal.survey;

import io.matriarch.host.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a host lacks.
 *
 * @param steps in the order in which they have to run
 * @param findings what no step can fix
 */
public record Plan(List<Step> steps, List<Finding> findings) {

    public static final Plan NOTHING = new Plan(List.of(), List.of());

    public Plan {
        steps = List.copyOf(steps);
        findings = List.copyOf(findings);
    }

    /** Both plans, with all packages in one first step. */
    public Plan and(Plan other) {
        var packages = new ArrayList<String>();
        var masks = new ArrayList<String>();
        var rest = new ArrayList<Step>();
        Stream.concat(steps.stream(), other.steps.stream()).distinct().forEach(step -> {
            if (step instanceof Step.InstallPackages install) {
                packages.addAll(install.packages());
                masks.addAll(install.masks());
            } else {
                rest.add(step);
            }
        });
        if (!packages.isEmpty()) {
            rest.addFirst(new Step.InstallPackages(
                    packages.stream().distinct().toList(),
                    masks.stream().distinct().toList()));
        }
        return new Plan(
                rest,
                Stream.concat(findings.stream(), other.findings.stream())
                        .distinct()
                        .toList());
    }

    public static Plan of(Step step) {
        return new Plan(List.of(step), List.of());
    }

    public static Plan of(Finding finding) {
        return new Plan(List.of(), List.of(finding));
    }

    public List<String> packages() {
        return steps.stream()
                .flatMap(step ->
                        step instanceof Step.InstallPackages install ? install.packages().stream() : Stream.empty())
                .toList();
    }
}
