package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/**
 * What one member's poolers have done.
 *
 * @param instance the member
 * @param renewed whether both have confirmed that they renew their server connections
 * @param problem why not
 */
@Schema("Reconnection")
public record ReconnectionBody(
        @Is(InstanceId.class) String instance,
        boolean renewed,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> problem) {}
