package io.matriarch.app.demo;

import io.matriarch.orchestrator.wire.RowBody;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.LocalHost;
import io.matriarch.simulator.installation.OrchestratorApi;
import io.matriarch.simulator.installation.RealTime;
import java.util.List;
import java.util.Optional;

/** The running cluster, its client and the narrator. */
record RunningCluster(
        List<LocalHost> nodes,
        OrchestratorApi api,
        WritingClient client,
        WriteLog log,
        FaultInjector injection,
        Narrator narrator,
        RealTime time) {

    RunningCluster {
        nodes = List.copyOf(nodes);
    }

    Optional<LocalHost> node(String instance) {
        return nodes.stream()
                .filter(node -> node.instance().value().equals(instance))
                .findFirst();
    }

    LocalHost leader() {
        return api.cluster()
                .leader()
                .flatMap(this::node)
                .orElseThrow(() -> new InstallationFailure("%s has no primary".formatted(DemoHosts.CLUSTER)));
    }

    LocalHost node(InstanceId instance) {
        return node(instance.value()).orElseThrow();
    }

    /** Whether there is a primary and all standbys stream from it. */
    boolean isHealthy() {
        var rows = api.cluster().rows();
        return rows.size() == nodes.size() && isHealthy(rows);
    }

    /** A fault before every standby is synchronous could need an operator. */
    static boolean isHealthy(List<RowBody> rows) {
        return rows.stream()
                        .allMatch(row -> row.isHealthy() && row.synchronous().orElse(true))
                && !RowBody.awaitSynchronousStandby(rows);
    }
}
