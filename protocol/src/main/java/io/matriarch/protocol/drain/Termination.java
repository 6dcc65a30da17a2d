package io.matriarch.protocol.drain;

import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/** Whether an operation may end the transactions that outlast its drain. Without an entry that is decided when they have. */
public record Termination(OperationId operation, boolean allowed, Instant at) {}
