package io.matriarch.protocol.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Duration;
import java.util.Optional;

/**
 * What distinguishes an instance from others of its role.
 *
 * @param offlineQuery whether a replica also serves slow queries and ETL ({@code pg_offline_query})
 * @param weight its share of a service's connections, 0 to 255 ({@code pg_weight})
 * @param patroni absent when none of them is set
 * @param delay the replay delay of a delayed instance ({@code pg_delay}); absent for the default
 * @param zone the group of hosts that can fail together with its host ({@code zone})
 */
public record InstanceTags(
        boolean offlineQuery,
        int weight,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<PatroniTags> patroni,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Duration> delay,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> zone) {

    public static final String ZONE_RULE = "a name of at most 63 letters, digits and . _ : / -";

    public static final int DEFAULT_WEIGHT = 100;

    /** Time enough to notice a mistake and to pause the replay before it. */
    public static final Duration DEFAULT_DELAY = Duration.ofHours(1);

    /** The defaults. */
    public static final InstanceTags NONE = new InstanceTags(false, DEFAULT_WEIGHT);

    /** Without Patroni tags. */
    public InstanceTags(boolean offlineQuery, int weight) {
        this(offlineQuery, weight, Optional.empty());
    }

    /** With the default delay. */
    public InstanceTags(boolean offlineQuery, int weight, Optional<PatroniTags> patroni) {
        this(offlineQuery, weight, patroni, Optional.empty());
    }

    /** Without a zone. */
    public InstanceTags(boolean offlineQuery, int weight, Optional<PatroniTags> patroni, Optional<Duration> delay) {
        this(offlineQuery, weight, patroni, delay, Optional.empty());
    }

    /** {@code text}, if it follows {@link #ZONE_RULE}. */
    public static Optional<String> zoneName(String text) {
        return Optional.of(text).filter(name -> name.matches("[\\w.:/-]{1,63}"));
    }

    /** A delay for messages, in the largest unit of which it is a whole number. */
    public static String words(Duration delay) {
        var seconds = delay.toSeconds();
        if (seconds % 3_600 == 0) {
            return seconds / 3_600 + " h";
        }
        return seconds % 60 == 0 ? seconds / 60 + " min" : seconds + " s";
    }
}
