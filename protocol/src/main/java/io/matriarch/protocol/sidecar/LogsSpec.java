package io.matriarch.protocol.sidecar;

/**
 * Where the logs of a cluster go.
 *
 * @param endpoint Loki's URL, without a path ({@code loki_endpoint})
 * @param metricsPort where each node serves the metrics of its log shipping ({@code promtail_port})
 */
public record LogsSpec(String endpoint, int metricsPort) {}
