package io.matriarch.agent.logs;

import java.util.SortedMap;
import java.util.TreeMap;

/** What there is and what was sent, for Prometheus; the names are promtail's, which people watch already. */
final class Figures {

    private final SortedMap<String, Figure> figures = new TreeMap<>();

    private static final class Figure {
        private final String help;
        private final SortedMap<String, Long> bySource = new TreeMap<>();

        private Figure(String help) {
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
        figures.computeIfAbsent(name, _ -> new Figure(help)).bySource.merge(source, count, Long::sum);
    }

    /**
     * Prometheus' text format.
     *
     * @param sizes of the logs there are, in bytes
     */
    synchronized String exposition(SortedMap<String, Long> sizes) {
        var text = new StringBuilder();
        if (!sizes.isEmpty()) {
            text.append(
                    "# HELP promtail_file_bytes_total Size of the log file in bytes.\n# TYPE promtail_file_bytes_total gauge\n");
            sizes.forEach(
                    (log, bytes) -> text.append("promtail_file_bytes_total{path=\"%s\"} %d\n".formatted(log, bytes)));
        }
        figures.forEach((name, figure) -> {
            text.append("# HELP %s %s.\n# TYPE %s counter\n".formatted(name, figure.help, name));
            figure.bySource.forEach(
                    (source, count) -> text.append("%s{src=\"%s\"} %d\n".formatted(name, source, count)));
        });
        return text.toString();
    }
}
