package io.matriarch.orchestrator.request;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/**
 * The body of a pause.
 *
 * @param handsOff also stop the agents from starting or reconfiguring PostgreSQL until resume. Each agent confirms in the note of its row
 */
@Schema("PauseRequest")
public record PauseRequest(
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> handsOff) {}
