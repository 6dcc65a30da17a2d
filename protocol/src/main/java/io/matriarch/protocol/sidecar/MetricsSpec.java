package io.matriarch.protocol.sidecar;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.RoleSpec;
import java.util.List;
import java.util.Optional;

/**
 * The Prometheus exporters on each node. The agent and HAProxy serve their own metrics.
 *
 * @param postgresPort of PostgreSQL's exporter ({@code pg_exporter_port}); absent where it is not wanted
 * @param poolerPort of the pooler's exporter ({@code pgbouncer_exporter_port}); absent where it is not wanted
 * @param logsPort for the metrics of log shipping ({@code promtail_port}); the default if absent
 */
public record MetricsSpec(
        Optional<Integer> postgresPort,
        Optional<Integer> poolerPort,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Integer> logsPort) {

    public static final int DEFAULT_POSTGRES_PORT = 9630;
    public static final int DEFAULT_POOLER_PORT = 9631;

    public static final int DEFAULT_LOGS_PORT = 9080;

    private static final int INNER_PORT_DISTANCE = 10_000;

    /** Where an exporter listens whose declared port the agent serves. */
    public static int innerPort(int declared) {
        return declared > 2 * INNER_PORT_DISTANCE ? declared - INNER_PORT_DISTANCE : declared + INNER_PORT_DISTANCE;
    }

    /** The role of the exporters. It can read all statistics, and no user data. */
    public static final RoleSpec ROLE = new RoleSpec(
            new RoleName("dbuser_monitor"),
            1,
            true,
            false,
            false,
            false,
            true,
            false,
            false,
            -1,
            List.of(new RoleName("pg_monitor")),
            Optional.empty());
}
