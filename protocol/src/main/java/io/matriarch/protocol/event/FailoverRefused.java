package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The policy would fail over and may not, and why. Recorded once for each reason. */
public record FailoverRefused(
        Epoch epoch,
        InstanceId leader,
        String code,
        String reason,
        List<Evidence> evidence,
        List<CandidateVerdict> candidates,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DecisionInputs> inputs,
        Instant at)
        implements ClusterEvent, PolicyDecision {

    public FailoverRefused {
        evidence = List.copyOf(evidence);
        candidates = List.copyOf(candidates);
    }

    /** Without recorded inputs. */
    public FailoverRefused(
            Epoch epoch,
            InstanceId leader,
            String code,
            String reason,
            List<Evidence> evidence,
            List<CandidateVerdict> candidates,
            Instant at) {
        this(epoch, leader, code, reason, evidence, candidates, Optional.empty(), at);
    }

    @Override
    public FailoverRefused decidedOn(DecisionInputs recorded) {
        return new FailoverRefused(epoch, leader, code, reason, evidence, candidates, Optional.of(recorded), at);
    }

    @Override
    public FailoverRefused withoutInputs() {
        return new FailoverRefused(epoch, leader, code, reason, evidence, candidates, at);
    }
}
