package io.matriarch.protocol.agent;

import io.matriarch.protocol.id.InstanceId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What an agent that holds the decider key tells all members through etcd.
 *
 * @param reportsRequested counts the requests for fresh reports
 */
public record AgentOrders(
        SortedMap<InstanceId, Assignment> assignments,
        SortedMap<InstanceId, ToAgent.Perform> tasks,
        long reportsRequested) {

    /** No orders. */
    public static final AgentOrders NONE = new AgentOrders(new TreeMap<>(), new TreeMap<>(), 0);

    public AgentOrders {
        assignments = Collections.unmodifiableSortedMap(new TreeMap<>(assignments));
        tasks = Collections.unmodifiableSortedMap(new TreeMap<>(tasks));
    }

    /** The messages for one member, in the order of their delivery. */
    public List<ToAgent> messagesFor(InstanceId instance) {
        return Stream.<ToAgent>concat(
                        Stream.ofNullable(assignments.get(instance)).map(ToAgent.Assign::new),
                        Stream.ofNullable(tasks.get(instance)))
                .toList();
    }
}
