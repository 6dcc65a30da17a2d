package io.matriarch.core.backup;

import io.matriarch.core.catalog.CatalogDecisions;
import io.matriarch.core.decision.OperationEndings;
import io.matriarch.core.failover.FailoverDecision;
import io.matriarch.core.failover.FailoverPolicy;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.TaskEvents.SystemRestored;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.InstanceTask;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Acts on the outcome of a restore. The cluster is untouched until the data are completely recovered. Then their
 * instance becomes primary with them in a new epoch, and all others follow.
 */
public final class RestoreProgress {

    private RestoreProgress() {}

    public static List<ClusterEvent> events(
            ClusterState state, Observations observed, InstanceState instance, Instant now) {
        var task = instance.task().orElseThrow();
        var outcome = observed.node(instance.id()).report().flatMap(report -> report.outcomeOf(task.operation()));
        if (outcome.isEmpty()) {
            return List.of();
        }
        var failure = outcome.get()
                .failure()
                .or(() -> overtaken(state, task))
                .or(() -> unfenced(state, observed, instance.id(), now));
        if (failure.isPresent()) {
            return List.of(OperationEndings.failed(instance.id(), task, failure.get(), now));
        }
        // The agent stops PostgreSQL and replaces the data directory before it asks for the leader key.
        return state.change().isPresent() || observed.key() instanceof LeaderKey.Unknown
                ? List.of()
                : CatalogDecisions.onRestore(
                        state, new FailoverDecision(state, observed, now).afterRestore(instance.id(), task));
    }

    /**
     * Timelines are told apart by their numbers alone, and the new primary's may have the number that the restored data
     * have.
     */
    public static Optional<String> overtaken(ClusterState state, InstanceTask task) {
        return state.leader()
                .filter(leader -> leader.since().isAfter(task.startedAt()))
                .map(leader ->
                        "%s became primary during the restore, on a timeline that the restored data does not include; run the restore again"
                                .formatted(leader.instance()));
    }

    /** A reachable primary stops when it is told to. An unreachable one has to be fenced. */
    private static Optional<String> unfenced(
            ClusterState state, Observations observed, InstanceId instance, Instant now) {
        return state.leader()
                .filter(leader -> !leader.instance().equals(instance)
                        && !observed.node(leader.instance()).isAttached())
                .flatMap(leader -> FailoverPolicy.signsOfLife(state, leader, observed, now)
                        .map(why -> "%s may still accept writes: %s".formatted(leader.instance(), why)));
    }

    /** For a backup of another major version. It is recorded with the promotion: if the candidate is lost before, the others still have the cluster's data. */
    public static Optional<ClusterEvent> systemRestored(
            ClusterState state, LeadershipChange.Failover change, Instant now) {
        return change.restored()
                .flatMap(RestoreSpec::source)
                .filter(source -> !state.system().equals(Optional.of(source.system())))
                .map(source -> new SystemRestored(
                        change.operation(), change.to(), source.system(), source.majorVersion(), now));
    }
}
