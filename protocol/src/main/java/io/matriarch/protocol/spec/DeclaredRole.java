package io.matriarch.protocol.spec;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.util.Optional;

/** The inventory's {@code pg_role}: an instance's initial role, not its present one. */
public enum DeclaredRole {
    /** The first primary; exactly one in a cluster. */
    @JsonProperty("primary")
    PRIMARY,
    /** A standby that may be promoted. */
    @JsonProperty("replica")
    REPLICA,
    /** A standby for slow queries and ETL; never promoted. */
    @JsonProperty("offline")
    OFFLINE,
    /** A standby that replays with a delay, as a protection against human error; never promoted. */
    @JsonProperty("delayed")
    DELAYED;

    /** Whether an instance declared so may ever be promoted. */
    public boolean mayBePromoted() {
        return switch (this) {
            case PRIMARY, REPLICA -> true;
            case OFFLINE, DELAYED -> false;
        };
    }

    /** The replay delay of an instance with this role and these tags; empty if it has none. */
    public Optional<Duration> delay(InstanceTags tags) {
        return switch (this) {
            case DELAYED -> Optional.of(tags.delay().orElse(InstanceTags.DEFAULT_DELAY));
            case PRIMARY, REPLICA, OFFLINE -> Optional.empty();
        };
    }
}
