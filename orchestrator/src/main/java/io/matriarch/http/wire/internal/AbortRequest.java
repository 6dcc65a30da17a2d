package io.matriarch.http.wire.internal;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Optional;

/**
 * The body of an abort.
 *
 * @param operation an id or a kind
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record AbortRequest(Optional<String> operation, Optional<Boolean> force) {}
