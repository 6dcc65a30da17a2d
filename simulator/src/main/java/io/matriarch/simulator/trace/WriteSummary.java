package io.matriarch.simulator.trace;

import io.matriarch.core.text.Amounts;
import io.matriarch.simulator.sla.Outages;
import io.matriarch.simulator.trace.TraceLine.Mark;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Sums up client writes: one line for each period in which one server acknowledges them, and one for each gap. Failed
 * attempts between successful writes get no line of their own.
 */
final class WriteSummary {

    static final String WHO = "clients";

    private static final long PAUSE_NANOS =
            Duration.ofMillis(Outages.LEAST_MILLIS).toNanos();

    /** A series of writes with the same result. */
    private static final class Row {
        private int count;
        private long sinceNanos;
        private long lastNanos;

        void add(long atNanos) {
            sinceNanos = count++ == 0 ? atNanos : sinceNanos;
            lastNanos = atNanos;
        }

        TraceLine line(String how, String more) {
            var text = count == 1
                    ? "1 write " + how
                    : String.format(
                            Locale.ROOT,
                            "%,d writes %s within %s",
                            count,
                            how,
                            Amounts.seconds(Duration.ofNanos(lastNanos - sinceNanos)));
            return TraceLine.of(lastNanos, Mark.PLAIN, WHO, text + more);
        }
    }

    private final Consumer<TraceLine> lines;
    private final TreeMap<String, Integer> reasons = new TreeMap<>();
    private String server = "";
    private Row acknowledged = new Row();

    /** Since the last that was acknowledged. */
    private Row missed = new Row();

    /** How many were missed between those that were acknowledged. */
    private int strays;

    WriteSummary(Consumer<TraceLine> lines) {
        this.lines = lines;
    }

    void acknowledged(long atNanos, String by) {
        if (by.equals(server) && atNanos - acknowledged.lastNanos <= PAUSE_NANOS) {
            strays += missed.count;
            forgetMissed();
        } else {
            end();
        }
        server = by;
        acknowledged.add(atNanos);
    }

    /** A write was not acknowledged. */
    void missed(long atNanos, String why) {
        missed.add(atNanos);
        reasons.merge(why, 1, Integer::sum);
    }

    /** Emits the lines of the current series. */
    void end() {
        if (acknowledged.count > 0) {
            var more = strays == 0 ? "" : String.format(Locale.ROOT, "; failed attempts between them: %,d", strays);
            lines.accept(acknowledged.line("acknowledged by " + server, more));
        }
        if (missed.count > 0) {
            lines.accept(missed.line("not acknowledged", ": " + why()));
        }
        acknowledged = new Row();
        strays = 0;
        forgetMissed();
    }

    private void forgetMissed() {
        missed = new Row();
        reasons.clear();
    }

    /** The three most frequent reasons. */
    private String why() {
        var common = reasons.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .limit(3)
                .map(reason -> "%s (%,d)".formatted(reason.getKey(), reason.getValue()))
                .toList();
        return String.join(", ", common) + (reasons.size() > common.size() ? " ..." : "");
    }
}
