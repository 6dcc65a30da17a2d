package io.matriarch.protocol.sidecar;

/**
 * HAProxy on each node of a cluster.
 *
 * @param statsPort where it shows its statistics, its admin page and its metrics ({@code haproxy_exporter_port})
 */
public record BalancerSpec(int statsPort) {

    public static final int DEFAULT_STATS_PORT = 9101;
}
