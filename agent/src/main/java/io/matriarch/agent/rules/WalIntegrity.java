package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerErrors;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.backup.TestedVersions;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.value.Withers;
import io.matriarch.protocol.wal.WalDamage;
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
    Optional<Timeline> unknownSuccessor(PersistedState persisted) {
        return successor.filter(timeline -> persisted.assignment().orElse(null) instanceof Assignment.Lead goal
                && goal.upstream().isEmpty()
                && goal.restored().isEmpty()
                && goal.timeline()
                        .filter(reserved -> reserved.compareTo(timeline) > 0)
                        .isEmpty());
    }

    static boolean isReplaced(StepContext step) {
        return step.server.storage().wal().unknownSuccessor(step.persisted).isPresent();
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

    static void restarted(StepContext step) {
        var wal = step.server.storage().wal();
        if (wal.needsRestart()) {
            set(step, new WalIntegrity(wal.damage, false, Optional.empty(), false, wal.restarts + 1, wal.successor));
        }
    }

    /** Has the WAL of a running standby examined if its replay cannot go on. */
    static void watch(StepContext step) {
        var server = step.server;
        if (server.isUp()
                && !server.mayWrite()
                && step.work.isIdle()
                && server.storage().gate().isEmpty()
                && isStalled(step)
                && isCheckDue(step, CHECK_AGAIN)
                && step.mayTry()) {
            step.begin(new ServerWork.RepairWal(
                    server.lastPoll().replayed(), server.lastPoll().position(), others(step)));
        }
    }

    private static boolean isStalled(StepContext step) {
        var server = step.server;
        var seen = server.lastPoll();
        if (seen.state() == ServerState.STARTING) {
            return server.following().isEmpty() && step.isDue(server.sinceNanos() + STALLED.toNanos());
        }
        return seen.startupIs(PostgresReport.Startup.WAITING_FOR_WAL)
                && (server.storage().wal().endLost
                        ? !isStreaming(seen)
                        : !seen.replayed().equals(seen.position())
                                && step.isDue(server.appliedNanos() + STALLED.toNanos()));
    }

    private static boolean isCheckDue(StepContext step, Duration pause) {
        return step.server
                .storage()
                .wal()
                .checkedNanos
                .map(last -> step.isDue(last + pause.toNanos()))
                .orElse(true);
    }

    /**
     * Whether a stopped primary may be started. Crash recovery ends silently at the first unreadable record, and the server would then write
     * other WAL at positions that its standbys have acknowledged.
     *
     * @param now whether nothing else is waited for; members that were down at an earlier check are asked again then
     */
    static boolean mayStartPrimary(StepContext step, Assignment.Lead goal, boolean now) {
        var wal = step.server.storage().wal();
        var isChecked = wal.checkedNanos
                .filter(at -> !now || !step.hasCome(at + VERIFIED_FOR.toNanos()))
                .isPresent();
        if (goal.mayInitialize() || goal.restored().isPresent() || (isChecked && wal.damage.isEmpty())) {
            return true;
        }
        if (step.work.background().isEmpty() && (wal.damage.isEmpty() || isCheckDue(step, VERIFY_AGAIN))) {
            set(step, wal.with().verifying(true).endLost(false).restarts(0).build());
            step.begin(new ServerWork.VerifyWal(others(step)));
        }
        wal.damage.ifPresent(_ -> step.blockedBy("not started as primary"));
        return false;
    }

    /** Whether the order to lead names the end of the readable WAL, as a forced failover to a damaged primary does. */
    static boolean isLossAccepted(StepContext step, Assignment.Lead goal) {
        return goal.notBefore().isPresent()
                && damage(step).flatMap(WalDamage::readable).equals(goal.notBefore());
    }

    /** Set if it is to lead on with a data directory from before its promotion. */
    static Optional<WalDamage> olderCopy(StepContext step) {
        if (!(step.persisted.assignment().orElse(null) instanceof Assignment.Lead goal) || step.server.mayWrite()) {
            return Optional.empty();
        }
        var timeline = step.server.isUp()
                ? step.server.lastPoll().timeline()
                : step.server.data().map(DataDirectory.Present::timeline);
        var readable = step.server.isUp() ? step.server.lastPoll().replayed() : step.server.endOfWal();
        return goal.history()
                .filter(_ -> goal.system().filter(step.server::isForeignTo).isEmpty())
                .flatMap(history -> timeline.filter(own -> own.compareTo(history.timeline()) < 0)
                        .map(own -> new WalDamage(
                                readable,
                                "the data directory is an older copy: it is on timeline %s, and this primary was on timeline %s"
                                        .formatted(own, history.timeline()))));
    }

    static void checked(StepContext step, ServerWork work, WalStorage.Check check) {
        var wal = step.server.storage().wal();
        if (work instanceof ServerWork.VerifyWal ? wal.verifying : step.server.isUp()) {
            var damage = check instanceof WalStorage.Check.Damaged(var found)
                    ? wal.damage
                            .filter(known -> known.readable().equals(found.readable()))
                            .or(() -> Optional.of(found))
                    : Optional.<WalDamage>empty();
            var successor =
                    check instanceof WalStorage.Check.Replaced(var timeline) ? Optional.of(timeline) : wal.successor;
            set(step, new WalIntegrity(damage, false, Optional.of(step.now), wal.endLost, wal.restarts, successor));
        }
    }

    /** What is reported. */
    static Optional<WalDamage> damage(StepContext step) {
        return step.server
                .storage()
                .wal()
                .damage
                .or(() -> olderCopy(step))
                .or(() -> whyStopped(step).map(cause -> new WalDamage(Optional.empty(), cause)));
    }

    private static Optional<String> whyStopped(StepContext step) {
        var server = step.server;
        if (!server.isDown() || server.data().isEmpty()) {
            return Optional.empty();
        }
        if (server.endOfWalSearched()
                && server.endOfWal().isEmpty()
                && TestedVersions.isTested(server.data().orElseThrow().version())) {
            return Optional.of("the end of its WAL is missing or unreadable");
        }
        return server.lastPoll()
                .failure()
                .filter(error -> ServerErrors.isQuoted(error)
                        && server.data().orElseThrow().standby())
                .filter(_ -> server.crashed()
                        && step.rejoin.failures() >= CRASHES
                        && ResourceChecks.of(server.lastPoll()).isEmpty())
                .map("recovery keeps failing; PostgreSQL: %s"::formatted);
    }

    /** The servers that may have the same WAL. */
    static List<Upstream> others(StepContext step) {
        var members = step.config.members().stream()
                .filter(member -> !member.instance().equals(step.config.instance()))
                .map(member -> new Upstream(
                        member.instance().value(),
                        member.address(),
                        step.config.settings().port()));
        return Stream.concat(
                        members,
                        step
                                .server
                                .following()
                                .filter(upstream -> step.config.members().stream()
                                        .noneMatch(member ->
                                                member.instance().value().equals(upstream.instance())))
                                .stream())
                .toList();
    }

    private static void set(StepContext step, WalIntegrity next) {
        ServerViewUpdater.storageChanged(step, step.server.storage().withWal(next));
    }
}
