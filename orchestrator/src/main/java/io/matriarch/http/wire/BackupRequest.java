package io.matriarch.http.wire;

import io.matriarch.protocol.internal.schema.OneOf;
import io.matriarch.protocol.internal.schema.Schema;
import io.matriarch.protocol.spec.BackupType;
import java.util.Optional;

/**
 * A backup to take.
 *
 * @param type backup type: full, differential or incremental (default: {@code incr})
 */
@Schema("BackupRequest")
public record BackupRequest(
        @OneOf(constantsOf = BackupType.class) Optional<String> type) {}
