package io.matriarch.protocol.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * An instance as somebody declared it.
 *
 * @param id its identity
 * @param address the node it runs on; one node, one instance
 * @param role where it starts
 * @param tags absent in what was written before there were any
 * @param own absent where it has all settings of its cluster
 */
public record InstanceSpec(
        InstanceId id,
        NodeAddress address,
        DeclaredRole role,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<InstanceTags> tags,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<OwnSettings> own) {

    /** One like all others of its role. */
    public InstanceSpec(InstanceId id, NodeAddress address, DeclaredRole role) {
        this(id, address, role, Optional.empty());
    }

    /** One with the settings of its cluster. */
    public InstanceSpec(InstanceId id, NodeAddress address, DeclaredRole role, Optional<InstanceTags> tags) {
        this(id, address, role, tags, Optional.empty());
    }

    /** What the settings of its cluster are on this instance. */
    public ClusterSettings settingsIn(ClusterSettings cluster) {
        return own.map(mine -> mine.over(cluster)).orElse(cluster);
    }

    /** The same with other settings of its own. */
    public InstanceSpec with(Optional<OwnSettings> other) {
        return new InstanceSpec(id, address, role, tags, other);
    }

    /** Its tags of Patroni's. */
    public PatroniTags patroni() {
        return tags.flatMap(InstanceTags::patroni).orElse(PatroniTags.NONE);
    }

    /** By how much it applies WAL later than it gets it, against mistakes of people; empty where it does so at once. */
    public Optional<Duration> delay() {
        return role.delay(tags.orElse(InstanceTags.NONE));
    }

    /** The zone of its host. */
    public Optional<String> zone() {
        return tags.flatMap(InstanceTags::zone);
    }

    /** The same in that zone. */
    public InstanceSpec inZone(String zone) {
        var old = tags.orElse(InstanceTags.NONE);
        var moved = new InstanceTags(old.offlineQuery(), old.weight(), old.patroni(), old.delay(), Optional.of(zone));
        return new InstanceSpec(id, address, role, Optional.of(moved), own);
    }

    /** Whether it may ever take over. */
    public boolean mayLead() {
        return role.mayLead() && !patroni().nofailover();
    }

    /** Whether writes may ever wait for it: not for one that is tagged so, nor for a delayed one, which may take that long to come to its next leader. */
    public boolean mayAcknowledge() {
        return delay().isEmpty() && !patroni().nosync() && patroni().syncPriority() > 0;
    }

    /** Of those that have the same WAL the one with the highest takes over. */
    public int priority() {
        return patroni().priority().orElse(PatroniTags.USUAL_PRIORITY);
    }

    /** Whether it has the role and the tags of {@code other}. */
    public boolean isUsedAs(InstanceSpec other) {
        return role == other.role() && tags.equals(other.tags());
    }

    /** The same instance used, and set, as {@code other}; of two roles that may lead it keeps its own, which says only where a cluster starts. */
    public InstanceSpec usedAs(InstanceSpec other) {
        var next = role.mayLead() && other.role().mayLead() ? role : other.role();
        return new InstanceSpec(id, address, next, other.tags(), other.own());
    }
}
