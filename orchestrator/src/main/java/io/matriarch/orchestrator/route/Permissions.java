package io.matriarch.orchestrator.route;

import io.matriarch.orchestrator.wire.SafeText;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.id.ClusterName;
import java.util.Map;
import java.util.stream.Collectors;

/** Whether a caller may use a route. The answer does not depend on which clusters exist. */
public final class Permissions {

    private Permissions() {}

    /**
     * @param captures the variables of the path
     * @throws Rejection when it may not
     */
    public static void require(Caller caller, Route route, Map<String, String> captures) {
        route.role().filter(least -> !caller.role().includes(least)).ifPresent(least -> {
            throw new Rejection(
                    Fault.FORBIDDEN,
                    "this request requires the role %s; token %s has the role %s"
                            .formatted(
                                    least.word(), caller.name(), caller.role().word()));
        });
        if (caller.hasAllClusters()) {
            return;
        }
        switch (route.scope()) {
            case FILTERED -> {}
            case ALL_CLUSTERS -> throw outOfScope(caller, "this request concerns all clusters");
            case CLUSTER -> {
                var name = captures.getOrDefault("name", "");
                if (caller.clusters().stream().map(ClusterName::value).noneMatch(name::equals)) {
                    throw outOfScope(caller, "this request concerns cluster " + SafeText.of(name));
                }
            }
        }
    }

    /** Whether there is a path with which {@link #require} passes. */
    public static boolean allowsForSomeCluster(Caller caller, Route route) {
        return route.role().map(caller.role()::includes).orElse(true)
                && (caller.hasAllClusters() || route.scope() != Route.Scope.ALL_CLUSTERS);
    }

    public static Rejection outOfScope(Caller caller, String what) {
        return new Rejection(
                Fault.FORBIDDEN,
                "%s; token %s is limited to %s"
                        .formatted(
                                what,
                                caller.name(),
                                caller.clusters().stream()
                                        .map(ClusterName::value)
                                        .collect(Collectors.joining(", "))));
    }
}
