package io.matriarch.core.decision;

import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/** The inputs of every decision about a cluster. */
public record DecisionContext(ClusterState state, Observations observed, Instant now, IdGenerator ids) {

    /** For decisions that are only shown, and so use up no operation ids. */
    public static DecisionContext preview(ClusterState state, Observations observed, Instant now) {
        return new DecisionContext(state, observed, now, () -> new OperationId("preview"));
    }

    /** The same without using up operation ids. */
    public DecisionContext asPreview() {
        return preview(state, observed, now);
    }

    public DecisionContext withState(ClusterState other) {
        return new DecisionContext(other, observed, now, ids);
    }

    public Timings timings() {
        return Timings.of(state.settings());
    }

    /** The time without an orchestrator does not count. */
    public Instant deadline(Instant since, Duration limit) {
        return Collections.max(List.of(since, observed.startedAt())).plus(limit);
    }

    public boolean hasLasted(Instant since, Duration limit) {
        return !now.isBefore(deadline(since, limit));
    }

    /** Whether its agent is no longer waited for. That fences nothing. An orchestrator that has just started waits longer. */
    public boolean isLost(InstanceId id) {
        var ttl = timings().lease().ttl();
        return isUnreachableFor(id, observed.node(id).report().isPresent() ? ttl : ttl.multipliedBy(3));
    }

    public boolean isUnreachableFor(InstanceId id, Duration time) {
        var node = observed.node(id);
        return !node.isAttached() && !now.isBefore(node.contact().since().plus(time));
    }

    /** Whether the primary's agent says that it runs as primary under the leader key. Its commits may wait for a standby. */
    public boolean primaryServes() {
        return state.leader()
                .flatMap(leader -> observed.node(leader.instance()).currentReport())
                .filter(AgentReport::servesWrites)
                .isPresent();
    }

    /** The members for which {@code which} holds, ordered by name. */
    public List<InstanceId> members(Predicate<InstanceId> which) {
        return state.instances().keySet().stream().filter(which).toList();
    }
}
