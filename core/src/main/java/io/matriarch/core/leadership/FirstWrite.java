package io.matriarch.core.leadership;

import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.evidence.PhaseDuration.Phase;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A failover is complete only when the new primary has acknowledged a write. The journal records it as primary from its
 * promotion on, because a standby may have to be rewound to it before that write can be acknowledged.
 */
public final class FirstWrite {

    private FirstWrite() {}

    /** The event for a candidate that has been promoted. */
    static ClusterEvent promoted(
            ClusterState state,
            Observations observed,
            LeadershipChange.Failover failover,
            Timeline timeline,
            Instant now) {
        return state.isStandby() || isAcknowledged(observed, failover)
                ? completed(failover, timeline, now)
                : new LeaderPromoted(failover.operation(), failover.epoch(), failover.to(), timeline, now);
    }

    /** The end of the failover that promoted {@code leader}, once a write has been acknowledged. */
    public static Optional<ClusterEvent> completion(Leadership leader, Observations observed, Instant now) {
        return leader.unfinished().orElse(null) instanceof LeadershipChange.Failover failover
                        && isAcknowledged(observed, failover)
                ? Optional.of(completed(failover, leader.timeline(), now))
                : Optional.empty();
    }

    /** {@code events}, after the end of an unfinished failover if they begin another change of primary. */
    public static List<ClusterEvent> superseding(ClusterState state, List<ClusterEvent> events, Instant now) {
        return state.leader()
                .flatMap(Leadership::unfinished)
                .filter(_ -> events.stream()
                        .reduce(state, ClusterState::evolve, (_, last) -> last)
                        .change()
                        .isPresent())
                .<ClusterEvent>map(failover -> new FailoverAbandoned(
                        failover.operation(),
                        failover.epoch(),
                        failover.subject(),
                        "it was promoted, but the next leader change started before an acknowledged write was reported",
                        now))
                .map(end -> Stream.concat(Stream.of(end), events.stream()).toList())
                .orElse(events);
    }

    private static boolean isAcknowledged(Observations observed, LeadershipChange.Failover failover) {
        return observed.node(failover.to())
                .currentReport()
                .filter(AgentReport::servesWrites)
                .filter(report -> report.heldEpoch().equals(Optional.of(failover.epoch())))
                .filter(report -> report.awaitsFirstWrite().isEmpty()
                        && report.postgres().timeline().isPresent())
                .isPresent();
    }

    public static FailoverCompleted completed(LeadershipChange.Failover failover, Timeline timeline, Instant now) {
        return new FailoverCompleted(
                failover.operation(),
                failover.epoch(),
                failover.to(),
                timeline,
                List.of(
                        CandidateProgress.phase(Phase.DETECT, failover.failedAt(), failover.suspectedAt()),
                        CandidateProgress.phase(Phase.FENCE, failover.suspectedAt(), failover.startedAt()),
                        CandidateProgress.phase(Phase.PROMOTE, failover.startedAt(), now)),
                now);
    }
}
