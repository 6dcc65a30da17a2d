package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteSwitch;
import java.time.Instant;
import java.util.Optional;

/** The events of a pair of sites. */
public interface SiteEvents {

    /**
     * A change of direction between two sites has begun, or has entered another phase.
     *
     * @param summary a description of the phase
     */
    record SiteSwitchAdvanced(SiteSwitch step, String summary, Instant at) implements ClusterEvent {}

    /** This cluster's part in a change of direction is over. */
    record SiteSwitchEnded(OperationId operation, boolean succeeded, String summary, Instant at)
            implements ClusterEvent {}

    /**
     * The cluster has another role or generation in its pair. Where its leader has to change from primary to standby or back, a failover to that
     * same leader follows.
     *
     * @param spentTimeline the highest number that the other site may have used
     */
    record SiteRoleChanged(
            SiteRecord record,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Timeline> spentTimeline,
            String reason,
            Instant at)
            implements ClusterEvent {}
}
