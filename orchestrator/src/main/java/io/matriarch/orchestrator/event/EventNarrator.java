package io.matriarch.orchestrator.event;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.member.TaskKind;
import java.util.Map;
import java.util.TreeMap;

/**
 * {@link EventSentences} for events that are read in journal order. The event that ends a task does not hold the task's kind, so this
 * remembers it from the event that started the task. Not thread-safe.
 */
public final class EventNarrator {

    private record Task(OperationId operation, TaskKind kind) {}

    private final Map<InstanceId, Task> lastStarted = new TreeMap<>();
    private SiteTransition transition = SiteTransition.NONE;
    private Reconfirmation reconfirmation = Reconfirmation.NONE;

    /** The sentence for the next event. A task whose start was not read is called "task". */
    public String sentence(ClusterEvent event) {
        transition = transition.after(event);
        reconfirmation = reconfirmation.after(event);
        if (event instanceof InstanceTaskStarted e) {
            lastStarted.put(e.instance(), new Task(e.operation(), e.kind()));
        } else if (event instanceof LeaderRestartOrdered e) {
            lastStarted.put(e.leader(), new Task(e.operation(), TaskKind.RESTART));
        } else if (event instanceof InstanceTaskCompleted e) {
            return EventSentences.completed(nameOf(e.instance(), e.operation()), e);
        } else if (event instanceof InstanceTaskFailed e) {
            return EventSentences.failed(nameOf(e.instance(), e.operation()), e);
        }
        return transition
                .sentence(event)
                .or(() -> reconfirmation.sentence(event))
                .orElseGet(() -> EventSentences.sentence(event));
    }

    /** Whether the event that was read last has the type of a failover, but only changes the role of a site. */
    public boolean isSiteTransition(ClusterEvent event) {
        return transition.includes(event);
    }

    private String nameOf(InstanceId instance, OperationId operation) {
        var task = lastStarted.get(instance);
        return task != null && task.operation().equals(operation) ? task.kind().word() : "task";
    }
}
