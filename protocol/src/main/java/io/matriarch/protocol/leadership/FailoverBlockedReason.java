package io.matriarch.protocol.leadership;

import java.time.Instant;

/**
 * Why no failover starts although the primary is suspected. Each reason is recorded once.
 *
 * @param code a stable word for the reason, such as {@code lease-held}
 * @param sentence the message for it
 */
public record FailoverBlockedReason(String code, String sentence, Instant since) {}
