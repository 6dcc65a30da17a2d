package io.matriarch.http;

import io.matriarch.cluster.ClusterView;
import io.matriarch.inventory.Inventory;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.InstanceSpec;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a token for some clusters only may declare. */
final class ApplyScope {

    private ApplyScope() {}

    /**
     * Returns {@code existing}.
     *
     * @throws Rejection when the inventory declares another cluster or uses a host of one; a standby cluster would get the data and the
     *     passwords of its upstream
     */
    static List<ClusterView> checked(Caller caller, Inventory inventory, List<ClusterView> existing) {
        var foreignHosts = existing.stream()
                .map(ClusterView::state)
                .filter(state -> !caller.mayAccess(state.name()))
                .flatMap(state -> state.instances().values().stream())
                .map(instance -> instance.spec().address())
                .collect(Collectors.toSet());
        inventory.clusters().forEach((name, declared) -> {
            if (!caller.mayAccess(name)) {
                throw Permissions.outOfScope(caller, "the inventory declares cluster " + name);
            }
            hosts(declared.spec()).filter(foreignHosts::contains).findFirst().ifPresent(host -> {
                throw Permissions.outOfScope(caller, "%s uses %s, a host of another cluster".formatted(name, host));
            });
        });
        return existing;
    }

    private static Stream<NodeAddress> hosts(ClusterSpec spec) {
        return Stream.concat(
                spec.instances().stream().map(InstanceSpec::address),
                spec.settings().inside().upstream().map(upstream -> upstream.address()).stream());
    }
}
