package io.matriarch.orchestrator.request;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/**
 * The body of an abort.
 *
 * @param operation its id or its kind. Not needed if only one operation runs
 * @param force accept the loss that the operation states, and state that its unreachable hosts are off
 */
@Schema("AbortRequest")
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record AbortRequest(Optional<String> operation, Optional<Boolean> force) {}
