package io.matriarch.protocol.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.Optional;

/**
 * How far a recovery has come.
 *
 * @param backup the label of the backup that it has started from
 * @param reached the time of the last commit that it has replayed, or else the end of that backup; absent while files are copied
 */
public record RecoveryProgress(
        String backup,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Instant> reached) {

    public String sentence() {
        return "backup " + backup
                + reached.map(", recovered up to %s"::formatted).orElse("");
    }
}
