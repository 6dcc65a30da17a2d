package io.matriarch.orchestrator.request;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/**
 * The options of a switchover.
 *
 * @param candidate replica to promote (default: the most advanced eligible replica)
 */
@Schema("SwitchoverRequest")
public record SwitchoverRequest(
        @Is(InstanceId.class) Optional<String> candidate,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> acceptDifferences) {

    public SwitchoverRequest(Optional<String> candidate) {
        this(candidate, Optional.empty());
    }
}
