package io.matriarch.orchestrator.metrics;

import io.matriarch.protocol.access.Caller;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Filters the metrics for a token that is limited to some clusters: it sees the series whose label {@code cls} names
 * one of them.
 */
final class ScopedMetrics {

    /** A quote inside a label's value is escaped, so no value can match. */
    private static final Pattern CLUSTER = Pattern.compile("[{,]cls=\"([^\"]*)\"");

    private ScopedMetrics() {}

    /** @param exposition in Prometheus's text format */
    static String of(Caller caller, String exposition) {
        if (caller.hasAllClusters()) {
            return exposition;
        }
        return exposition
                .lines()
                .filter(line -> line.startsWith("#") || isOf(caller, line))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static boolean isOf(Caller caller, String series) {
        var label = CLUSTER.matcher(series);
        return label.find()
                && caller.clusters().stream()
                        .anyMatch(cluster -> cluster.value().equals(label.group(1)));
    }
}
