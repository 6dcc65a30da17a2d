package io.matriarch.http.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Optional;

/**
 * The body of a major upgrade.
 *
 * @param to the major version
 * @param fallback the standby to keep on the old version; chosen when absent
 * @param noFallback keep none
 * @param dryRun end after the rehearsal
 * @param dropSlots accept the loss of the replication slots that cannot carry over
 */
public record MajorUpgradeRequest(
        int to,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> fallback,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> noFallback,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> dryRun,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> dropSlots) {}
