package io.matriarch.orchestrator.prepare;

import io.matriarch.orchestrator.survey.Distribution;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostFindings;
import io.matriarch.orchestrator.survey.NodeLayout;
import io.matriarch.orchestrator.survey.ProgramVersions;
import io.matriarch.orchestrator.survey.SurveyedHost;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Everything that {@code doctor} says about a surveyed host. */
final class HostReport {

    private HostReport() {}

    /** @param all the surveyed hosts, this one included */
    static List<Finding> of(NodeLayout layout, SurveyedHost host, List<SurveyedHost> all) {
        var planner = new HostPlanner(layout, all);
        var plan = planner.plan(host);
        var checks = new HostChecks(layout, host);
        var findings = new ArrayList<>(checks.all());
        findings.addAll(plan.findings());
        plan.steps().forEach(step -> findings.add(step.pending(host.name(), Distribution.of(host.facts()))));
        for (var instance : host.spec().instances()) {
            planner.version(instance).ifPresent(version -> findings.addAll(checks.extensions(instance, version)));
            planner.version(instance)
                    .filter(host.facts().postgresVersions()::contains)
                    .flatMap(version -> ProgramVersions.POSTGRESQL.check(
                            host.name(), version.toString(), "install a later one, and declare it in pg_version"))
                    .ifPresent(findings::add);
        }
        if (host.spec().runsPostgres()) {
            var versions = host.facts().postgresVersions().stream()
                    .map(String::valueOf)
                    .collect(Collectors.joining(", "));
            var units = host.spec().instances().stream()
                    .map(instance -> layout.unit(instance).name())
                    .collect(Collectors.joining(", "));
            pass(findings, host, "packages", "PostgreSQL %s and the declared sidecars".formatted(versions));
            pass(findings, host, "directories", "writable by " + layout.user());
            if (host.facts().hasSystemd()) {
                pass(findings, host, "sudo", "%s may run what the agent needs".formatted(layout.user()));
            }
            pass(findings, host, "unit", units + " enabled");
        }
        return findings;
    }

    private static void pass(List<Finding> findings, SurveyedHost host, String check, String message) {
        if (findings.stream().noneMatch(finding -> finding.check().equals(check))) {
            findings.add(HostFindings.ok(host.name(), check, message));
        }
    }
}
