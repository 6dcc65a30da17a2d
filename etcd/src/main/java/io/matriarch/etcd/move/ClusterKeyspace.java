package io.matriarch.etcd.move;

import io.matriarch.etcd.lease.LeaderKeys;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.Optional;

/**
 * All keys of one cluster.
 *
 * @param addressKey that of the virtual IP, if there is one and it is outside the prefix
 */
public record ClusterKeyspace(LeaderKeys keys, Optional<String> addressKey) {

    public static ClusterKeyspace of(ClusterName cluster, ClusterSettings settings) {
        return new ClusterKeyspace(
                LeaderKeys.of(settings.namespace(), cluster),
                settings.sidecars()
                        .virtualAddress()
                        .filter(_ -> !settings.usesExternalEtcd())
                        .map(_ -> LeaderKeys.of(settings.namespace() + ".address/", cluster)
                                .leader()));
    }

    /** Holds the ID of the only move that may seal this etcd. */
    String move() {
        return keys.prefix() + "move";
    }

    /** The first key after the prefix. */
    String end() {
        return keys.prefix().replaceFirst("/$", "0");
    }
}
