package io.matriarch.agent;

import io.matriarch.agent.ServerView.Presence;
import io.matriarch.agent.postgres.PostgresServer.CatchUp;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.WalKeeping;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.agent.PostgresReport.ServerRole;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.agent.PostgresReport.StandbyLink;
import io.matriarch.protocol.agent.StandbyName;
import io.matriarch.protocol.internal.report.FrozenPrimary;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps {@link ServerView} up to date with polls of the server and with the work that begins and ends on it. */
final class ServerNews {

    /**
     * How long the set of streaming standbys has to stay unchanged, after a promotion or a change, to count as settled.
     */
    private static final Duration GATHERING = Duration.ofSeconds(5);

    /** How often a standby's slots are checked even if no cascading standby was seen to leave. */
    private static final Duration SLOTS_SEEN_TO = Duration.ofMinutes(1);

    private ServerNews() {}

    /** The processes that the postmaster has left are killed without waiting for a poll. */
    static void exited(Turn turn) {
        var crashed = turn.server.isUp() && !turn.duty.isStarting() && !turn.duty.isStopping();
        turn.server = turn.server.with()
                .exitHeard(true)
                .doomed(turn.server.doomed() || crashed)
                .crashed(turn.server.crashed() || crashed)
                .seen(crashed ? turn.server.seen().failed("the postmaster has exited") : turn.server.seen())
                .build();
        if (!crashed) {
            Reporting.pollNow(turn);
        }
    }

    static void explained(Turn turn, String cause) {
        turn.server = turn.server.withCrashCause(Optional.of(turn.server.crashCause().orElse(cause)));
    }

    /** Such a server is killed and counts as crashed; but not a primary that could be neither started again nor replaced without etcd. */
    static void loginsFail(Turn turn, Input.LoginsFail failure) {
        if (failure.sinceNanos() == turn.server.sinceNanos()
                && turn.server.shouldAcceptLogins(turn.duty)
                && !turn.config.paused().orElse(false)
                && !turn.config.keepsHandsOff()
                && (!turn.isToLead() || LeaseKeeping.valid(turn).isPresent())) {
            turn.server = turn.server.with()
                .doomed(true)
                .crashed(true)
                .crashCause(Optional.of("its agent killed it because " + failure.cause()))
                .seen(turn.server.seen().failed(failure.cause()))
                .build();
        }
    }

    static void observed(Turn turn, PostgresReport report) {
        var hadNoRoom = hasNoRoom(turn);
        switch (turn.server.presence()) {
            case UNSEEN -> {}
            case UP -> observedUp(turn, report);
            case DOWN -> {
                if (hasProcess(report)) {
                    // It was started by hand. It may be a primary, so A1 applies until it is known to be a standby.
                    turn.server = ServerView.unseen(turn.now).with()
                .trustFrom(turn.server.trustFrom())
                .deadline(turn.server.deadline().withoutServer())
                .mayWrite(!HandsOff.allowsStartOf(turn, report))
                .build();
                } else if (hasDataAgain(turn, report)) {
                    changedOnDisk(turn);
                    RepairProgress.endBackoff(turn);
                } else {
                    // A disk that was full when the server stopped may have free space again.
                    turn.server = turn.server.withSeen(report.failure()
                            .filter(_ -> turn.server.crashed())
                            .map(turn.server.seen()::quoting)
                            .orElse(turn.server.seen())
                            .withSupplies(report.supplies().disks()));
                }
            }
        }
        if (hadNoRoom && !hasNoRoom(turn)) {
            RepairProgress.diskSpaceFreed(turn);
        }
    }

    /** A step of a major upgrade has put a data directory back, or its volume was mounted. */
    private static boolean hasDataAgain(Turn turn, PostgresReport report) {
        return report.system().isPresent()
                && turn.server.directory().isPresent()
                && turn.server.data().isEmpty();
    }

    private static boolean hasNoRoom(Turn turn) {
        return Shortages.of(turn.server.seen()).filter(Shortages::stopsWrites).isPresent();
    }

    private static void observedUp(Turn turn, PostgresReport report) {
        // A postmaster that has left processes behind shows as UNKNOWN.
        var gone = isGone(report) || (turn.server.exitHeard() && report.state() == ServerState.UNKNOWN);
        // Without a role the report is of processes without a postmaster, which every start has for a moment.
        var launching = turn.duty.isStarting()
                && report.state() == ServerState.UNKNOWN
                && report.role().isEmpty();
        if (launching || (gone && (turn.duty.isStarting() || turn.duty.isStopping()))) {
            return;
        }
        if (!gone && isExplainedByFreeze(turn, report)) {
            frozen(turn);
            return;
        }
        if (streams(turn.server.seen()) && !streams(report)) {
            RepairProgress.awaitStreaming(turn);
        }
        var applies = applies(turn.server.seen(), report);
        var gathering = isGathering(turn, report);
        var inDoubt = gathering || areSlotsInDoubt(turn, report);
        turn.server = turn.server.with()
                .gatheredNanos(gathering ? turn.now : turn.server.gatheredNanos())
                .converged(turn.server.converged() && !inDoubt)
                .appliedNanos(applies ? turn.now : turn.server.appliedNanos())
                .seen(report)
                .storage(turn.server.storage().withWal(turn.server.storage().wal().after(report)))
                .streamedIn(turn.server.following()
                    .filter(leader -> streamsFrom(report, leader))
                    .flatMap(Upstream::epoch)
                    .or(() -> turn.server.streamedIn()))
                .mayWrite(turn.server.mayWrite() || report.isWritable())
                .doomed(turn.server.doomed() || gone)
                .crashed(turn.server.crashed() || gone)
                .exitHeard(false)
                .build();
    }

    /**
     * A cascading standby that leaves would have its slot retain WAL for ever, and one that streamed only briefly may
     * never have been seen. A primary's slots depend on its standbys only with cascading replication; it checks them
     * again once the standbys have settled.
     */
    private static boolean areSlotsInDoubt(Turn turn, PostgresReport report) {
        var server = turn.server;
        var somebodyLeft = report.standbys().size() < server.seen().standbys().size();
        if (server.mayWrite()) {
            var settled = server.gatheredNanos() + GATHERING.toNanos();
            return (somebodyLeft && hasServedAFormerMember(turn))
                    || (WalKeeping.isDivided(turn.config.members())
                            && turn.hasCome(settled)
                            && server.convergedNanos() - settled < 0);
        }
        return somebodyLeft || turn.hasCome(server.convergedNanos() + SLOTS_SEEN_TO.toNanos());
    }

    /** The slot of one that was removed, or tagged nostream, cannot be dropped before PostgreSQL has noticed that it is gone. */
    private static boolean hasServedAFormerMember(Turn turn) {
        return turn.server.seen().standbys().stream()
                .map(StandbyLink::applicationName)
                .filter(name -> turn.config.members().stream()
                        .noneMatch(member -> StandbyName.isOf(member.instance(), name)
                                && !member.patroni().nostream()))
                .anyMatch(name -> StandbyName.isIn(turn.config.instance().cluster(), name));
    }

    /** Whether a standby that decides which slots the primary needs has connected or left. */
    private static boolean isGathering(Turn turn, PostgresReport report) {
        return turn.server.mayWrite()
                && WalKeeping.isDivided(turn.config.members())
                && !decisive(turn, report.standbys())
                        .equals(decisive(turn, turn.server.seen().standbys()));
    }

    /** The application names of the standbys that decide which slots the primary needs. */
    private static Set<String> decisive(Turn turn, List<StandbyLink> links) {
        return links.stream()
                .map(StandbyLink::applicationName)
                .filter(name -> WalKeeping.dependsOn(name, turn.config.members()))
                .collect(Collectors.toSet());
    }

    /**
     * Late WAL from the former primary can take a standby past the fork after its comparison. Its WAL receiver then streams the end of the old
     * timeline again and again, which does not count.
     */
    static boolean streams(PostgresReport report) {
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
    private static boolean applies(PostgresReport before, PostgresReport report) {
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

    static void began(Turn turn, long id, ServerWork work) {
        if (work.startsProcess()) {
            turn.server = turn.server.up(work.givesWrites(), turn.now);
        }
        if (work.leadsElsewhere()) {
            turn.server = turn.server.withDetached(false);
        }
        if (!work.runsBeside()) {
            turn.server = turn.server.with()
                .mayWrite(turn.server.mayWrite() || work.givesWrites())
                .trustFrom(id)
                .build();
        }
    }

    static void killBegan(Turn turn, long id) {
        turn.server = turn.server.withTrustFrom(id);
    }

    /** A kill has ended without proof that no process is left, so the last poll says nothing any more. */
    static void mayHaveSurvived(Turn turn) {
        turn.server = turn.server.withSeen(PostgresReport.of(ServerState.UNKNOWN)
                .withSupplies(turn.server.seen().supplies().disks()));
    }

    /** No process is left, and that is not a crash. */
    static void stopped(Turn turn) {
        turn.server = turn.server.withCrashed(false);
        wentDown(turn);
    }

    static void wentDown(Turn turn) {
        RepairProgress.serverEnds(turn);
        turn.server = turn.server.down(turn.now);
        distrustOlder(turn);
    }

    /** Polls that began before this moment tell nothing about the server as it is now. */
    static void distrustOlder(Turn turn) {
        var id = turn.nextId();
        turn.server = turn.server.withTrustFrom(id);
        Reporting.pollNow(turn);
    }

    /** A new assignment for a stopped server is the orchestrator's decision on what follows its crash. */
    static void reassigned(Turn turn) {
        turn.server = turn.server.with()
                .bidden(turn.server.isDown())
                .storage(turn.server.storage().reassigned())
                .build();
    }

    static void deciderConnected(Turn turn) {
        turn.server = turn.server.withAssignment(turn.server.assignment().connected(turn.now));
    }

    static void assigned(Turn turn) {
        turn.server = turn.server.withAssignment(turn.server.assignment().received(turn.now));
    }

    static void deadlineChanged(Turn turn, WriteDeadline next) {
        if (!next.equals(turn.server.deadline())) {
            turn.server = turn.server.withDeadline(next);
        }
    }

    static void frozen(Turn turn) {
        turn.server = turn.server.withSeen(FrozenPrimary.report(turn.server.seen()));
    }

    /** Work on its slots and roles may have timed out during the freeze. */
    static void thawed(Turn turn) {
        turn.server = turn.server.withConverged(false);
        distrustOlder(turn);
    }

    /** After a thaw the server works off what has queued up, and may miss the first polls. */
    private static boolean isExplainedByFreeze(Turn turn, PostgresReport report) {
        var deadline = turn.server.deadline();
        return turn.isFrozen()
                ? deadline.freezeNanos() > 0
                : FrozenPrimary.isShownBy(turn.server.seen())
                        && report.state() == ServerState.UNKNOWN
                        && Stream.concat(Stream.of(deadline.awakeSince()), turn.isolation.endedNanos().stream())
                                .anyMatch(thawed -> !turn.hasCome(
                                        thawed + turn.timings().tolerance().toNanos()));
    }

    static void storageChanged(Turn turn, StorageView next) {
        turn.server = turn.server.withStorage(next);
    }

    /** See {@link LeaseKeeping#isAffirmed}. */
    static void restartAffirmed(Turn turn) {
        turn.server = turn.server.withAffirmed(true);
    }

    static void blockedReplayChecked(Turn turn) {
        turn.server = turn.server.withBlockCheckedNanos(turn.now);
    }

    static void updateDemotionDeadline(Turn turn) {
        var next = Resignation.deadline(turn);
        if (!next.equals(turn.server.resignsAt())) {
            turn.server = turn.server.withResignsAt(next);
        }
    }

    /** An operator may have changed the data directory or the upstream. */
    static void changedByHand(Turn turn) {
        turn.server = turn.server.with()
                .directory(Optional.empty())
                .endSought(false)
                .storage(StorageView.NONE)
                .endOfWal(Optional.empty())
                .following(Optional.empty())
                .build();
    }

    static void endOfWalFound(Turn turn, WorkResult.EndOfWal found) {
        turn.server = turn.server.with()
                .endSought(true)
                .endOfWal(found.position())
                .build();
    }

    static void adopted(Turn turn, boolean running) {
        if (!running && turn.server.deadline().wasFrozenByWatchdog(turn.server.sinceNanos())) {
            // Frozen backends can outlive their postmaster, and the watchdog continues them when it is disarmed.
            adopted(turn, true);
            exited(turn);
            return;
        }
        turn.server = turn.server.with()
                .presence(running ? Presence.UP : Presence.DOWN)
                .mayWrite(running && (turn.server.mayWrite() || !turn.config.keepsHandsOff()))
                .sinceNanos(turn.now)
                .build();
        if (running && turn.server.deadline().isFrozen()) {
            frozen(turn);
        }
    }

    /** A server whose directory holds standby.signal has not been promoted: that file goes before the first write is accepted. */
    static void inspected(Turn turn, DataDirectory directory) {
        var standby = directory instanceof DataDirectory.Present whole && whole.standby();
        var unclean = directory instanceof DataDirectory.Present whole && !whole.standby() && !whole.cleanlyShutDown();
        turn.server = turn.server.with()
                .directory(Optional.of(directory))
                .mayWrite(turn.server.mayWrite() && !standby)
                // Only for a server that was found stopped. For any other the agent has seen how it ended.
            .crashed(turn.server.crashed() || (unclean && turn.server.presence() == Presence.DOWN && turn.server.seen().state() == ServerState.UNKNOWN))
                .build();
    }

    static void done(Turn turn, ServerWork work) {
        switch (work) {
            case ServerWork.Stop _ -> stopped(turn);
            case ServerWork.StartPrimary _, ServerWork.StartAlone _ -> cameUp(turn);
            case ServerWork.StartStandby(var leader) -> {
                cameUp(turn);
                follows(turn, leader);
            }
            case ServerWork.Promote _ -> {
                if (turn.server.isUp() && !turn.server.doomed()) {
                    turn.server = turn.server.with()
                .seen(promoted(turn.server.seen()))
                .gatheredNanos(turn.now)
                .converged(false)
                .build();
                }
            }
            case ServerWork.Follow(var leader) -> {
                follows(turn, leader);
                // Once it streams, its configuration returns to the settings for normal operation.
                turn.server = turn.server.withConverged(false);
            }
            case ServerWork.Detach _ ->
                turn.server = turn.server.with()
                .following(Optional.empty())
                .detached(true)
                // The end of its WAL has to come from a later poll.
                    .seen(turn.server.seen().withoutPosition())
                .build();
            case ServerWork.Initialize _, ServerWork.TakeRestored _, ServerWork.Rewind _, ServerWork.DeleteData _ ->
                changedOnDisk(turn);
            case ServerWork.Clone _ -> {
                turn.server = turn.server.withLeftover(true);
                changedOnDisk(turn);
            }
            case ServerWork.Converge _ -> converged(turn);
            case ServerWork.DiscardReplaced _ -> turn.server = turn.server.withLeftover(false);
            case ServerWork.Reconfigure _ ->
                turn.server = turn.server.with()
                .converged(false)
                .restoring(false)
                .build();
            // What pg_control says has changed.
            case ServerWork.Checkpoint _ -> turn.server = turn.server.withDirectory(Optional.empty());
            case ServerWork.Count _,
                    ServerWork.OnStorage _,
                    ServerWork.Adopt _,
                    ServerWork.Inspect _,
                    ServerWork.CheckFit _,
                    ServerWork.FindEndOfWal _ -> {}
        }
    }

    private static void converged(Turn turn) {
        turn.server = turn.server.with()
                .converged(true)
                .restoring(false)
                .convergedNanos(turn.now)
                .build();
    }

    private static void follows(Turn turn, Upstream leader) {
        turn.server = turn.server.with()
                .following(Optional.of(leader.after(CatchUp.NONE)))
                .storage(turn.server.storage().withWal(turn.server.storage().wal().recheck()))
                .restoring(leader.catchUp() == CatchUp.RESTORE_FROM_ARCHIVE)
                .build();
    }

    /** The data directory has changed, so what was known of it is outdated. */
    private static void changedOnDisk(Turn turn) {
        turn.server = turn.server.with()
                .directory(Optional.empty())
                .crashed(false)
                .storage(turn.server.storage().withWal(WalIntegrity.UNCHECKED))
                .endWanted(false)
                .endSought(false)
                .endOfWal(Optional.empty())
                .build();
    }

    private static void cameUp(Turn turn) {
        turn.server = turn.server.withSinceNanos(turn.now);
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

    static void failed(Turn turn, ServerWork work, String reason) {
        switch (work) {
            // A server that could not be stopped, or may have started, is killed.
            case ServerWork.Stop _ -> turn.server = turn.server.withDoomed(turn.server.presence() == Presence.UP);
            case ServerWork.StartPrimary _, ServerWork.StartStandby _, ServerWork.StartAlone _ ->
                turn.server = turn.server.withDoomed(true);
            case ServerWork.Rewind _,
                    ServerWork.Clone _,
                    ServerWork.Initialize _,
                    ServerWork.DeleteData _,
                    ServerWork.TakeRestored _ -> changedOnDisk(turn);
            case ServerWork.Converge _ -> {
                if (!turn.server.mayWrite()) {
                    // Missing slots only delay other members after a promotion, which is no reason to block other work.
                    converged(turn);
                }
            }
            // The change may still take effect, so the upstream is unknown.
            case ServerWork.Follow _, ServerWork.Detach _ ->
                turn.server = turn.server.withFollowing(Optional.empty());
            // It may take effect yet.
            case ServerWork.Promote _ -> turn.server = turn.server.withConverged(false);
            // After these failures the agent assumes the worst, until the next poll.
            case ServerWork.Adopt _ -> adopted(turn, true);
            case ServerWork.Inspect _ -> inspected(turn, new DataDirectory.Unusable(reason));
            case ServerWork.FindEndOfWal _ -> turn.server = turn.server.withEndSought(true);
            case ServerWork.Count _,
                    ServerWork.OnStorage _,
                    ServerWork.DiscardReplaced _,
                    ServerWork.Reconfigure _,
                    ServerWork.CheckFit _,
                    ServerWork.Checkpoint _ -> {}
        }
    }
}
