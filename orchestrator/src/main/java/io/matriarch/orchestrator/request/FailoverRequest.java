package io.matriarch.orchestrator.request;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/**
 * The options of a failover.
 *
 * @param candidate replica to promote (default: the most advanced eligible replica)
 * @param force promote even if replication lag exceeds pg_rpo. The old primary is still fenced first
 */
@Schema("FailoverRequest")
public record FailoverRequest(@Is(InstanceId.class) Optional<String> candidate, Optional<Boolean> force) {}
