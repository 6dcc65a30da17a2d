package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.postgres.ServerErrors;
import io.matriarch.agent.state.Action;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.ReportingState.Wanted;
import io.matriarch.agent.state.RunningWork.Entry;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.AgentReport.Activity;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import io.matriarch.protocol.report.AgentReport.Outcome;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.StorageReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Polls the server, saves the agent state file, and reports to the orchestrators and to etcd. */
final class Reporting {

    /** For a server that may write. Only a poll notices the exit of one that this agent has not started. */
    private static final Duration POLL = Duration.ofMillis(250);

    /** For a streaming standby without tasks. */
    private static final Duration POLL_STANDBY = Duration.ofMillis(500);

    /**
     * While the old primary is being demoted, so that the successor knows its position when it is told to promote. The
     * old primary stops some time before that assignment.
     */
    private static final Duration POLL_IN_SWITCHOVER = Duration.ofMillis(40);

    private static final Duration POLL_IN_TRANSITION = Duration.ofMillis(20);
    private static final Duration POLL_FOR_WAL = Duration.ofMillis(10);

    /** A promotion reports its own end, and each poll takes processor time that waiting clients need. */
    private static final Duration POLL_BEFORE_WRITES = Duration.ofMillis(100);

    private static final Duration POLL_STOPPED = Duration.ofSeconds(1);
    /** A poll that has not returned by then is taken as lost; its own timeout is far shorter. */
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration REPORT_INTERVAL = Duration.ofMillis(500);

    /**
     * The least number of reports that a standby sends within the silence after which its agent counts as unreachable.
     */
    private static final int REPORTS_PER_SILENCE = 2;

    private static final Duration MIN_PUBLISH_INTERVAL = Duration.ofSeconds(1);
    private static final Duration MAX_PUBLISH_INTERVAL = Duration.ofSeconds(3);

    /** How long a report waits for a poll that is under way. */
    private static final Duration LEEWAY = Duration.ofMillis(100);

    /** A query may hold up replay on purpose for half a minute (max_standby_streaming_delay). */
    private static final Duration REPLAY_STALLED_AFTER = Duration.ofSeconds(40);

    private static final Duration SAVE_RETRY = Duration.ofMillis(500);

    private Reporting() {}

    /** A2: writes the agent state file whenever its content has changed. */
    static void save(StepContext step) {
        PersistedStateUpdater.copyLease(step);
        var due = step.reporting.saving().isEmpty() && !step.saved.equals(step.persisted);
        if (due && step.isDue(step.reporting.saveNotBefore())) {
            var id = step.nextId();
            step.reporting = step.reporting.saving(id, step.persisted, step.now);
            step.act(new Action.Save(id, step.persisted));
        }
    }

    static void saved(StepContext step, Input.Saved saved) {
        step.reporting.saving().filter(saving -> saving.id() == saved.id()).ifPresent(saving -> {
            step.reporting = step.reporting.saved(saved.onDisk() ? step.now : step.in(SAVE_RETRY));
            if (saved.onDisk()) {
                step.saved = saving.persisted();
            } else {
                step.blockedBy("cannot write the agent state file (state.json)");
            }
        });
    }

    /** The step of an agent that was woken only to poll. */
    static Step onlyPoll(AgentState state, long now) {
        var id = state.lastId() + 1;
        return new Step(
                state.polling(id, now),
                List.of(new Action.Poll(id)),
                state.idle().untilNanos());
    }

    /** An orchestrator has asked for a report, which is to show the server as it is from now on. */
    static void requested(StepContext step) {
        step.reporting = step.reporting.requested();
        // A poll under way is not replaced: while the server hangs, none would ever end.
        step.pollNow |= step.reporting.pollId().isEmpty();
    }

    /** The server is polled in this step, even if a poll is under way. */
    static void pollNow(StepContext step) {
        step.pollNow = true;
    }

    static void polled(StepContext step, Input.Polled polled) {
        if (step.reporting.pollId().filter(id -> id == polled.id()).isEmpty()) {
            return;
        }
        step.reporting = step.reporting.polled();
        step.polled = true;
        var outdated = polled.id() < step.server.firstValidPoll();
        step.pollNow |= outdated || step.reporting.wanted() == Wanted.AFTER_THE_NEXT_POLL;
        if (!outdated) {
            ServerViewUpdater.observed(step, polled.report());
        }
    }

    static void publishEnded(StepContext step, boolean reachedEtcd) {
        step.reporting = step.reporting.withPublishFailsSince(reachedEtcd ? Optional.empty() : Optional.of(step.now));
    }

    static void sidecarsChecked(StepContext step, List<Condition> conditions) {
        step.conditions = conditions;
    }

    static void poll(StepContext step) {
        var watch = step.reporting;
        var stuck = step.isDue(watch.polledNanos() + POLL_TIMEOUT.toNanos());
        var idle = watch.pollId().isEmpty() || stuck;
        var due = idle
                && isObservable(step)
                && step.isPollDue(watch.polledNanos() + interval(step).toNanos());
        if (due || (step.pollNow && isObservable(step))) {
            var id = step.nextId();
            step.reporting = step.reporting.polling(id, step.now);
            step.pollBegins();
            step.act(new Action.Poll(id));
        }
    }

    /** While the server is down, processes that belong to work on its files must not be mistaken for it. */
    private static boolean isObservable(StepContext step) {
        return switch (step.server.presence()) {
            case UNCHECKED -> false;
            case DOWN -> step.work.isIdle();
            case UP -> true;
        };
    }

    /** From the beginning of one poll to that of the next. */
    static Duration interval(StepContext step) {
        if (!step.server.isUp() || step.isFrozen()) {
            return POLL_STOPPED;
        }
        var settled = step.server.lastPoll().state() == ServerState.RUNNING;
        var goal = step.persisted.assignment();
        if (goal.isPresent()
                && goal.get() instanceof Assignment.Lead lead
                && lead.upstream().isEmpty()
                && !step.server.lastPoll().isWritable()
                && settled) {
            return Leading.lacksWal(lead, step.server.lastPoll().position()) ? POLL_FOR_WAL : POLL_BEFORE_WRITES;
        }
        if (!settled || step.work.isRunning(ServerWork.Follow.class)) {
            return POLL_IN_TRANSITION;
        }
        if (!streamsOnly(step)) {
            return POLL;
        }
        return isAwaitingLeader(step) ? POLL_IN_SWITCHOVER : PrimaryProbe.pollWithin(step, POLL_STANDBY);
    }

    private static boolean isAwaitingLeader(StepContext step) {
        var goal = step.persisted.assignment();
        return goal.isPresent() && goal.get() instanceof Assignment.Follow follow && !follow.leaderReady();
    }

    /** Whether it is a streaming standby without tasks. */
    private static boolean streamsOnly(StepContext step) {
        var upstream = step.server.lastPoll().upstream();
        return step.server.isUp()
                && !step.server.mayWrite()
                && step.tasks.isEmpty()
                && upstream.isPresent()
                && upstream.get().streaming();
    }

    static void report(StepContext step) {
        var report = build(step);
        var told = step.reporting.lastReport();
        var changed = told.isEmpty() || !report.differsOnlyInNumbers(told.get());
        var asked =
                step.reporting.wanted() != Wanted.NO && step.reporting.pollId().isEmpty();
        var telling = changed || asked || isReportDue(step);
        if (telling) {
            step.reporting = step.reporting.reported(report, step.now);
            step.wakeBy(step.now + reportIntervalNanos(step));
            step.act(new Action.Report(report));
        }
        if (changed || isTimeToPublish(step)) {
            step.reporting = step.reporting.withPublishedNanos(step.now);
            step.wakeBy(step.now + publishEvery(step));
            step.act(new Action.Publish(report, LeaseRules.valid(step)));
        }
    }

    /** A report follows a poll, so that it is as fresh as possible. The agent is not woken only to report early. */
    private static boolean isReportDue(StepContext step) {
        var told = step.reporting.reportedNanos();
        var every = reportIntervalNanos(step);
        return step.reporting.pollId().isPresent()
                ? step.isDue(told + every + LEEWAY.toNanos())
                : step.isDueBeforeNextPoll(told + every);
    }

    /** In nanoseconds, because it runs in every step and {@code Duration} divides with {@code BigDecimal}. */
    private static long reportIntervalNanos(StepContext step) {
        var often = REPORT_INTERVAL.toNanos();
        return streamsOnly(step) ? Math.max(often, step.timings().silence().toNanos() / REPORTS_PER_SILENCE) : often;
    }

    /** A member's key in etcd lives as long as the lease, and is written several times within that. */
    private static boolean isTimeToPublish(StepContext step) {
        return step.isDueBeforeNextPoll(step.reporting.publishedNanos() + publishEvery(step));
    }

    private static long publishEvery(StepContext step) {
        var quarter = step.config.lease().ttl().toNanos() / 4;
        return Math.clamp(quarter, MIN_PUBLISH_INTERVAL.toNanos(), MAX_PUBLISH_INTERVAL.toNanos());
    }

    private static AgentReport build(StepContext step) {
        var postgres = postgres(step);
        var activity = step.work
                .syncChange()
                .or(step.work::main)
                .or(step.work::background)
                .flatMap(busy -> activity(
                        busy, step.config.settings().databaseSettings().origin().isPresent()))
                .or(() -> ofRepository(step));
        var conditions = HandsOff.reportedConditions(step, activity.isPresent());
        return new AgentReport(
                step.reporting.sequence() + 1,
                step.config.instance(),
                step.saved.accepted(),
                postgres,
                step.heldEpoch(),
                step.timeToDeadline(),
                activity,
                outcomes(step),
                step.obstacle(),
                isDetachedInEpoch(step, postgres) ? Optional.of(step.saved.accepted()) : Optional.empty(),
                healthCondition(step),
                conditions.stream().map(Condition::legacyText).toList(),
                Failsafe.reported(step),
                step.archive.seen(),
                step.probe.last(),
                Heartbeat.awaitsFirstWrite(step),
                Optional.empty(),
                new StorageReport(
                                WalIntegrity.damage(step),
                                step.persisted.stored().kept(),
                                ReplayGate.advances(step),
                                step.saved.stored().rebuilds(),
                                step.archive.integrity().unlessEmpty(),
                                step.saved.stored().lastLeader())
                        .unlessEmpty(),
                SiteLink.report(step),
                Optional.empty(),
                Optional.of(true).filter(_ -> WriteDeadline.mayRunAsOnlyMember(step)),
                Optional.of(conditions).filter(all -> !all.isEmpty()),
                Optional.of(step.sync.lag().lagging()).filter(all -> !all.isEmpty()));
    }

    private static Optional<Activity> ofRepository(StepContext step) {
        return step.archive.job().map(ordered -> activity(ordered.job().word(), ordered.progress()));
    }

    /** The most serious health condition of the server. */
    static Optional<HealthCondition> healthCondition(StepContext step) {
        var standsStill = step.server.isUp()
                && step.server.lastPoll().replayed().isPresent()
                && step.config.delay().isEmpty()
                && step.isDue(step.server.appliedNanos() + REPLAY_STALLED_AFTER.toNanos());
        if (standsStill) {
            return Optional.of(HealthCondition.REPLAY_STANDS_STILL);
        }
        var shortage = ResourceChecks.of(step.server.lastPoll());
        return Heartbeat.healthCondition(step)
                .or(() -> shortage.filter(ResourceChecks::stopsWrites))
                .or(() -> RpoGuard.healthCondition(step).filter(HealthCondition.COMMITS_HELD::equals))
                .or(() -> step.isWithoutLease() ? Optional.of(HealthCondition.WITHOUT_ETCD) : Optional.empty())
                .or(() -> isCutOffFromEtcd(step) ? Optional.of(HealthCondition.OUT_OF_REACH_OF_ETCD) : Optional.empty())
                .or(() -> shortage)
                .or(() -> RpoGuard.healthCondition(step));
    }

    /**
     * Whether publishing to etcd has failed for longer than a lease lasts. A standby leader counts too, because it goes
     * on without the key.
     */
    private static boolean isCutOffFromEtcd(StepContext step) {
        var unheard = step.reporting.publishFailsSince();
        return unheard.isPresent()
                && (!step.isToLead() || StandbyLeading.isAssigned(step))
                && step.isDue(unheard.get() + step.config.lease().ttl().toNanos());
    }

    /**
     * Whether the server receives no more WAL in the saved epoch. Reported only together with its position, which then
     * includes all that it has acknowledged. A primary's position still grows.
     */
    private static boolean isDetachedInEpoch(StepContext step, PostgresReport postgres) {
        var isCutOff = step.server.isUp() && step.server.detached() && !step.server.mayWrite();
        var takesNothing = step.server.isDown() || isCutOff;
        return takesNothing
                && step.isEpochPersisted()
                && (step.work.isIdle() || step.work.isRunning(ServerWork.RepairWal.class))
                && postgres.position().isPresent();
    }

    /** A failure may be reported before it is on disk, because the disk may be its cause. */
    private static List<Outcome> outcomes(StepContext step) {
        var saved = step.saved.outcomes();
        var all = step.persisted.outcomes();
        return saved.equals(all)
                ? saved
                : all.stream()
                        .filter(outcome -> outcome.failure().isPresent() || saved.contains(outcome))
                        .toList();
    }

    private static Optional<Activity> activity(Entry busy, boolean isRestored) {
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

    private static PostgresReport postgres(StepContext step) {
        var server = step.server;
        var report = server.isUp() ? running(step, server.lastPoll()) : stopped(step, stateOfStopped(step));
        return server.crashed()
                ? server.crashCause().map(report::crashedBecause).orElse(report)
                : report;
    }

    private static PostgresReport running(StepContext step, PostgresReport seen) {
        var ending = step.server.mustKill() || step.work.isStopping();
        var starting = seen.state() == ServerState.UNKNOWN && step.work.isStarting();
        var state = ending ? ServerState.STOPPING : starting ? ServerState.STARTING : seen.state();
        if (state == seen.state() && seen.system().isPresent()) {
            return seen;
        }
        return seen.with()
                .state(state)
                .system(seen.system().or(() -> step.server.data().map(DataDirectory.Present::system)))
                .build();
    }

    private static ServerState stateOfStopped(StepContext step) {
        var server = step.server;
        if (step.work.isRunning(ServerWork.Initialize.class)) {
            return ServerState.INITIALIZING;
        }
        if (step.work.isRunning(ServerWork.Clone.class)) {
            return ServerState.CLONING;
        }
        if (step.work.isRunning(ServerWork.Rewind.class)) {
            return ServerState.REWINDING;
        }
        if (server.needsEndOfWal() && !server.endOfWalSearched()) {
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
                : server.lastPoll().state();
    }

    private static PostgresReport stopped(StepContext step, ServerState state) {
        var data = step.server.data();
        return new PostgresReport(
                        state,
                        data.filter(DataDirectory.Present::standby).map(_ -> ServerRole.STANDBY),
                        data.map(DataDirectory.Present::system),
                        data.map(DataDirectory.Present::timeline),
                        step.server.endOfWal(),
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        data.map(DataDirectory.Present::version),
                        step.server.crashed()
                                ? Optional.of("PostgreSQL exited unexpectedly"
                                        + step.server
                                                .lastPoll()
                                                .failure()
                                                .filter(ServerErrors::isQuoted)
                                                .map(": %s"::formatted)
                                                .orElse(""))
                                : Optional.empty())
                .withSupplies(step.server.lastPoll().supplies().disks());
    }
}
