package io.matriarch.simulator.html;

import io.matriarch.simulator.report.Distribution;
import io.matriarch.simulator.report.Report;
import io.matriarch.simulator.report.Units;
import java.util.Locale;

/** Where the time of an outage goes: a bar for the usual ones and for the longest, and quantiles of each part. */
final class TimeSection {

    /** Below this share of the longest bar a label does not fit into its part. */
    private static final double LABEL_SPACE = 0.13;

    private TimeSection() {}

    static void write(Markup page, Report.Rto rto) {
        page.open("section").leaf("h2", "Outage breakdown");
        page.leaf(
                "p",
                "An outage lasts from the last write acknowledged to a client until the first one after it. Its"
                        + " phases end when: the primary is suspected of failure (detect); the lease has expired, the old"
                        + " primary is fenced or it has returned (fence); the new primary accepts writes (promote); a client's"
                        + " write is acknowledged (route). Every change of primary and every restart counts, however short;"
                        + " other pauses count from 0.3 s.");
        bars(page, rto);
        parts(page, rto);
        page.close();
    }

    private static void bars(Markup page, Report.Rto rto) {
        var longest = rto.slices().stream().mapToLong(Report.Slice::total).max().orElse(1);
        page.open("ul", "class", "legend");
        for (var part : new String[] {"detect", "fence", "promote", "route"}) {
            page.open("li")
                    .leaf("span", "", "class", "swatch " + part)
                    .text(part)
                    .close();
        }
        page.close();
        page.open("dl", "class", "bars");
        for (var slice : rto.slices()) {
            page.leaf("dt", "%s, %s".formatted(title(slice), Units.millis(slice.total())));
            page.open("dd", "class", "bar", "role", "img", "aria-label", said(slice));
            segment(page, "detect", slice.detect(), longest);
            segment(page, "fence", slice.fence(), longest);
            segment(page, "promote", slice.promote(), longest);
            segment(page, "route", slice.route(), longest);
            page.close();
        }
        page.close();
    }

    private static String title(Report.Slice slice) {
        return switch (slice.name()) {
            case "all" -> "Mean of all " + Units.counted(slice.outages(), "outage");
            case "worst" -> "The longest";
            case "longest 1 %" -> "Mean of the longest " + Units.count(slice.outages());
            default -> "Mean of the %s %s".formatted(Units.count(slice.outages()), slice.name());
        };
    }

    private static String said(Report.Slice slice) {
        return "%s: detect %s, fence %s, promote %s, route %s"
                .formatted(
                        title(slice),
                        Units.millis(slice.detect()),
                        Units.millis(slice.fence()),
                        Units.millis(slice.promote()),
                        Units.millis(slice.route()));
    }

    private static void segment(Markup page, String part, long millis, long longest) {
        if (millis <= 0) {
            return;
        }
        var share = (double) millis / Math.max(1, longest);
        page.leaf(
                "span",
                share < LABEL_SPACE ? "" : Units.millis(millis),
                "class",
                part,
                "style",
                String.format(Locale.ROOT, "width:%.2f%%", share * 100),
                "title",
                part + " " + Units.millis(millis));
    }

    private static void parts(Markup page, Report.Rto rto) {
        Tables.open(page, "Quantiles of each outage phase", "part", "p50", "p90", "p99", "p99.9", "worst");
        row(page, "detect", rto.parts().detect());
        row(page, "fence", rto.parts().fence());
        row(page, "promote", rto.parts().promote());
        row(page, "route", rto.parts().route());
        row(page, "total", rto.total());
        Tables.close(page);
    }

    private static void row(Markup page, String name, Distribution distribution) {
        page.open("tr").leaf("th", name, "scope", "row");
        Tables.numbers(
                page,
                Units.millis(distribution.p50()),
                Units.millis(distribution.p90()),
                Units.millis(distribution.p99()),
                Units.millis(distribution.p999()),
                Units.millis(distribution.max()));
        page.close();
    }
}
