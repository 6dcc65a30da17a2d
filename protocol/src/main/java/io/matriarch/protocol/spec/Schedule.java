package io.matriarch.protocol.spec;

import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.internal.clock.OnClockCorrection;
import java.time.Instant;

/** An operation that is to start at {@code due}. */
@OnClockCorrection(OnClockCorrection.Rule.STAYS)
public record Schedule(OperationId id, Maintenance what, Instant due) {}
