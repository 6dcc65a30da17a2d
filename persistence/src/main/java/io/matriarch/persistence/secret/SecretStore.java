package io.matriarch.persistence.secret;

import io.matriarch.protocol.agent.Secret;
import io.matriarch.protocol.id.ClusterName;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Passwords of clusters, with a revision that counts their changes. Calls block; not for actors. */
public interface SecretStore {

    /** The secret of that name, made from 192 random bits when there is none: for roles of our own. */
    Secret getOrCreate(ClusterName cluster, String name);

    Optional<Secret> get(ClusterName cluster, String name);

    /** Sets a secret and returns its revision: 1 for the first, one more for each value that differs from the last. */
    int put(ClusterName cluster, String name, Secret secret);

    /**
     * Forgets all secrets of a cluster that is gone. Done again, also by others, it leaves what a new cluster of that name has got since.
     *
     * @param sequence of the last event of the one that is gone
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
