package io.matriarch.agent;

import io.matriarch.agent.postgres.ServerErrors;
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

/** Polls the server, saves the agent state file, and reports to the orchestrators and to etcd. */
final class Reporting {

    /** For a server that may write. Only a poll notices the exit of one that this agent has not started. */
    private static final Duration LOOK = Duration.ofMillis(250);

    /** For a streaming standby without tasks. */
    private static final Duration LOOK_AT_STANDBY = Duration.ofMillis(500);

    /**
     * While the old primary is being demoted, so that the successor knows its position when it is told to promote. The
     * old primary stops some time before that assignment.
     */
    private static final Duration LOOK_AT_HANDOVER = Duration.ofMillis(40);

    private static final Duration LOOK_IN_TRANSITION = Duration.ofMillis(20);
    private static final Duration LOOK_FOR_WAL = Duration.ofMillis(10);

    /** A promotion reports its own end, and each poll takes processor time that waiting clients need. */
    private static final Duration LOOK_BEFORE_WRITES = Duration.ofMillis(100);

    private static final Duration LOOK_AT_STOPPED = Duration.ofSeconds(1);
    /** A poll that has not returned by then is taken as lost; its own timeout is far shorter. */
    private static final Duration LOOK_LIMIT = Duration.ofSeconds(5);

    private static final Duration TELL = Duration.ofMillis(500);

    /**
     * The least number of reports that a standby sends within the silence after which its agent counts as unreachable.
     */
    private static final int TOLD_IN_SILENCE = 2;

    private static final Duration LEAST_PUBLISH = Duration.ofSeconds(1);
    private static final Duration MOST_PUBLISH = Duration.ofSeconds(3);

    /** How long a report waits for a poll that is under way. */
    private static final Duration LEEWAY = Duration.ofMillis(100);

    /** A query may hold up replay on purpose for half a minute (max_standby_streaming_delay). */
    private static final Duration STANDS_STILL = Duration.ofSeconds(40);

    private static final Duration SAVE_RETRY = Duration.ofMillis(500);

    private Reporting() {}

    /** A2: writes the agent state file whenever its content has changed. */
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

    /** The step of an agent that was woken only to poll. */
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

    /** While the server is down, processes that belong to work on its files must not be mistaken for it. */
    private static boolean isObservable(Turn turn) {
        return switch (turn.server.presence()) {
            case UNSEEN -> false;
            case DOWN -> turn.duty.isIdle();
            case UP -> true;
        };
    }

    /** From the beginning of one poll to that of the next. */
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

    /** Whether it is a streaming standby without tasks. */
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

    /** A report follows a poll, so that it is as fresh as possible. The agent is not woken only to report early. */
    private static boolean isTimeToTell(Turn turn) {
        var told = turn.watch.toldNanos();
        var every = tellEveryNanos(turn);
        return turn.watch.observing().isPresent()
                ? turn.isDue(told + every + LEEWAY.toNanos())
                : turn.isDueBeforeTheNextLook(told + every);
    }

    /** In nanoseconds, because it runs in every step and {@code Duration} divides with {@code BigDecimal}. */
    private static long tellEveryNanos(Turn turn) {
        var often = TELL.toNanos();
        return streamsOnly(turn) ? Math.max(often, turn.timings().silence().toNanos() / TOLD_IN_SILENCE) : often;
    }

    /** A member's key in etcd lives as long as the lease, and is written several times within that. */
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

    /** The most serious health condition of the server. */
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

    /**
     * Whether publishing to etcd has failed for longer than a lease lasts. A standby leader counts too, because it goes
     * on without the key.
     */
    private static boolean couldNotLead(Turn turn) {
        var unheard = turn.watch.unheard();
        return unheard.isPresent()
                && (!turn.isToLead() || StandbyLeading.isTo(turn))
                && turn.isDue(unheard.get() + turn.config.lease().ttl().toNanos());
    }

    /**
     * Whether the server receives no more WAL in the saved epoch. Reported only together with its position, which then
     * includes all that it has acknowledged. A primary's position still grows.
     */
    private static boolean hasKeptPledge(Turn turn, PostgresReport postgres) {
        var isCutOff = turn.server.isUp() && turn.server.detached() && !turn.server.mayWrite();
        var takesNothing = turn.server.isDown() || isCutOff;
        return takesNothing
                && turn.isPledged()
                && (turn.duty.isIdle() || turn.duty.isAt(ServerWork.RepairWal.class))
                && postgres.position().isPresent();
    }

    /** A failure may be reported before it is on disk, because the disk may be its cause. */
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
            // The orchestrator must not decide before the end of the WAL is known.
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
                                                .filter(ServerErrors::isQuoted)
                                                .map(": %s"::formatted)
                                                .orElse(""))
                                : Optional.empty())
                .withSupplies(turn.server.seen().supplies().disks());
    }
}
