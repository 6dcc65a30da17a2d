package io.matriarch.orchestrator.explain;

import io.matriarch.core.cluster.RunningOperations;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.event.RolloutEvents.ScheduleTriggered;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The callers of the running operations. The journal stores callers beside the events, so the state does not have them.
 */
public final class OperationRequests {

    /** A caller's command. */
    public record Request(Attribution by, Instant at) {}

    private final Map<OperationId, Request> requests = new LinkedHashMap<>();

    /** Adds the next entry, which has changed {@code before} into {@code after}. */
    public void add(EventLog.Entry entry, ClusterState before, ClusterState after) {
        var at = entry.event().at();
        if (entry.event() instanceof ScheduleTriggered triggered) {
            Optional.ofNullable(requests.remove(triggered.schedule()))
                    .ifPresent(request ->
                            triggered.operation().ifPresent(id -> requests.put(id, new Request(request.by(), at))));
        }
        entry.attribution().ifPresent(by -> {
            var earlier = RunningOperations.ids(before, at);
            var running = RunningOperations.ids(after, at);
            requests.keySet().retainAll(running);
            running.stream().filter(id -> !earlier.contains(id)).forEach(id -> requests.put(id, new Request(by, at)));
        });
    }

    public Map<OperationId, Request> all() {
        return Map.copyOf(requests);
    }
}
