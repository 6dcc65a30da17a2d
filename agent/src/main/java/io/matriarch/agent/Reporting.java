package io.matriarch.agent;

import io.matriarch.agent.Duty.Busy;
import io.matriarch.agent.Watch.Wanted;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.postgres.ServerLog;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.AgentReport.Activity;
import io.matriarch.protocol.agent.AgentReport.Ailment;
import io.matriarch.protocol.agent.AgentReport.Outcome;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.agent.PostgresReport.ServerRole;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.internal.StorageReport;
import io.matriarch.protocol.internal.condition.Condition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Looking, remembering, telling: what is known goes to disk, to the orchestrators and to etcd. */
final class Reporting {

    /** At a server that may write: of one that it did not start itself the agent sees only so that it is gone. */
    private static final Duration LOOK = Duration.ofMillis(250);

    /** At a standby that streams and is to do nothing else: as often as it is told of. */
    private static final Duration LOOK_AT_STANDBY = Duration.ofMillis(500);

    /**
     * While it still streams from a leader that gives way: who takes over need not look first when it is told to, for it knows what it has.
     * That leader ends some time before anybody is told.
     */
    private static final Duration LOOK_AT_HANDOVER = Duration.ofMillis(40);

    private static final Duration LOOK_IN_TRANSITION = Duration.ofMillis(20);
    private static final Duration LOOK_FOR_WAL = Duration.ofMillis(10);

    /** What is done until a standby accepts writes says itself when it is done. Each look takes from the processors that clients wait for. */
    private static final Duration LOOK_BEFORE_WRITES = Duration.ofMillis(100);

    private static final Duration LOOK_AT_STOPPED = Duration.ofSeconds(1);
    /** A look that has not come back by then never will; its shell bounds it to far less. */
    private static final Duration LOOK_LIMIT = Duration.ofSeconds(5);

    private static final Duration TELL = Duration.ofMillis(500);

    /** Of the silence after which an agent is given up: so often a standby says at least that there is nothing new. */
    private static final int TOLD_IN_SILENCE = 2;

    private static final Duration LEAST_PUBLISH = Duration.ofSeconds(1);
    private static final Duration MOST_PUBLISH = Duration.ofSeconds(3);

    /** What is just being looked at is told so much later. */
    private static final Duration LEEWAY = Duration.ofMillis(100);

    /** A query may hold up replay on purpose for half a minute (max_standby_streaming_delay). */
    private static final Duration STANDS_STILL = Duration.ofSeconds(40);

    private static final Duration SAVE_RETRY = Duration.ofMillis(500);

    private Reporting() {}

    /** A2: what was promised goes to disk first. */
    static void save(Turn turn) {
        PersistentState.copyLease(turn);
        var due = turn.watch.saving().isEmpty() && !turn.saved.equals(turn.pledge);
        if (due && turn.isDue(turn.watch.saveNotBefore())) {
            var id = turn.nextId();
            turn.watch = turn.watch.saving(id, turn.pledge, turn.now);
            turn.act(new Action.Save(id, turn.pledge));
        }
    }

    static void saved(Turn turn, Input.Saved saved) {
        turn.watch.saving().filter(saving -> saving.id() == saved.id()).ifPresent(saving -> {
            turn.watch = turn.watch.saved(saved.onDisk() ? turn.now : turn.in(SAVE_RETRY));
            if (saved.onDisk()) {
                turn.saved = saving.pledge();
            } else {
                turn.blockedBy("cannot write the agent state file (state.json)");
            }
        });
    }

    /** The step of an agent that was woken to look, and for nothing else. */
    static Step look(AgentState state, long now) {
        var id = state.lastId() + 1;
        return new Step(
                state.looking(id, now),
                List.of(new Action.Observe(id)),
                state.quiet().untilNanos());
    }

    /** An orchestrator has asked for a report, which is to show the server as it is from now on. */
    static void requested(Turn turn) {
        turn.watch = turn.watch.want();
        // A poll under way is not replaced: while the server hangs, none would ever end.
        turn.lookNow |= turn.watch.observing().isEmpty();
    }

    /** The server is polled in this step, even if a poll is under way. */
    static void pollNow(Turn turn) {
        turn.lookNow = true;
    }

    static void observed(Turn turn, Input.Observed observed) {
        if (turn.watch.observing().filter(id -> id == observed.id()).isEmpty()) {
            return;
        }
        turn.watch = turn.watch.looked();
        turn.seen = true;
        var outdated = observed.id() < turn.server.trustFrom();
        turn.lookNow |= outdated || turn.watch.wanted() == Wanted.AFTER_THE_NEXT_LOOK;
        if (!outdated) {
            ServerNews.observed(turn, observed.report());
        }
    }

    static void publishEnded(Turn turn, boolean reachedEtcd) {
        turn.watch = turn.watch.withUnheard(reachedEtcd ? Optional.empty() : Optional.of(turn.now));
    }

    static void sidecarsChecked(Turn turn, List<Condition> conditions) {
        turn.conditions = conditions;
    }

    static void observe(Turn turn) {
        var watch = turn.watch;
        var stuck = turn.isDue(watch.observedNanos() + LOOK_LIMIT.toNanos());
        var idle = watch.observing().isEmpty() || stuck;
        var due = idle
                && isObservable(turn)
                && turn.isLookDue(watch.observedNanos() + interval(turn).toNanos());
        if (due || (turn.lookNow && isObservable(turn))) {
            var id = turn.nextId();
            turn.watch = turn.watch.looking(id, turn.now);
            turn.lookBegins();
            turn.act(new Action.Observe(id));
        }
    }

    /** While there is no server, what the programs that work on its files start is none of ours. */
    private static boolean isObservable(Turn turn) {
        return switch (turn.server.presence()) {
            case UNSEEN -> false;
            case DOWN -> turn.duty.isIdle();
            case UP -> true;
        };
    }

    /** From the beginning of one look to that of the next. */
    static Duration interval(Turn turn) {
        if (!turn.server.isUp() || turn.isFrozen()) {
            return LOOK_AT_STOPPED;
        }
        var settled = turn.server.seen().state() == ServerState.RUNNING;
        var goal = turn.pledge.assignment();
        if (goal.isPresent()
                && goal.get() instanceof Assignment.Lead lead
                && lead.upstream().isEmpty()
                && !turn.server.seen().isWritable()
                && settled) {
            return Leading.lacksWal(lead, turn.server.seen().position()) ? LOOK_FOR_WAL : LOOK_BEFORE_WRITES;
        }
        if (!settled || turn.duty.isAt(ServerWork.Follow.class)) {
            return LOOK_IN_TRANSITION;
        }
        if (!streamsOnly(turn)) {
            return LOOK;
        }
        return isAwaitingLeader(turn) ? LOOK_AT_HANDOVER : PrimaryProbe.lookWithin(turn, LOOK_AT_STANDBY);
    }

    private static boolean isAwaitingLeader(Turn turn) {
        var goal = turn.pledge.assignment();
        return goal.isPresent() && goal.get() instanceof Assignment.Follow follow && !follow.leaderReady();
    }

    /** Whether it is a standby that streams and is to do nothing else. */
    private static boolean streamsOnly(Turn turn) {
        var upstream = turn.server.seen().upstream();
        return turn.server.isUp()
                && !turn.server.mayWrite()
                && turn.errands.isEmpty()
                && upstream.isPresent()
                && upstream.get().streaming();
    }

    static void report(Turn turn) {
        var report = build(turn);
        var told = turn.watch.told();
        var changed = told.isEmpty() || !report.saysTheSameAs(told.get());
        var asked = turn.watch.wanted() != Wanted.NO && turn.watch.observing().isEmpty();
        var telling = changed || asked || isTimeToTell(turn);
        if (telling) {
            turn.watch = turn.watch.telling(report, turn.now);
            turn.wakeBy(turn.now + tellEveryNanos(turn));
            turn.act(new Action.Tell(report));
        }
        if (changed || isTimeToPublish(turn)) {
            turn.watch = turn.watch.withPublishedNanos(turn.now);
            turn.wakeBy(turn.now + publishEvery(turn));
            turn.act(new Action.Publish(report, LeaseKeeping.valid(turn)));
        }
    }

    /** Looks and reports go together, so that a report is no older than it has to be. Nobody wakes only to be early. */
    private static boolean isTimeToTell(Turn turn) {
        var told = turn.watch.toldNanos();
        var every = tellEveryNanos(turn);
        return turn.watch.observing().isPresent()
                ? turn.isDue(told + every + LEEWAY.toNanos())
                : turn.isDueBeforeTheNextLook(told + every);
    }

    /** In nanoseconds: asked in every step, and a {@code Duration} divides by way of decimal fractions of any length. */
    private static long tellEveryNanos(Turn turn) {
        var often = TELL.toNanos();
        return streamsOnly(turn) ? Math.max(often, turn.timings().silence().toNanos() / TOLD_IN_SILENCE) : often;
    }

    /**
     * What is told is published too, when it is time for that. A key in etcd lives as long as the lease does, and has several
     * chances within that.
     */
    private static boolean isTimeToPublish(Turn turn) {
        return turn.isDueBeforeTheNextLook(turn.watch.publishedNanos() + publishEvery(turn));
    }

    private static long publishEvery(Turn turn) {
        var quarter = turn.config.lease().ttl().toNanos() / 4;
        return Math.clamp(quarter, LEAST_PUBLISH.toNanos(), MOST_PUBLISH.toNanos());
    }

    private static AgentReport build(Turn turn) {
        var postgres = postgres(turn);
        var activity = turn.duty
                .count()
                .or(turn.duty::busy)
                .or(turn.duty::side)
                .flatMap(busy ->
                        activity(busy, turn.config.settings().inside().origin().isPresent()))
                .or(() -> ofRepository(turn));
        var conditions = HandsOff.told(turn, activity.isPresent());
        return new AgentReport(
                turn.watch.sequence() + 1,
                turn.config.instance(),
                turn.saved.accepted(),
                postgres,
                turn.authorityFor(),
                turn.authorityLeft(),
                activity,
                outcomes(turn),
                turn.obstacle(),
                hasKeptPledge(turn, postgres) ? Optional.of(turn.saved.accepted()) : Optional.empty(),
                ailment(turn),
                conditions.stream().map(Condition::trouble).toList(),
                Failsafe.told(turn),
                turn.archive.seen(),
                turn.probe.last(),
                Singing.awaitsFirstWrite(turn),
                Optional.empty(),
                new StorageReport(
                                WalIntegrity.damage(turn),
                                turn.pledge.stored().kept(),
                                ReplayGate.advances(turn),
                                turn.saved.stored().rebuilds(),
                                turn.archive.integrity().unlessEmpty(),
                                turn.saved.stored().lastLeader())
                        .unlessEmpty(),
                SiteLink.report(turn),
                Optional.empty(),
                Optional.of(true).filter(_ -> WriteDeadline.mayRunAsOnlyMember(turn)),
                Optional.of(conditions).filter(all -> !all.isEmpty()),
                Optional.of(turn.acknowledging.lag().lagging()).filter(all -> !all.isEmpty()));
    }

    private static Optional<Activity> ofRepository(Turn turn) {
        return turn.archive.job().map(ordered -> activity(ordered.job().word(), ordered.progress()));
    }

    /** What its server suffers from. */
    static Optional<Ailment> ailment(Turn turn) {
        var standsStill = turn.server.isUp()
                && turn.server.seen().replayed().isPresent()
                && turn.config.delay().isEmpty()
                && turn.isDue(turn.server.appliedNanos() + STANDS_STILL.toNanos());
        if (standsStill) {
            return Optional.of(Ailment.REPLAY_STANDS_STILL);
        }
        var shortage = Shortages.of(turn.server.seen());
        return Singing.ailment(turn)
                .or(() -> shortage.filter(Shortages::stopsWrites))
                .or(() -> RpoGuard.ailment(turn).filter(Ailment.COMMITS_HELD::equals))
                .or(() -> turn.isWithoutLease() ? Optional.of(Ailment.WITHOUT_ETCD) : Optional.empty())
                .or(() -> couldNotLead(turn) ? Optional.of(Ailment.OUT_OF_REACH_OF_ETCD) : Optional.empty())
                .or(() -> shortage)
                .or(() -> RpoGuard.ailment(turn));
    }

    /** Whether it has not been heard by etcd for as long as a leader would have had to be. That of a standby cluster goes on without the key. */
    private static boolean couldNotLead(Turn turn) {
        var unheard = turn.watch.unheard();
        return unheard.isPresent()
                && (!turn.isToLead() || StandbyLeading.isTo(turn))
                && turn.isDue(unheard.get() + turn.config.lease().ttl().toNanos());
    }

    /** Told only with the position that goes with it: whatever was acknowledged before is in there. A primary's grows. */
    private static boolean hasKeptPledge(Turn turn, PostgresReport postgres) {
        var isCutOff = turn.server.isUp() && turn.server.detached() && !turn.server.mayWrite();
        var takesNothing = turn.server.isDown() || isCutOff;
        return takesNothing
                && turn.isPledged()
                && (turn.duty.isIdle() || turn.duty.isAt(ServerWork.RepairWal.class))
                && postgres.position().isPresent();
    }

    /** That something failed may be told before it is on disk, for it may be what the disk suffers from. */
    private static List<Outcome> outcomes(Turn turn) {
        var saved = turn.saved.outcomes();
        var all = turn.pledge.outcomes();
        return saved.equals(all)
                ? saved
                : all.stream()
                        .filter(outcome -> outcome.failure().isPresent() || saved.contains(outcome))
                        .toList();
    }

    private static Optional<Activity> activity(Busy busy, boolean isRestored) {
        var what = switch (busy.work()) {
            case ServerWork.Initialize _ -> Optional.of(isRestored ? "restore" : "initdb");
            case ServerWork.FindEndOfWal _ -> Optional.of(Activity.FINDING_END_OF_WAL);
            case ServerWork.Clone _ -> Optional.of("clone");
            case ServerWork.Rewind _ -> Optional.of("rewind");
            case ServerWork.Promote _ -> Optional.of("promote");
            case ServerWork.Detach _ -> Optional.of("detach");
            case ServerWork.Count _ -> Optional.of("set synchronous standbys");
            case ServerWork.Stop _ -> Optional.of("stop");
            case ServerWork.Checkpoint _ -> Optional.of("checkpoint");
            case ServerWork.StartPrimary _, ServerWork.StartStandby _, ServerWork.StartAlone _ -> Optional.of("start");
            case ServerWork.Converge _ -> Optional.of("apply configuration");
            case ServerWork.DeleteData _ -> Optional.of("delete data");
            case ServerWork.TakeRestored _ -> Optional.of("switch to restored data");
            case ServerWork.Adopt _,
                    ServerWork.Inspect _,
                    ServerWork.Follow _,
                    ServerWork.CheckFit _,
                    ServerWork.OnStorage _,
                    ServerWork.DiscardReplaced _,
                    ServerWork.Reconfigure _ -> Optional.<String>empty();
        };
        return what.map(word -> activity(word, busy.progress()));
    }

    private static Activity activity(
            String what, @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Progress> progress) {
        return new Activity(
                what,
                progress.map(Progress::doneBytes),
                progress.flatMap(Progress::totalBytes),
                progress.flatMap(Progress::recovered));
    }

    private static PostgresReport postgres(Turn turn) {
        var server = turn.server;
        var report = server.isUp() ? running(turn, server.seen()) : stopped(turn, stateOfStopped(turn));
        return server.crashed()
                ? server.crashCause().map(report::crashedBecause).orElse(report)
                : report;
    }

    private static PostgresReport running(Turn turn, PostgresReport seen) {
        var ending = turn.server.doomed() || turn.duty.isStopping();
        var starting = seen.state() == ServerState.UNKNOWN && turn.duty.isStarting();
        var state = ending ? ServerState.STOPPING : starting ? ServerState.STARTING : seen.state();
        if (state == seen.state() && seen.system().isPresent()) {
            return seen;
        }
        return seen.with()
                .state(state)
                .system(seen.system().or(() -> turn.server.data().map(DataDirectory.Present::system)))
                .build();
    }

    private static ServerState stateOfStopped(Turn turn) {
        var server = turn.server;
        if (turn.duty.isAt(ServerWork.Initialize.class)) {
            return ServerState.INITIALIZING;
        }
        if (turn.duty.isAt(ServerWork.Clone.class)) {
            return ServerState.CLONING;
        }
        if (turn.duty.isAt(ServerWork.Rewind.class)) {
            return ServerState.REWINDING;
        }
        if (server.endWanted() && !server.endSought()) {
            // Nobody shall draw conclusions before it is known how far it got.
            return ServerState.STOPPING;
        }
        if (server.directory()
                .filter(found -> found instanceof DataDirectory.Absent)
                .isPresent()) {
            return ServerState.ABSENT;
        }
        if (server.crashed() && !(server.directory().orElse(null) instanceof DataDirectory.Unusable)) {
            return ServerState.CRASHED;
        }
        return server.isDown() && server.directory().isPresent()
                ? ServerState.STOPPED
                : server.seen().state();
    }

    private static PostgresReport stopped(Turn turn, ServerState state) {
        var data = turn.server.data();
        return new PostgresReport(
                        state,
                        data.filter(DataDirectory.Present::standby).map(_ -> ServerRole.STANDBY),
                        data.map(DataDirectory.Present::system),
                        data.map(DataDirectory.Present::timeline),
                        turn.server.endOfWal(),
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        data.map(DataDirectory.Present::version),
                        turn.server.crashed()
                                ? Optional.of("PostgreSQL exited unexpectedly"
                                        + turn.server
                                                .seen()
                                                .failure()
                                                .filter(ServerLog::isQuoted)
                                                .map(": %s"::formatted)
                                                .orElse(""))
                                : Optional.empty())
                .withSupplies(turn.server.seen().supplies().disks());
    }
}
