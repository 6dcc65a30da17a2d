package io.matriarch.protocol.agent;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.LeadershipChange;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An entry of the decision log in etcd: what one agent decided in one step. The entry with which it acquires the decider key has no events.
 *
 * @param during the leader change that was in progress before these events
 */
public record LoggedDecision(
        InstanceId decider, Instant at, Optional<LeadershipChange> during, List<ClusterEvent> events) {
    public LoggedDecision {
        events = List.copyOf(events);
    }
}
