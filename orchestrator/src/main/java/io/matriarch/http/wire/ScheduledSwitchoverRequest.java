package io.matriarch.http.wire;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Optional;

/** @param at when to start it; see {@link DueTimes} */
public record ScheduledSwitchoverRequest(
        @JsonProperty(required = true) String at, Optional<String> candidate, Optional<Boolean> dryRun) {}
