package io.matriarch.protocol.upgrade;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import java.util.Optional;

/**
 * What a major upgrade is to do.
 *
 * @param from the major version that runs
 * @param primary where pg_upgrade runs
 * @param fallback the standby that stays stopped on the old version until the operator decides; absent if that was waived
 * @param dryRun whether it ends after the rehearsal
 * @param dropSlots whether the operator accepts the loss of the replication slots that cannot carry over
 */
public record UpgradePlan(
        int from,
        int to,
        InstanceId primary,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<InstanceId> fallback,
        boolean dryRun,
        boolean dropSlots) {}
