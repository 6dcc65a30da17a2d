package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.discard.FoundHistory;
import io.matriarch.protocol.spec.UpstreamSpec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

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
public record ClusterAdopted(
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
