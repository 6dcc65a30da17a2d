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

    static Observations add(ClusterState state, Observations seen, NodeEvent news, Instant now) {
        var id = news.instance();
        if (state.instance(id).isEmpty()) {
            return seen.without(id);
        }
        return switch (news) {
            case NodeEvent.Attached n -> seen.with(id, node -> node.attached(now));
            case NodeEvent.Reported n -> ReportIntake.add(state, seen, id, n.report(), now);
            case NodeEvent.Detached n -> seen.with(id, node -> node.detached(now, hostAnswers(n.reach()), n.why()));
            case NodeEvent.Progress n -> seen.with(id, node -> node.withActivity(n.step()));
            case NodeEvent.StaleEpoch n -> seen;
            case NodeEvent.Upgrade n -> seen;
            case NodeEvent.Rejected n -> seen;
            case NodeEvent.Requested n -> seen;
            case NodeEvent.FenceEnded n -> fenceEnded(seen, id, n.outcome(), now);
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
    private static Observations fenceEnded(Observations seen, InstanceId id, FenceOutcome outcome, Instant now) {
        return switch (outcome) {
            case FenceOutcome.Fenced f -> seen.with(id, node -> node.fenced(now));
            case FenceOutcome.Unreachable u -> seen.with(id, node -> node.detached(now, false, u.why()));
            case FenceOutcome.Failed f -> seen;
            case FenceOutcome.TimedOut t -> seen;
        };
    }

    /** Whether an attached agent's report differs from its last one only in its figures. */
    static boolean isRepeated(Observations seen, NodeEvent news) {
        if (!(news instanceof NodeEvent.Reported(var instance, var report))) {
            return false;
        }
        var node = seen.node(instance);
        return node.contact() instanceof Contact.Attached(var since)
                && node.reportedAfter(since)
                && node.report().filter(report::differsOnlyInNumbers).isPresent();
    }
}
