package io.matriarch.agent.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.agent.patroni.PatroniWords;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.SynchronousReads;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.spec.NamedSetting;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The agent's state from which the REST port answers. Times are monotonic nanoseconds.
 *
 * @param report the last one
 * @param writeDeadlineNanos until when the server may accept writes
 * @param failsafe whether it accepts writes although its lease has expired, because other members extend its write
 *     deadline
 * @param serverAway whether the server has ended or starts, and may be back in a moment
 * @param lastPrimaryNanos when it last accepted writes as primary, unless another member has replaced it
 * @param leader the primary or standby leader, as far as this agent knows
 * @param lastStepNanos when the agent's loop last took a step
 * @param history the timeline history in Patroni's format, as far as it is known
 * @param etcdSeenEpochSeconds when a write to etcd last succeeded; 0 if none has
 */
public record Snapshot(
        AgentReport report,
        AgentConfig config,
        Optional<Long> writeDeadlineNanos,
        boolean failsafe,
        boolean serverAway,
        Optional<Long> lastPrimaryNanos,
        Optional<InstanceId> leader,
        long lastStepNanos,
        JsonNode history,
        long etcdSeenEpochSeconds) {

    private static final Duration LONGEST_BETWEEN_LEADERS = Duration.ofSeconds(5);

    PostgresReport server() {
        return report.postgres();
    }

    boolean isRunning() {
        return server().state() == ServerState.RUNNING;
    }

    /** Only a writable server whose write deadline has not passed counts as primary. */
    boolean isLeaderAt(long now) {
        return server().isWritable()
                && writeDeadlineNanos.filter(until -> now - until < 0).isPresent();
    }

    /** Whether it is a standby leader with a valid lease. */
    boolean isStandbyLeaderAt(long now) {
        return PatroniWords.isStandbyLeader(report(), config())
                && writeDeadlineNanos.filter(until -> now - until < 0).isPresent();
    }

    /**
     * Whether new clients of the primary's pooler should come here. Between two primaries they go to the last one,
     * where they wait instead of being refused. That lasts only a moment, because an isolated agent does not learn of
     * the successor.
     */
    boolean poolsForLeaderAt(long now) {
        return isLeaderAt(now)
                || lastPrimaryNanos
                        .filter(last -> now - last < LONGEST_BETWEEN_LEADERS.toNanos())
                        .isPresent();
    }

    boolean isReplica() {
        return isRunning()
                && server().role().filter(role -> role == ServerRole.STANDBY).isPresent();
    }

    /** Whether it is in the synchronous standby set in quorum mode, and streams from the primary. */
    boolean isSynchronous(Lookups lookups) {
        return isStreaming()
                && Member.of(config.instance(), config.members())
                        .filter(self -> isInSyncSet(self, lookups))
                        .isPresent()
                && leader.flatMap(id -> Member.of(id, config.members()))
                        .map(Member::address)
                        .equals(server().upstream().flatMap(PostgresReport.Upstream::address));
    }

    /** Under remote_apply, a standby that has just become synchronous may not have replayed the earlier commits, and one without etcd may have been dropped. */
    boolean passesSync(Lookups lookups) {
        return isSynchronous(lookups)
                && (!SynchronousReads.arePromised(config.settings())
                        || lookups.synchronous()
                                .filter(_ -> lookups.hasLeader())
                                .filter(record -> record.inForce().stream()
                                        .allMatch(set -> set.standbys().contains(config.instance())))
                                .isPresent());
    }

    /** Whether {@code member} is a synchronous standby: by the key {@code sync}, or else by its tags. */
    boolean isInSyncSet(Member member, Lookups lookups) {
        return config.settings().rpoBytes() == 0
                && config.settings().databaseSettings().upstream().isEmpty()
                && lookups.synchronous()
                        .map(record -> record.current().standbys().contains(member.instance()))
                        .orElseGet(() ->
                                !member.patroni().nosync() && member.delay().isEmpty());
    }

    String name() {
        return PatroniWords.name(config.instance(), config);
    }

    Optional<String> replicationState() {
        return PatroniWords.replicationState(server(), config);
    }

    /** The commit time of the last replayed transaction, given the host's time {@code now}. */
    Optional<Instant> replayedAt(Instant now) {
        return server().supplies()
                .behind()
                .map(behind -> now.minus(behind).minus(config.delay().orElse(Duration.ZERO)));
    }

    /** Whether it is a standby whose last replayed commit is older than {@code pg_replica_max_lag}, and that may lack later ones. */
    boolean exceedsMaxLag() {
        var limit = config.settings().value(NamedSetting.REPLICA_MAX_LAG).filter(Duration::isPositive);
        if (limit.isEmpty()
                || !isReplica()
                || config.settings().databaseSettings().upstream().isPresent()) {
            return false;
        }
        return server().supplies()
                        .behind()
                        .map(age -> age.compareTo(limit.get()) > 0)
                        .orElse(!isStreaming())
                && !hasReplayedAllOfThePrimary(limit.get());
    }

    /** Without heartbeat writes, the last commit of an idle primary can have any age. */
    private boolean hasReplayedAllOfThePrimary(Duration within) {
        var primary = leader.flatMap(id -> Member.of(id, config.members())).map(Member::address);
        return isStreaming()
                && server().upstream()
                        .filter(upstream ->
                                primary.isPresent() && upstream.address().equals(primary))
                        .flatMap(PostgresReport.Upstream::silence)
                        .filter(silence -> silence.compareTo(within) < 0)
                        .isPresent()
                && server().replay()
                        .flatMap(PostgresReport.Replay::upstreamEnd)
                        .flatMap(end -> server().replayed().filter(replayed -> replayed.isAtLeast(end)))
                        .isPresent();
    }

    boolean isStreaming() {
        return isReplica()
                && server().upstream()
                        .filter(PostgresReport.Upstream::streaming)
                        .isPresent();
    }
}
