package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The failover policy restarts the primary in place, so as not to lose commits that only its disk has. */
public record LeaderRestartOrdered(
        OperationId operation,
        Epoch epoch,
        InstanceId leader,
        List<Evidence> evidence,
        List<CandidateVerdict> candidates,
        String reason,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DecisionInputs> inputs,
        Instant at)
        implements ClusterEvent, PolicyDecision {

    public LeaderRestartOrdered {
        evidence = List.copyOf(evidence);
        candidates = List.copyOf(candidates);
    }

    /** Without recorded inputs. */
    public LeaderRestartOrdered(
            OperationId operation,
            Epoch epoch,
            InstanceId leader,
            List<Evidence> evidence,
            List<CandidateVerdict> candidates,
            String reason,
            Instant at) {
        this(operation, epoch, leader, evidence, candidates, reason, Optional.empty(), at);
    }

    @Override
    public LeaderRestartOrdered decidedOn(DecisionInputs recorded) {
        return new LeaderRestartOrdered(
                operation, epoch, leader, evidence, candidates, reason, Optional.of(recorded), at);
    }

    @Override
    public LeaderRestartOrdered withoutInputs() {
        return new LeaderRestartOrdered(operation, epoch, leader, evidence, candidates, reason, at);
    }
}
