package io.matriarch.http.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Optional;

/**
 * The body of a pause.
 *
 * @param handsOff agents also start and reconfigure nothing; no when absent
 */
public record PauseRequest(
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> handsOff) {}
