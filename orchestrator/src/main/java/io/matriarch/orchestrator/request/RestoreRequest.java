package io.matriarch.orchestrator.request;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/**
 * A point-in-time recovery.
 *
 * @param to kind of recovery target. {@code immediate} stops as soon as the backup is consistent; {@code latest} recovers to the end of
 *     the WAL archive
 * @param target timestamp with time zone, LSN, transaction ID or restore point name; omit for {@code immediate} and {@code latest}
 * @param backup label of the backup to restore (default: the latest before the target)
 * @param timeline recovery target timeline (default: the one that was live at the target time, else the current one)
 * @param exclusive stop just before the target time, LSN or transaction (default: false)
 * @param instance instance to restore on (default: one that has backups, preferably the primary)
 * @param acceptInvalidDatabases go on although a database is invalid at the target (default: false)
 */
@Schema("RestoreRequest")
public record RestoreRequest(
        @OneOf({"time", "lsn", "xid", "name", "immediate", "latest"})
        String to,

        Optional<String> target,
        Optional<String> backup,
        @Range(min = 1) Optional<Integer> timeline,
        Optional<Boolean> exclusive,
        Optional<String> instance,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> acceptInvalidDatabases) {}
