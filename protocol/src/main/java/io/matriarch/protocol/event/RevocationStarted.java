package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.Withers;
import io.matriarch.protocol.cluster.StandbyRecord;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The synchronous standbys are being detached from a suspected primary: they persist {@code epoch}, so that it cannot
 * acknowledge any commit. {@link FailoverStarted} of the same operation follows once enough of them have.
 *
 * @param standbys the primary's standby record, as stored in etcd at revision {@code recordedAt}
 */
@Withers
public record RevocationStarted(
        OperationId operation,
        Epoch epoch,
        InstanceId from,
        StandbyRecord standbys,
        long recordedAt,
        String reason,
        Instant failedAt,
        Instant suspectedAt,
        List<Evidence> evidence,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DecisionInputs> inputs,
        Instant at)
        implements ClusterEvent, PolicyDecision, RevocationStartedBuilder.With {

    public RevocationStarted {
        evidence = List.copyOf(evidence);
    }

    /** Without recorded inputs. */
    public RevocationStarted(
            OperationId operation,
            Epoch epoch,
            InstanceId from,
            StandbyRecord standbys,
            long recordedAt,
            String reason,
            Instant failedAt,
            Instant suspectedAt,
            List<Evidence> evidence,
            Instant at) {
        this(
                operation,
                epoch,
                from,
                standbys,
                recordedAt,
                reason,
                failedAt,
                suspectedAt,
                evidence,
                Optional.empty(),
                at);
    }

    /** The standby that an operator has named. */
    public Optional<InstanceId> candidate() {
        return inputs.flatMap(DecisionInputs::request).flatMap(DecisionInputs.Request::candidate);
    }

    @Override
    public RevocationStarted decidedOn(DecisionInputs recorded) {
        return withInputs(Optional.of(recorded));
    }

    @Override
    public RevocationStarted withoutInputs() {
        return new RevocationStarted(
                operation, epoch, from, standbys, recordedAt, reason, failedAt, suspectedAt, evidence, at);
    }
}
