package io.matriarch.protocol.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Require;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * A whole cluster as it is declared.
 *
 * @param instances ordered by sequence number; each of this cluster, each on a node of its own, exactly one declared
 *     primary
 * @param findings what the plan of an {@code apply} has found on the primary; absent in an inventory
 * @param etcdDestination the endpoints of another etcd that this {@code apply} moves the cluster to
 */
public record ClusterSpec(
        ClusterName name,
        ClusterSettings settings,
        List<InstanceSpec> instances,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<CatalogFindings> findings,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> etcdDestination) {

    /** As an inventory declares it. */
    public ClusterSpec(ClusterName name, ClusterSettings settings, List<InstanceSpec> instances) {
        this(name, settings, instances, Optional.empty(), Optional.empty());
    }

    public ClusterSpec {
        instances = instances.stream()
                .sorted(Comparator.comparing(InstanceSpec::id))
                .toList();
        var ids = new HashSet<>();
        var addresses = new HashSet<>();
        for (var instance : instances) {
            Require.that(instance.id().cluster().equals(name), "%s is not an instance of %s", instance.id(), name);
            Require.that(ids.add(instance.id()), "%s is declared twice", instance.id());
            Require.that(
                    addresses.add(instance.address()), "node %s is declared twice in %s", instance.address(), name);
        }
        var primaries = instances.stream()
                .filter(instance -> instance.role() == DeclaredRole.PRIMARY)
                .count();
        Require.that(
                primaries == 1,
                "%s declares %s primaries; exactly one instance must be declared primary",
                name,
                primaries);
    }

    /** The same with what its plan has found. */
    public ClusterSpec with(CatalogFindings found) {
        return new ClusterSpec(name, settings, instances, Optional.of(found), etcdDestination);
    }

    /** The same with a move to the etcd at those endpoints. */
    public ClusterSpec movingTo(List<String> etcd) {
        return new ClusterSpec(name, settings, instances, findings, Optional.of(List.copyOf(etcd)));
    }

    /** The first primary. */
    public InstanceSpec declaredPrimary() {
        return instances.stream()
                .filter(instance -> instance.role() == DeclaredRole.PRIMARY)
                .findFirst()
                .orElseThrow();
    }

    public Optional<InstanceSpec> instance(InstanceId id) {
        return instances.stream().filter(instance -> instance.id().equals(id)).findFirst();
    }
}
