package io.matriarch.agent.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.agent.patroni.PatroniWords;
import io.matriarch.protocol.agent.AgentConfig;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.agent.PostgresReport.ServerRole;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.sync.SynchronousReads;
import io.matriarch.protocol.spec.NamedSetting;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What an agent answers from. Times are monotonic nanoseconds.
 *
 * @param report the last one
 * @param authorityUntilNanos until when the server may accept writes
 * @param failsafe whether it accepts writes although its lease has run out, for others confirm that nobody else leads
 * @param serverAway whether the server has ended or starts, and may be back in a moment
 * @param ledNanos when it last led and accepted writes, unless another has taken its place
 * @param leader who leads, as far as is known here
 * @param beatNanos when the agent's loop last went round
 * @param history Patroni's lines of it, as far as known
 * @param etcdSeenEpochSeconds when etcd last took something from us; 0 when it never did
 */
public record Snapshot(
        AgentReport report,
        AgentConfig config,
        Optional<Long> authorityUntilNanos,
        boolean failsafe,
        boolean serverAway,
        Optional<Long> ledNanos,
        Optional<InstanceId> leader,
        long beatNanos,
        JsonNode history,
        long etcdSeenEpochSeconds) {

    private static final Duration LONGEST_BETWEEN_LEADERS = Duration.ofSeconds(5);

    PostgresReport server() {
        return report.postgres();
    }

    boolean isRunning() {
        return server().state() == ServerState.RUNNING;
    }

    /** A primary whose authority lasts: the only one that may be called so. */
    boolean isLeaderAt(long now) {
        return server().isWritable()
                && authorityUntilNanos.filter(until -> now - until < 0).isPresent();
    }

    /** Who leads a standby cluster under its lease. */
    boolean isStandbyLeaderAt(long now) {
        return PatroniWords.isStandbyLeader(report(), config())
                && authorityUntilNanos.filter(until -> now - until < 0).isPresent();
    }

    /**
     * Whether new clients of the leader's pooler shall come here. Between two leaders that is where the last one was: there they wait,
     * instead of being turned away. For a moment only, for an agent that hears from nobody does not know who leads.
     */
    boolean poolsForLeaderAt(long now) {
        return isLeaderAt(now)
                || ledNanos.filter(last -> now - last < LONGEST_BETWEEN_LEADERS.toNanos())
                        .isPresent();
    }

    boolean isReplica() {
        return isRunning()
                && server().role().filter(role -> role == ServerRole.STANDBY).isPresent();
    }

    /** Whether the leader counts what it acknowledges: in quorum mode, and if it streams from that one. */
    boolean isSynchronous(Inquiry inquiry) {
        return isStreaming()
                && Member.of(config.instance(), config.members())
                        .filter(self -> counts(self, inquiry))
                        .isPresent()
                && leader.flatMap(id -> Member.of(id, config.members()))
                        .map(Member::address)
                        .equals(server().upstream().flatMap(PostgresReport.Upstream::address));
    }

    /** Under remote_apply, a standby that has just become synchronous may not have replayed the earlier commits, and one without etcd may have been dropped. */
    boolean passesSync(Inquiry inquiry) {
        return isSynchronous(inquiry)
                && (!SynchronousReads.arePromised(config.settings())
                        || inquiry.synchronous()
                                .filter(_ -> inquiry.hasLeader())
                                .filter(record -> record.inForce().stream()
                                        .allMatch(set -> set.standbys().contains(config.instance())))
                                .isPresent());
    }

    /** Whether a leader counts what {@code member} acknowledges: by the key {@code sync}, or else by its tags. */
    boolean counts(Member member, Inquiry inquiry) {
        return config.settings().rpoBytes() == 0
                && config.settings().inside().upstream().isEmpty()
                && inquiry.synchronous()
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

    /** When what a standby replayed last was committed, as far as the host's clock says {@code now}. */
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
                || config.settings().inside().upstream().isPresent()) {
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
