package io.matriarch.protocol.access;

import io.matriarch.protocol.id.ClusterName;
import java.util.List;

/**
 * Who sent a request.
 *
 * @param name of its token
 * @param clusters the only clusters that it may see and change; empty for all clusters
 */
public record Caller(String name, ApiRole role, List<ClusterName> clusters) {

    /** A request without a token, to a server that requires none. */
    public static final Caller ANONYMOUS = new Caller("anonymous", ApiRole.ADMIN, List.of());

    /** The holder of the token in the server's configuration. */
    public static final Caller CONFIGURED = new Caller("config-token", ApiRole.ADMIN, List.of());

    public Caller {
        clusters = clusters.stream().distinct().sorted().toList();
    }

    public boolean hasAllClusters() {
        return clusters.isEmpty();
    }

    public boolean mayAccess(ClusterName cluster) {
        return hasAllClusters() || clusters.contains(cluster);
    }
}
