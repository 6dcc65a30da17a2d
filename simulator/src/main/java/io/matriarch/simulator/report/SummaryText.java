package io.matriarch.simulator.report;

import io.matriarch.simulator.report.Report.Status;
import io.matriarch.simulator.sla.Outages;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The summary of a report for a terminal. */
public final class SummaryText {

    private static final int SEEDS_SHOWN = 3;

    private SummaryText() {}

    /** The verdict is the last line. */
    public static List<String> of(Report report) {
        var lines = new ArrayList<String>();
        if (report.run().trials() > 0) {
            trials(report, lines);
        }
        if (!report.mutants().isEmpty()) {
            mutants(report, lines);
        }
        report.live().ifPresent(live -> compared(live, lines));
        figures(report, lines);
        report.needlessFailovers().ifPresent(needless -> lines.add(journal(needless)));
        violations(report, lines);
        exclusions(report, lines);
        lines.addAll(exemptionLines(report));
        lines.add("");
        lines.add(word(report) + " " + report.verdict());
        return lines;
    }

    private static String word(Report report) {
        if (report.outcome() != Outcome.PASSED) {
            return "FAIL";
        }
        return report.run().interrupted() ? "STOPPED" : "PASS";
    }

    private static void trials(Report report, List<String> lines) {
        lines.add(report.live().isPresent() ? live(report) : simulated(report));
        lines.add("");
        lines.add("                       p50       p90       p99     p99.9     worst");
        var rto = report.rto();
        lines.add(row("RTO", rto.total(), true));
        lines.add(row("  detect", rto.parts().detect(), true));
        lines.add(row("  fence, lease", rto.parts().fence(), true));
        lines.add(row("  promote", rto.parts().promote(), true));
        lines.add(row("  route", rto.parts().route(), true));
        lines.add(row("RPO", report.rpo().allPerOutage(), false) + "   with data loss: "
                + Units.counted(report.rpo().allLosses(), "time"));
        lines.add("");
    }

    private static String live(Report report) {
        var run = report.run();
        return "%s of profile %s, seeds %s, on a real cluster in %s"
                .formatted(
                        Units.counted(run.trials(), "trial"),
                        run.profile(),
                        run.seeds(),
                        Units.millis(Math.round(run.wallSeconds() * 1e3)));
    }

    private static String simulated(Report report) {
        var run = report.run();
        return "%s of profile %s, seeds %s, %s virtual hours in %s; calibration %s"
                .formatted(
                        Units.counted(run.trials(), "trial"),
                        run.profile(),
                        run.seeds(),
                        Units.rate(run.virtualHours()),
                        Units.millis(Math.round(run.wallSeconds() * 1e3)),
                        report.settings().calibrationName());
    }

    private static String row(String name, Distribution distribution, boolean isTime) {
        return String.format(
                Locale.ROOT,
                "%-18s%9s %9s %9s %9s %9s",
                name,
                shown(distribution.p50(), isTime),
                shown(distribution.p90(), isTime),
                shown(distribution.p99(), isTime),
                shown(distribution.p999(), isTime),
                shown(distribution.max(), isTime));
    }

    private static String shown(long value, boolean isTime) {
        return isTime ? Units.millis(value) : Units.bytes(value);
    }

    private static void mutants(Report report, List<String> lines) {
        var width = report.mutants().stream()
                .mapToInt(mutant -> mutant.name().length())
                .max()
                .orElse(0);
        for (var mutant : report.mutants()) {
            lines.add("%-8s %s  %s"
                    .formatted(
                            mutant.caught() && mutant.exercised() ? "caught" : "SURVIVED",
                            mutant.name() + " ".repeat(width - mutant.name().length()),
                            mutant.by()));
        }
        lines.add("");
    }

    private static void compared(Report.Live live, List<String> lines) {
        var width = live.compared().stream()
                .mapToInt(row -> row.faults().length())
                .max()
                .orElse(0);
        lines.add("%s  write outage, real                  simulated".formatted(" ".repeat(width)));
        for (var row : live.compared()) {
            lines.add("%s  %-34s  %-34s  %s"
                    .formatted(
                            row.faults() + " ".repeat(width - row.faults().length()),
                            side(row.real()),
                            side(row.simulated()),
                            row.verdict()));
        }
        live.notDone().forEach(why -> lines.add("skipped  " + why));
        lines.add("");
    }

    private static String side(Report.Side side) {
        return "%s (%s to %s, %d)"
                .formatted(
                        Units.millis(side.median()),
                        Units.millis(side.least()),
                        Units.millis(side.most()),
                        side.trials());
    }

    private static void figures(Report report, List<String> lines) {
        var measured = report.figures().stream()
                .filter(figure -> figure.status() != Status.NOT_MEASURED)
                .toList();
        for (var figure : measured) {
            lines.add("%-6s  %s: %s (%s)"
                    .formatted(word(figure.status()), figure.name(), figure.measured(), figure.target()));
        }
    }

    private static String word(Status status) {
        return switch (status) {
            case MET -> "met";
            case MISSED -> "MISSED";
            case SLOW -> "slow";
            case EXEMPT -> "EXEMPT";
            case NOT_MEASURED -> "";
        };
    }

    private static void violations(Report report, List<String> lines) {
        for (var row : report.violations()) {
            lines.add("%s invariant %d, %s: in %s, seeds %s%s; %s"
                    .formatted(
                            row.kind(),
                            row.invariant(),
                            row.sentence(),
                            Units.counted(row.trials(), "trial"),
                            row.seeds().stream()
                                    .limit(SEEDS_SHOWN)
                                    .map(String::valueOf)
                                    .reduce((a, b) -> a + ", " + b)
                                    .orElse(""),
                            row.trials() > SEEDS_SHOWN ? ", ..." : "",
                            row.example()));
        }
        if (!report.worst().isEmpty()) {
            lines.add("        worst seed: " + report.worst().getFirst().command());
        }
    }

    private static String journal(Report.NeedlessFailovers needless) {
        return "        journal events without a failure: %s, at most %s in one trial"
                .formatted(Units.count(needless.journalEvents()), Units.count(needless.mostJournalEvents()));
    }

    /** The exemptions that trials needed, known bugs apart from limits of the design; no line when there were none. */
    public static List<String> exemptionLines(Report report) {
        return exemptions(report.exemptions());
    }

    /** As {@link #exemptionLines}, of trials without a report. */
    public static List<String> exemptions(Report.Exemptions needed) {
        var lines = new ArrayList<String>();
        exemptions("known bugs", needed.knownBugs(), lines);
        exemptions("limits of the design", needed.designLimits(), lines);
        return lines;
    }

    private static void exemptions(String kind, List<Report.ExemptionRow> rows, List<String> lines) {
        if (!rows.isEmpty()) {
            lines.add("        exemptions, %s:".formatted(kind));
        }
        for (var row : rows) {
            lines.add("          invariant %d, %s: %s%s"
                    .formatted(
                            row.invariant(),
                            row.reason(),
                            Units.counted(row.trials(), "trial"),
                            row.mostLostBytes() == 0 ? "" : ", lost up to " + Units.bytes(row.mostLostBytes())));
        }
    }

    private static void exclusions(Report report, List<String> lines) {
        report.exclusions().stream()
                .filter(row -> row.reason().startsWith(Outages.ONE_HOST_LOST))
                .forEach(row -> lines.add("       %s: at most %s in %s"
                        .formatted(
                                row.reason(), Units.millis(row.longestMs()), Units.counted(row.outages(), "outage"))));
        var outages = report.exclusions().stream()
                .mapToLong(Report.Exclusion::outages)
                .sum();
        if (outages > 0) {
            lines.add("        excluded: %s that pg_rto does not apply to; see the report for the reasons"
                    .formatted(Units.counted(outages, "outage")));
        }
    }
}
