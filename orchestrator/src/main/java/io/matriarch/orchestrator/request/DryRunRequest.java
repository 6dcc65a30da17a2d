package io.matriarch.orchestrator.request;

import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/**
 * The body of a command that has no other option.
 *
 * @param dryRun answer with the events that would be recorded, and record nothing
 */
@Schema("DryRunRequest")
public record DryRunRequest(Optional<Boolean> dryRun) {}
