package io.matriarch.http.wire;

import io.matriarch.protocol.internal.schema.Schema;
import java.util.Optional;

/**
 * The body of a command that has no other option.
 *
 * @param dryRun answer with the events that would be recorded, and record nothing
 */
@Schema("DryRunRequest")
public record DryRunRequest(Optional<Boolean> dryRun) {}
