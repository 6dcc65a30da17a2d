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
            ClusterState state, Observations observed, InstanceId id, AgentReport report, Instant now) {
        return state.isLedBy(id)
                ? withStreaming(state, observed.with(id, node -> node.reported(report, now)), now)
                : observed.with(id, node -> standby(state, observed, id, node.reported(report, now), now));
    }

    private static NodeView standby(
            ClusterState state, Observations observed, InstanceId id, NodeView standby, Instant now) {
        return state.leader()
                        .filter(leader -> Streaming.isConfirmed(state, observed.node(leader.instance()), id, standby))
                        .isPresent()
                ? standby.streaming(now)
                : standby;
    }

    /** A report of the primary can confirm any standby, so all are checked. */
    private static Observations withStreaming(ClusterState state, Observations observed, Instant now) {
        var streaming = new ArrayList<InstanceId>();
        for (var id : state.instances().keySet()) {
            if (Streaming.isConfirmed(state, observed, id)) {
                streaming.add(id);
            }
        }
        return observed.with(streaming, node -> node.streaming(now));
    }
}
