package io.matriarch.protocol.evidence;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Optional;

/**
 * How many bytes of the old primary's WAL a failover discards, of which clients may have been told that they were committed.
 *
 * @param knownBytes what the new primary lacks of the WAL that was reported
 * @param atMostBytes the same with what the old primary may have written unreported, apart from what it wrote between two checks of its
 *     replication lag; absent where nothing limits it
 */
public record PossibleLoss(
        long knownBytes,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> atMostBytes) {

    /** The new primary has every acknowledged write. */
    public static final PossibleLoss NONE = exactly(0);

    /** The end of the old primary's WAL is known. */
    public static PossibleLoss exactly(long bytes) {
        return new PossibleLoss(bytes, Optional.of(bytes));
    }
}
