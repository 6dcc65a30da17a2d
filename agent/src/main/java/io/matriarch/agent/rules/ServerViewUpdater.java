package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.PostgresServer.CatchUp;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.WalRetainers;
import io.matriarch.agent.rules.ServerView.Presence;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.report.FrozenPrimary;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.PostgresReport.StandbyLink;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps {@link ServerView} up to date with polls of the server and with the work that begins and ends on it. */
public final class ServerViewUpdater {

    /**
     * How long the set of streaming standbys has to stay unchanged, after a promotion or a change, to count as settled.
     */
    private static final Duration STANDBYS_SETTLE = Duration.ofSeconds(5);

    /** How often a standby's slots are checked even if no cascading standby was seen to leave. */
    private static final Duration SLOT_CHECK_INTERVAL = Duration.ofMinutes(1);

    private ServerViewUpdater() {}

    /** The processes that the postmaster has left are killed without waiting for a poll. */
    static void exited(StepContext step) {
        var crashed = step.server.isUp() && !step.work.isStarting() && !step.work.isStopping();
        step.server = step.server
                .with()
                .exitReported(true)
                .mustKill(step.server.mustKill() || crashed)
                .crashed(step.server.crashed() || crashed)
                .lastPoll(crashed ? step.server.lastPoll().failed("the postmaster has exited") : step.server.lastPoll())
                .build();
        if (!crashed) {
            Reporting.pollNow(step);
        }
    }

    static void explained(StepContext step, String cause) {
        step.server =
                step.server.withCrashCause(Optional.of(step.server.crashCause().orElse(cause)));
    }

    /** Such a server is killed and counts as crashed; but not a primary that could be neither started again nor replaced without etcd. */
    static void loginsFail(StepContext step, Input.LoginsFail failure) {
        if (failure.sinceNanos() == step.server.sinceNanos()
                && step.server.shouldAcceptLogins(step.work)
                && !step.config.paused().orElse(false)
                && !step.config.keepsHandsOff()
                && (!step.isToLead() || LeaseRules.valid(step).isPresent())) {
            step.server = step.server
                    .with()
                    .mustKill(true)
                    .crashed(true)
                    .crashCause(Optional.of("its agent killed it because " + failure.cause()))
                    .lastPoll(step.server.lastPoll().failed(failure.cause()))
                    .build();
        }
    }

    static void observed(StepContext step, PostgresReport report) {
        var wasDiskFull = isDiskFull(step);
        switch (step.server.presence()) {
            case UNCHECKED -> {}
            case UP -> observedUp(step, report);
            case DOWN -> {
                if (hasProcess(report)) {
                    // It was started by hand. It may be a primary, so A1 applies until it is known to be a standby.
                    step.server = ServerView.unchecked(step.now)
                            .with()
                            .firstValidPoll(step.server.firstValidPoll())
                            .deadline(step.server.deadline().withoutServer())
                            .mayWrite(!HandsOff.allowsStartOf(step, report))
                            .build();
                } else if (hasDataAgain(step, report)) {
                    changedOnDisk(step);
                    RejoinProgress.endBackoff(step);
                } else {
                    // A disk that was full when the server stopped may have free space again.
                    step.server = step.server.withLastPoll(report.failure()
                            .filter(_ -> step.server.crashed())
                            .map(step.server.lastPoll()::withError)
                            .orElse(step.server.lastPoll())
                            .withSupplies(report.supplies().disks()));
                }
            }
        }
        if (wasDiskFull && !isDiskFull(step)) {
            RejoinProgress.diskSpaceFreed(step);
        }
    }

    /** A step of a major upgrade has put a data directory back, or its volume was mounted. */
    private static boolean hasDataAgain(StepContext step, PostgresReport report) {
        return report.system().isPresent()
                && step.server.directory().isPresent()
                && step.server.data().isEmpty();
    }

    private static boolean isDiskFull(StepContext step) {
        return ResourceChecks.of(step.server.lastPoll())
                .filter(ResourceChecks::stopsWrites)
                .isPresent();
    }

    private static void observedUp(StepContext step, PostgresReport report) {
        // A postmaster that has left processes behind shows as UNKNOWN.
        var gone = isGone(report) || (step.server.exitReported() && report.state() == ServerState.UNKNOWN);
        // Without a role the report is of processes without a postmaster, which every start has for a moment.
        var launching = step.work.isStarting()
                && report.state() == ServerState.UNKNOWN
                && report.role().isEmpty();
        if (launching || (gone && (step.work.isStarting() || step.work.isStopping()))) {
            return;
        }
        if (!gone && isExplainedByFreeze(step, report)) {
            frozen(step);
            return;
        }
        if (streams(step.server.lastPoll()) && !streams(report)) {
            RejoinProgress.awaitStreaming(step);
        }
        var replays = replays(step.server.lastPoll(), report);
        var gathering = haveStandbysChanged(step, report);
        var inDoubt = gathering || areSlotsInDoubt(step, report);
        step.server = step.server
                .with()
                .standbysChangedNanos(gathering ? step.now : step.server.standbysChangedNanos())
                .converged(step.server.converged() && !inDoubt)
                .appliedNanos(replays ? step.now : step.server.appliedNanos())
                .lastPoll(report)
                .storage(step.server
                        .storage()
                        .withWal(step.server.storage().wal().after(report)))
                .streamedIn(step.server
                        .following()
                        .filter(leader -> streamsFrom(report, leader))
                        .flatMap(Upstream::epoch)
                        .or(() -> step.server.streamedIn()))
                .mayWrite(step.server.mayWrite() || report.isWritable())
                .mustKill(step.server.mustKill() || gone)
                .crashed(step.server.crashed() || gone)
                .exitReported(false)
                .build();
    }

    /**
     * A cascading standby that leaves would have its slot retain WAL for ever, and one that streamed only briefly may
     * never have been seen. A primary's slots depend on its standbys only with cascading replication; it checks them
     * again once the standbys have settled.
     */
    private static boolean areSlotsInDoubt(StepContext step, PostgresReport report) {
        var server = step.server;
        var standbyLeft =
                report.standbys().size() < server.lastPoll().standbys().size();
        if (server.mayWrite()) {
            var settled = server.standbysChangedNanos() + STANDBYS_SETTLE.toNanos();
            return (standbyLeft && hasServedAFormerMember(step))
                    || (WalRetainers.hasCascading(step.config.members())
                            && step.hasCome(settled)
                            && server.convergedNanos() - settled < 0);
        }
        return standbyLeft || step.hasCome(server.convergedNanos() + SLOT_CHECK_INTERVAL.toNanos());
    }

    /** The slot of one that was removed, or tagged nostream, cannot be dropped before PostgreSQL has noticed that it is gone. */
    private static boolean hasServedAFormerMember(StepContext step) {
        return step.server.lastPoll().standbys().stream()
                .map(StandbyLink::applicationName)
                .filter(name -> step.config.members().stream()
                        .noneMatch(member -> StandbyName.isOf(member.instance(), name)
                                && !member.patroni().nostream()))
                .anyMatch(name -> StandbyName.isIn(step.config.instance().cluster(), name));
    }

    /** Whether a standby that decides which slots the primary needs has connected or left. */
    private static boolean haveStandbysChanged(StepContext step, PostgresReport report) {
        return step.server.mayWrite()
                && WalRetainers.hasCascading(step.config.members())
                && !decisive(step, report.standbys())
                        .equals(decisive(step, step.server.lastPoll().standbys()));
    }

    /** The application names of the standbys that decide which slots the primary needs. */
    private static Set<String> decisive(StepContext step, List<StandbyLink> links) {
        return links.stream()
                .map(StandbyLink::applicationName)
                .filter(name -> WalRetainers.dependsOn(name, step.config.members()))
                .collect(Collectors.toSet());
    }

    /**
     * Late WAL from the former primary can take a standby past the fork after its comparison. Its WAL receiver then streams the end of the old
     * timeline again and again, which does not count.
     */
    public static boolean streams(PostgresReport report) {
        var offered = report.replay().flatMap(PostgresReport.Replay::upstreamEnd);
        var replayed = report.replayed();
        var isAhead =
                offered.isPresent() && replayed.isPresent() && !offered.get().isAtLeast(replayed.get());
        return !isAhead
                && report.upstream().filter(PostgresReport.Upstream::streaming).isPresent();
    }

    /** After a change of upstream it may still stream from the previous one. */
    private static boolean streamsFrom(PostgresReport report, Upstream leader) {
        return report.upstream()
                .filter(PostgresReport.Upstream::streaming)
                .flatMap(PostgresReport.Upstream::address)
                .filter(leader.address()::equals)
                .isPresent();
    }

    /** Whether replay has advanced or has nothing to do, or the server is not a standby with a known position. */
    private static boolean replays(PostgresReport before, PostgresReport report) {
        var replayed = report.replayed();
        return replayed.isEmpty()
                || !replayed.equals(before.replayed())
                || report.position()
                        .filter(end -> !replayed.get().isAtLeast(end))
                        .isEmpty();
    }

    private static boolean isGone(PostgresReport report) {
        return switch (report.state()) {
            case ABSENT, STOPPED, CRASHED -> true;
            case UNKNOWN, INITIALIZING, CLONING, REWINDING, STARTING, RUNNING, STOPPING -> false;
        };
    }

    private static boolean hasProcess(PostgresReport report) {
        return switch (report.state()) {
            case STARTING, RUNNING -> true;
            case ABSENT, STOPPED, CRASHED, UNKNOWN, INITIALIZING, CLONING, REWINDING, STOPPING -> false;
        };
    }

    static void began(StepContext step, long id, ServerWork work) {
        if (work.startsProcess()) {
            step.server = step.server.up(work.enablesWrites(), step.now);
        }
        if (work.changesUpstream()) {
            step.server = step.server.withDetached(false);
        }
        if (!work.runsInBackground()) {
            step.server = step.server
                    .with()
                    .mayWrite(step.server.mayWrite() || work.enablesWrites())
                    .firstValidPoll(id)
                    .build();
        }
    }

    static void killBegan(StepContext step, long id) {
        step.server = step.server.withFirstValidPoll(id);
    }

    /** A kill has ended without proof that no process is left, so the last poll says nothing any more. */
    static void mayHaveSurvived(StepContext step) {
        step.server = step.server.withLastPoll(PostgresReport.of(ServerState.UNKNOWN)
                .withSupplies(step.server.lastPoll().supplies().disks()));
    }

    /** No process is left, and that is not a crash. */
    static void stopped(StepContext step) {
        step.server = step.server.withCrashed(false);
        wentDown(step);
    }

    static void wentDown(StepContext step) {
        RejoinProgress.serverEnds(step);
        step.server = step.server.down(step.now);
        ignoreEarlierPolls(step);
    }

    /** Polls that began before this moment tell nothing about the server as it is now. */
    static void ignoreEarlierPolls(StepContext step) {
        var id = step.nextId();
        step.server = step.server.withFirstValidPoll(id);
        Reporting.pollNow(step);
    }

    /** A new assignment for a stopped server is the orchestrator's decision on what follows its crash. */
    static void reassigned(StepContext step) {
        step.server = step.server
                .with()
                .reassigned(step.server.isDown())
                .storage(step.server.storage().reassigned())
                .build();
    }

    static void deciderConnected(StepContext step) {
        step.server = step.server.withAssignment(step.server.assignment().connected(step.now));
    }

    static void assigned(StepContext step) {
        step.server = step.server.withAssignment(step.server.assignment().received(step.now));
    }

    static void deadlineChanged(StepContext step, WriteDeadline next) {
        if (!next.equals(step.server.deadline())) {
            step.server = step.server.withDeadline(next);
        }
    }

    static void frozen(StepContext step) {
        step.server = step.server.withLastPoll(FrozenPrimary.report(step.server.lastPoll()));
    }

    /** Work on its slots and roles may have timed out during the freeze. */
    static void thawed(StepContext step) {
        step.server = step.server.withConverged(false);
        ignoreEarlierPolls(step);
    }

    /** After a thaw the server works off what has queued up, and may miss the first polls. */
    private static boolean isExplainedByFreeze(StepContext step, PostgresReport report) {
        var deadline = step.server.deadline();
        return step.isFrozen()
                ? deadline.freezeNanos() > 0
                : FrozenPrimary.isShownBy(step.server.lastPoll())
                        && report.state() == ServerState.UNKNOWN
                        && Stream.concat(Stream.of(deadline.awakeSince()), step.isolation.endedNanos().stream())
                                .anyMatch(thawed -> !step.hasCome(
                                        thawed + step.timings().tolerance().toNanos()));
    }

    static void storageChanged(StepContext step, StorageView next) {
        step.server = step.server.withStorage(next);
    }

    /** See {@link LeaseRules#isAffirmed}. */
    static void restartAffirmed(StepContext step) {
        step.server = step.server.withAffirmed(true);
    }

    static void blockedReplayChecked(StepContext step) {
        step.server = step.server.withBlockCheckedNanos(step.now);
    }

    static void updateDemotionDeadline(StepContext step) {
        var next = SelfDemotion.deadline(step);
        if (!next.equals(step.server.demotesAt())) {
            step.server = step.server.withDemotesAt(next);
        }
    }

    /** An operator may have changed the data directory or the upstream. */
    static void changedByHand(StepContext step) {
        step.server = step.server
                .with()
                .directory(Optional.empty())
                .endOfWalSearched(false)
                .storage(StorageView.NONE)
                .endOfWal(Optional.empty())
                .following(Optional.empty())
                .build();
    }

    static void endOfWalFound(StepContext step, WorkResult.EndOfWal found) {
        step.server = step.server
                .with()
                .endOfWalSearched(true)
                .endOfWal(found.position())
                .build();
    }

    static void adopted(StepContext step, boolean running) {
        if (!running && step.server.deadline().wasFrozenByWatchdog(step.server.sinceNanos())) {
            // Frozen backends can outlive their postmaster, and the watchdog continues them when it is disarmed.
            adopted(step, true);
            exited(step);
            return;
        }
        step.server = step.server
                .with()
                .presence(running ? Presence.UP : Presence.DOWN)
                .mayWrite(running && (step.server.mayWrite() || !step.config.keepsHandsOff()))
                .sinceNanos(step.now)
                .build();
        if (running && step.server.deadline().isFrozen()) {
            frozen(step);
        }
    }

    /** A server whose directory holds standby.signal has not been promoted: that file goes before the first write is accepted. */
    static void inspected(StepContext step, DataDirectory directory) {
        var standby = directory instanceof DataDirectory.Present whole && whole.standby();
        var unclean = directory instanceof DataDirectory.Present whole && !whole.standby() && !whole.cleanlyShutDown();
        step.server = step.server
                .with()
                .directory(Optional.of(directory))
                .mayWrite(step.server.mayWrite() && !standby)
                // Only for a server that was found stopped. For any other the agent has seen how it ended.
                .crashed(step.server.crashed()
                        || (unclean
                                && step.server.presence() == Presence.DOWN
                                && step.server.lastPoll().state() == ServerState.UNKNOWN))
                .build();
    }

    static void done(StepContext step, ServerWork work) {
        switch (work) {
            case ServerWork.Stop _ -> stopped(step);
            case ServerWork.StartPrimary _, ServerWork.StartAlone _ -> cameUp(step);
            case ServerWork.StartStandby(var leader) -> {
                cameUp(step);
                follows(step, leader);
            }
            case ServerWork.Promote _ -> {
                if (step.server.isUp() && !step.server.mustKill()) {
                    step.server = step.server
                            .with()
                            .lastPoll(promoted(step.server.lastPoll()))
                            .standbysChangedNanos(step.now)
                            .converged(false)
                            .build();
                }
            }
            case ServerWork.Follow(var leader) -> {
                follows(step, leader);
                // Once it streams, its configuration returns to the settings for normal operation.
                step.server = step.server.withConverged(false);
            }
            case ServerWork.Detach _ ->
                step.server = step.server
                        .with()
                        .following(Optional.empty())
                        .detached(true)
                        // The end of its WAL has to come from a later poll.
                        .lastPoll(step.server.lastPoll().withoutPosition())
                        .build();
            case ServerWork.Initialize _, ServerWork.TakeRestored _, ServerWork.Rewind _, ServerWork.DeleteData _ ->
                changedOnDisk(step);
            case ServerWork.Clone _ -> {
                step.server = step.server.withHasReplacedData(true);
                changedOnDisk(step);
            }
            case ServerWork.Converge _ -> converged(step);
            case ServerWork.DiscardReplaced _ -> step.server = step.server.withHasReplacedData(false);
            case ServerWork.Reconfigure _ ->
                step.server =
                        step.server.with().converged(false).restoring(false).build();
            // What pg_control says has changed.
            case ServerWork.Checkpoint _ -> step.server = step.server.withDirectory(Optional.empty());
            case ServerWork.Count _,
                    ServerWork.OnStorage _,
                    ServerWork.Adopt _,
                    ServerWork.Inspect _,
                    ServerWork.CheckFit _,
                    ServerWork.FindEndOfWal _ -> {}
        }
    }

    private static void converged(StepContext step) {
        step.server = step.server
                .with()
                .converged(true)
                .restoring(false)
                .convergedNanos(step.now)
                .build();
    }

    private static void follows(StepContext step, Upstream leader) {
        step.server = step.server
                .with()
                .following(Optional.of(leader.after(CatchUp.NONE)))
                .storage(step.server
                        .storage()
                        .withWal(step.server.storage().wal().recheck()))
                .restoring(leader.catchUp() == CatchUp.RESTORE_FROM_ARCHIVE)
                .build();
    }

    /** The data directory has changed, so what was known of it is outdated. */
    private static void changedOnDisk(StepContext step) {
        step.server = step.server
                .with()
                .directory(Optional.empty())
                .crashed(false)
                .storage(step.server.storage().withWal(WalIntegrity.UNCHECKED))
                .needsEndOfWal(false)
                .endOfWalSearched(false)
                .endOfWal(Optional.empty())
                .build();
    }

    private static void cameUp(StepContext step) {
        step.server = step.server.withSinceNanos(step.now);
    }

    private static PostgresReport promoted(PostgresReport before) {
        return new PostgresReport(
                ServerState.RUNNING,
                Optional.of(ServerRole.PRIMARY),
                before.system(),
                Optional.empty(),
                before.position(),
                Optional.empty(),
                Optional.empty(),
                before.standbys(),
                before.version(),
                Optional.empty());
    }

    static void failed(StepContext step, ServerWork work, String reason) {
        switch (work) {
            // A server that could not be stopped, or may have started, is killed.
            case ServerWork.Stop _ -> step.server = step.server.withMustKill(step.server.presence() == Presence.UP);
            case ServerWork.StartPrimary _, ServerWork.StartStandby _, ServerWork.StartAlone _ ->
                step.server = step.server.withMustKill(true);
            case ServerWork.Rewind _,
                    ServerWork.Clone _,
                    ServerWork.Initialize _,
                    ServerWork.DeleteData _,
                    ServerWork.TakeRestored _ -> changedOnDisk(step);
            case ServerWork.Converge _ -> {
                if (!step.server.mayWrite()) {
                    // Missing slots only delay other members after a promotion, which is no reason to block other work.
                    converged(step);
                }
            }
            // The change may still take effect, so the upstream is unknown.
            case ServerWork.Follow _, ServerWork.Detach _ -> step.server = step.server.withFollowing(Optional.empty());
            // It may take effect yet.
            case ServerWork.Promote _ -> step.server = step.server.withConverged(false);
            // After these failures the agent assumes the worst, until the next poll.
            case ServerWork.Adopt _ -> adopted(step, true);
            case ServerWork.Inspect _ -> inspected(step, new DataDirectory.Unusable(reason));
            case ServerWork.FindEndOfWal _ -> step.server = step.server.withEndOfWalSearched(true);
            case ServerWork.Count _,
                    ServerWork.OnStorage _,
                    ServerWork.DiscardReplaced _,
                    ServerWork.Reconfigure _,
                    ServerWork.CheckFit _,
                    ServerWork.Checkpoint _ -> {}
        }
    }
}
