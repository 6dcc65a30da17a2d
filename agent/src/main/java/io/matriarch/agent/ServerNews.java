package io.matriarch.agent;

import io.matriarch.agent.AgentState.Wanted;
import io.matriarch.agent.ServerView.Presence;
import io.matriarch.agent.postgres.PostgresServer.CatchUp;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.WalKeeping;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.agent.PostgresReport.ServerRole;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.agent.PostgresReport.StandbyLink;
import io.matriarch.protocol.agent.StandbyName;
import io.matriarch.protocol.id.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What observations and the results of works say about the server. */
final class ServerNews {

    private static final Duration KILL_RETRY = Duration.ofMillis(100);
    private static final Duration KILL_AGAIN = Duration.ofMillis(50);
    private static final Duration COUNT_AGAIN = Duration.ofSeconds(1);

    /** A server that ran this long before it fell did not fall because of how it was started. */
    private static final Duration STABLE = Duration.ofSeconds(60);

    /** How long others may take after a change of leader, and after each other, until they stream from whom they shall. */
    private static final Duration GATHERING = Duration.ofSeconds(5);

    /** How often the slots of a standby are looked through, though nobody was seen to leave. */
    private static final Duration SLOTS_SEEN_TO = Duration.ofMinutes(1);

    /** A standby that has ended so often in a row is copied: once, for where that does not help another copy will not. */
    private static final int HOPELESS = 4;

    /** About two minutes of attempts. */
    private static final int FAILED_STARTS = 8;

    private ServerNews() {}

    /** What the postmaster has left behind is ended at once; nobody has to look for that. */
    static void exited(Turn turn) {
        var crashed = turn.server.isUp() && !isBeingStarted(turn) && !isBeingStopped(turn);
        turn.server = turn.server.with(d -> {
            d.exitHeard = true;
            d.doomed |= crashed;
            d.crashed |= crashed;
            d.seen = crashed ? d.seen.failed("its main process has ended") : d.seen;
        });
        turn.lookNow |= !crashed;
    }

    private static boolean isBeingStarted(Turn turn) {
        return turn.duty.busy().filter(busy -> busy.work().startsProcess()).isPresent();
    }

    private static boolean isBeingStopped(Turn turn) {
        return turn.duty.isAt(ServerWork.Stop.class) || turn.duty.kill().isPresent();
    }

    static void observed(Turn turn, Input.Observed observed) {
        if (turn.watch.observing().filter(id -> id == observed.id()).isEmpty()) {
            return;
        }
        turn.watch = turn.watch.looked();
        turn.seen = true;
        turn.lookNow |= turn.watch.wanted() == Wanted.AFTER_THE_NEXT_LOOK;
        if (observed.id() < turn.server.trustFrom()) {
            turn.lookNow = true;
            return;
        }
        var report = observed.report();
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
                        d.mayWrite = !HandsOff.allowsStartOf(turn, report);
                    });
                } else {
                    // A disk that was full when it ended may have room again.
                    turn.server = turn.server.with(
                            d -> d.seen = d.seen.with(report.supplies().disks()));
                }
            }
        }
        // What failed for want of room may succeed now; a copy may have failed because it takes up all there is.
        if (hadNoRoom && !hasNoRoom(turn) && turn.server.data().isPresent() && !turn.repair.mustClone()) {
            turn.repair = turn.repair.tryAt(turn.now);
        }
    }

    private static boolean hasNoRoom(Turn turn) {
        return Shortages.of(turn.server.seen()).filter(Shortages::stopsWrites).isPresent();
    }

    private static void observedUp(Turn turn, PostgresReport report) {
        // A postmaster that has left processes behind is neither gone nor there.
        var gone = isGone(report) || (turn.server.exitHeard() && report.state() == ServerState.UNKNOWN);
        if (gone && (isBeingStarted(turn) || isBeingStopped(turn))) {
            return;
        }
        if (streams(turn.server.seen()) && !streams(report)) {
            turn.repair = turn.repair.checkNotBefore(turn.in(Following.SHOULD_STREAM));
        }
        var applies = applies(turn.server.seen(), report);
        var gathering = isGathering(turn, report);
        var inDoubt = gathering || areSlotsInDoubt(turn, report);
        turn.server = turn.server.with(d -> {
            d.gatheredNanos = gathering ? turn.now : d.gatheredNanos;
            d.converged &= !inDoubt;
            d.appliedNanos = applies ? turn.now : d.appliedNanos;
            d.seen = report;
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

    /** The slot of one that was removed cannot be dropped before PostgreSQL has noticed that it is gone. */
    private static boolean hasServedAFormerMember(Turn turn) {
        return turn.server.seen().standbys().stream()
                .map(StandbyLink::applicationName)
                .filter(name ->
                        turn.config.members().stream().noneMatch(member -> StandbyName.isOf(member.instance(), name)))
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

    private static boolean streams(PostgresReport report) {
        return report.upstream().filter(PostgresReport.Upstream::streaming).isPresent();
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

    static void ended(Turn turn, Input.Ended ended) {
        if (turn.duty.kill().filter(id -> id == ended.id()).isPresent()) {
            killEnded(turn, ended.result());
            return;
        }
        turn.duty.workOf(ended.id()).ifPresent(work -> workEnded(turn, work, ended.result()));
    }

    private static void workEnded(Turn turn, ServerWork work, WorkResult result) {
        turn.duty = turn.duty.end(work);
        if (work.startsProcess() && turn.duty.kill().isPresent()) {
            // That one may have looked before there was a process: what it says of none being left is worth nothing.
            turn.duty = turn.duty.killed(turn.now);
        }
        if (!work.runsBeside()) {
            turn.distrustOlder();
        }
        switch (result) {
            case WorkResult.Plain(var outcome) -> plain(turn, work, outcome);
            case WorkResult.Adopted(var running) -> adopted(turn, running);
            case WorkResult.Inspected(var directory) -> inspected(turn, directory);
            case WorkResult.Fitted(var fit) -> fitted(turn, work, fit);
            case WorkResult.Counted(var outcome, var barrier) -> counted(turn, work, outcome, barrier);
            case WorkResult.EndOfWal(var position) ->
                turn.server = turn.server.with(d -> {
                    d.endSought = true;
                    d.endOfWal = position;
                });
        }
    }

    private static void killEnded(Turn turn, WorkResult result) {
        var done = result instanceof WorkResult.Plain(var outcome) && outcome instanceof Outcome.Done;
        var mayHaveStarted = isBeingStarted(turn);
        turn.duty = turn.duty.killed(turn.in(done ? KILL_AGAIN : KILL_RETRY));
        if (done && !mayHaveStarted) {
            turn.duty = turn.duty.killed(turn.now);
            wentDown(turn);
        } else {
            // What was seen before says nothing of what is left.
            turn.server = turn.server.with(d -> d.seen = PostgresReport.of(ServerState.UNKNOWN)
                    .with(d.seen.supplies().disks()));
        }
    }

    static void wentDown(Turn turn) {
        var lived = turn.now - turn.server.sinceNanos();
        if (turn.server.crashed()) {
            var again = turn.server.isUp() && lived < STABLE.toNanos();
            turn.repair = again && turn.repair.failures() > 0
                    ? turn.repair.failed(
                            "PostgreSQL ended by itself",
                            turn.afterBackoff(turn.repair.failures(), Turn.LONGEST_BACKOFF))
                    : Repair.none(turn.now).failed("PostgreSQL ended by itself", turn.now);
            var hasRoom = Shortages.of(turn.server.seen()).isEmpty();
            if (turn.repair.failures() == HOPELESS && hasRoom && !turn.isToLead()) {
                turn.repair = turn.repair.onlyAClone(true);
            }
        }
        if (turn.server.mayWrite()) {
            // What it may have written since it was compared with a leader may speak against that.
            turn.repair = turn.repair.unfitted();
        }
        turn.server = turn.server.down(turn.now);
        turn.distrustOlder();
    }

    private static void adopted(Turn turn, boolean running) {
        turn.server = turn.server.with(d -> {
            d.presence = running ? Presence.UP : Presence.DOWN;
            d.mayWrite = running && (d.mayWrite || !turn.config.keepsHandsOff());
            d.sinceNanos = turn.now;
        });
    }

    /** A server whose directory holds standby.signal has not been promoted: that file goes before the first write is accepted. */
    private static void inspected(Turn turn, DataDirectory directory) {
        var standby = directory instanceof DataDirectory.Present whole && whole.standby();
        var unclean = directory instanceof DataDirectory.Present whole && !whole.standby() && !whole.cleanlyShutDown();
        turn.server = turn.server.with(d -> {
            d.directory = Optional.of(directory);
            d.mayWrite &= !standby;
            // Found so; a server that went down under our eyes has told how.
            d.crashed |= unclean && d.presence == Presence.DOWN && d.seen.state() == ServerState.UNKNOWN;
        });
    }

    private static void fitted(Turn turn, ServerWork work, Fit fit) {
        var still = turn.pledge
                .assignment()
                .flatMap(AgentDecider::followed)
                .filter(leader -> work.equals(new ServerWork.CheckFit(leader)));
        if (still.isEmpty()) {
            return;
        }
        turn.repair = turn.repair.fitted(fit).with(turn.repair.stall().after(fit, turn.server.seen(), turn.now));
        if (fit instanceof Fit.WalRemoved) {
            turn.repair = turn.repair.onlyAClone(true);
        }
    }

    private static void plain(Turn turn, ServerWork work, Outcome outcome) {
        var failure = failure(outcome);
        Errands.ended(turn, work, failure);
        if (failure.isPresent()) {
            failed(turn, work, failure.get(), outcome instanceof Outcome.TimedOut);
        } else {
            done(turn, work);
        }
    }

    /** Why it was not done; empty when it was. */
    static Optional<String> failure(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done() -> Optional.empty();
            case Outcome.Failed(var why) -> Optional.of(why);
            case Outcome.TimedOut(var what) -> Optional.of("no end in time: " + what);
        };
    }

    private static void counted(Turn turn, ServerWork work, Outcome outcome, Optional<Lsn> barrier) {
        if (work instanceof ServerWork.Count count) {
            // Whatever did not succeed may have been heard by some of its processes.
            turn.acknowledging = outcome instanceof Outcome.Done
                    ? turn.acknowledging.applied(count.epoch(), count.standbys(), barrier)
                    : turn.acknowledging.unapplied();
        }
        plain(turn, work, outcome);
    }

    private static void done(Turn turn, ServerWork work) {
        switch (work) {
            case ServerWork.Stop _ -> {
                turn.server = turn.server.with(d -> d.crashed = false);
                wentDown(turn);
            }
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
                // It fits, or nobody could say. PostgreSQL needs a moment, and the leader has other things to do than
                // to be asked again.
                turn.repair = turn.repair.unfitted().checkNotBefore(turn.in(Following.SHOULD_STREAM));
            }
            case ServerWork.Detach _ ->
                turn.server = turn.server.with(d -> {
                    d.following = Optional.empty();
                    d.detached = true;
                    // Where its WAL ends is to be seen after that.
                    d.seen = d.seen.withoutPosition();
                });
            case ServerWork.Initialize _ -> {
                changedOnDisk(turn);
                turn.acknowledging = turn.acknowledging.countsNobody();
            }
            case ServerWork.TakeRestored _ -> {
                changedOnDisk(turn);
                turn.acknowledging = turn.acknowledging.countsNobody();
                turn.repair = Repair.none(turn.now);
            }
            case ServerWork.Clone _ -> {
                turn.server = turn.server.with(d -> d.leftover = true);
                turn.repair = turn.repair
                        .onlyAClone(false)
                        .unfitted()
                        .with(turn.repair.stall().afterClone());
                changedOnDisk(turn);
            }
            case ServerWork.Rewind _ -> {
                turn.repair = turn.repair
                        .fitted(new Fit.CanStream())
                        .with(turn.repair.stall().rewound());
                changedOnDisk(turn);
            }
            case ServerWork.Converge _ -> converged(turn);
            case ServerWork.DiscardReplaced _ -> turn.server = turn.server.with(d -> d.leftover = false);
            case ServerWork.DeleteData _ -> changedOnDisk(turn);
            case ServerWork.Reconfigure _ -> {
                turn.server = turn.server.with(d -> {
                    d.converged = false;
                    d.restoring = false;
                });
                if (turn.server.mayWrite()) {
                    // What failed may be what is declared otherwise now.
                    turn.repair = Repair.none(turn.now);
                }
            }
            // What pg_control says has changed.
            case ServerWork.Checkpoint _ -> turn.server = turn.server.with(d -> d.directory = Optional.empty());
            case ServerWork.Count _,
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
            d.restoring = leader.catchUp() == CatchUp.RESTORE_FROM_ARCHIVE;
        });
        if (leader.epoch().isEmpty()) {
            turn.acknowledging = turn.acknowledging.countsNobody();
        }
    }

    /** Whatever was known of the disk is not true any more. */
    private static void changedOnDisk(Turn turn) {
        turn.server = turn.server.with(d -> {
            d.directory = Optional.empty();
            d.crashed = false;
            d.endWanted = false;
            d.endSought = false;
            d.endOfWal = Optional.empty();
        });
    }

    private static void cameUp(Turn turn) {
        turn.repair = turn.repair.unfitted().with(turn.repair.stall().started());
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

    /** @param undecided whether only the time was over */
    private static void failed(Turn turn, ServerWork work, String why, boolean undecided) {
        var reason = describe(work) + " failed: " + why;
        switch (work) {
            // What could not be stopped, or perhaps has started, is killed.
            case ServerWork.Stop _ -> turn.server = turn.server.with(d -> d.doomed = d.presence == Presence.UP);
            case ServerWork.StartPrimary _, ServerWork.StartStandby _, ServerWork.StartAlone _ -> {
                turn.server = turn.server.with(d -> d.doomed = true);
                fail(turn, reason, Turn.LONGEST_FOR_CHEAP);
                if (doesNotStart(turn)) {
                    turn.repair =
                            turn.repair.unfitted().with(turn.repair.stall().restarted());
                }
            }
            case ServerWork.Rewind _ -> {
                changedOnDisk(turn);
                if (undecided || !isStillFollowed(turn, work)) {
                    turn.repair = turn.repair.unfitted();
                    fail(turn, reason, Turn.LONGEST_FOR_CHEAP);
                } else {
                    turn.repair = turn.repair.onlyAClone(true);
                    fail(turn, reason, Turn.LONGEST_BACKOFF);
                }
            }
            case ServerWork.Clone _ -> {
                changedOnDisk(turn);
                turn.repair = turn.repair.with(turn.repair.stall().afterFailedClone());
                if (turn.repair.fit().isEmpty()) {
                    // Nothing speaks against what is there but that it has ended too often: perhaps it does not now.
                    turn.repair = turn.repair.onlyAClone(false);
                }
                fail(turn, reason, Turn.LONGEST_BACKOFF);
            }
            case ServerWork.Initialize _, ServerWork.DeleteData _, ServerWork.TakeRestored _ -> {
                changedOnDisk(turn);
                fail(turn, reason, Turn.LONGEST_BACKOFF);
            }
            case ServerWork.Converge _ -> {
                if (turn.server.mayWrite()) {
                    fail(turn, reason, Turn.LONGEST_FOR_CHEAP);
                } else {
                    // Without slots others come to it later, should it lead: no reason to hold anything else up.
                    converged(turn);
                }
            }
            case ServerWork.Follow _, ServerWork.Detach _ -> {
                // It may take effect yet: then it streams no more from whom it did.
                turn.server = turn.server.with(d -> d.following = Optional.empty());
                fail(turn, reason, Turn.LONGEST_FOR_CHEAP);
            }
            case ServerWork.Promote _ -> {
                // It may take effect yet.
                turn.server = turn.server.with(d -> d.converged = false);
                fail(turn, reason, Turn.LONGEST_FOR_CHEAP);
            }
            // One that ran out of time has had its pause, and writes and slots wait for the next.
            case ServerWork.Count _ -> fail(turn, reason, undecided ? COUNT_AGAIN : Turn.LONGEST_FOR_CHEAP);
            case ServerWork.DiscardReplaced _ -> fail(turn, reason, Turn.LONGEST_FOR_CHEAP);
            case ServerWork.Reconfigure _ -> {
                turn.duty = turn.duty.withReconfigure(true);
                fail(turn, reason, Turn.LONGEST_FOR_CHEAP);
            }
            // These cannot be decided otherwise; the next look says more.
            case ServerWork.Adopt _ -> adopted(turn, true);
            case ServerWork.Inspect _ -> inspected(turn, new DataDirectory.Unusable(reason));
            case ServerWork.CheckFit _ -> fitted(turn, work, new Fit.Unknown(why));
            case ServerWork.FindEndOfWal _ -> turn.server = turn.server.with(d -> d.endSought = true);
            case ServerWork.Checkpoint _ -> {}
        }
    }

    /** Starts of a standby that keep failing, with free disk space, count like a restart that did not help. */
    private static boolean doesNotStart(Turn turn) {
        return turn.repair.failures() % FAILED_STARTS == 0
                && !turn.isToLead()
                && Shortages.of(turn.server.seen()).isEmpty();
    }

    /** Whether it was a rewind to whom it is to follow now. */
    private static boolean isStillFollowed(Turn turn, ServerWork rewind) {
        return turn.pledge
                .assignment()
                .flatMap(AgentDecider::followed)
                .filter(leader -> rewind.equals(new ServerWork.Rewind(leader)))
                .isPresent();
    }

    private static void fail(Turn turn, String reason, Duration longest) {
        turn.repair = turn.repair.failed(reason, turn.afterBackoff(turn.repair.failures() + 1, longest));
    }

    private static String describe(ServerWork work) {
        return work.getClass()
                .getSimpleName()
                .replaceAll("(?<=[a-z])(?=[A-Z])", " ")
                .toLowerCase(java.util.Locale.ROOT);
    }
}
