package io.matriarch.failover;

import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.HostProbe;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.event.TaskKind;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.internal.report.FrozenPrimary;
import io.matriarch.protocol.internal.site.SiteReport;
import io.matriarch.protocol.internal.sync.SyncPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The health of the primary. */
public sealed interface LeaderCondition {

    /** It accepts writes under its lease, or nothing shows otherwise yet. */
    record Well() implements LeaderCondition {}

    /**
     * Its PostgreSQL is being restarted or answers late, or its agent has only just connected, and the timeout for that
     * has not passed.
     */
    record Working() implements LeaderCondition {}

    /** Its agent has reported since {@code seenAt} that no process of PostgreSQL is left. */
    record Stopped(Optional<Lsn> endOfWal, Instant seenAt) implements LeaderCondition {}

    /** Its agent is reachable, and PostgreSQL does not serve as a primary. */
    record Unhealthy(String what, Trouble trouble, Instant seenAt) implements LeaderCondition {

        /** Whether load can cause it. */
        boolean mayBeSlowness() {
            return switch (trouble) {
                case COMMITS_HANG, SILENT -> true;
                case DESERTED, NO_ROOM, ENDING, ON_ITS_WAY -> false;
            };
        }
    }

    /** Why a primary with a reachable agent is unhealthy. */
    enum Trouble {
        /** Commits do not reach its own disk. */
        COMMITS_HANG,
        /** Commits wait for standbys that it does not reach, or that do not reach it. */
        DESERTED,
        /** Its disk is full, so it refuses writes, and the standbys have space. */
        NO_ROOM,
        /** It does not answer its agent. */
        SILENT,
        /** Its postmaster has exited or is exiting; some processes may be left. */
        ENDING,
        /** It starts, or lacks the leader key. */
        ON_ITS_WAY
    }

    /** Its agent does not report. */
    record Unreachable(Duration silence, boolean hostAnswers) implements LeaderCondition {}

    /**
     * Whether a report shows a serving primary. The leader of a standby cluster holds the key and accepts no writes.
     */
    static boolean leads(ClusterState state, AgentReport report) {
        return state.isStandby() ? report.holdsAsStandby() : report.servesWrites();
    }

    /** The condition of {@code leader} as of {@code now}. */
    static LeaderCondition of(ClusterState state, Leadership leader, Observations seen, Timings timings, Instant now) {
        var node = seen.node(leader.instance());
        return switch (node.contact()) {
            case Contact.Detached gone -> whenDetached(gone, node, seen, timings, now);
            case Contact.Attached here when isStillLooking(here, node, timings, now) -> new Working();
            case Contact.Attached _
            when isSilentAndRefusing(state, leader, seen, timings, now) ->
                new Unreachable(Duration.between(node.reportedAt().orElse(now), now), true);
            case Contact.Attached here ->
                node.word()
                        .map(report -> whenAttached(state, leader, seen, report, timings, now))
                        .orElseGet(() -> new Unreachable(
                                Duration.between(node.reportedAt().orElse(here.since()), now), true));
        };
    }

    /**
     * An agent that has just connected has not reported yet, or has not checked its server yet, so the last report is
     * old.
     */
    private static boolean isStillLooking(Contact.Attached here, NodeView node, Timings timings, Instant now) {
        var silent = node.word().isEmpty();
        var blind = node.postgres()
                .filter(server -> server.state() == ServerState.UNKNOWN)
                .isPresent();
        return silent
                ? now.isBefore(here.since().plus(timings.tolerance()))
                : blind && now.isBefore(here.since().plus(timings.silence()));
    }

    /** A silent agent is not waited for when the host has rebooted, say, and refuses the connections of a standby. */
    private static boolean isSilentAndRefusing(
            ClusterState state, Leadership leader, Observations seen, Timings timings, Instant now) {
        var address = state.instance(leader.instance()).orElseThrow().spec().address();
        var lately = now.minus(timings.silence());
        return seen.node(leader.instance()).word().isPresent()
                && !seen.node(leader.instance()).reportedAfter(lately)
                && (state.isQuorum() || new SynchronousStandbys(state, leader, seen, timings, now).areRequired())
                && state.instances().keySet().stream()
                        .map(seen::node)
                        .filter(standby -> standby.reportedAfter(lately))
                        .anyMatch(standby -> standby.probed(address).equals(Optional.of(HostProbe.Result.REFUSED)));
    }

    private static LeaderCondition whenDetached(
            Contact.Detached gone, NodeView node, Observations seen, Timings timings, Instant now) {
        var silence = Duration.between(node.reportedAt().orElse(gone.since()), now);
        var patience = node.report().isPresent() ? timings.silence() : untilHeardAtAll(gone, seen, timings, now);
        return silence.compareTo(patience) < 0 ? new Well() : new Unreachable(silence, gone.hostAnswers());
    }

    /**
     * The timeout for an agent's first report. An orchestrator that has just started and reaches no agent may itself be
     * cut off, so the time counts from its first connection to any of them.
     */
    private static Duration untilHeardAtAll(Contact.Detached gone, Observations seen, Timings timings, Instant now) {
        var usual = timings.silence().multipliedBy(4);
        var most = usual.plus(timings.lease().ttl());
        var deaf = seen.attachedSince()
                .map(first -> Duration.between(gone.since(), first))
                .orElseGet(() -> Duration.between(gone.since(), now));
        var patience = deaf.isNegative() ? usual : usual.plus(deaf);
        return patience.compareTo(most) < 0 ? patience : most;
    }

    private static LeaderCondition whenAttached(
            ClusterState state,
            Leadership leader,
            Observations seen,
            AgentReport report,
            Timings timings,
            Instant now) {
        var node = seen.node(leader.instance());
        var server = report.postgres();
        var seenAt = node.reportedAt().orElse(now);
        // In a pause no failover ends the wait, so a primary that is not strict goes on without its standbys.
        var goesOnAlone = state.paused() && !SyncPolicy.of(state.settings()).strict();
        var deserted = report.commitsWait()
                && !goesOnAlone
                && new SynchronousStandbys(state, leader, seen, timings, now).isDeserted();
        var full = server.isWritable() && Room.isOnlyElsewhere(state, leader.instance(), seen);
        if (leads(state, report) && !deserted && !full) {
            // One late report of a standby must not end the suspicion, or pg_failover_delay would begin again.
            return report.commitsWait() && new DelayedFailover(state, leader, seen, timings, now).isRunning()
                    ? new Working()
                    : new Well();
        }
        if ((isBeingRestarted(state, leader, seen, timings, now) || isBeingCloned(state, leader))
                && !hasLostItsLease(report, seen, timings, now)) {
            return new Working();
        }
        // Its members have the same WAL, so the next leader would have to do the same.
        if (state.isStandby()
                && report.heldEpoch().isPresent()
                && report.site().filter(SiteReport::rebuilding).isPresent()) {
            return new Working();
        }
        var late = server.state() == ServerState.UNKNOWN && report.heldEpoch().isPresent();
        if (late
                && state.suspicion().isEmpty()
                && WalProgress.absentFor(state, leader, seen, timings, now).compareTo(timings.tolerance()) < 0) {
            return new Working();
        }
        return switch (server.state()) {
            case ABSENT, STOPPED, CRASHED, INITIALIZING, CLONING, REWINDING ->
                new Stopped(server.position(), node.stoppedSince().orElse(seenAt));
            case STARTING, STOPPING, RUNNING, UNKNOWN ->
                new Unhealthy(describe(report), trouble(report, deserted, full), seenAt);
        };
    }

    private static Trouble trouble(AgentReport report, boolean deserted, boolean full) {
        var server = report.postgres();
        if (server.isWritable() && report.commitsHang()) {
            return Trouble.COMMITS_HANG;
        }
        if (server.isWritable() && deserted) {
            return Trouble.DESERTED;
        }
        if (full) {
            return Trouble.NO_ROOM;
        }
        return switch (server.state()) {
            case UNKNOWN -> Trouble.SILENT;
            case STOPPING -> Trouble.ENDING;
            case RUNNING, STARTING, ABSENT, INITIALIZING, CLONING, REWINDING, STOPPED, CRASHED -> Trouble.ON_ITS_WAY;
        };
    }

    /** The leader of a standby cluster may be reinitialized. */
    private static boolean isBeingCloned(ClusterState state, Leadership leader) {
        return state.isStandby()
                && state.instance(leader.instance())
                        .flatMap(instance -> instance.task())
                        .filter(task -> task.kind() == TaskKind.REINIT)
                        .isPresent();
    }

    /**
     * Another orchestrator with another clock may have started the restart, so it counts from this one's start at the
     * earliest.
     */
    private static boolean isBeingRestarted(
            ClusterState state, Leadership leader, Observations seen, Timings timings, Instant now) {
        return state.instance(leader.instance())
                .flatMap(instance -> instance.task())
                .filter(task -> task.kind() == TaskKind.RESTART)
                .map(task -> state.terminationDecided(task.operation(), true)
                        // A failure during the drain does not get the time of a restart again.
                        .filter(sent -> state.suspicion()
                                .filter(failure -> !failure.since().isAfter(sent))
                                .isEmpty())
                        .orElse(task.startedAt()))
                .map(sent -> sent.isAfter(seen.startedAt()) ? sent : seen.startedAt())
                .filter(since -> now.isBefore(since.plus(timings.restart())))
                .isPresent();
    }

    /**
     * It may not start without a write deadline, and has not got the leader key back for some time, so its agent cannot
     * reach etcd.
     */
    private static boolean hasLostItsLease(AgentReport report, Observations seen, Timings timings, Instant now) {
        return report.authority().isZero()
                && seen.key() instanceof LeaderKey.Absent
                && !now.isBefore(seen.keySince().plus(timings.silence()));
    }

    private static String describe(AgentReport report) {
        var server = report.postgres();
        var role = server.role()
                .map(r -> " as " + r.name().toLowerCase(java.util.Locale.ROOT))
                .orElse("");
        var lease = report.heldEpoch().isPresent() ? "" : ", and the leader key is not held";
        var ailment = report.ailment().map(what -> "; " + what.words()).orElse("");
        return "PostgreSQL is %s%s%s%s%s"
                .formatted(
                        server.state().name().toLowerCase(java.util.Locale.ROOT),
                        role,
                        lease,
                        ailment,
                        FrozenPrimary.failure(report)
                                .map(why -> " (" + why + ")")
                                .orElse(""));
    }
}
