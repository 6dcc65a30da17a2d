package io.matriarch.http.wire.internal;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Optional;

/** The bodies that start a check, a drill or a branch. */
public final class JobRequests {

    private JobRequests() {}

    /** @param instance all members if absent */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Check(Optional<String> instance, Optional<Boolean> dryRun) {}

    /** @param backup {@code newest} or {@code oldest} */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Drill(
            Optional<String> instance,
            Optional<String> backup,
            Optional<Integer> repository,
            Optional<Boolean> dryRun) {}

    /** @param at a time with its zone, or an age; the present if absent */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Branch(
            Optional<String> instance,
            Optional<String> at,
            Optional<Long> ttlSeconds,
            Optional<Integer> port,
            Optional<Boolean> dryRun) {}
}
