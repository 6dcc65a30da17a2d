package io.matriarch.simulator.html;

import io.matriarch.simulator.report.Report;
import io.matriarch.simulator.report.Units;
import java.util.List;

/** Violations, and the seeds worth a look, with commands to copy. */
final class SeedSection {

    private SeedSection() {}

    static void violations(Markup page, List<Report.ViolationRow> rows) {
        if (rows.isEmpty()) {
            return;
        }
        page.open("section").leaf("h2", "Violations").open("ul", "class", "cards");
        for (var row : rows) {
            page.open("li", "class", "bad");
            page.leaf("h3", "Invariant %d: %s".formatted(row.invariant(), row.sentence()));
            page.leaf("p", "%s, in %s.".formatted(kind(row), Units.counted(row.trials(), "trial")));
            page.leaf("p", "Seed %d: %s".formatted(row.seeds().getFirst(), row.example()));
            page.leaf(
                    "p",
                    "Seeds: "
                            + String.join(
                                    ", ",
                                    row.seeds().stream().map(String::valueOf).toList())
                            + (row.trials() > row.seeds().size() ? " and more" : ""));
            page.close();
        }
        page.close().close();
    }

    private static String kind(Report.ViolationRow row) {
        return switch (row.kind()) {
            case "SAFETY" -> "Safety";
            case "SLA" -> "Service level";
            default -> "Liveness";
        };
    }

    static void worst(Markup page, List<Report.WorstSeed> seeds) {
        if (seeds.isEmpty()) {
            return;
        }
        page.open("section").leaf("h2", "Worst seeds");
        page.leaf(
                "p",
                "A seed gives the same trial on any machine, for the same commit. The command prints its full trace.");
        page.open("ol", "class", "cards");
        for (var seed : seeds) {
            page.open("li").leaf("h3", "Seed " + seed.seed());
            page.leaf("p", seed.why());
            if (!seed.faults().isEmpty()) {
                page.leaf("p", "Faults: " + String.join(", ", seed.faults()) + ".", "class", "aside");
            }
            command(page, seed.command());
            page.close();
        }
        page.close().close();
    }

    /** A command with a button that copies it. */
    static void command(Markup page, String command) {
        page.open("div", "class", "command")
                .leaf("code", command)
                .leaf("button", "Copy", "type", "button", "aria-label", "Copy: " + command)
                .close();
    }

    static void exclusions(Markup page, List<Report.Exclusion> exclusions) {
        page.open("section").leaf("h2", "Excluded outages");
        page.leaf(
                "p",
                "pg_rto applies to one fault at a time, with an etcd quorum and a standby that is eligible for"
                        + " promotion. In other cases only safety and automatic recovery are guaranteed; both are checked in"
                        + " every trial. Outages in those cases are listed only here; their data loss is also included in the"
                        + " RPO figures.");
        if (exclusions.isEmpty()) {
            page.leaf("p", "No outage was excluded.").close();
            return;
        }
        Tables.open(page, "Excluded outages, by reason", "reason", "outages", "longest", "losses", "greatest");
        for (var exclusion : exclusions) {
            page.open("tr").leaf("th", exclusion.reason(), "scope", "row", "class", "wide");
            Tables.numbers(
                    page,
                    Units.count(exclusion.outages()),
                    exclusion.outages() == 0 ? "–" : Units.millis(exclusion.longestMs()),
                    Units.count(exclusion.losses()),
                    exclusion.losses() == 0 ? "–" : Units.bytes(exclusion.mostBytes()));
            page.close();
        }
        Tables.close(page);
        page.close();
    }
}
