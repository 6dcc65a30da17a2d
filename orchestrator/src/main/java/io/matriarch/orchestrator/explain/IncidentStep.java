package io.matriarch.orchestrator.explain;

import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.PolicyDecision;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.id.InstanceId;
import java.util.Optional;

/**
 * An event of an incident.
 *
 * @param agent the instance whose agent decided it, where no orchestrator did
 */
record IncidentStep(long sequence, ClusterEvent event, Optional<InstanceId> agent, Optional<Attribution> caller) {

    Optional<DecisionInputs> inputs() {
        return event instanceof PolicyDecision decision ? decision.inputs() : Optional.empty();
    }
}
