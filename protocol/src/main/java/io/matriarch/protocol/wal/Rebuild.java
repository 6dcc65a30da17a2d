package io.matriarch.protocol.wal;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Epoch;
import java.util.Optional;

/**
 * A rewind or clone that an agent has started or refused. The agent persists it before it acts.
 *
 * @param id distinguishes it from the other rebuilds of that instance
 * @param source the server that it is rewound to or cloned from
 * @param wal absent if all WAL that can be read here is also on the upstream
 * @param unreadable why there may be more than {@code wal}
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record Rebuild(
        String id,
        Method method,
        Epoch epoch,
        String source,
        String reason,
        Optional<DiscardedWal> wal,
        Optional<String> unreadable) {

    /** What the agent does to the data directory. */
    public enum Method {
        REWIND,
        CLONE,
        /** Nothing: it holds WAL that the primary should have. */
        KEEP
    }
}
