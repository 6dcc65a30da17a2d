package io.matriarch.simulator.html;

import io.matriarch.simulator.report.Report;
import io.matriarch.simulator.report.Units;
import java.util.List;

/** The exemptions that trials needed: known bugs, then limits of the design. */
final class ExemptionSection {

    private ExemptionSection() {}

    static void write(Markup page, Report.Exemptions exemptions) {
        write(
                page,
                "Known bugs",
                "An invariant was violated because of a known, unfixed bug. These trials count as passed.",
                exemptions.knownBugs());
        write(
                page,
                "Limits of the design",
                "An invariant was violated, or could not be checked, in a case that the design does not cover. These trials count as passed.",
                exemptions.designLimits());
    }

    private static void write(Markup page, String title, String meaning, List<Report.ExemptionRow> rows) {
        page.open("section").leaf("h2", title).leaf("p", meaning);
        if (rows.isEmpty()) {
            page.leaf("p", "No trial needed such an exemption.").close();
            return;
        }
        Tables.open(page, title + ", by invariant", "invariant and reason", "times", "trials", "maximum loss");
        for (var row : rows) {
            page.open("tr")
                    .leaf("th", "%d: %s".formatted(row.invariant(), row.reason()), "scope", "row", "class", "wide");
            Tables.numbers(
                    page,
                    Units.count(row.times()),
                    Units.count(row.trials()),
                    row.mostLostBytes() == 0 ? "–" : Units.bytes(row.mostLostBytes()));
            page.close();
        }
        Tables.close(page);
        page.close();
    }
}
