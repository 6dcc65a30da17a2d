package io.matriarch.agent.process;

import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.time.Duration;
import java.util.Optional;

/**
 * What the REST endpoints say of a server whose health check has timed out: the same as before, for a while. A load balancer closes every
 * session of a server that is marked down. For one thread.
 */
final class LastHealthCheck {

    private Optional<PostgresReport> answered = Optional.empty();
    private long answeredNanos;

    /** {@code report}, with the last answer of its server in place of a silence shorter than {@code tolerance}. */
    AgentReport bridge(AgentReport report, Duration tolerance, long nowNanos) {
        var server = report.postgres();
        if (server.state() != ServerState.UNKNOWN) {
            answered = Optional.of(server).filter(_ -> server.state() == ServerState.RUNNING);
            answeredNanos = nowNanos;
            return report;
        }
        return answered.filter(
                        last -> last.role().equals(server.role()) && nowNanos - answeredNanos < tolerance.toNanos())
                .map(report::with)
                .orElse(report);
    }
}
