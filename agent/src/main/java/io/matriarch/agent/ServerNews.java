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

    /** How long others may take after a change of leader, and after each other, until they stream from whom they shall. */
    private static final Duration GATHERING = Duration.ofSeconds(5);

    /** How often the slots of a standby are looked through, though nobody was seen to leave. */
    private static final Duration SLOTS_SEEN_TO = Duration.ofMinutes(1);

    private ServerNews() {}

    /** What the postmaster has left behind is ended at once; nobody has to look for that. */
    static void exited(Turn turn) {
        var crashed = turn.server.isUp() && !turn.duty.isStarting() && !turn.duty.isStopping();
        turn.server = turn.server.with(d -> {
            d.exitHeard = true;
            d.doomed |= crashed;
            d.crashed |= crashed;
            d.seen = crashed ? d.seen.failed("the postmaster has exited") : d.seen;
        });
        if (!crashed) {
            Reporting.pollNow(turn);
        }
    }

    static void explained(Turn turn, String cause) {
        turn.server = turn.server.with(d -> d.crashCause = Optional.of(d.crashCause.orElse(cause)));
    }

    /** Such a server is killed and counts as crashed; but not a primary that could be neither started again nor replaced without etcd. */
    static void loginsFail(Turn turn, Input.LoginsFail failure) {
        if (failure.sinceNanos() == turn.server.sinceNanos()
                && LoginWatch.shouldAcceptLogins(turn.server, turn.duty)
                && !turn.config.paused().orElse(false)
                && !turn.config.keepsHandsOff()
                && (!turn.isToLead() || LeaseKeeping.valid(turn).isPresent())) {
            turn.server = turn.server.with(d -> {
                d.doomed = true;
                d.crashed = true;
                d.crashCause = Optional.of("its agent killed it because " + failure.cause());
                d.seen = d.seen.failed(failure.cause());
            });
        }
    }

    static void observed(Turn turn, PostgresReport report) {
        var hadNoRoom = hasNoRoom(turn);
        switch (turn.server.presence()) {
            case UNSEEN -> {}
            case UP -> observedUp(turn, report);
            case DOWN -> {
                if (hasProcess(report)) {
                    // Somebody else has started it. It may be a primary, so it is held to A1 until it is known not to
                    // be.
                    turn.server = ServerView.unseen(turn.now).with(d -> {
                        d.trustFrom = turn.server.trustFrom();
                        d.deadline = turn.server.deadline().withoutServer();
                        d.mayWrite = !HandsOff.allowsStartOf(turn, report);
                    });
                } else if (hasDataAgain(turn, report)) {
                    changedOnDisk(turn);
                    RepairProgress.endBackoff(turn);
                } else {
                    // A disk that was full when it ended may have room again.
                    turn.server = turn.server.with(d -> d.seen = report.failure()
                            .filter(_ -> d.crashed)
                            .map(d.seen::quoting)
                            .orElse(d.seen)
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
        // A postmaster that has left processes behind is neither gone nor there.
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
        turn.server = turn.server.with(d -> {
            d.gatheredNanos = gathering ? turn.now : d.gatheredNanos;
            d.converged &= !inDoubt;
            d.appliedNanos = applies ? turn.now : d.appliedNanos;
            d.seen = report;
            d.storage = d.storage.withWal(d.storage.wal().after(report));
            d.streamedIn = d.following
                    .filter(leader -> streamsFrom(report, leader))
                    .flatMap(Upstream::epoch)
                    .or(() -> turn.server.streamedIn());
            d.mayWrite |= report.isWritable();
            d.doomed |= gone;
            d.crashed |= gone;
            d.exitHeard = false;
        });
    }

    /**
     * Whoever streams from a standby no more leaves a slot there that would keep WAL for ever. One that did so for a moment only was
     * perhaps never seen. For whom a primary keeps it depends on who streams from it only where some stream from others: once they have all
     * found their places it looks again.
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

    /** Whether somebody has come to stream from a primary, or left, on whom it depends for whom that keeps WAL. */
    private static boolean isGathering(Turn turn, PostgresReport report) {
        return turn.server.mayWrite()
                && WalKeeping.isDivided(turn.config.members())
                && !decisive(turn, report.standbys())
                        .equals(decisive(turn, turn.server.seen().standbys()));
    }

    /** The names under which those stream on whom it depends for whom WAL is kept. */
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

    /** It may have been told of another and still stream from the one before. */
    private static boolean streamsFrom(PostgresReport report, Upstream leader) {
        return report.upstream()
                .filter(PostgresReport.Upstream::streaming)
                .flatMap(PostgresReport.Upstream::address)
                .filter(leader.address()::equals)
                .isPresent();
    }

    /** Whether it is further than before, or has nothing to apply, or is no standby whose progress is known. */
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
            turn.server = turn.server.with(d -> d.detached = false);
        }
        if (!work.runsBeside()) {
            turn.server = turn.server.with(d -> {
                d.mayWrite |= work.givesWrites();
                d.trustFrom = id;
            });
        }
    }

    static void killBegan(Turn turn, long id) {
        turn.server = turn.server.with(d -> d.trustFrom = id);
    }

    /** A kill has ended without proof that no process is left, so the last poll says nothing any more. */
    static void mayHaveSurvived(Turn turn) {
        turn.server = turn.server.with(d -> d.seen = PostgresReport.of(ServerState.UNKNOWN)
                .withSupplies(d.seen.supplies().disks()));
    }

    /** No process is left, and that is not a crash. */
    static void stopped(Turn turn) {
        turn.server = turn.server.with(d -> d.crashed = false);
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
        turn.server = turn.server.with(d -> d.trustFrom = id);
        Reporting.pollNow(turn);
    }

    /** A new assignment for a stopped server is the orchestrator's decision on what follows its crash. */
    static void reassigned(Turn turn) {
        turn.server = turn.server.with(d -> {
            d.bidden = turn.server.isDown();
            d.storage = d.storage.reassigned();
        });
    }

    static void deciderConnected(Turn turn) {
        turn.server = turn.server.with(d -> d.assignment = d.assignment.connected(turn.now));
    }

    static void assigned(Turn turn) {
        turn.server = turn.server.with(d -> d.assignment = d.assignment.received(turn.now));
    }

    static void deadlineChanged(Turn turn, WriteDeadline next) {
        if (!next.equals(turn.server.deadline())) {
            turn.server = turn.server.with(d -> d.deadline = next);
        }
    }

    static void frozen(Turn turn) {
        turn.server = turn.server.with(d -> d.seen = FrozenPrimary.report(d.seen));
    }

    /** Work on its slots and roles may have timed out during the freeze. */
    static void thawed(Turn turn) {
        turn.server = turn.server.with(d -> d.converged = false);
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
        turn.server = turn.server.with(d -> d.storage = next);
    }

    /** See {@link LeaseKeeping#isAffirmed}. */
    static void restartAffirmed(Turn turn) {
        turn.server = turn.server.with(d -> d.affirmed = true);
    }

    static void blockedReplayChecked(Turn turn) {
        turn.server = turn.server.with(d -> d.blockCheckedNanos = turn.now);
    }

    static void updateDemotionDeadline(Turn turn) {
        var next = Resignation.deadline(turn);
        if (!next.equals(turn.server.resignsAt())) {
            turn.server = turn.server.with(d -> d.resignsAt = next);
        }
    }

    /** An operator may have changed the data directory or the upstream. */
    static void changedByHand(Turn turn) {
        turn.server = turn.server.with(d -> {
            d.directory = Optional.empty();
            d.endSought = false;
            d.storage = StorageView.NONE;
            d.endOfWal = Optional.empty();
            d.following = Optional.empty();
        });
    }

    static void endOfWalFound(Turn turn, WorkResult.EndOfWal found) {
        turn.server = turn.server.with(d -> {
            d.endSought = true;
            d.endOfWal = found.position();
        });
    }

    static void adopted(Turn turn, boolean running) {
        if (!running && turn.server.deadline().wasFrozenByWatchdog(turn.server.sinceNanos())) {
            // Frozen backends can outlive their postmaster, and the watchdog continues them when it is told to rest.
            adopted(turn, true);
            exited(turn);
            return;
        }
        turn.server = turn.server.with(d -> {
            d.presence = running ? Presence.UP : Presence.DOWN;
            d.mayWrite = running && (d.mayWrite || !turn.config.keepsHandsOff());
            d.sinceNanos = turn.now;
        });
        if (running && turn.server.deadline().isFrozen()) {
            frozen(turn);
        }
    }

    /** A server whose directory holds standby.signal has not been promoted: that file goes before the first write is accepted. */
    static void inspected(Turn turn, DataDirectory directory) {
        var standby = directory instanceof DataDirectory.Present whole && whole.standby();
        var unclean = directory instanceof DataDirectory.Present whole && !whole.standby() && !whole.cleanlyShutDown();
        turn.server = turn.server.with(d -> {
            d.directory = Optional.of(directory);
            d.mayWrite &= !standby;
            // Found so; a server that went down under our eyes has told how.
            d.crashed |= unclean && d.presence == Presence.DOWN && d.seen.state() == ServerState.UNKNOWN;
        });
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
                    turn.server = turn.server.with(d -> {
                        d.seen = promoted(d.seen);
                        d.gatheredNanos = turn.now;
                        d.converged = false;
                    });
                }
            }
            case ServerWork.Follow(var leader) -> {
                follows(turn, leader);
                // Once it streams there is no hurry any more, and its configuration says so.
                turn.server = turn.server.with(d -> d.converged = false);
            }
            case ServerWork.Detach _ ->
                turn.server = turn.server.with(d -> {
                    d.following = Optional.empty();
                    d.detached = true;
                    // Where its WAL ends is to be seen after that.
                    d.seen = d.seen.withoutPosition();
                });
            case ServerWork.Initialize _, ServerWork.TakeRestored _, ServerWork.Rewind _, ServerWork.DeleteData _ ->
                changedOnDisk(turn);
            case ServerWork.Clone _ -> {
                turn.server = turn.server.with(d -> d.leftover = true);
                changedOnDisk(turn);
            }
            case ServerWork.Converge _ -> converged(turn);
            case ServerWork.DiscardReplaced _ -> turn.server = turn.server.with(d -> d.leftover = false);
            case ServerWork.Reconfigure _ ->
                turn.server = turn.server.with(d -> {
                    d.converged = false;
                    d.restoring = false;
                });
            // What pg_control says has changed.
            case ServerWork.Checkpoint _ -> turn.server = turn.server.with(d -> d.directory = Optional.empty());
            case ServerWork.Count _,
                    ServerWork.OnStorage _,
                    ServerWork.Adopt _,
                    ServerWork.Inspect _,
                    ServerWork.CheckFit _,
                    ServerWork.FindEndOfWal _ -> {}
        }
    }

    private static void converged(Turn turn) {
        turn.server = turn.server.with(d -> {
            d.converged = true;
            d.restoring = false;
            d.convergedNanos = turn.now;
        });
    }

    private static void follows(Turn turn, Upstream leader) {
        turn.server = turn.server.with(d -> {
            d.following = Optional.of(leader.after(CatchUp.NONE));
            d.storage = d.storage.withWal(d.storage.wal().recheck());
            d.restoring = leader.catchUp() == CatchUp.RESTORE_FROM_ARCHIVE;
        });
    }

    /** Whatever was known of the disk is not true any more. */
    private static void changedOnDisk(Turn turn) {
        turn.server = turn.server.with(d -> {
            d.directory = Optional.empty();
            d.crashed = false;
            d.storage = d.storage.withWal(WalIntegrity.UNCHECKED);
            d.endWanted = false;
            d.endSought = false;
            d.endOfWal = Optional.empty();
        });
    }

    private static void cameUp(Turn turn) {
        turn.server = turn.server.with(d -> d.sinceNanos = turn.now);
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
            // What could not be stopped, or perhaps has started, is killed.
            case ServerWork.Stop _ -> turn.server = turn.server.with(d -> d.doomed = d.presence == Presence.UP);
            case ServerWork.StartPrimary _, ServerWork.StartStandby _, ServerWork.StartAlone _ ->
                turn.server = turn.server.with(d -> d.doomed = true);
            case ServerWork.Rewind _,
                    ServerWork.Clone _,
                    ServerWork.Initialize _,
                    ServerWork.DeleteData _,
                    ServerWork.TakeRestored _ -> changedOnDisk(turn);
            case ServerWork.Converge _ -> {
                if (!turn.server.mayWrite()) {
                    // Without slots others come to it later, should it lead: no reason to hold anything else up.
                    converged(turn);
                }
            }
            // It may take effect yet: then it streams no more from whom it did.
            case ServerWork.Follow _, ServerWork.Detach _ ->
                turn.server = turn.server.with(d -> d.following = Optional.empty());
            // It may take effect yet.
            case ServerWork.Promote _ -> turn.server = turn.server.with(d -> d.converged = false);
            // These cannot be decided otherwise; the next look says more.
            case ServerWork.Adopt _ -> adopted(turn, true);
            case ServerWork.Inspect _ -> inspected(turn, new DataDirectory.Unusable(reason));
            case ServerWork.FindEndOfWal _ -> turn.server = turn.server.with(d -> d.endSought = true);
            case ServerWork.Count _,
                    ServerWork.OnStorage _,
                    ServerWork.DiscardReplaced _,
                    ServerWork.Reconfigure _,
                    ServerWork.CheckFit _,
                    ServerWork.Checkpoint _ -> {}
        }
    }
}
