package io.matriarch.agent.logs;

import io.matriarch.agent.runtime.MetricsText;
import java.util.SortedMap;
import java.util.TreeMap;

/** The metrics of log shipping, under promtail's names, which existing dashboards use. */
final class ShippingMetrics {

    private final SortedMap<String, Counter> counters = new TreeMap<>();

    private static final class Counter {
        private final String help;
        private final SortedMap<String, Long> bySource = new TreeMap<>();

        private Counter(String help) {
            this.help = help;
        }
    }

    synchronized void sent(String source, int lines, int bytes) {
        add("promtail_sent_entries_total", "Lines that Loki has accepted", source, lines);
        add("promtail_sent_bytes_total", "Bytes of requests that Loki has accepted", source, bytes);
        add("promtail_dropped_entries_total", "Lines that Loki has permanently rejected", source, 0);
    }

    synchronized void dropped(String source, int lines) {
        add("promtail_dropped_entries_total", "Lines that Loki has permanently rejected", source, lines);
    }

    synchronized void unavailable(String source) {
        add("promtail_request_failures_total", "Requests to Loki that failed and will be retried", source, 1);
    }

    private void add(String name, String help, String source, long count) {
        counters.computeIfAbsent(name, _ -> new Counter(help)).bySource.merge(source, count, Long::sum);
    }

    /**
     * Prometheus' text format.
     *
     * @param sizes of the existing logs, in bytes
     */
    synchronized String exposition(SortedMap<String, Long> sizes) {
        var text = new MetricsText();
        if (!sizes.isEmpty()) {
            text.family("promtail_file_bytes_total", "gauge", "Size of the log file in bytes.");
            sizes.forEach((log, bytes) -> text.sample("path", log, bytes));
        }
        counters.forEach((name, figure) -> {
            text.family(name, "counter", figure.help + ".");
            figure.bySource.forEach((source, count) -> text.sample("src", source, count));
        });
        return text.toString();
    }
}
