package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.Withers;
import io.matriarch.protocol.cluster.SharedWal;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.RestoreSpec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A failover was decided. No agent is told before this is in the journal. It also ends a restore, by promoting the
 * restored data.
 *
 * @param standbys in quorum mode, the new primary's synchronous standbys
 * @param revokedAt the revision of the standby record against which the detached standbys were counted
 * @param restored the target to which this operation has restored the candidate's data
 * @param shared the WAL that the candidate is known to have from the old primary
 * @param affirmedAt the last known revision of etcd's store at which the old primary confirmed that it is the primary;
 *     a later confirmation makes the choice of the candidate outdated
 * @param possibleLoss absent for a restore, in a standby cluster, and where a primary is only confirmed in a new epoch
 */
@Withers
public record FailoverStarted(
        OperationId operation,
        Epoch epoch,
        Optional<InstanceId> from,
        InstanceId to,
        String reason,
        Instant failedAt,
        Instant suspectedAt,
        List<Evidence> evidence,
        List<CandidateVerdict> candidates,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<StandbySet> standbys,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> revokedAt,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RestoreSpec> restored,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SharedWal> shared,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> affirmedAt,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<PossibleLoss> possibleLoss,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DecisionInputs> inputs,
        Instant at)
        implements ClusterEvent, PolicyDecision, FailoverStartedBuilder.With {

    public FailoverStarted {
        evidence = List.copyOf(evidence);
        candidates = List.copyOf(candidates);
    }

    /** Without recorded inputs. */
    public FailoverStarted(
            OperationId operation,
            Epoch epoch,
            Optional<InstanceId> from,
            InstanceId to,
            String reason,
            Instant failedAt,
            Instant suspectedAt,
            List<Evidence> evidence,
            List<CandidateVerdict> candidates,
            Optional<StandbySet> standbys,
            Optional<Long> revokedAt,
            Optional<RestoreSpec> restored,
            Optional<SharedWal> shared,
            Optional<Long> affirmedAt,
            Optional<PossibleLoss> possibleLoss,
            Instant at) {
        this(
                operation,
                epoch,
                from,
                to,
                reason,
                failedAt,
                suspectedAt,
                evidence,
                candidates,
                standbys,
                revokedAt,
                restored,
                shared,
                affirmedAt,
                possibleLoss,
                Optional.empty(),
                at);
    }

    @Override
    public FailoverStarted decidedOn(DecisionInputs recorded) {
        return withInputs(Optional.of(recorded));
    }

    @Override
    public FailoverStarted withoutInputs() {
        return new FailoverStarted(
                operation,
                epoch,
                from,
                to,
                reason,
                failedAt,
                suspectedAt,
                evidence,
                candidates,
                standbys,
                revokedAt,
                restored,
                shared,
                affirmedAt,
                possibleLoss,
                at);
    }

    /** Without a statement of the possible loss. */
    public FailoverStarted(
            OperationId operation,
            Epoch epoch,
            Optional<InstanceId> from,
            InstanceId to,
            String reason,
            Instant failedAt,
            Instant suspectedAt,
            List<Evidence> evidence,
            List<CandidateVerdict> candidates,
            Optional<StandbySet> standbys,
            Optional<Long> revokedAt,
            Optional<RestoreSpec> restored,
            Optional<SharedWal> shared,
            Optional<Long> affirmedAt,
            Instant at) {
        this(
                operation,
                epoch,
                from,
                to,
                reason,
                failedAt,
                suspectedAt,
                evidence,
                candidates,
                standbys,
                revokedAt,
                restored,
                shared,
                affirmedAt,
                Optional.empty(),
                at);
    }

    /** The same with a statement of the possible loss. */
    public FailoverStarted losing(PossibleLoss loss) {
        return withPossibleLoss(Optional.of(loss));
    }

    /** The same with the WAL that the candidate has from the old primary. */
    public FailoverStarted withSharedWal(Optional<SharedWal> wal) {
        return with(wal, affirmedAt);
    }

    /** The same with the revision of the old primary's last confirmation. */
    public FailoverStarted affirmedAt(Optional<Long> revision) {
        return with(shared, revision);
    }

    /** The same as an automatic failover with that reason. */
    public FailoverStarted because(String why) {
        return with().reason(why)
                .evidence(evidence.stream()
                        .filter(fact -> !(fact instanceof Evidence.OrderedByOperator))
                        .toList())
                .build();
    }

    private FailoverStarted with(Optional<SharedWal> wal, Optional<Long> revision) {
        return with().shared(wal).affirmedAt(revision).build();
    }
}
