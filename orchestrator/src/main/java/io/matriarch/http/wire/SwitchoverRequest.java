package io.matriarch.http.wire;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.schema.Is;
import io.matriarch.protocol.internal.schema.Schema;
import java.util.Optional;

/**
 * The options of a switchover.
 *
 * @param candidate replica to promote (default: the most advanced eligible replica)
 */
@Schema("SwitchoverRequest")
public record SwitchoverRequest(@Is(InstanceId.class) Optional<String> candidate) {}
