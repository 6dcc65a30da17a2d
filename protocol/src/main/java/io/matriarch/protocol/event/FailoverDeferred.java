package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The policy waits, and why. Recorded once for each reason. */
public record FailoverDeferred(
        Epoch epoch,
        InstanceId leader,
        String code,
        String reason,
        List<Evidence> evidence,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DecisionInputs> inputs,
        Instant at)
        implements ClusterEvent, PolicyDecision {

    public FailoverDeferred {
        evidence = List.copyOf(evidence);
    }

    /** Without recorded inputs. */
    public FailoverDeferred(
            Epoch epoch, InstanceId leader, String code, String reason, List<Evidence> evidence, Instant at) {
        this(epoch, leader, code, reason, evidence, Optional.empty(), at);
    }

    @Override
    public FailoverDeferred decidedOn(DecisionInputs recorded) {
        return new FailoverDeferred(epoch, leader, code, reason, evidence, Optional.of(recorded), at);
    }

    @Override
    public FailoverDeferred withoutInputs() {
        return new FailoverDeferred(epoch, leader, code, reason, evidence, at);
    }
}
