package io.matriarch.inventory.internal.defaults;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceSpec;
import java.util.List;
import java.util.Optional;

/** A default that earlier releases did not have. {@link ChangedDefaults} lists them, and brings them to every cluster. */
public interface ChangedDefault {

    /** The inventory key whose absence selects it. */
    String key();

    /** The value of that key with which a cluster behaves as before. */
    String formerValue();

    /** {@code settings} with this default; the same if they have it, or if it does not apply to such a cluster. */
    ClusterSettings appliedTo(ClusterSettings settings, List<InstanceSpec> members);

    /** What changes for the clients of a cluster that gets it and then has {@code settings}; empty if nothing does. */
    Optional<String> effect(ClusterSettings settings, List<InstanceSpec> members);

    /** Whether other keys than its own decide the matter. */
    default boolean isOverruledBy(ClusterSettings settings, List<InstanceSpec> members) {
        return false;
    }

    /** The harm that it could do to a running cluster that then has {@code settings}. That cluster has to declare the key. */
    default Optional<String> harm(ClusterSettings settings, List<InstanceSpec> members) {
        return Optional.empty();
    }

    /** The same for the clients that are connected now. */
    default Optional<String> harmTo(ConnectedClients clients, ClusterSettings settings) {
        return Optional.empty();
    }
}
