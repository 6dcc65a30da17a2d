package io.matriarch.orchestrator.request;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/**
 * The body of a major upgrade's rollback.
 *
 * @param force for a reversible upgrade: accept the loss of what has not arrived at the fallback
 */
@Schema("RollbackRequest")
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record RollbackRequest(Optional<Boolean> force, Optional<Boolean> dryRun) {}
