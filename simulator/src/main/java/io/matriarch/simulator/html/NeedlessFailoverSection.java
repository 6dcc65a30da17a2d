package io.matriarch.simulator.html;

import io.matriarch.simulator.report.Report;
import io.matriarch.simulator.report.Units;

/** What was done to clusters that were only slow. */
final class NeedlessFailoverSection {

    private NeedlessFailoverSection() {}

    static void write(Markup page, Report.NeedlessFailovers needless) {
        page.open("section").leaf("h2", "Needless failovers");
        page.leaf(
                "p",
                "These trials had stalls of up to 5 s and no failure. Each change of primary and each killed process is a violation.");
        Tables.open(page, "In " + Units.counted(needless.trials(), "trial"), "what", "count");
        row(page, "trials with a needless failover", needless.trialsWithFailover());
        row(page, "changes of primary", needless.leaderChanges());
        row(page, "killed processes", needless.killedProcesses());
        row(page, "journal events", needless.journalEvents());
        row(page, "most journal events in one trial", needless.mostJournalEvents());
        Tables.close(page);
        page.close();
    }

    private static void row(Markup page, String name, long count) {
        page.open("tr").leaf("th", name, "scope", "row");
        Tables.numbers(page, Units.count(count));
        page.close();
    }
}
