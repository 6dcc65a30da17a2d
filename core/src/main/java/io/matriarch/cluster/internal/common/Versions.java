package io.matriarch.cluster.internal.common;

import io.matriarch.failover.NodeView;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.ParameterReport;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.spec.ServerVersion;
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
