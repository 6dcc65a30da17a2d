package io.matriarch.agent;

import io.matriarch.agent.postgres.ServerErrors;
import io.matriarch.protocol.Withers;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerLog;
import io.matriarch.agent.postgres.internal.WalStorage;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.TestedVersions;
import io.matriarch.protocol.internal.WalDamage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds WAL that cannot be read: on a standby when its replay stops short of what it has received, and on a primary before it is started.
 *
 * @param damage stays across restarts, until replay has passed it
 * @param verifying whether a verification has begun since the server last started or stopped
 * @param checkedNanos when a check last ended, since then
 * @param endLost whether the last poll found a standby that cannot tell how much it has received
 * @param restarts because of the damage
 * @param successor the timeline that has replaced this stopped primary's; it stays when the member that showed it no longer answers
 */
@Withers
record WalIntegrity(
        Optional<WalDamage> damage,
        boolean verifying,
        Optional<Long> checkedNanos,
        boolean endLost,
        int restarts,
        Optional<Timeline> successor)
        implements WalIntegrityBuilder.With {

    static final WalIntegrity UNCHECKED =
            new WalIntegrity(Optional.empty(), false, Optional.empty(), false, 0, Optional.empty());

    /** PostgreSQL itself tries again several times in this time. */
    private static final Duration STALLED = Duration.ofSeconds(2);

    private static final Duration CHECK_AGAIN = Duration.ofSeconds(3);
    private static final Duration VERIFY_AGAIN = Duration.ofSeconds(15);
    private static final int RESTARTS_BEFORE_CLONE = 2;
    private static final Duration VERIFIED_FOR = Duration.ofSeconds(1);
    private static final int CRASHES = 3;

    WalIntegrity outdated() {
        return new WalIntegrity(damage, false, Optional.empty(), false, restarts, Optional.empty());
    }

    /** After a poll of the running server. */
    WalIntegrity after(PostgresReport report) {
        if (damage.isPresent() && (report.isWritable() || hasPassedDamage(report))) {
            return UNCHECKED;
        }
        var lost = report.position().isEmpty() && report.replayed().isPresent();
        return lost == endLost ? this : withEndLost(lost);
    }

    private boolean hasPassedDamage(PostgresReport report) {
        var readable = damage.flatMap(WalDamage::readable).orElse(Lsn.ZERO);
        return report.position().isPresent()
                && report.replayed().isPresent()
                && (!readable.isAtLeast(report.replayed().get())
                        || (isStreaming(report) && report.replayed().equals(report.position())));
    }

    private static boolean isStreaming(PostgresReport report) {
        return report.upstream().filter(PostgresReport.Upstream::streaming).isPresent();
    }

    /**
     * The timeline of a successor that the order to lead does not account for. An etcd that was restored from a snapshot would still grant the
     * leader key for that order. A decision that knows the successor has reserved a later timeline.
     */
    Optional<Timeline> unknownSuccessor(Pledge pledge) {
        return successor.filter(timeline -> pledge.assignment().orElse(null) instanceof Assignment.Lead goal
                && goal.upstream().isEmpty()
                && goal.restored().isEmpty()
                && goal.timeline()
                        .filter(reserved -> reserved.compareTo(timeline) > 0)
                        .isEmpty());
    }

    static boolean isReplaced(Turn turn) {
        return turn.server.storage().wal().unknownSuccessor(turn.pledge).isPresent();
    }

    /** The upstream has changed, and may be able to supply the WAL. */
    WalIntegrity recheck() {
        return withCheckedNanos(Optional.empty());
    }

    /** Whether the running standby is stuck at WAL that no member could supply. A restart makes it fetch that from its upstream or the archive. */
    boolean needsRestart() {
        return damage.isPresent() && checkedNanos.isPresent() && !endLost;
    }

    boolean needsClone() {
        return damage.isPresent() && restarts >= RESTARTS_BEFORE_CLONE;
    }

    static void restarted(Turn turn) {
        var wal = turn.server.storage().wal();
        if (wal.needsRestart()) {
            set(turn, new WalIntegrity(wal.damage, false, Optional.empty(), false, wal.restarts + 1, wal.successor));
        }
    }

    /** Has the WAL of a running standby examined if its replay cannot go on. */
    static void watch(Turn turn) {
        var server = turn.server;
        if (server.isUp()
                && !server.mayWrite()
                && turn.duty.isIdle()
                && server.storage().gate().isEmpty()
                && isStalled(turn)
                && isCheckDue(turn, CHECK_AGAIN)
                && turn.mayTry()) {
            turn.serve(new ServerWork.RepairWal(
                    server.seen().replayed(), server.seen().position(), others(turn)));
        }
    }

    private static boolean isStalled(Turn turn) {
        var server = turn.server;
        var seen = server.seen();
        if (seen.state() == ServerState.STARTING) {
            return server.following().isEmpty() && turn.isDue(server.sinceNanos() + STALLED.toNanos());
        }
        return seen.startupIs(PostgresReport.Startup.WAITING_FOR_WAL)
                && (server.storage().wal().endLost
                        ? !isStreaming(seen)
                        : !seen.replayed().equals(seen.position())
                                && turn.isDue(server.appliedNanos() + STALLED.toNanos()));
    }

    private static boolean isCheckDue(Turn turn, Duration pause) {
        return turn.server
                .storage()
                .wal()
                .checkedNanos
                .map(last -> turn.isDue(last + pause.toNanos()))
                .orElse(true);
    }

    /**
     * Whether a stopped primary may be started. Crash recovery ends silently at the first unreadable record, and the server would then write
     * other WAL at positions that its standbys have acknowledged.
     *
     * @param now whether nothing else is waited for; members that were down at an earlier check are asked again then
     */
    static boolean mayStartPrimary(Turn turn, Assignment.Lead goal, boolean now) {
        var wal = turn.server.storage().wal();
        var isChecked = wal.checkedNanos
                .filter(at -> !now || !turn.hasCome(at + VERIFIED_FOR.toNanos()))
                .isPresent();
        if (goal.mayInitialize() || goal.restored().isPresent() || (isChecked && wal.damage.isEmpty())) {
            return true;
        }
        if (turn.duty.side().isEmpty() && (wal.damage.isEmpty() || isCheckDue(turn, VERIFY_AGAIN))) {
            set(turn, wal.with().verifying(true).endLost(false).restarts(0).build());
            turn.serve(new ServerWork.VerifyWal(others(turn)));
        }
        wal.damage.ifPresent(_ -> turn.blockedBy("not started as primary"));
        return false;
    }

    /** Whether the order to lead names the end of the readable WAL, as a forced failover to a damaged primary does. */
    static boolean isLossAccepted(Turn turn, Assignment.Lead goal) {
        return goal.notBefore().isPresent()
                && damage(turn).flatMap(WalDamage::readable).equals(goal.notBefore());
    }

    /** Set if it is to lead on with a data directory from before its promotion. */
    static Optional<WalDamage> olderCopy(Turn turn) {
        if (!(turn.pledge.assignment().orElse(null) instanceof Assignment.Lead goal) || turn.server.mayWrite()) {
            return Optional.empty();
        }
        var timeline = turn.server.isUp()
                ? turn.server.seen().timeline()
                : turn.server.data().map(DataDirectory.Present::timeline);
        var readable = turn.server.isUp() ? turn.server.seen().replayed() : turn.server.endOfWal();
        return goal.history()
                .filter(_ -> goal.system().filter(turn.server::isForeignTo).isEmpty())
                .flatMap(history -> timeline.filter(own -> own.compareTo(history.timeline()) < 0)
                        .map(own -> new WalDamage(
                                readable,
                                "the data directory is an older copy: it is on timeline %s, and this primary was on timeline %s"
                                        .formatted(own, history.timeline()))));
    }

    static void checked(Turn turn, ServerWork work, WalStorage.Check check) {
        var wal = turn.server.storage().wal();
        if (work instanceof ServerWork.VerifyWal ? wal.verifying : turn.server.isUp()) {
            var damage = check instanceof WalStorage.Check.Damaged(var found)
                    ? wal.damage
                            .filter(known -> known.readable().equals(found.readable()))
                            .or(() -> Optional.of(found))
                    : Optional.<WalDamage>empty();
            var successor =
                    check instanceof WalStorage.Check.Replaced(var timeline) ? Optional.of(timeline) : wal.successor;
            set(turn, new WalIntegrity(damage, false, Optional.of(turn.now), wal.endLost, wal.restarts, successor));
        }
    }

    /** What is reported. */
    static Optional<WalDamage> damage(Turn turn) {
        return turn.server
                .storage()
                .wal()
                .damage
                .or(() -> olderCopy(turn))
                .or(() -> whyStopped(turn).map(cause -> new WalDamage(Optional.empty(), cause)));
    }

    private static Optional<String> whyStopped(Turn turn) {
        var server = turn.server;
        if (!server.isDown() || server.data().isEmpty()) {
            return Optional.empty();
        }
        if (server.endSought()
                && server.endOfWal().isEmpty()
                && TestedVersions.isTested(server.data().orElseThrow().version())) {
            return Optional.of("the end of its WAL is missing or unreadable");
        }
        return server.seen()
                .failure()
                .filter(error ->
                        ServerErrors.isQuoted(error) && server.data().orElseThrow().standby())
                .filter(_ -> server.crashed()
                        && turn.repair.failures() >= CRASHES
                        && Shortages.of(server.seen()).isEmpty())
                .map("recovery keeps failing; PostgreSQL: %s"::formatted);
    }

    /** The servers that may have the same WAL. */
    static List<Upstream> others(Turn turn) {
        var members = turn.config.members().stream()
                .filter(member -> !member.instance().equals(turn.config.instance()))
                .map(member -> new Upstream(
                        member.instance().value(),
                        member.address(),
                        turn.config.settings().port()));
        return Stream.concat(
                        members,
                        turn
                                .server
                                .following()
                                .filter(upstream -> turn.config.members().stream()
                                        .noneMatch(member ->
                                                member.instance().value().equals(upstream.instance())))
                                .stream())
                .toList();
    }

    private static void set(Turn turn, WalIntegrity next) {
        ServerNews.storageChanged(turn, turn.server.storage().withWal(next));
    }
}
