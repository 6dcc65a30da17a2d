package io.matriarch.core.leadership;

import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A failover that an orchestrator may have recovered from its journal. The one that decided it may have died before
 * telling any agent. The old primary may then have restarted in place, and served for a long time.
 *
 * @param replaced the old primary, if it has to be fenced
 */
record RecoveredFailover(
        ClusterState state,
        Observations observed,
        Timings timings,
        Instant now,
        LeadershipChange.Failover change,
        Optional<InstanceId> replaced) {

    /** Whether agents may be told yet. The old primary and the other candidates report first, for a bounded time. */
    boolean mayBeTold() {
        if (hasWaitedForReports()) {
            return true;
        }
        return replaced.map(leader -> (hasLostKey(leader) || isStoppedOrTold(leader))
                        && (!isRecovered() || (haveRivalsReported() && ahead().isEmpty())))
                .orElse(true);
    }

    private boolean hasWaitedForReports() {
        return !now.isBefore(observed.startedAt().plus(timings.silence()));
    }

    /** Whether it was decided before this orchestrator started. */
    private boolean isRecovered() {
        return !change.startedAt().isAfter(observed.startedAt());
    }

    private boolean hasLostKey(InstanceId leader) {
        return !(observed.key() instanceof LeaderKey.Unknown) && !observed.isHeldBy(leader);
    }

    private boolean isStoppedOrTold(InstanceId leader) {
        return observed.node(leader)
                .currentReport()
                .filter(word -> word.postgres().isStopped() || !word.accepted().isBefore(change.epoch()))
                .isPresent();
    }

    private boolean haveRivalsReported() {
        return rivals().allMatch(id -> observed.node(id).currentReport().isPresent());
    }

    /** The other promotable members, without the old primary. */
    private Stream<InstanceId> rivals() {
        return state.instances().values().stream()
                .filter(instance ->
                        new HostEligibility(state, instance).asCandidate().mayBePromoted()
                                && !state.isLedBy(instance.id()))
                .map(InstanceState::id)
                .filter(id -> !id.equals(change.to()));
    }

    /**
     * Why the candidate may lack acknowledged commits: the old primary has served since, and it or another member has
     * more WAL. An older report of the candidate does not count, because it may have caught up.
     */
    Optional<String> whyCandidateIsBehind() {
        return ahead().filter(rival -> hasWaitedForReports() || hasCandidateReportedSince(rival))
                .map(id -> "%s now has more WAL than the chosen candidate %s".formatted(id, change.to()));
    }

    private boolean hasCandidateReportedSince(InstanceId rival) {
        var chosen = observed.node(change.to()).reportedAt();
        return observed.node(rival)
                .reportedAt()
                .filter(at -> chosen.filter(since -> !since.isBefore(at)).isPresent())
                .isPresent();
    }

    /** A member that reports more WAL than a candidate that was chosen before this orchestrator started. */
    private Optional<InstanceId> ahead() {
        var thoughtLost = state.suspicion().isPresent() && change.restored().isEmpty();
        return replaced.filter(_ -> thoughtLost && isRecovered())
                .flatMap(leader -> serverIfUntold(change.to())
                        .flatMap(chosen -> Stream.concat(Stream.of(leader), rivals())
                                .filter(id -> serverIfUntold(id)
                                        .filter(rival -> hasMoreWal(rival, chosen))
                                        .isPresent())
                                .findFirst()));
    }

    /** The server of {@code id}, if it accepts no writes and its agent has not received the change. */
    private Optional<PostgresReport> serverIfUntold(InstanceId id) {
        return observed.node(id)
                .currentReport()
                .filter(word -> word.accepted().isBefore(change.epoch()))
                .map(AgentReport::postgres)
                .filter(server -> !server.mayBeWritable());
    }

    private static boolean hasMoreWal(PostgresReport rival, PostgresReport chosen) {
        return rival.timeline().equals(chosen.timeline())
                && rival.position().isPresent()
                && chosen.position()
                        .filter(end -> !end.isAtLeast(rival.position().get()))
                        .isPresent();
    }
}
