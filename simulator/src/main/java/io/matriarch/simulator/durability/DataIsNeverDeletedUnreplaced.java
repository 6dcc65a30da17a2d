package io.matriarch.simulator.durability;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.DataReplaced;
import io.matriarch.simulator.history.TraceEvent.FaultBegan;
import io.matriarch.simulator.history.TraceEvent.ForksMixed;
import io.matriarch.simulator.history.TraceEvent.LeftoverDeleted;
import io.matriarch.simulator.history.TraceEvent.StreamingBegan;
import io.matriarch.simulator.history.TraceEvent.WalDiscarded;
import io.matriarch.simulator.history.TraceEvent.WorkBegun;
import io.matriarch.simulator.history.TraceEvent.WorkEnded;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.util.Set;
import java.util.TreeSet;

/**
 * A4: data is deleted only once its replacement streams, and diverged WAL is kept. A replaced data directory stays
 * beside the new one until that has streamed, a rewind quarantines the WAL that it removes, and no standby receives WAL
 * that does not continue its own. Deletions that an operator requests are exceptions. Also, a cluster with data never
 * runs initdb, and never uses or replaces another cluster's data directory.
 */
public final class DataIsNeverDeletedUnreplaced implements Checker {

    private final ObservedState observed;
    private final Findings findings;
    private final Set<InstanceId> used = new TreeSet<>();
    private final Set<InstanceId> rewinding = new TreeSet<>();
    /** An order to delete is carried out even if the removal is aborted a moment later. */
    private final Set<InstanceId> ordered = new TreeSet<>();

    public DataIsNeverDeletedUnreplaced(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof BecameWritable became) {
            used.add(became.instance());
            if (hasAnothers(became.instance(), atNanos)) {
                violated(
                        atNanos,
                        "%s accepts writes on the data directory of another cluster".formatted(became.instance()));
            }
        } else if (traceEvent instanceof StreamingBegan(var instance, var _, var _)) {
            used.add(instance);
        } else if (traceEvent instanceof DataReplaced(var instance, var how, var keptOld)) {
            var wasOrdered = ordered.remove(instance);
            var lost = used.remove(instance) && !keptOld && !wasOrdered && !isToBeDeleted(instance);
            if (hasAnothers(instance, atNanos)) {
                violated(atNanos, "%s replaces the data directory of another cluster: %s".formatted(instance, how));
            }
            if (lost) {
                violated(
                        atNanos,
                        "the data directory of %s was deleted without a replacement: %s".formatted(instance, how));
            }
        } else if (traceEvent instanceof LeftoverDeleted(var instance, var replacementStreams)) {
            // Streaming may stop during the deletion; it is enough that the clone has streamed.
            if (!replacementStreams && !used.contains(instance)) {
                violated(
                        atNanos,
                        "%s deletes its old data directory before the new one has streamed".formatted(instance));
            }
        } else if (traceEvent instanceof WalDiscarded discarded) {
            if (rewinding.contains(discarded.instance()) && !discarded.quarantined()) {
                violated(
                        atNanos,
                        "the rewind of %s discards WAL from %s to %s"
                                .formatted(discarded.instance(), discarded.from(), discarded.to()));
            }
        } else if (traceEvent instanceof ForksMixed(var instance, var upstream, var timeline)) {
            violated(
                    atNanos,
                    "%s overwrites its WAL with that of %s, although their timelines numbered %s have different histories"
                            .formatted(instance, upstream, timeline));
        } else if (traceEvent instanceof TraceEvent.Told(var _, var instance, ToAgent.Perform task)
                && task.work() == ToAgent.Work.DELETE_DATA
                && isToBeDeleted(instance)) {
            ordered.add(instance);
        } else if (traceEvent instanceof FaultBegan fault) {
            used.removeIf(fault::destroysDataOf);
        } else if (traceEvent instanceof WorkBegun(var instance, ServerWork.Initialize _, var _)) {
            if (observed.journal().flatMap(ClusterState::system).isPresent()) {
                violated(atNanos, "%s runs initdb although the cluster already has data".formatted(instance));
            }
        } else if (traceEvent instanceof WorkBegun(var instance, ServerWork.Rewind _, var _)) {
            rewinding.add(instance);
        } else if (traceEvent instanceof WorkEnded(var instance, ServerWork.Rewind _, var _)) {
            rewinding.remove(instance);
        }
    }

    private boolean hasAnothers(InstanceId instance, long atNanos) {
        return observed.faults().all().stream()
                .anyMatch(injected -> injected.fault() instanceof Fault.VolumeSwapped
                        && injected.hits(instance)
                        && injected.endedNanos() > atNanos);
    }

    private boolean isToBeDeleted(InstanceId instance) {
        return observed.journal()
                .filter(state ->
                        state.removal().filter(removal -> removal.deleteData()).isPresent()
                                || state.instance(instance)
                                        .flatMap(known -> known.task())
                                        .filter(task -> task.kind() == TaskKind.REMOVE_WITH_DATA)
                                        .isPresent())
                .isPresent();
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.DATA_IS_NEVER_DELETED_UNREPLACED, atNanos, what);
    }
}
