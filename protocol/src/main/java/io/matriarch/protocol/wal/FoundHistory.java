package io.matriarch.protocol.wal;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import java.util.List;
import java.util.Optional;

/**
 * What an adoption takes over from the agents' state files.
 *
 * @param givenUp by the decisions that the journal lacks; absent where the agents know of none
 * @param rebuilds the last of each member from before the cluster was registered; they are not recorded again
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record FoundHistory(Optional<DiscardableWal> givenUp, List<PastRebuild> rebuilds) {

    public FoundHistory {
        rebuilds = List.copyOf(rebuilds);
    }

    /** A rewind or clone, by its id. */
    public record PastRebuild(InstanceId instance, String id) {}
}
