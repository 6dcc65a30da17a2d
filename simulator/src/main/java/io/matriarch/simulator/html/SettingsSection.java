package io.matriarch.simulator.html;

import io.matriarch.simulator.report.Report;
import io.matriarch.simulator.report.Units;
import java.util.Locale;

/** What was run, with what, and how to run it again. */
final class SettingsSection {

    private SettingsSection() {}

    static void write(Markup page, Report report) {
        var run = report.run();
        var settings = report.settings();
        page.open("section").leaf("h2", "Run and settings");
        page.leaf("p", "To repeat this run:");
        SeedSection.command(page, run.command());
        page.open("dl", "class", "facts");
        fact(page, "commit", run.commit());
        fact(page, "version, Java", run.version() + ", " + run.java());
        fact(page, "profile and seeds", run.profile() + ", " + run.seeds());
        fact(
                page,
                "trials",
                Units.count(run.trials()) + (run.interrupted() ? " of " + Units.count(run.requested()) : ""));
        fact(page, "virtual time", Units.rate(run.virtualHours()) + " hours");
        fact(
                page,
                "wall clock",
                "%s, %s"
                        .formatted(
                                Units.millis(Math.round(run.wallSeconds() * 1_000)), Units.counted(run.jobs(), "job")));
        fact(page, "pg_rto", Units.millis(settings.pgRtoMs()));
        fact(page, "pg_rpo", "%s, %s mode".formatted(Units.bytes(settings.pgRpoBytes()), settings.mode()));
        fact(
                page,
                "clients",
                settings.localClient() ? "2 on the network, 1 on the primary's host" : "2 on the network");
        fact(
                page,
                "write rate per client",
                settings.writeBytesPerSecond() == 0
                        ? "5 small transactions per second"
                        : Units.bytes(settings.writeBytesPerSecond()) + "/s");
        fact(page, "heavy-tailed delays", settings.heavyTails() ? "up to 5 s" : "none");
        fact(page, "instances", settings.leastNodes() + " to " + settings.mostNodes());
        fact(
                page,
                "trial length",
                "%s, faults until %s"
                        .formatted(Units.millis(settings.trialMs()), Units.millis(settings.faultsUntilMs())));
        fact(page, "calibration", settings.calibrationName());
        page.close();
        timings(page, settings);
        calibration(page, settings);
        page.close();
    }

    private static void fact(Markup page, String name, String value) {
        page.open("div").leaf("dt", name).leaf("dd", value).close();
    }

    private static void timings(Markup page, Report.Settings settings) {
        page.open("details").leaf("summary", "Timeouts derived from pg_rto");
        Tables.open(page, "Times derived from pg_rto", "what", "time");
        settings.timingsMs().forEach((name, millis) -> {
            page.open("tr").leaf("th", name, "scope", "row");
            Tables.numbers(page, Units.millis(millis));
            page.close();
        });
        Tables.close(page);
        page.close();
    }

    private static void calibration(Markup page, Report.Settings settings) {
        page.open("details").leaf("summary", "Simulated latencies");
        Tables.open(page, "Calibration: " + settings.calibrationName(), "what", "p50", "p99");
        settings.calibration().forEach((name, delay) -> {
            page.open("tr").leaf("th", name, "scope", "row");
            Tables.numbers(page, millis(delay.p50Ms()), millis(delay.p99Ms()));
            page.close();
        });
        Tables.close(page);
        page.close();
    }

    private static String millis(double millis) {
        return millis < 10 ? String.format(Locale.ROOT, "%.2f ms", millis) : Units.millis(Math.round(millis));
    }
}
