package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.evidence.PhaseDuration;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.SharedWal;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.value.Withers;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The events of a failover, from the suspicion to the first write. */
public interface FailoverEvents {

    /** The primary appears unhealthy. The outage counts from {@code lastWellAt}. */
    record LeaderSuspected(Epoch epoch, InstanceId leader, Instant lastWellAt, List<Evidence> evidence, Instant at)
            implements ClusterEvent {

        public LeaderSuspected {
            evidence = List.copyOf(evidence);
        }
    }

    /**
     * The suspicion has ended without a change of primary, or a primary has reported for the first time since its
     * promotion.
     *
     * @param timeline the one that it writes, if the journal has another because the promotion was not reported
     */
    record LeaderRecovered(
            Epoch epoch,
            InstanceId leader,
            String how,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Timeline> timeline,
            Instant at)
            implements ClusterEvent {}

    /** The failover policy restarts the primary in place, so as not to lose commits that only its disk has. */
    record LeaderRestartOrdered(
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

    /** The policy waits, and why. Recorded once for each reason. */
    record FailoverDeferred(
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

    /** The policy would fail over and may not, and why. Recorded once for each reason. */
    record FailoverRefused(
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

    /**
     * The synchronous standbys are being detached from a suspected primary: they persist {@code epoch}, so that it cannot
     * acknowledge any commit. {@link FailoverStarted} of the same operation follows once enough of them have.
     *
     * @param standbys the primary's standby record, as stored in etcd at revision {@code recordedAt}
     */
    @Withers
    record RevocationStarted(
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
            implements ClusterEvent, PolicyDecision, FailoverEventsRevocationStartedBuilder.With {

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

    /** Too few standbys have detached in time, or the standby record has changed; {@code reason} has the numbers. */
    record RevocationAbandoned(OperationId operation, Epoch epoch, String reason, Instant at) implements ClusterEvent {}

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
    record FailoverStarted(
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
            implements ClusterEvent, PolicyDecision, FailoverEventsFailoverStartedBuilder.With {

        public FailoverStarted {
            evidence = List.copyOf(evidence);
            candidates = List.copyOf(candidates);
        }

        @Override
        public FailoverStarted decidedOn(DecisionInputs recorded) {
            return withInputs(Optional.of(recorded));
        }

        @Override
        public FailoverStarted withoutInputs() {
            return withInputs(Optional.empty());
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

    /**
     * The candidate of a failover is the primary, and no write has been acknowledged yet. The failover ends with {@link FailoverCompleted} once
     * one is, or with {@link FailoverAbandoned} if the next change of leader begins first.
     */
    record LeaderPromoted(OperationId operation, Epoch epoch, InstanceId leader, Timeline timeline, Instant at)
            implements ClusterEvent {}

    /** The new leader has acknowledged a write; that of a standby cluster holds the leader key. */
    record FailoverCompleted(
            OperationId operation,
            Epoch epoch,
            InstanceId leader,
            Timeline timeline,
            List<PhaseDuration> phases,
            Instant at)
            implements ClusterEvent {

        public FailoverCompleted {
            phases = List.copyOf(phases);
        }
    }

    /** The candidate's promotion has failed; the next decision takes a higher epoch. */
    record FailoverAbandoned(OperationId operation, Epoch epoch, InstanceId candidate, String reason, Instant at)
            implements ClusterEvent {}

    /** The primary of {@code epoch} is to have these synchronous standbys. Its agent chooses the steps. */
    record StandbySetChosen(Epoch epoch, StandbySet standbys, String reason, Instant at) implements ClusterEvent {}

    /**
     * A standby cluster is being promoted: its leader becomes a primary in this epoch. It ends as a failover does.
     *
     * @param leader the standby leader, which becomes the primary
     * @param from the upstream that it has followed
     */
    record PromotionStarted(
            OperationId operation, Epoch epoch, InstanceId leader, UpstreamSpec from, String reason, Instant at)
            implements ClusterEvent {}
}
