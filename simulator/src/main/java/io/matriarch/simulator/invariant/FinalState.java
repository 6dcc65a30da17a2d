package io.matriarch.simulator.invariant;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import java.util.List;
import java.util.Optional;

/** The real state of the cluster at the end of a trial. */
public interface FinalState {

    /** What the living actor of the cluster says; empty when none answers. */
    Optional<ClusterView> view();

    /** Every event in the journal, from the first. */
    List<ClusterEvent> journal();

    /** The first event or snapshot that does not survive serialization; empty also if that was not checked. */
    Optional<String> codecMismatch();

    /** Every instance of the cluster. */
    List<InstanceId> instances();

    /** Whether its PostgreSQL acknowledges writes. */
    boolean isWritable(InstanceId instance);

    /** Whether its PostgreSQL runs. */
    boolean isRunning(InstanceId instance);

    /** From whom it streams. */
    Optional<InstanceId> upstream(InstanceId instance);

    /** The timeline of its WAL; empty when it has no data. */
    Optional<Timeline> timeline(InstanceId instance);

    /** Whether it still keeps a data directory that a clone replaced; false if that cannot be seen. */
    boolean hasLeftover(InstanceId instance);

    /** Its replication slots, sorted; empty if they cannot be seen. */
    List<String> slots(InstanceId instance);

    /** Its inactive replication slots that retain WAL. */
    List<String> inactiveSlots(InstanceId instance);

    /** Who holds the leader key. */
    Optional<String> holder();
}
