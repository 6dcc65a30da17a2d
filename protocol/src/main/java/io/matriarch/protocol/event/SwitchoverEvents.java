package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.evidence.PhaseDuration;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The events of a switchover and its drain. */
public interface SwitchoverEvents {

    /**
     * An operator has forbidden an operation to end transactions, or its drain is over and it stops the server.
     *
     * @param operation also a rollout or a scheduled operation
     * @param transactions descriptions of those that are ended
     */
    record TerminationDecided(OperationId operation, boolean allowed, List<String> transactions, Instant at)
            implements ClusterEvent {

        public TerminationDecided {
            transactions = List.copyOf(transactions);
        }
    }

    /**
     * A switchover has begun.
     *
     * @param reason present unless an operator asked for it
     * @param closedPrimary true if the cause is that no standby can open a new connection to the primary
     */
    @Withers
    record SwitchoverStarted(
            OperationId operation,
            Epoch epoch,
            InstanceId from,
            InstanceId to,
            List<CandidateVerdict> candidates,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> reason,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DecisionInputs> inputs,
            Instant at,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> closedPrimary)
            implements ClusterEvent, PolicyDecision, SwitchoverEventsSwitchoverStartedBuilder.With {

        public SwitchoverStarted {
            candidates = List.copyOf(candidates);
        }

        @Override
        public SwitchoverStarted decidedOn(DecisionInputs recorded) {
            return new SwitchoverStarted(
                    operation, epoch, from, to, candidates, reason, Optional.of(recorded), at, closedPrimary);
        }

        @Override
        public SwitchoverStarted withoutInputs() {
            return withInputs(Optional.empty());
        }

        /** One that an operator has asked for. */
        public SwitchoverStarted(
                OperationId operation,
                Epoch epoch,
                InstanceId from,
                InstanceId to,
                List<CandidateVerdict> candidates,
                Instant at) {
            this(operation, epoch, from, to, candidates, Optional.empty(), Optional.empty(), at, Optional.empty());
        }

        /** The same with a reason. */
        public SwitchoverStarted because(String why) {
            return withReason(Optional.of(why));
        }

        /** The same, away from a primary that accepts no new connections. */
        public SwitchoverStarted fromClosedPrimary() {
            return withClosedPrimary(Optional.of(true));
        }
    }

    /** The old primary has shut down and released its lease. */
    record SwitchoverLeaderStopped(OperationId operation, InstanceId from, Lsn endOfWal, Instant at)
            implements ClusterEvent {}

    /**
     * The old primary has written a checkpoint while it still served, so that its shutdown is short. Its demotion begins.
     *
     * @param drain how long it then waited for its clients' transactions; absent if it has not drained them
     */
    record SwitchoverPrepared(
            OperationId operation,
            InstanceId from,
            Instant at,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Duration> drain)
            implements ClusterEvent {

        public SwitchoverPrepared(OperationId operation, InstanceId from, Instant at) {
            this(operation, from, at, Optional.empty());
        }
    }

    /** The new primary accepts writes. */
    record SwitchoverCompleted(
            OperationId operation,
            Epoch epoch,
            InstanceId leader,
            Timeline timeline,
            List<PhaseDuration> phases,
            Instant at)
            implements ClusterEvent {

        public SwitchoverCompleted {
            phases = List.copyOf(phases);
        }
    }

    /** The switchover is aborted. If the old primary had stopped, it is started again in a higher epoch. */
    record SwitchoverAbandoned(OperationId operation, Epoch epoch, String reason, Instant at) implements ClusterEvent {}
}
