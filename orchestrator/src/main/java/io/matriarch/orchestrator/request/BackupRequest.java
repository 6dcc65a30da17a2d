package io.matriarch.orchestrator.request;

import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/**
 * A backup to take.
 *
 * @param type backup type: full, differential or incremental (default: {@code incr})
 */
@Schema("BackupRequest")
public record BackupRequest(
        @OneOf(constantsOf = BackupType.class) Optional<String> type) {}
