package io.matriarch.persistence.secret;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Passwords of clusters, with a revision that counts their changes. Calls block; not for actors. */
public interface SecretStore {

    /** Returns the secret of that name, and generates one of 192 random bits if there is none. */
    Secret getOrCreate(ClusterName cluster, String name);

    Optional<Secret> get(ClusterName cluster, String name);

    /** Sets a secret and returns its revision: 1 for the first, one more for each value that differs from the last. */
    int put(ClusterName cluster, String name, Secret secret);

    /**
     * Deletes all secrets of a removed cluster. Repeating it, on any orchestrator, keeps those of a new cluster with
     * that name.
     *
     * @param sequence of the removed cluster's last event
     */
    void forget(ClusterName cluster, long sequence);

    /** Sets a secret unless it has one. A store that is shared does this atomically. */
    void putIfAbsent(ClusterName cluster, String name, Secret secret);

    /** Sets a secret if its value is {@code expected}. A store that is shared does this atomically. */
    void replace(ClusterName cluster, String name, Secret expected, Secret secret);

    /** Deletes a secret, if it exists. */
    void delete(ClusterName cluster, String name);

    /** The names that begin with {@code prefix}, of all clusters. */
    SortedMap<ClusterName, List<String>> names(String prefix);
}
