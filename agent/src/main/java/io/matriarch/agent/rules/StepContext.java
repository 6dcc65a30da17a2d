package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.state.Action;
import io.matriarch.agent.state.BackupState;
import io.matriarch.agent.state.FailsafeState;
import io.matriarch.agent.state.HeartbeatState;
import io.matriarch.agent.state.IdlePeriod;
import io.matriarch.agent.state.LeaseState;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.state.RejoinState;
import io.matriarch.agent.state.ReplicationLag;
import io.matriarch.agent.state.ReportingState;
import io.matriarch.agent.state.RequestedTask;
import io.matriarch.agent.state.RunningWork;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.SyncStandbyState;
import io.matriarch.core.observation.Timings;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The working copy of an agent's state during one step, and the actions that the step has led to so far.
 *
 * <p>Every class may read the state. Each field is an immutable value that one class replaces: the one named in its comment, or this one
 * where it is private. The others report events to that owner. {@code StateOwnershipTest} enforces it.
 */
final class StepContext {

    /** If nothing else is due. */
    private static final Duration LONGEST_SLEEP = Duration.ofSeconds(1);

    /** How much longer than the previous poll the next one may take. */
    private static final Duration A_LITTLE_LATE = Duration.ofMillis(10);

    final long now;

    /** Owned by {@link MessageHandler}. */
    AgentConfig config;
    /** Owned by {@link MessageHandler}. */
    List<Long> channels;
    /** Owned by {@link PersistedStateUpdater}. */
    PersistedState persisted;
    /** Owned by {@link LeaseRules}. */
    LeaseState lease;
    /** Owned by {@link SyncStandbyRules}. */
    SyncStandbyState sync;
    /** Owned by {@link Heartbeat}. */
    HeartbeatState heartbeat;
    /** Owned by {@link RpoGuard}. */
    ReplicationLag lag;
    /** Owned by {@link PrimaryProbe}. */
    PrimaryProbe probe;
    /** Owned by {@link Isolation}. */
    Isolation isolation;
    /** Owned by {@link Failsafe}. */
    FailsafeState failsafe;
    /** Owned by {@link ServerViewUpdater}. */
    ServerView server;
    /** Owned by {@link ServerTasks}. */
    RunningWork work;
    /** Owned by {@link RejoinProgress}. */
    RejoinState rejoin;
    /** Owned by {@link TaskQueue}. */
    List<RequestedTask> tasks;
    /** Owned by {@link BackupRules}. */
    BackupState archive;
    /** Owned by {@link Reporting}. */
    ReportingState reporting;
    /** Owned by {@link Reporting}. */
    PersistedState saved;
    /** Owned by {@link Reporting}. */
    List<Condition> conditions;
    /** Whether the server has to be polled in this step, even if a poll is under way. Owned by {@link Reporting}. */
    boolean pollNow;
    /** Whether this step began with the result of a poll. Owned by {@link Reporting}. */
    boolean polled;

    private Optional<String> obstacle;
    private Optional<Long> deadline;
    private Optional<Long> guarded;
    private final boolean couldWrite;
    private final long sentFreezeNanos;
    private boolean toBeGuarded;

    /** Whether the watchdog may have another order than {@link #deadline} says, as one from the previous agent. */
    private boolean orderIsDue;

    private long lastId;
    private long seed;
    private long wakeAt;
    private long idleUntil;
    private int urgent;
    private final List<Action> actions = new ArrayList<>();
    private final Set<String> skipped;

    StepContext(AgentState state, long now, Set<String> skipped) {
        this.skipped = skipped;
        this.now = now;
        config = state.config();
        persisted = state.persisted();
        saved = state.saved();
        channels = state.channels();
        lease = state.lease();
        sync = state.sync();
        heartbeat = state.heartbeat();
        lag = state.lag();
        probe = state.probe();
        isolation = state.isolation();
        failsafe = state.failsafe();
        server = state.server();
        work = state.work();
        rejoin = state.rejoin();
        tasks = state.tasks();
        archive = state.archive();
        reporting = state.reporting();
        obstacle = state.obstacle();
        conditions = state.conditions();
        deadline = state.deadlineNanos();
        guarded = state.guardedNanos();
        couldWrite = state.server().mayWrite();
        sentFreezeNanos = state.server().deadline().freezeNanos();
        lastId = state.lastId();
        orderIsDue = lastId == 0;
        seed = state.seed();
        idleUntil = now + LONGEST_SLEEP.toNanos();
        wakeAt = idleUntil;
    }

    Step end() {
        var moved = (server.mayWrite() && !isWaived()) || toBeGuarded
                ? Optional.of(server.deadline().frozenSince().orElseGet(this::writeDeadlineNanos))
                : Optional.<Long>empty();
        var freezeNanos = server.deadline().freezeNanos();
        if (orderIsDue || !moved.equals(deadline) || (moved.isPresent() && freezeNanos != sentFreezeNanos)) {
            actFirst(new Action.MoveDeadline(moved, freezeNanos));
        }
        // The first deadline of a server that was found running counts before the watchdog has acknowledged it, and is
        // not extended until then. Work that enables writes waits for the acknowledgement.
        var watched = moved.flatMap(first -> server.mayWrite() ? Optional.of(guarded.orElse(first)) : guarded);
        var next = new AgentState(
                config,
                persisted,
                saved,
                channels,
                lease,
                sync,
                heartbeat,
                lag,
                probe,
                isolation,
                failsafe,
                server,
                work,
                rejoin,
                tasks,
                archive,
                reporting,
                obstacle,
                conditions,
                moved,
                watched,
                new IdlePeriod(wakeAt, idleUntil),
                lastId,
                seed);
        return new Step(next, actions, wakeAt);
    }

    /** The watchdog has acknowledged that deadline. A late acknowledgement of an earlier one changes nothing. */
    void acknowledged(long until) {
        guarded = guarded.isPresent()
                ? guarded.map(before -> until - before > 0 ? until : before)
                : deadline.filter(told -> told == until);
        if (deadline.filter(told -> told == until).isPresent()) {
            WriteDeadline.acknowledged(this);
        }
    }

    /** The watchdog is disarmed only once the waiver is on disk, where the next agent finds it. */
    private boolean isWaived() {
        return persisted.waiver().isPresent() && saved.waiver().isPresent();
    }

    boolean isWatchdogDisarmed() {
        return isWaived() && !hasDeadline();
    }

    /** Whether the server is frozen, at its write deadline or early. */
    boolean isFrozen() {
        return server.deadline().isFrozen() || isolation.isFrozen();
    }

    boolean hasDeadline() {
        return deadline.isPresent();
    }

    /** Returns since when the server is frozen. The watchdog is told so again, for its acknowledgement. */
    long deadlinePassed() {
        long since = deadline.map(told -> earlier(told, now)).orElse(now);
        restartDeadline();
        return since;
    }

    /** The next deadline counts before it is acknowledged, like the first one of a server that was found running. */
    void restartDeadline() {
        orderIsDue = true;
        deadline = Optional.empty();
        guarded = Optional.empty();
    }

    /**
     * Whether the watchdog is armed for work that enables writes. If not, it is armed now and its answer wakes the
     * agent. Work that itself waited for the watchdog could begin in an epoch that is over.
     */
    boolean isGuarded() {
        if (couldWrite && !server.mayWrite()) {
            disarmWatchdog();
        }
        toBeGuarded = true;
        if (guarded.isEmpty()) {
            obstacle = Optional.of("waiting for the watchdog process before accepting writes");
        }
        return guarded.isPresent();
    }

    /** The deadline of a server that stopped in this step does not apply to the next one. */
    private void disarmWatchdog() {
        if (deadline.isPresent()) {
            actFirst(new Action.MoveDeadline(Optional.empty()));
            deadline = Optional.empty();
            guarded = Optional.empty();
        }
    }

    /**
     * The write deadline, but no later than the watchdog has acknowledged. So no server accepts writes while only the
     * agent could fence it.
     */
    long deadlineNanos() {
        var deadlineNanos = writeDeadlineNanos();
        return guarded.filter(until -> until - deadlineNanos < 0).orElse(deadlineNanos);
    }

    /** The last moment at which a writable server may run, by the lease or by an extension. */
    private long writeDeadlineNanos() {
        var held = lease.deadlineNanos();
        return extendedUntil().filter(until -> until - held > 0).orElse(held);
    }

    private Optional<Long> extendedUntil() {
        return isToLead() ? heartbeat.extendedUntil(persisted.accepted()) : Optional.empty();
    }

    /** Whether synchronous standbys, or the failsafe acknowledgements of all members, extend the write deadline. */
    boolean isDeadlineExtended() {
        return extendedUntil().filter(until -> now - until < 0).isPresent();
    }

    /** Whether the lease lasts at least as long as the extension. */
    boolean isLeasedForAsLong() {
        return lease.isValidAt(now)
                && heartbeat
                        .extendedUntil(persisted.accepted())
                        .filter(until -> until - lease.untilNanos() > 0)
                        .isEmpty();
    }

    /** Whether it may accept writes in {@code epoch}. */
    boolean mayWriteIn(Epoch epoch) {
        return lease.isFor(epoch, now) || (epoch.equals(persisted.accepted()) && isDeadlineExtended());
    }

    /** Whether the server accepts writes under an extension, although its lease could not be renewed. */
    boolean isWithoutLease() {
        return server.lastPoll().isWritable() && !lease.isValidAt(now) && isDeadlineExtended();
    }

    /** Whether it has held the leader key of its epoch, and is not known to have lost it. */
    boolean hasLed() {
        return isDeadlineExtended()
                || lease.handle()
                        .filter(held -> held.epoch().equals(persisted.accepted()))
                        .isPresent();
    }

    /** The epoch for which it has the lease or an extension. */
    Optional<Epoch> heldEpoch() {
        return lease.handle()
                .map(LeaseHandle::epoch)
                .or(() -> isDeadlineExtended() ? Optional.of(persisted.accepted()) : Optional.empty());
    }

    /** What is left of the lease, or else of the extension. The agent is woken when that ends, to report it at once. */
    Duration timeToDeadline() {
        var held = lease.isValidAt(now) ? lease.untilNanos() - now : 0;
        var extendedNanos = extendedUntil().map(until -> until - now).orElse(0L);
        var left = held > 0 ? held : extendedNanos;
        if (left <= 0) {
            return Duration.ZERO;
        }
        wakeBy(now + left);
        return Duration.ofNanos(left);
    }

    /** Why the assignment is not reached yet; it is part of the next report. */
    Optional<String> obstacle() {
        return obstacle;
    }

    void blockedBy(String reason) {
        obstacle = Optional.of(reason);
    }

    void clearObstacle() {
        obstacle = Optional.empty();
    }

    /** Whether {@code moment} has come. */
    boolean hasCome(long moment) {
        return now - moment >= 0;
    }

    /** Whether {@code moment} has come; the agent is woken when it does. */
    boolean isDue(long moment) {
        if (hasCome(moment)) {
            return true;
        }
        wakeBy(moment);
        return false;
    }

    /** The agent is stepped again at {@code moment} or before. */
    void wakeBy(long moment) {
        idleUntil = earlier(moment, idleUntil);
        wakeAt = earlier(moment, wakeAt);
    }

    /** No other poll is due until this one has ended. */
    void pollBegins() {
        wakeAt = idleUntil;
    }

    /** As {@link #isDue}, for the next poll. A step in which only a poll is due skips the other rules. */
    boolean isPollDue(long moment) {
        if (hasCome(moment)) {
            return true;
        }
        wakeAt = earlier(moment, wakeAt);
        return false;
    }

    /**
     * As {@link #isDue}, for periodic work. That is done in the step of a poll's result if the next poll would be too
     * late, which saves a wakeup.
     */
    boolean isDueBeforeNextPoll(long moment) {
        var latest = moment + A_LITTLE_LATE.toNanos();
        return (polled && hasCome(latest - Reporting.interval(this).toNanos())) || isDue(latest);
    }

    private static long earlier(long one, long other) {
        return one - other < 0 ? one : other;
    }

    /** The moment {@code delay} from now. */
    long in(Duration delay) {
        return now + delay.toNanos();
    }

    /** The next random number. */
    long random() {
        var random = new SplittableRandom(seed);
        seed = random.nextLong();
        return random.nextLong();
    }

    /** Whether the backoff has passed; if not, the last failure becomes the obstacle. */
    boolean mayTry() {
        if (isDue(rejoin.notBefore())) {
            return true;
        }
        obstacle = rejoin.why();
        return false;
    }

    /** Runs a part of the step that neither the lease, fencing nor the safety of commits depends on, unless this step skips it. */
    void sideFeature(String name, Runnable part) {
        if (skipped.contains(name)) {
            return;
        }
        try {
            part.run();
        } catch (RuntimeException | Error bug) {
            throw new SideFeatureFailure(name, bug);
        }
    }

    long nextId() {
        return ++lastId;
    }

    void act(Action action) {
        actions.add(action);
    }

    /** Before all that is not urgent. */
    private void actFirst(Action action) {
        actions.add(urgent++, action);
    }

    void send(long channel, FromAgent message) {
        actions.add(new Action.Send(channel, message));
    }

    /** A2: whether the current epoch is on disk. */
    boolean isEpochPersisted() {
        return saved.accepted().equals(persisted.accepted());
    }

    boolean isToLead() {
        return persisted.isToLead();
    }

    /** Begins a work. */
    void begin(ServerWork next) {
        var mayBegin = next instanceof ServerWork.Count ? work.mayChangeSync() : work.isIdle();
        if (!mayBegin || (next.runsInBackground() && work.background().isPresent())) {
            throw new IllegalStateException(next + " while " + work);
        }
        if (next.enablesWrites() && !mayWriteIn(persisted.accepted())) {
            throw new IllegalStateException(next + " without a valid lease for epoch " + persisted.accepted());
        }
        if (next.enablesWrites() && isQuorumPrimary() && !appliesRecordedSet()) {
            throw new IllegalStateException(
                    next + " without the synchronous standbys of epoch " + persisted.accepted());
        }
        if (next.enablesWrites() && guarded.isEmpty()) {
            throw new IllegalStateException(next + " without a watchdog process");
        }
        var id = nextId();
        ServerTasks.began(this, id, next);
        ServerViewUpdater.began(this, id, next);
        SyncStandbyRules.began(this, next);
        actions.add(new Action.RunWork(id, next));
    }

    private boolean isQuorumPrimary() {
        return persisted
                .assignment()
                .filter(goal ->
                        goal instanceof Assignment.Lead lead && lead.quorum().isPresent())
                .isPresent();
    }

    private boolean appliesRecordedSet() {
        return sync.recordedFor(persisted.accepted())
                .filter(stored ->
                        sync.isApplied(persisted.accepted(), stored.record().current()))
                .isPresent();
    }

    /** Kills the server, unless that is under way or has just failed. */
    void kill() {
        if (work.kill().isPresent() || !isDue(work.killNotBefore())) {
            return;
        }
        var id = nextId();
        ServerTasks.killBegan(this, id);
        ServerViewUpdater.killBegan(this, id);
        WriteDeadline.leadershipEnded(this);
        actFirst(new Action.Kill(id));
    }

    /** A server that hangs cannot send the rest of its WAL, so it gets a shorter timeout. */
    ServerWork stop() {
        return new ServerWork.Stop(stopTimeout());
    }

    /**
     * The stop of a primary that another member replaces. WAL that is not archived yet is archived once this one
     * follows. In a switchover the successor needs little more WAL, so a stop that takes long hangs, and clients wait
     * for it.
     */
    ServerWork demote() {
        var successor = persisted
                .assignment()
                .filter(Assignment.Follow.class::isInstance)
                .map(Assignment.Follow.class::cast)
                .filter(goal -> goal.handover().orElse(false))
                .map(Assignment.Follow::leader);
        var enough = successor.isPresent() && !serverHangs();
        return new ServerWork.Stop(enough ? config.lease().ttl().dividedBy(2) : stopTimeout(), successor);
    }

    private Duration stopTimeout() {
        return serverHangs() ? timings().silence() : timings().demotion();
    }

    /** Whether the server answers no poll, or commits nothing. */
    boolean serverHangs() {
        return server.lastPoll().state() == ServerState.UNKNOWN || Heartbeat.commitsAreLate(this);
    }

    Timings timings() {
        return Timings.of(config.settings());
    }

    ServerSettings settings() {
        return ServerSettings.of(config);
    }
}
