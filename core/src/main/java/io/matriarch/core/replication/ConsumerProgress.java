package io.matriarch.core.replication;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.ConsumerEvents.ConsumerStopped;
import io.matriarch.protocol.event.ConsumerEvents.ConsumerUnverified;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.ConsumerFinding;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Carries the primary's findings of consumers into the journal, and the permission to drop their slots back to it. */
public final class ConsumerProgress {

    private ConsumerProgress() {}

    /** An event for each finding that is not in the journal yet. */
    public static List<ClusterEvent> events(DecisionContext context) {
        var state = context.state();
        var observed = context.observed();
        var now = context.now();
        var primary = state.leader().orElseThrow().instance();
        var events = new ArrayList<ClusterEvent>();
        reported(state, observed, Condition.Code.CONSUMER_AHEAD)
                .filter(finding -> !isRecorded(state, finding))
                .forEach(finding -> events.add(new ConsumerStopped(primary, finding, now)));
        reported(state, observed, Condition.Code.CONSUMER_UNVERIFIED)
                .filter(finding -> !isRecorded(state, finding))
                .forEach(finding -> events.add(new ConsumerUnverified(primary, finding, now)));
        return events;
    }

    /** The message for the primary, while it reports a slot that it may drop. */
    public static Optional<ToAgent.StopConsumers> message(ClusterState state, Observations observed) {
        var recorded = reported(state, observed, Condition.Code.CONSUMER_AHEAD)
                .filter(finding -> isRecorded(state, finding))
                .toList();
        return recorded.isEmpty() || state.isOutdated()
                ? Optional.empty()
                : Optional.of(new ToAgent.StopConsumers(recorded));
    }

    /** Only those of the recorded timeline, because the state keeps no others. */
    private static Stream<ConsumerFinding> reported(ClusterState state, Observations observed, Condition.Code code) {
        return state.leader().stream()
                .flatMap(leader -> observed.node(leader.instance()).currentReport().stream()
                        .flatMap(report -> ConsumerFinding.in(Condition.in(report), code).stream())
                        .filter(finding -> finding.timeline().equals(leader.timeline())));
    }

    private static boolean isRecorded(ClusterState state, ConsumerFinding finding) {
        return state.consumers().orElse(List.of()).contains(finding);
    }
}
