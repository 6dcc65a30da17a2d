package io.matriarch.protocol.activity;

import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A lock that a session waits for.
 *
 * @param mode such as {@code AccessExclusiveLock}
 * @param object what is locked, such as {@code public.orders} or {@code a row of public.orders}
 * @param since when the wait began
 * @param blockedBy the process IDs of up to five sessions in its way, those that do not wait themselves first; 0 is a prepared transaction
 */
@Schema("LockWait")
public record LockWait(String mode, String object, Optional<Instant> since, List<Integer> blockedBy) {

    public LockWait {
        blockedBy = List.copyOf(blockedBy);
    }
}
