package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.LogPosition;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.wal.FoundHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Events about the journal itself: decisions that it lacks, and its clock. */
public interface JournalEvents {

    /**
     * The orchestrator's clock was set. The times in the state move with it, so that every wait keeps its length.
     *
     * @param by negative if it was set back
     * @param lastTrueTimeline present if the clock now agrees with the primary's: later timelines were recorded while it did not; 0 for all
     * @param at by the corrected clock
     */
    record ClockCorrected(
            Duration by,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Integer> lastTrueTimeline,
            Instant at) implements ClusterEvent {}

    /**
     * The next {@code events} events were decided by an agent while no orchestrator held the decider key, and are copied from etcd. Their times
     * are by that agent's clock.
     *
     * @param decider the instance whose agent held the decider key
     * @param through the last entry of the decision log that is now in the journal
     * @param events 0 if the agent held the key and decided nothing
     * @param importedAt when the orchestrator copied them
     * @param at when the agent stored the first of these entries
     */
    record AgentDecisionsImported(InstanceId decider, LogPosition through, int events, Instant importedAt, Instant at)
            implements ClusterEvent {}

    /** A host has a configuration that this journal has not issued. Nothing is decided or sent to the agents until {@link ClusterAdopted}. */
    record JournalOutdated(List<Evidence> evidence, Instant at) implements ClusterEvent {

        public JournalOutdated {
            evidence = List.copyOf(evidence);
        }
    }

    /**
     * The journal takes over the cluster as it was found. What happened since the journal's previous events is not recorded anywhere in it.
     *
     * @param epoch in which {@code leader} acquired the leader key
     * @param highestEpoch the highest that etcd, an agent or the journal knows
     * @param spentTimeline the highest timeline number that a server may have taken, where that is above {@code timeline}
     * @param standbys the synchronous standby set in etcd; empty in async mode
     * @param replicas those found in recovery on the leader's timeline; the others have to join again
     * @param upstream whom the leader follows, in a standby cluster
     * @param abandoned operations that the journal had as unfinished, and that are not resumed
     * @param replacesUntil the hosts' configurations issued up to then are replaced by the applied inventory; absent where none is
     * @param history what the agents remember of decisions and rebuilds that the journal lacks
     */
    record ClusterAdopted(
            InstanceId leader,
            Epoch epoch,
            Epoch highestEpoch,
            SystemIdentifier system,
            Timeline timeline,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Timeline> spentTimeline,
            StandbySet standbys,
            List<InstanceId> replicas,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<UpstreamSpec> upstream,
            boolean paused,
            boolean handsOff,
            List<OperationId> abandoned,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Instant> replacesUntil,
            List<Evidence> evidence,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<FoundHistory> history,
            Instant at)
            implements ClusterEvent {

        /** One that takes nothing over from the agents' state files. */
        public ClusterAdopted(
                InstanceId leader,
                Epoch epoch,
                Epoch highestEpoch,
                SystemIdentifier system,
                Timeline timeline,
                Optional<Timeline> spentTimeline,
                StandbySet standbys,
                List<InstanceId> replicas,
                Optional<UpstreamSpec> upstream,
                boolean paused,
                boolean handsOff,
                List<OperationId> abandoned,
                Optional<Instant> replacesUntil,
                List<Evidence> evidence,
                Instant at) {
            this(
                    leader,
                    epoch,
                    highestEpoch,
                    system,
                    timeline,
                    spentTimeline,
                    standbys,
                    replicas,
                    upstream,
                    paused,
                    handsOff,
                    abandoned,
                    replacesUntil,
                    evidence,
                    Optional.empty(),
                    at);
        }

        public ClusterAdopted {
            replicas = List.copyOf(replicas);
            abandoned = List.copyOf(abandoned);
            evidence = List.copyOf(evidence);
        }
    }
}
