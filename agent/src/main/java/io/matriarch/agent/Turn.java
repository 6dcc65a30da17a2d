package io.matriarch.agent;

import io.matriarch.agent.internal.shell.SideFeatureFailure;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.failover.Timings;
import io.matriarch.lease.LeaderLease.LeaseHandle;
import io.matriarch.protocol.agent.AgentConfig;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.internal.condition.Condition;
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
final class Turn {

    /** If nothing else is due. */
    private static final Duration LONGEST_SLEEP = Duration.ofSeconds(1);

    /** How much longer than the previous poll the next one may take. */
    private static final Duration A_LITTLE_LATE = Duration.ofMillis(10);

    final long now;

    /** Owned by {@link Orders}. */
    AgentConfig config;
    /** Owned by {@link Orders}. */
    List<Long> channels;
    /** Owned by {@link PersistentState}. */
    Pledge pledge;
    /** Owned by {@link LeaseKeeping}. */
    Holding holding;
    /** Owned by {@link Acknowledgements}. */
    Acknowledging acknowledging;
    /** Owned by {@link Singing}. */
    Canary canary;
    /** Owned by {@link RpoGuard}. */
    ReplicationLag lag;
    /** Owned by {@link PrimaryProbe}. */
    PrimaryProbe probe;
    /** Owned by {@link Isolation}. */
    Isolation isolation;
    /** Owned by {@link Failsafe}. */
    Accord accord;
    /** Owned by {@link ServerNews}. */
    ServerView server;
    /** Owned by {@link ServerTasks}. */
    Duty duty;
    /** Owned by {@link RepairProgress}. */
    Repair repair;
    /** Owned by {@link Errands}. */
    List<Errand> errands;
    /** Owned by {@link Archiving}. */
    Archive archive;
    /** Owned by {@link Reporting}. */
    Watch watch;
    /** Owned by {@link Reporting}. */
    Pledge saved;
    /** Owned by {@link Reporting}. */
    List<Condition> conditions;
    /** Whether the server has to be polled in this step, even if a poll is under way. Owned by {@link Reporting}. */
    boolean lookNow;
    /** Whether this step began with the result of a poll. Owned by {@link Reporting}. */
    boolean seen;

    private Optional<String> obstacle;
    private Optional<Long> deadline;
    private Optional<Long> guarded;
    private final boolean wrote;
    private final long toldFreezeNanos;
    private boolean toBeGuarded;

    /** Whether the watchdog may have another order than {@link #deadline} says, as one from the previous agent. */
    private boolean orderIsDue;

    private long lastId;
    private long seed;
    private long wakeAt;
    private long quietUntil;
    private int urgent;
    private final List<Action> actions = new ArrayList<>();
    private final Set<String> skipped;

    Turn(AgentState state, long now, Set<String> skipped) {
        this.skipped = skipped;
        this.now = now;
        config = state.config();
        pledge = state.pledge();
        saved = state.saved();
        channels = state.channels();
        holding = state.holding();
        acknowledging = state.acknowledging();
        canary = state.canary();
        lag = state.lag();
        probe = state.probe();
        isolation = state.isolation();
        accord = state.accord();
        server = state.server();
        duty = state.duty();
        repair = state.repair();
        errands = state.errands();
        archive = state.archive();
        watch = state.watch();
        obstacle = state.obstacle();
        conditions = state.conditions();
        deadline = state.deadlineNanos();
        guarded = state.guardedNanos();
        wrote = state.server().mayWrite();
        toldFreezeNanos = state.server().deadline().freezeNanos();
        lastId = state.lastId();
        orderIsDue = lastId == 0;
        seed = state.seed();
        quietUntil = now + LONGEST_SLEEP.toNanos();
        wakeAt = quietUntil;
    }

    Step end() {
        var moved = (server.mayWrite() && !isWaived()) || toBeGuarded
                ? Optional.of(server.deadline().frozenSince().orElseGet(this::authorityNanos))
                : Optional.<Long>empty();
        var freezeNanos = server.deadline().freezeNanos();
        if (orderIsDue || !moved.equals(deadline) || (moved.isPresent() && freezeNanos != toldFreezeNanos)) {
            actFirst(new Action.MoveDeadline(moved, freezeNanos));
        }
        // The first deadline of a server that was found running counts before the watchdog has acknowledged it, and is
        // not extended until then. Work that enables writes waits for the acknowledgement.
        var watched = moved.flatMap(first -> server.mayWrite() ? Optional.of(guarded.orElse(first)) : guarded);
        var next = new AgentState(
                config,
                pledge,
                saved,
                channels,
                holding,
                acknowledging,
                canary,
                lag,
                probe,
                isolation,
                accord,
                server,
                duty,
                repair,
                errands,
                archive,
                watch,
                obstacle,
                conditions,
                moved,
                watched,
                new Quiet(wakeAt, quietUntil),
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
        return pledge.waiver().isPresent() && saved.waiver().isPresent();
    }

    boolean isWatchdogResting() {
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
        if (wrote && !server.mayWrite()) {
            endVigil();
        }
        toBeGuarded = true;
        if (guarded.isEmpty()) {
            obstacle = Optional.of("waiting for the watchdog process before accepting writes");
        }
        return guarded.isPresent();
    }

    /** The deadline of a server that stopped in this step does not apply to the next one. */
    private void endVigil() {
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
        var authority = authorityNanos();
        return guarded.filter(until -> until - authority < 0).orElse(authority);
    }

    /** The last moment at which a writable server may run, by the lease or by an extension. */
    private long authorityNanos() {
        var lease = holding.deadlineNanos();
        return vouchedUntil().filter(until -> until - lease > 0).orElse(lease);
    }

    private Optional<Long> vouchedUntil() {
        return isToLead() ? canary.vouchesUntil(pledge.accepted()) : Optional.empty();
    }

    /** Whether synchronous standbys, or the failsafe acknowledgements of all members, extend the write deadline. */
    boolean isVouchedFor() {
        return vouchedUntil().filter(until -> now - until < 0).isPresent();
    }

    /** Whether the lease lasts at least as long as the extension. */
    boolean isLeasedForAsLong() {
        return holding.isValidAt(now)
                && canary.vouchesUntil(pledge.accepted())
                        .filter(until -> until - holding.untilNanos() > 0)
                        .isEmpty();
    }

    /** Whether it may accept writes in {@code epoch}. */
    boolean hasAuthorityFor(Epoch epoch) {
        return holding.isFor(epoch, now) || (epoch.equals(pledge.accepted()) && isVouchedFor());
    }

    /** Whether the server accepts writes under an extension, although its lease could not be renewed. */
    boolean isWithoutLease() {
        return server.seen().isWritable() && !holding.isValidAt(now) && isVouchedFor();
    }

    /** Whether it has held the leader key of its epoch, and is not known to have lost it. */
    boolean hasLed() {
        return isVouchedFor()
                || holding.handle()
                        .filter(lease -> lease.epoch().equals(pledge.accepted()))
                        .isPresent();
    }

    /** The epoch for which it has the lease or an extension. */
    Optional<Epoch> authorityFor() {
        return holding.handle()
                .map(LeaseHandle::epoch)
                .or(() -> isVouchedFor() ? Optional.of(pledge.accepted()) : Optional.empty());
    }

    /** What is left of the lease, or else of the extension. The agent is woken when that ends, to report it at once. */
    Duration authorityLeft() {
        var lease = holding.isValidAt(now) ? holding.untilNanos() - now : 0;
        var vouched = vouchedUntil().map(until -> until - now).orElse(0L);
        var left = lease > 0 ? lease : vouched;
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
        quietUntil = earlier(moment, quietUntil);
        wakeAt = earlier(moment, wakeAt);
    }

    /** No other poll is due until this one has ended. */
    void lookBegins() {
        wakeAt = quietUntil;
    }

    /** As {@link #isDue}, for the next poll. A step in which only a poll is due skips the other rules. */
    boolean isLookDue(long moment) {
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
    boolean isDueBeforeTheNextLook(long moment) {
        var latest = moment + A_LITTLE_LATE.toNanos();
        return (seen && hasCome(latest - Reporting.interval(this).toNanos())) || isDue(latest);
    }

    private static long earlier(long one, long other) {
        return one - other < 0 ? one : other;
    }

    /** The moment {@code delay} from now. */
    long in(Duration delay) {
        return now + delay.toNanos();
    }

    /** The next random number. */
    long chance() {
        var random = new SplittableRandom(seed);
        seed = random.nextLong();
        return random.nextLong();
    }

    /** Whether the backoff has passed; if not, the last failure becomes the obstacle. */
    boolean mayTry() {
        if (isDue(repair.notBefore())) {
            return true;
        }
        obstacle = repair.why();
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
    boolean isPledged() {
        return saved.accepted().equals(pledge.accepted());
    }

    boolean isToLead() {
        return pledge.isToLead();
    }

    /** Begins a work. */
    void serve(ServerWork work) {
        var mayBegin = work instanceof ServerWork.Count ? duty.mayCount() : duty.isIdle();
        if (!mayBegin || (work.runsBeside() && duty.side().isPresent())) {
            throw new IllegalStateException(work + " while " + duty);
        }
        if (work.givesWrites() && !hasAuthorityFor(pledge.accepted())) {
            throw new IllegalStateException(work + " without a valid lease for epoch " + pledge.accepted());
        }
        if (work.givesWrites() && isToCount() && !countsAsRecorded()) {
            throw new IllegalStateException(work + " without the synchronous standbys of epoch " + pledge.accepted());
        }
        if (work.givesWrites() && guarded.isEmpty()) {
            throw new IllegalStateException(work + " without a watchdog process");
        }
        var id = nextId();
        ServerTasks.began(this, id, work);
        ServerNews.began(this, id, work);
        Acknowledgements.began(this, work);
        actions.add(new Action.Serve(id, work));
    }

    private boolean isToCount() {
        return pledge.assignment()
                .filter(goal ->
                        goal instanceof Assignment.Lead lead && lead.quorum().isPresent())
                .isPresent();
    }

    private boolean countsAsRecorded() {
        return acknowledging
                .recordedFor(pledge.accepted())
                .filter(stored ->
                        acknowledging.counts(pledge.accepted(), stored.record().current()))
                .isPresent();
    }

    /** Kills the server, unless that is under way or has just failed. */
    void kill() {
        if (duty.kill().isPresent() || !isDue(duty.killNotBefore())) {
            return;
        }
        var id = nextId();
        ServerTasks.killBegan(this, id);
        ServerNews.killBegan(this, id);
        WriteDeadline.leadershipEnded(this);
        actFirst(new Action.Kill(id));
    }

    /** A server that hangs cannot send the rest of its WAL, so it gets a shorter timeout. */
    ServerWork stop() {
        return new ServerWork.Stop(patienceWithServer());
    }

    /**
     * The stop of a primary that another member replaces. WAL that is not archived yet is archived once this one
     * follows. In a switchover the successor needs little more WAL, so a stop that takes long hangs, and clients wait
     * for it.
     */
    ServerWork giveWay() {
        var successor = pledge.assignment()
                .filter(Assignment.Follow.class::isInstance)
                .map(Assignment.Follow.class::cast)
                .filter(goal -> goal.handover().orElse(false))
                .map(Assignment.Follow::leader);
        var enough = successor.isPresent() && !serverHangs();
        return new ServerWork.Stop(enough ? config.lease().ttl().dividedBy(2) : patienceWithServer(), successor);
    }

    private Duration patienceWithServer() {
        return serverHangs() ? timings().silence() : timings().demotion();
    }

    /** Whether the server answers no poll, or commits nothing. */
    boolean serverHangs() {
        return server.seen().state() == ServerState.UNKNOWN || Singing.commitsAreLate(this);
    }

    Timings timings() {
        return Timings.of(config.settings());
    }

    ServerSettings settings() {
        return ServerSettings.of(config);
    }
}
