package io.matriarch.protocol.leadership;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The synchronous standbys of an epoch's primary, as recorded in etcd. The record changes before PostgreSQL's
 * configuration does. During a change any of its sets may be in force, so a failover has to detach enough standbys of
 * each.
 *
 * @param former the sets before {@code current}, oldest first. They stay until PostgreSQL is certain not to use them,
 *     and a quorum of {@code current} has every commit that they have acknowledged
 */
public record StandbyRecord(Epoch epoch, StandbySet current, List<StandbySet> former) {

    public StandbyRecord {
        former = List.copyOf(former);
    }

    /** A record without a change in progress. */
    public static StandbyRecord settled(Epoch epoch, StandbySet set) {
        return new StandbyRecord(epoch, set, List.of());
    }

    /**
     * The record during a change to {@code next}. PostgreSQL's processes reload one by one, and each combines its own k
     * with the standbys that any of them takes for synchronous. So meanwhile the smallest k of all the sets' standbys
     * together may be enough.
     *
     * @param leader the primary, which is never its own standby, although its predecessor's sets may list it
     */
    public StandbyRecord towards(StandbySet next, InstanceId leader) {
        var before = new ArrayList<>(inForce());
        var all = new ArrayList<>(before);
        // A set that lists the leader is a predecessor's, and its PostgreSQL has never used it.
        all.removeIf(set -> set.standbys().contains(leader));
        all.add(next);
        if (all.stream().noneMatch(StandbySet::isEmpty)) {
            before.add(StandbySet.leastOf(all, leader));
        }
        before.removeIf(next::equals);
        return new StandbyRecord(epoch, next, before.stream().distinct().toList());
    }

    /**
     * The record of a new primary. It has the commits that its predecessor acknowledged, but its standbys may not, so
     * the predecessor's sets stay in force until they do.
     *
     * @param before the predecessor's record; absent if that had no synchronous standbys
     */
    public static StandbyRecord succeeding(Optional<StandbyRecord> before, Epoch epoch, StandbySet set) {
        var sets = before.map(StandbyRecord::inForce).orElse(List.of(StandbySet.NONE));
        return new StandbyRecord(
                epoch,
                set,
                sets.stream().filter(earlier -> !earlier.equals(set)).distinct().toList());
    }

    /**
     * This record as {@code successor} inherits it from {@code primary}, which wrote it. A primary has every commit that it has acknowledged, so it
     * can stand in for a successor that is lost with the only other copy (L6 of ADR 11).
     */
    public StandbyRecord leftBy(InstanceId primary, InstanceId successor) {
        UnaryOperator<StandbySet> widened = set -> set.standbys().contains(successor) ? set.withPrimary(primary) : set;
        return primary.equals(successor)
                ? this
                : new StandbyRecord(
                        epoch,
                        widened.apply(current),
                        former.stream().map(widened).toList());
    }

    /** The record once the change is complete. */
    public StandbyRecord completed() {
        return settled(epoch, current);
    }

    @JsonIgnore
    public boolean isSettled() {
        return former.isEmpty();
    }

    /** Every set that the primary may be using. */
    public List<StandbySet> inForce() {
        if (isSettled()) {
            return List.of(current);
        }
        var sets = new ArrayList<>(former);
        sets.add(current);
        return List.copyOf(sets);
    }

    /** Whether the primary can acknowledge no commit once these standbys have detached. */
    public boolean isFencedBy(Collection<InstanceId> detached) {
        return inForce().stream().allMatch(set -> set.isFencedBy(detached));
    }

    /** A message that says how many standbys of each set have to detach, and how many can. */
    public String describeDetachments(Collection<InstanceId> detached) {
        return String.join(
                "; ",
                inForce().stream()
                        .map(set -> set.isEmpty()
                                ? "the primary has run without a synchronous standby and none has caught up since, so none is known to have every commit"
                                : "of %d synchronous standbys (%s), %d must acknowledge each commit, so n-k+1 = %d must detach; %d can"
                                        .formatted(
                                                set.standbys().size(),
                                                names(set),
                                                set.acknowledgements(),
                                                set.detachmentsNeeded(),
                                                set.count(detached)))
                        .toList());
    }

    private static String names(StandbySet set) {
        return String.join(", ", set.standbys().stream().map(InstanceId::value).toList());
    }
}
