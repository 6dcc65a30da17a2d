package io.matriarch.protocol.state;

import io.matriarch.protocol.id.OperationId;
import java.time.Instant;

/** The removal of the whole cluster. */
public record Removal(OperationId operation, boolean deleteData, Instant startedAt) {}
