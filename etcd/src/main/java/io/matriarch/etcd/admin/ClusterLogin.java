package io.matriarch.etcd.admin;

import io.matriarch.etcd.lease.LeaderKeys;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The etcd user of a cluster with {@code pg_etcd_login}. etcd knows it by the common name of its certificate. */
public record ClusterLogin(ClusterName cluster, String namespace) {

    /** With the dot and the digest, this fills the 64 characters of a common name. */
    private static final int LONGEST_NAME = 47;

    /** Empty if the cluster uses the shared certificate or an external etcd. */
    public static Optional<ClusterLogin> of(ClusterName cluster, ClusterSettings settings) {
        return settings.value(NamedSetting.ETCD_LOGIN)
                .filter(on -> on && !settings.usesExternalEtcd())
                .map(_ -> new ClusterLogin(cluster, settings.namespace()));
    }

    /** The digest keeps apart long names, equal names in two namespaces, and a cluster that is called {@code root}. */
    public String user() {
        var name = cluster.value();
        var digest = UUID.nameUUIDFromBytes(prefixes().getFirst().getBytes(StandardCharsets.UTF_8));
        return "%s.%016x"
                .formatted(name.substring(0, Math.min(name.length(), LONGEST_NAME)), digest.getMostSignificantBits());
    }

    /** Whether this name has the form of {@link #user}. */
    public static boolean isUser(String name) {
        return name.matches(".+\\.[0-9a-f]{16}");
    }

    /** The cluster's keys, and the key of a virtual IP, which it may get later. Each prefix ends with a slash. */
    public List<String> prefixes() {
        return List.of(
                LeaderKeys.of(namespace, cluster).prefix(),
                LeaderKeys.of(namespace + ".address/", cluster).prefix());
    }
}
