package io.matriarch.protocol.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.ClusterName;
import java.util.Optional;

/**
 * The backup from which a new cluster is restored, in place of initdb ({@code pg_pitr}).
 *
 * @param cluster the source cluster, whose backup has to be in this cluster's repository
 * @param archive false if the cluster writes to no repository, not even to one of its own; absent otherwise
 * @param workers false while the cluster has no background workers, which would run its source's scheduled jobs; absent
 *     otherwise
 */
public record PitrSource(
        ClusterName cluster,
        RestoreSpec restoration,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> archive,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> workers) {

    /** The parameter that is 0 in a cluster without {@link #workers}. */
    public static final String WORKERS = "max_worker_processes";

    public PitrSource {
        archive = archive.filter(archives -> !archives);
        workers = workers.filter(run -> !run);
    }

    public boolean archives() {
        return archive.isEmpty();
    }

    /** The same, of a cluster that archives from now on. */
    public PitrSource archiving() {
        return new PitrSource(cluster, restoration, Optional.empty(), workers);
    }

    public boolean runsWorkers() {
        return workers.isEmpty();
    }

    /** The same, of a cluster with or without background workers. */
    public PitrSource withWorkers(boolean run) {
        return new PitrSource(cluster, restoration, archive, Optional.of(run));
    }

    /**
     * {@code ClusterSettings} digests this text, so it must not change. It leaves {@code workers} out, and {@code
     * archive} where that is absent.
     */
    @Override
    public String toString() {
        return "Origin[cluster=%s, restoration=%s%s]"
                .formatted(cluster, restoration, archives() ? "" : ", archive=false");
    }
}
