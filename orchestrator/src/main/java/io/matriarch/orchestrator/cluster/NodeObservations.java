package io.matriarch.orchestrator.cluster;

import io.matriarch.core.observation.Contact;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.ReportIntake;
import io.matriarch.orchestrator.node.NodeConnector.FenceOutcome;
import io.matriarch.orchestrator.node.NodeConnector.Reach;
import io.matriarch.orchestrator.node.NodeEvent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;

/** Applies the supervisors' messages to the observations. */
final class NodeObservations {

    private NodeObservations() {}

    static Observations add(ClusterState state, Observations observed, NodeEvent nodeEvent, Instant now) {
        var id = nodeEvent.instance();
        if (state.instance(id).isEmpty()) {
            return observed.without(id);
        }
        return switch (nodeEvent) {
            case NodeEvent.Attached n -> observed.with(id, node -> node.attached(now));
            case NodeEvent.Reported n -> ReportIntake.add(state, observed, id, n.report(), now);
            case NodeEvent.Detached n -> observed.with(id, node -> node.detached(now, hostAnswers(n.reach()), n.why()));
            case NodeEvent.Progress n ->
                observed.with(id, node -> n.failed() ? node.failedAgain(n.step()) : node.withActivity(n.step()));
            case NodeEvent.StaleEpoch n -> observed;
            case NodeEvent.Linked n -> observed.linked(id, n.report(), now);
            case NodeEvent.Upgrade n -> observed;
            case NodeEvent.Rejected n -> observed;
            case NodeEvent.Requested n -> observed;
            case NodeEvent.FenceEnded n -> fenceEnded(observed, id, n.outcome(), now);
        };
    }

    /** A host with an unknown key may be another machine, so it is not asked to fence. */
    private static boolean hostAnswers(Reach reach) {
        return switch (reach) {
            case HOST_UNREACHABLE, REFUSED -> false;
            case AGENT_UNREACHABLE -> true;
        };
    }

    /** A host that the fence cannot log in to counts as not answering, whatever was observed before. */
    private static Observations fenceEnded(Observations observed, InstanceId id, FenceOutcome outcome, Instant now) {
        return switch (outcome) {
            case FenceOutcome.Fenced f -> observed.with(id, node -> node.fenced(now));
            case FenceOutcome.Unreachable u -> observed.with(id, node -> node.detached(now, false, u.why()));
            case FenceOutcome.Failed f -> observed;
            case FenceOutcome.TimedOut t -> observed;
        };
    }

    /** Whether an attached agent's report differs from its last one only in its figures. */
    static boolean isRepeated(Observations observed, NodeEvent nodeEvent) {
        if (!(nodeEvent instanceof NodeEvent.Reported(var instance, var report))) {
            return false;
        }
        var node = observed.node(instance);
        return node.contact() instanceof Contact.Attached(var since)
                && node.reportedAfter(since)
                && node.report().filter(report::differsOnlyInNumbers).isPresent();
    }
}
