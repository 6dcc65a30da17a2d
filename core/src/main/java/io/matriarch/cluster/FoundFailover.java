package io.matriarch.cluster;

import io.matriarch.failover.Observations;
import io.matriarch.failover.Timings;
import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.InstanceState;
import io.matriarch.protocol.cluster.LeadershipChange;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.host.Standing;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A failover that an orchestrator may have found in its journal. The one that decided it may have died before it told anybody: then the old
 * leader may have restarted where it is, and have led on for long.
 *
 * @param replaced who led before and has to be out; empty when that does not matter
 */
record FoundFailover(
        ClusterState state,
        Observations seen,
        Timings timings,
        Instant now,
        LeadershipChange.Failover change,
        Optional<InstanceId> replaced) {

    /** Whether somebody may be told of it by now: all who have a say in that are heard first, for a bounded time. */
    boolean isDue() {
        if (isHeardLongEnough()) {
            return true;
        }
        return replaced.map(leader ->
                        (isFree(leader) || isOut(leader)) && (!isFound() || (areRivalsHeard() && ahead().isEmpty())))
                .orElse(true);
    }

    private boolean isHeardLongEnough() {
        return !now.isBefore(seen.startedAt().plus(timings.silence()));
    }

    /** Whether it was decided before this orchestrator had heard anything. */
    private boolean isFound() {
        return !change.startedAt().isAfter(seen.startedAt());
    }

    private boolean isFree(InstanceId leader) {
        return !(seen.key() instanceof LeaderKey.Unknown) && !seen.isHeldBy(leader);
    }

    private boolean isOut(InstanceId leader) {
        return seen.node(leader)
                .word()
                .filter(word -> word.postgres().isStopped() || !word.accepted().isBefore(change.epoch()))
                .isPresent();
    }

    private boolean areRivalsHeard() {
        return rivals().allMatch(id -> seen.node(id).word().isPresent());
    }

    /** Who else could lead, but for the old leader. */
    private Stream<InstanceId> rivals() {
        return state.instances().values().stream()
                .filter(instance ->
                        new Standing(state, instance).asCandidate().mayLead() && !state.isLedBy(instance.id()))
                .map(InstanceState::id)
                .filter(id -> !id.equals(change.to()));
    }

    /**
     * Whether the old leader has led on since, and is gone again: who was chosen may lack what was acknowledged meanwhile, and another has
     * it, or the old leader's own disk. What the chosen one had said before is no answer to that: it may have all of it by now.
     */
    Optional<String> outrun() {
        return ahead().filter(rival -> isHeardLongEnough() || isHeardSince(rival))
                .map(id -> "%s now has more WAL than the chosen candidate %s".formatted(id, change.to()));
    }

    private boolean isHeardSince(InstanceId rival) {
        var chosen = seen.node(change.to()).reportedAt();
        return seen.node(rival)
                .reportedAt()
                .filter(at -> chosen.filter(since -> !since.isBefore(at)).isPresent())
                .isPresent();
    }

    /** Who has more than the one that was chosen before this orchestrator began, by their last words. */
    private Optional<InstanceId> ahead() {
        var thoughtLost = state.suspicion().isPresent() && change.restored().isEmpty();
        return replaced.filter(_ -> thoughtLost && isFound())
                .flatMap(leader -> unaware(change.to())
                        .flatMap(chosen -> Stream.concat(Stream.of(leader), rivals())
                                .filter(id -> unaware(id)
                                        .filter(rival -> hasMore(rival, chosen))
                                        .isPresent())
                                .findFirst()));
    }

    /** The server of {@code id}, if it accepts no writes and nobody has told its agent of the change. */
    private Optional<PostgresReport> unaware(InstanceId id) {
        return seen.node(id)
                .word()
                .filter(word -> word.accepted().isBefore(change.epoch()))
                .map(AgentReport::postgres)
                .filter(server -> !server.mayBeWritable());
    }

    private static boolean hasMore(PostgresReport rival, PostgresReport chosen) {
        return rival.timeline().equals(chosen.timeline())
                && rival.position().isPresent()
                && chosen.position()
                        .filter(end -> !end.isAtLeast(rival.position().get()))
                        .isPresent();
    }
}
