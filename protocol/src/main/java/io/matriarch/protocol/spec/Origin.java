package io.matriarch.protocol.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.ClusterName;
import java.util.Optional;

/**
 * From which backup the first leader of a cluster gets its data, instead of beginning with none ({@code pg_pitr}).
 *
 * @param cluster whose backup; it has to be in the repository of this one
 * @param archive false if the cluster writes to no repository, not even to one of its own; absent otherwise
 */
public record Origin(
        ClusterName cluster,
        Restoration restoration,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> archive) {

    public Origin {
        archive = archive.filter(archives -> !archives);
    }

    /** Of a cluster that archives to the repositories that it owns. */
    public Origin(ClusterName cluster, Restoration restoration) {
        this(cluster, restoration, Optional.empty());
    }

    public boolean archives() {
        return archive.isEmpty();
    }

    /** The same, of a cluster that archives from now on. */
    public Origin archiving() {
        return new Origin(cluster, restoration);
    }

    /** Without {@code archive} it is the text of earlier releases, from which marks of the settings are computed. */
    @Override
    public String toString() {
        return "Origin[cluster=%s, restoration=%s%s]"
                .formatted(cluster, restoration, archives() ? "" : ", archive=false");
    }
}
