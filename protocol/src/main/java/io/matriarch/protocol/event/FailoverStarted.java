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
import io.matriarch.protocol.spec.Restoration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A failover was decided. No agent has heard of it before this was in the journal. In durability mode async it is written as ever. So is
 * the end of a restore: the new leader leads with other data.
 *
 * @param standbys in quorum mode, whose acknowledgements the new leader needs
 * @param revokedAt after a revocation, the revision at which the record was written that the pledges were counted against
 * @param restored what its data was restored to under this operation
 * @param shared what WAL it has from the old leader, where that is certain
 * @param affirmedAt the revision of etcd's store at which the old leader had last said that it leads on, as far as that was known: when it has
 *     said so again, the choice was made by what is over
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
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Restoration> restored,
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
            Optional<Restoration> restored,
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
            Optional<Restoration> restored,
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

    /** The same of a leader that has so much of the old one's WAL. */
    public FailoverStarted having(Optional<SharedWal> wal) {
        return with(wal, affirmedAt);
    }

    /** The same, by what etcd had of the old leader at that revision. */
    public FailoverStarted affirmedAt(Optional<Long> revision) {
        return with(shared, revision);
    }

    /** The same where no operator has asked for it, and why it is done. */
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
