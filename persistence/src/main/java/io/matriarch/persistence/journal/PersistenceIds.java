package io.matriarch.persistence.journal;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.value.Require;

/** Persistence ids, such as {@code cluster|pg-test}, in the form that Akka's sharding uses. */
public final class PersistenceIds {

    /** The entity type of cluster actors. */
    public static final String CLUSTER_ENTITY = "cluster";

    /** What the persistence ids of clusters begin with, and those of nothing else. */
    public static final String CLUSTER_PREFIX = CLUSTER_ENTITY + "|";

    /** What the events of an API token begin with. */
    public static final String TOKEN_PREFIX = "token|";

    private PersistenceIds() {}

    /** The persistence id of a cluster's actor. */
    public static String of(ClusterName cluster) {
        return CLUSTER_PREFIX + cluster.value();
    }

    /**
     * The cluster whose actor writes under {@code persistenceId}.
     *
     * @throws IllegalArgumentException if it is not a cluster's
     */
    public static ClusterName cluster(String persistenceId) {
        Require.that(
                persistenceId.startsWith(CLUSTER_PREFIX), "'%s' is not the persistence ID of a cluster", persistenceId);
        return new ClusterName(persistenceId.substring(CLUSTER_PREFIX.length()));
    }
}
