package io.matriarch.simulator.invariant;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.JournalEvents.AgentDecisionsImported;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.history.TraceEvent;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Detects a fork: the journal and the agents' decision log both continue the same stored state, because an orchestrator
 * without etcd records events while agents decide. Only one side is acted on. The fork is open until the journal has
 * imported the agents' events and its state is stored in etcd; after that, all deciders start from one state again.
 */
public final class JournalForks {

    /** The sequence number of the event with which each member first joined; 0 if the agents have recorded that. */
    private final Map<InstanceId, Long> joins = new HashMap<>();

    private long lastStored;
    private long lastImported;
    private long journal;
    private long agreed;
    private int unimported;
    private int copies;
    private boolean forked;
    private boolean open;
    private long eventsBeforeMerge = Long.MAX_VALUE;
    private boolean byAgent;
    private @Nullable ClusterState recorded;

    /** Called with each event in the order of writing, before the checkers that use the observed state. */
    public void on(TraceEvent traceEvent) {
        switch (traceEvent) {
            case TraceEvent.StateStored stored -> {
                agreed = stored.sequence();
                lastStored = stored.sequence();
                open &= unimported != 0 || lastStored < lastImported;
            }
            case TraceEvent.AgentDecided(var _, var entry) -> {
                byAgent = true;
                for (var event : entry.events()) {
                    if (event instanceof InstanceJoined joined) {
                        joins.put(joined.instance(), 0L);
                    }
                }
                unimported += entry.events().size();
                open |= unimported > 0 && journal > agreed;
            }
            case TraceEvent.EventPersisted persisted -> {
                byAgent = false;
                journal = persisted.sequenceNumber();
                onPersisted(persisted.event());
            }
            case TraceEvent.JournalReplaced(var events, var state) -> {
                journal = events;
                recorded = state;
            }
            default -> {}
        }
        forked |= open;
    }

    private void onPersisted(ClusterEvent event) {
        if (recorded == null && event instanceof ClusterRegistered registered) {
            recorded = ClusterState.unknown(registered.cluster());
        }
        if (recorded != null) {
            recorded = recorded.evolve(event);
        }

        if (event instanceof InstanceJoined joined) {
            joins.putIfAbsent(joined.instance(), journal);
        }
        if (copies > 0) {
            copies--;
            unimported--;
            lastImported = journal;
            agreed++;
        } else if (event instanceof AgentDecisionsImported imported) {
            copies = imported.events();
            if (open && copies > 0) {
                eventsBeforeMerge = Math.min(eventsBeforeMerge, journal - 1);
            }
            agreed++;
        } else {
            open |= unimported > 0;
        }
    }

    /** Whether the last event was decided by an agent. */
    public boolean isByAgent() {
        return byAgent;
    }

    /** Whether the last event is of an agent that could not know that this member has joined. */
    public boolean missesJoinOf(InstanceId member) {
        return byAgent && joins.getOrDefault(member, 0L) > lastStored;
    }

    /** Whether two consecutive events may have been decided on different states. */
    public boolean isOpen() {
        return open;
    }

    /** How many events at the start of the journal precede the first import of a fork's other side. */
    public long eventsBeforeMerge() {
        return eventsBeforeMerge;
    }

    /** Whether a fork is open or has been. */
    public boolean hasForked() {
        return forked;
    }

    /** After a fork, the state in the order of the journal, which is not the order in which the events were decided. */
    public Optional<ClusterState> recorded() {
        return forked ? Optional.ofNullable(recorded) : Optional.empty();
    }
}
