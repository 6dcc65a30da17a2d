package io.matriarch.protocol.rollout;

import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.value.OnClockCorrection;
import java.time.Instant;

/** An operation that is to start at {@code due}. */
@OnClockCorrection(OnClockCorrection.Rule.STAYS)
public record Schedule(OperationId id, Maintenance what, Instant due) {}
