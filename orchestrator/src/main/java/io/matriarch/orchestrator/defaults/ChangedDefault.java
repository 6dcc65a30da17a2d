package io.matriarch.orchestrator.defaults;

import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.variable.InventoryKey;
import io.matriarch.orchestrator.variable.InventoryKeys;
import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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

    /** Whether the inventory has its key. */
    default boolean isDeclaredIn(DeclaredCluster cluster) {
        var isOfAnyHost =
                InventoryKeys.names(InventoryKey.Scope.SAME_ON_ALL_HOSTS).contains(key());
        return cluster.spec().instances().stream()
                .filter(member -> isOfAnyHost || member.role() == DeclaredRole.PRIMARY)
                .flatMap(member -> Stream.ofNullable(cluster.variables().get(member.id())))
                .flatMap(variables -> Stream.ofNullable(variables.get(key())))
                .anyMatch(node -> !(node instanceof YamlNode.Scalar scalar && scalar.kind() == YamlNode.Kind.NULL));
    }

    /** Whether other keys override this default. */
    default boolean isOverruledBy(ClusterSettings settings, List<InstanceSpec> members) {
        return false;
    }

    /** The harm that it could do to a running cluster that then has {@code settings}. That cluster has to declare the key. */
    default Optional<String> harm(ClusterSettings settings, List<InstanceSpec> members) {
        return Optional.empty();
    }

    /** Like {@link #harm}, for the clients that are connected. */
    default Optional<String> harmTo(ConnectedClients clients, ClusterSettings settings) {
        return Optional.empty();
    }
}
