package io.matriarch.app.cli.host;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.Finding.Severity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The findings of {@code doctor} and {@code prepare} as text and as JSON. */
public final class FindingLines {

    private FindingLines() {}

    /** One block for each subject. */
    public static List<String> text(List<Finding> findings) {
        var lines = new ArrayList<String>();
        findings.stream()
                .collect(Collectors.groupingBy(Finding::subject, LinkedHashMap::new, Collectors.toList()))
                .forEach((subject, own) -> {
                    lines.add(subject);
                    for (var finding : own) {
                        lines.add("  %-7s  %-13s  %s".formatted(word(finding), finding.check(), finding.message()));
                        finding.remedy()
                                .ifPresent(remedy -> lines.add("  %7s  %-13s  %s".formatted("", "  remedy:", remedy)));
                    }
                });
        return lines;
    }

    public static String summary(List<Finding> findings) {
        return plural(count(findings, Severity.ERROR), "error") + ", "
                + plural(count(findings, Severity.WARNING), "warning");
    }

    public static String json(List<Finding> findings) {
        var report = JsonNodeFactory.instance
                .objectNode()
                .put("errors", count(findings, Severity.ERROR))
                .put("warnings", count(findings, Severity.WARNING));
        var all = report.putArray("findings");
        for (var finding : findings) {
            var entry = all.addObject()
                    .put("severity", word(finding))
                    .put("subject", finding.subject())
                    .put("check", finding.check())
                    .put("message", finding.message());
            finding.remedy().ifPresent(remedy -> entry.put("remedy", remedy));
        }
        return report.toPrettyString();
    }

    public static String plural(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    private static long count(List<Finding> findings, Severity severity) {
        return findings.stream()
                .filter(finding -> finding.severity() == severity)
                .count();
    }

    private static String word(Finding finding) {
        return finding.severity().name().toLowerCase(Locale.ROOT);
    }
}
