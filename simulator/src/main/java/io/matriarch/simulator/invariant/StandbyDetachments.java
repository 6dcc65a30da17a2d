package io.matriarch.simulator.invariant;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.KeyTaken;
import io.matriarch.simulator.history.TraceEvent.StandbysRecorded;
import io.matriarch.simulator.history.TraceEvent.StreamingBegan;
import io.matriarch.simulator.history.TraceEvent.StreamingEnded;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Whether a primary can no longer acknowledge writes, judged by its synchronous sets in etcd, the standbys' persisted
 * epochs, and their real upstreams.
 */
public final class StandbyDetachments {

    private final ObservedState observed;
    private final DeadlineExtensions extensions;
    private final TreeMap<Epoch, StandbyRecord> records = new TreeMap<>();
    private final TreeSet<Epoch> taken = new TreeSet<>();
    private final Map<InstanceId, StreamingBegan> streams = new HashMap<>();
    private final Set<InstanceId> revoked = new HashSet<>();
    private Optional<InstanceId> lastHolder = Optional.empty();

    public StandbyDetachments(ObservedState observed, DeadlineExtensions extensions) {
        this.observed = observed;
        this.extensions = extensions;
    }

    /** Called before the observed state changes, so that still has the previous holder of the key. */
    public void on(long atNanos, TraceEvent traceEvent) {
        switch (traceEvent) {
            case StandbysRecorded(var record, var _) -> records.put(record.epoch(), record);
            case StreamingBegan began -> streams.put(began.instance(), began);
            case StreamingEnded(var instance, var _) -> streams.remove(instance);
            case KeyTaken(var name, var epoch, var _) -> {
                var holder = InstanceId.parse(name);
                extensions.leader(atNanos).filter(old -> !old.equals(holder)).ifPresent(revoked::add);
                // A primary that had already lost the key may also return without knowing of its successor.
                lastHolder
                        .filter(old -> remainingStandbys(old, epoch).isEmpty())
                        .ifPresent(revoked::add);
                revoked.remove(holder);
                lastHolder = Optional.of(holder);
                taken.add(epoch);
            }
            default -> {}
        }
    }

    /** Whether another instance acquired the leader key while {@code instance} was primary. */
    public boolean isDetached(InstanceId instance) {
        return revoked.contains(instance);
    }

    /**
     * Why {@code old} may still acknowledge writes although {@code epoch} begins. Empty if its standbys are detached,
     * or if it is not writable and has persisted that epoch.
     */
    public Optional<String> objection(InstanceId old, Epoch epoch) {
        var isOut = !observed.writable().contains(old)
                && !observed.persistedEpoch(old).isBefore(epoch);
        return isOut ? Optional.empty() : remainingStandbys(old, epoch);
    }

    /**
     * The synchronous standbys that may still acknowledge for {@code old}. A record older than the last acquired epoch
     * says nothing about them.
     */
    private Optional<String> remainingStandbys(InstanceId old, Epoch epoch) {
        var before = records.lowerEntry(epoch);
        if (before == null || !before.getKey().equals(taken.lower(epoch))) {
            return Optional.of("it has no synchronous standbys");
        }
        return before.getValue().inForce().stream()
                .filter(set -> set.isEmpty()
                        || detachedCount(before.getValue().epoch(), set, old, epoch)
                                <= set.standbys().size() - set.acknowledgements())
                .findFirst()
                .map(set -> "its commits may be acknowledged by %s, of which only %d are detached"
                        .formatted(set, detachedCount(before.getValue().epoch(), set, old, epoch)));
    }

    /**
     * A standby that streams under the name of a later epoch does not acknowledge for {@code old}, which waits for the
     * names of {@code counted}.
     */
    private long detachedCount(Epoch counted, StandbySet set, InstanceId old, Epoch epoch) {
        return set.standbys().stream()
                .filter(standby -> !observed.persistedEpoch(standby).isBefore(epoch))
                .filter(standby -> !acknowledges(standby, old, counted))
                .count();
    }

    private boolean acknowledges(InstanceId standby, InstanceId leader, Epoch epoch) {
        var stream = streams.get(standby);
        return stream != null
                && stream.upstream().equals(leader)
                && stream.name().equals(StandbyName.of(standby, Optional.of(epoch)));
    }
}
