package io.matriarch.orchestrator.request;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import java.util.List;
import java.util.Optional;

/**
 * The body of a major upgrade.
 *
 * @param to the major version
 * @param fallback the standby to keep on the old version; chosen automatically if absent
 * @param noFallback keep no standby on the old version
 * @param dryRun end after the rehearsal
 * @param dropSlots accept the loss of the replication slots that cannot carry over
 * @param resetSubscriptions accept that subscriptions lose their positions
 * @param trust the roles whose code may run as the superuser while the schema is restored
 * @param reversible let the fallback follow the new primary, so that a rollback keeps every write
 */
@Schema("MajorUpgradeRequest")
public record MajorUpgradeRequest(
        @Range(min = RequestLimits.LOWEST_TARGET_VERSION, max = RequestLimits.HIGHEST_TARGET_VERSION)
        int to,

        @Is(InstanceId.class) @JsonInclude(JsonInclude.Include.NON_ABSENT)
        Optional<String> fallback,

        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> noFallback,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> dryRun,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> dropSlots,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> resetSubscriptions,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> trust,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> reversible) {}
