package io.matriarch.protocol.spec;

import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/** An operation that is to start at {@code due}. */
public record Schedule(OperationId id, Maintenance what, Instant due) {}
