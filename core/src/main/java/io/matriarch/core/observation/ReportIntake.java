package io.matriarch.core.observation;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.ArrayList;

/** How a report of an agent changes what a decider knows. */
public final class ReportIntake {

    private ReportIntake() {}

    public static Observations add(
            ClusterState state, Observations observations, InstanceId id, AgentReport report, Instant now) {
        return state.isLedBy(id)
                ? withStreaming(state, observations.with(id, node -> node.reported(report, now)), now)
                : observations.with(id, node -> standby(state, observations, id, node.reported(report, now), now));
    }

    private static NodeView standby(
            ClusterState state, Observations observations, InstanceId id, NodeView standby, Instant now) {
        return state.leader()
                        .filter(leader ->
                                Streaming.isConfirmed(state, observations.node(leader.instance()), id, standby))
                        .isPresent()
                ? standby.streaming(now)
                : standby;
    }

    /** A report of the primary can confirm any standby, so all are checked. */
    private static Observations withStreaming(ClusterState state, Observations observations, Instant now) {
        var streaming = new ArrayList<InstanceId>();
        for (var id : state.instances().keySet()) {
            if (Streaming.isConfirmed(state, observations, id)) {
                streaming.add(id);
            }
        }
        return observations.with(streaming, node -> node.streaming(now));
    }
}
