package io.matriarch.core.observation;

import io.matriarch.protocol.postgres.ServerVersion;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport;
import java.util.Optional;

/** The versions of PostgreSQL that agents report. Both are known only while the server runs. */
public final class Versions {

    private Versions() {}

    public static Optional<ServerVersion> running(NodeView node) {
        return server(node).flatMap(PostgresReport::version).map(ServerVersion::new);
    }

    public static Optional<ServerVersion> installed(NodeView node) {
        return server(node).flatMap(PostgresReport::parameters).flatMap(ParameterReport::installed);
    }

    private static Optional<PostgresReport> server(NodeView node) {
        return node.currentReport()
                .map(AgentReport::postgres)
                .filter(server -> server.state() == PostgresReport.ServerState.RUNNING);
    }
}
