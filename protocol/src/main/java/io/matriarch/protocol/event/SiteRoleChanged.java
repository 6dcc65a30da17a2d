package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.site.SiteRecord;
import java.time.Instant;
import java.util.Optional;

/**
 * The cluster has another role or generation in its pair. Where its leader has to change from primary to standby or back, a failover to that
 * same leader follows.
 *
 * @param spentTimeline the highest number that the other site may have used
 */
public record SiteRoleChanged(
        SiteRecord record,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Timeline> spentTimeline,
        String reason,
        Instant at)
        implements ClusterEvent {}
