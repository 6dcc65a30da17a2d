package io.matriarch.orchestrator.operation;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.route.Permissions;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.SitePair;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Requires a token that is limited to some clusters to cover the other clusters that a command affects. */
public record AffectedClusters(ClusterGateway gateway) {

    /** For a command that changes which site is writable. */
    public Route.Handler withOtherSite(Route.Handler handler) {
        return checking(handler, (cluster, all) -> all.filter(other -> isOtherSite(cluster, other)));
    }

    /** For {@code abort}, which may end a site switch. */
    Route.Handler withOtherSiteDuringSwitch(Route.Handler handler) {
        return checking(
                handler,
                (cluster, all) -> all.filter(other -> cluster.siteSwitch().isPresent() && isOtherSite(cluster, other)));
    }

    /** For a command that rewinds the cluster's standby clusters, or leaves them without an upstream. */
    public Route.Handler withStandbys(Route.Handler handler) {
        return checking(handler, (cluster, all) -> all.filter(other -> streamsFrom(other, cluster)));
    }

    /**
     * The test that the peer applies when it is told that it is superseded. An unrelated cluster of the same name has
     * another system identifier.
     */
    private static boolean isOtherSite(ClusterState cluster, ClusterState other) {
        return SitePair.of(cluster.settings())
                        .filter(pair -> pair.peer().equals(other.name()))
                        .isPresent()
                && other.system().equals(cluster.system());
    }

    public static boolean streamsFrom(ClusterState standby, ClusterState cluster) {
        var addresses = Stream.concat(
                        cluster.instances().values().stream()
                                .map(instance -> instance.spec().address()),
                        cluster.settings().sidecars().virtualAddress().map(vip -> vip.address()).stream())
                .toList();
        return standby.upstream()
                .filter(upstream -> addresses.contains(upstream.address()) || isOtherSite(cluster, standby))
                .isPresent();
    }

    private Route.Handler checking(
            Route.Handler handler, BiFunction<ClusterState, Stream<ClusterState>, Stream<ClusterState>> affected) {
        return call -> {
            var caller = call.caller();
            var name = call.cluster();
            if (caller.hasAllClusters()) {
                return handler.handle(call);
            }
            return gateway.all().thenCompose(views -> {
                var all = views.stream().map(ClusterView::state).toList();
                var isBeyond = all.stream()
                        .filter(cluster -> cluster.name().equals(name))
                        .flatMap(cluster -> affected.apply(cluster, all.stream()))
                        .anyMatch(other -> !caller.mayAccess(other.name()));
                if (isBeyond) {
                    // Does not name it, because the caller may not know of it.
                    throw Permissions.outOfScope(
                            caller, "this command also affects the other site or a standby cluster of " + name);
                }
                return handler.handle(call);
            });
        };
    }
}
