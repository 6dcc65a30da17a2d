package io.matriarch.orchestrator.request;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/** The bodies that start a check, a drill or a branch. */
public final class JobRequests {

    private JobRequests() {}

    /**
     * @param instance all members if absent
     * @param dryRun answer with the plan, and start nothing
     */
    @Schema("CheckRequest")
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Check(@Is(InstanceId.class) Optional<String> instance, Optional<Boolean> dryRun) {}

    /** @param dryRun answer with the plan, and start nothing */
    @Schema("DrillRequest")
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Drill(
            @Is(InstanceId.class) Optional<String> instance,
            @OneOf({"newest", "oldest"}) Optional<String> backup,
            @Range(min = 1, max = 2) Optional<Integer> repository,
            Optional<Boolean> dryRun) {}

    /**
     * @param at a time with its zone, or an age such as 10m. The present if absent
     * @param ttlSeconds default: 4 hours
     * @param dryRun answer with the plan, and start nothing
     * @param acceptInvalidDatabases go on although a database is invalid at the target (default: false)
     */
    @Schema("BranchRequest")
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Branch(
            @Is(InstanceId.class) Optional<String> instance,
            Optional<String> at,

            @Range(min = 1, max = RequestLimits.LONGEST_BRANCH_SECONDS)
            Optional<Long> ttlSeconds,

            @Range(min = RequestLimits.LOWEST_BRANCH_PORT, max = RequestLimits.HIGHEST_PORT)
            Optional<Integer> port,

            Optional<Boolean> dryRun,
            Optional<Boolean> acceptInvalidDatabases) {}
}
