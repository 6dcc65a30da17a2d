package io.matriarch.protocol.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.util.Optional;

/**
 * An instance as it is declared.
 *
 * @param id its identity
 * @param address the node it runs on; one node, one instance
 * @param role its initial role
 * @param tags absent in older journals
 * @param own absent where it has all settings of its cluster
 */
@Withers
public record InstanceSpec(
        InstanceId id,
        NodeAddress address,
        DeclaredRole role,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<InstanceTags> tags,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<InstanceOverrides> own)
        implements InstanceSpecBuilder.With {

    /** Without tags. */
    public InstanceSpec(InstanceId id, NodeAddress address, DeclaredRole role) {
        this(id, address, role, Optional.empty(), Optional.empty());
    }

    /** What the settings of its cluster are on this instance. */
    public ClusterSettings settingsIn(ClusterSettings cluster) {
        return own.map(mine -> mine.over(cluster)).orElse(cluster);
    }

    /** The same with other settings of its own. */
    public InstanceSpec with(Optional<InstanceOverrides> other) {
        return withOwn(other);
    }

    /** Its Patroni tags. */
    public PatroniTags patroni() {
        return tags.flatMap(InstanceTags::patroni).orElse(PatroniTags.NONE);
    }

    /** Its replay delay; empty if it has none. */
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
        return withTags(Optional.of(moved));
    }

    /** Whether it may ever be promoted. */
    public boolean mayBePromoted() {
        return role.mayBePromoted() && !patroni().nofailover();
    }

    /**
     * Whether it may be a synchronous standby. Tags can forbid that, and a delayed standby never is one, because it may
     * need its whole delay to follow a new primary.
     */
    public boolean mayBeSynchronous() {
        return delay().isEmpty() && !patroni().nosync() && patroni().syncPriority() > 0;
    }

    /** Among standbys with the same WAL, the one with the highest priority is promoted. */
    public int priority() {
        return patroni().priority().orElse(PatroniTags.DEFAULT_PRIORITY);
    }

    /** Whether it has the role and the tags of {@code other}. */
    public boolean hasRoleAndTagsOf(InstanceSpec other) {
        return role == other.role() && tags.equals(other.tags());
    }

    /**
     * This instance with the role, tags and settings of {@code other}. If both roles are promotable it keeps its own,
     * which only names the first primary.
     */
    public InstanceSpec redeclaredAs(InstanceSpec other) {
        var next = role.mayBePromoted() && other.role().mayBePromoted() ? role : other.role();
        return new InstanceSpec(id, address, next, other.tags(), other.own());
    }
}
