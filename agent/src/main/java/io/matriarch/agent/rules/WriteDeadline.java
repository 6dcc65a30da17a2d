package io.matriarch.agent.rules;

import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.state.Waiver;
import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.core.observation.Timings;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.state.SitePair;
import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether the primary has a write deadline, and whether that freezes or kills it. The labels W1 to W6 are those of ADR 61.
 * Times are monotonic nanoseconds.
 *
 * @param primaryOf the epoch in which the running server has been primary under the leader key, unless that leadership is known to be over
 * @param frozenSince the deadline that has passed, until the server may run again
 * @param armed whether the watchdog has acknowledged a deadline since the freeze began or the waiver ended
 * @param lastWaiver the waiver by which the watchdog or the next agent may still let the server run
 * @param awakeSince when this agent started, woke from a stall or thawed the server
 * @param freezeNanos how long the watchdog keeps the server frozen before it kills it
 */
@Withers
public record WriteDeadline(
        Optional<Epoch> primaryOf,
        Optional<Long> frozenSince,
        boolean armed,
        Optional<Waiver> lastWaiver,
        long awakeSince,
        long freezeNanos)
        implements WriteDeadlineBuilder.With {

    /** In a pause a frozen server waits for its agent or an operator. */
    private static final Duration UNLIMITED = Duration.ofDays(36_500);

    static WriteDeadline none(long now) {
        return new WriteDeadline(Optional.empty(), Optional.empty(), false, Optional.empty(), now, 0);
    }

    /** What a new agent concludes. Without a watchdog it cannot know how much time was left, so it freezes the primary at once. */
    static WriteDeadline atStart(PersistedState persisted, WatchdogDeadline watchdogDeadline, long now) {
        var freezes = watchdogDeadline instanceof WatchdogDeadline.Armed guard && guard.freezeNanos() > 0;
        var primaryOf = goal(persisted)
                .flatMap(goal -> persisted
                        .lease()
                        .map(LeaseHandle::epoch)
                        .or(() -> persisted.waiver().map(Waiver::epoch))
                        .or(() -> Optional.of(goal.epoch()).filter(_ -> freezes)));
        Optional<Long> frozenSince = switch (watchdogDeadline) {
            case WatchdogDeadline.Armed guard -> Optional.of(guard.untilNanos()).filter(until -> now - until >= 0);
            case WatchdogDeadline.Disarmed _ -> Optional.empty();
            case WatchdogDeadline.NoWatchdog _ ->
                Optional.of(now)
                        .filter(_ -> primaryOf.equals(Optional.of(persisted.accepted()))
                                && persisted.waiver().isEmpty());
        };
        // The previous agent may have died between removing its waiver and arming the watchdog.
        var lastWaiver = persisted
                .waiver()
                .or(() -> primaryOf
                        .filter(_ -> watchdogDeadline instanceof WatchdogDeadline.Disarmed)
                        .map(epoch -> new Waiver(epoch, StandbySet.NONE)));
        return new WriteDeadline(primaryOf, frozenSince, false, lastWaiver, now, 0);
    }

    public boolean isFrozen() {
        return frozenSince.isPresent();
    }

    /** An agent that finds no watchdog, as after a boot, counts the freeze from its own start. */
    boolean wasFrozenByWatchdog(long agentStartNanos) {
        return frozenSince.filter(since -> since != agentStartNanos).isPresent();
    }

    /** The waiver stays outstanding until it has left the disk. */
    WriteDeadline withoutServer() {
        return new WriteDeadline(Optional.empty(), Optional.empty(), false, lastWaiver, awakeSince, 0);
    }

    static void agentWoke(StepContext step) {
        var own = step.server.deadline();
        ServerViewUpdater.deadlineChanged(step, own.withAwakeSince(step.now));
        if (own.isFrozen()) {
            SiteLink.askAgain(step);
        }
    }

    static void acknowledged(StepContext step) {
        setArmed(step, true, step.server.deadline().lastWaiver);
    }

    /** The server is killed instead of frozen from now on, and is never thawed. */
    static void leadershipEnded(StepContext step) {
        setPrimaryOf(step, Optional.empty());
    }

    /** Runs in every step before anything is asked of etcd or done to the server, and again afterwards. */
    static void update(StepContext step) {
        if (!step.server.mayWrite()) {
            ServerViewUpdater.deadlineChanged(step, step.server.deadline().withoutServer());
        }
        if (step.server.lastPoll().isWritable()
                && !step.server.deadline().isFrozen()
                && step.work.kill().isEmpty()
                && step.mayWriteIn(step.persisted.accepted())) {
            setPrimaryOf(step, Optional.of(step.persisted.accepted()));
        }
        updateWaiver(step);
        if (step.server.deadline().isFrozen()) {
            if (mayThaw(step)) {
                thaw(step);
            }
        } else if (step.server.mayWrite() && (hasPassed(step) || endsWhileFrozenEarly(step))) {
            freeze(step);
        }
        var own = step.server.deadline();
        var freezeNanos = mayFreeze(step) ? longestFreeze(step.config).toNanos() : 0;
        ServerViewUpdater.deadlineChanged(step, own.withFreezeNanos(freezeNanos));
    }

    // Freezing

    /** W2: under a waiver, an agent that has just started or woken tries a heartbeat write first. */
    private static boolean hasPassed(StepContext step) {
        if (!step.isWatchdogDisarmed()) {
            return step.isDue(step.deadlineNanos());
        }
        return !isOnlyMember(step) && step.isDue(latestNanos(step));
    }

    /** The deadline under a waiver. Any other is no later. */
    static long latestNanos(StepContext step) {
        var deadline = step.deadlineNanos();
        var afterWaking = LeaseRules.deadlineAfter(
                step, step.server.deadline().awakeSince, step.config.lease().ttl());
        return afterWaking - deadline > 0 ? afterWaking : deadline;
    }

    /** W5 holds for an early freeze too: a server that cannot go on in its epoch is killed without a thaw. */
    private static boolean endsWhileFrozenEarly(StepContext step) {
        return step.isolation.isFrozen() && !mayFreeze(step);
    }

    /** Only a primary that could go on in its epoch is worth keeping. A shutdown would send it SIGCONT. */
    static boolean mayFreeze(StepContext step) {
        return step.server.mayWrite()
                && !step.server.mustKill()
                && !step.work.isStopping()
                && goal(step.persisted).isPresent()
                && step.server.deadline().primaryOf.equals(Optional.of(step.persisted.accepted()));
    }

    /** Clients of a frozen server hang, so it is killed {@code pg_rto} after the last renewal. */
    private static Duration longestFreeze(AgentConfig config) {
        var lease = Timings.of(config.settings()).lease();
        return config.paused().orElse(false) || config.keepsHandsOff()
                ? UNLIMITED
                : config.settings().rto().minus(lease.ttl()).plus(lease.margin());
    }

    static boolean isTimeToKill(StepContext step) {
        var own = step.server.deadline();
        return own.frozenSince
                .filter(since -> step.isDue(since + own.freezeNanos))
                .isPresent();
    }

    private static void freeze(StepContext step) {
        var own = step.server.deadline();
        var since = step.deadlinePassed();
        ServerViewUpdater.deadlineChanged(
                step, own.with().frozenSince(Optional.of(since)).armed(false).build());
        updateWaiver(step);
        if (mayFreeze(step)) {
            ServerViewUpdater.frozen(step);
            SiteLink.askAgain(step);
        }
    }

    /** W5: the checks of a start. A watchdog continues only a server that it has frozen, so it has to have acknowledged the freeze. */
    private static boolean mayThaw(StepContext step) {
        return mayFreeze(step)
                && step.server.deadline().armed
                && step.mayWriteIn(step.persisted.accepted())
                && SiteLink.allowsThaw(step);
    }

    private static void thaw(StepContext step) {
        var own = step.server.deadline();
        ServerViewUpdater.deadlineChanged(
                step,
                own.with()
                        .frozenSince(Optional.empty())
                        .armed(false)
                        .awakeSince(step.now)
                        .build());
        step.restartDeadline();
        ServerViewUpdater.thawed(step);
        Heartbeat.discardFreeze(step);
    }

    /** W6: whether the server runs although it may have been replaced. */
    static boolean isUnproven(StepContext step) {
        return hasOutlivedItsProof(step) || (reliesOnStandbys(step) && Heartbeat.awaitsStandbys(step));
    }

    static boolean hasOutlivedItsProof(StepContext step) {
        return step.server.deadline().isFrozen()
                || (reliesOnStandbys(step) && !step.mayWriteIn(step.persisted.accepted()));
    }

    private static boolean reliesOnStandbys(StepContext step) {
        return step.persisted.waiver().isPresent() && !isOnlyMember(step);
    }

    // The waiver

    static boolean isOnlyMember(StepContext step) {
        return step.persisted
                .waiver()
                .filter(waiver -> waiver.standbys().isEmpty())
                .isPresent();
    }

    /** W3: while this holds, nothing is done that makes others rely on the lease. */
    static boolean isBeingArmed(StepContext step) {
        return step.persisted.waiver().isEmpty()
                && step.server.deadline().lastWaiver.isPresent();
    }

    /** W3: no other member joins while the agent reports this. */
    static boolean mayRunAsOnlyMember(StepContext step) {
        return step.server
                .deadline()
                .lastWaiver
                .filter(waiver -> waiver.standbys().isEmpty())
                .isPresent();
    }

    private static void updateWaiver(StepContext step) {
        if (isBeingArmed(step)) {
            var mayBeOnDisk = step.saved.waiver().isPresent()
                    || step.reporting
                            .saving()
                            .flatMap(saving -> saving.persisted().waiver())
                            .isPresent();
            var armed = step.server.deadline().armed;
            if (mayBeOnDisk || (step.server.mayWrite() && !armed)) {
                return;
            }
            setArmed(step, armed, Optional.empty());
        }
        var before = step.persisted.waiver();
        var next = waiver(step);
        if (!next.equals(before)) {
            if (isOnlyMember(step)) {
                Heartbeat.failsafeWithdrawn(step);
            }
            PersistedStateUpdater.waiverChanged(step, next);
            // A watchdog that has not rested yet is still armed.
            setArmed(step, step.hasDeadline() && step.server.deadline().armed, next.or(() -> before));
        }
    }

    /** W1. A waiver begins under the leader key, and does not turn from one kind into the other. */
    private static Optional<Waiver> waiver(StepContext step) {
        var goal =
                goal(step.persisted).filter(lead -> lead.waiver().isPresent()).orElse(null);
        if (goal == null
                || !mayFreeze(step)
                || step.server.deadline().isFrozen()
                || SitePair.isIn(step.config.settings())) {
            return Optional.empty();
        }
        var present = step.persisted.waiver();
        var mayBegin = step.server.deadline().armed
                && step.server.lastPoll().isWritable()
                && step.lease.isFor(goal.epoch(), step.now);
        var standbys = switch (goal.waiver().orElseThrow()) {
            case ONLY_MEMBER ->
                Optional.of(StandbySet.NONE)
                        .filter(_ -> step.config.members().stream()
                                .allMatch(member -> member.instance().equals(step.config.instance())));
            case SYNCHRONOUS_STANDBYS -> synchronousStandbys(step, goal);
        };
        return standbys.filter(set -> present.map(old -> old.epoch().equals(goal.epoch())
                                && old.standbys().isEmpty() == set.isEmpty())
                        .orElse(mayBegin))
                .map(set -> new Waiver(goal.epoch(), set));
    }

    /** Until etcd has answered, the persisted waiver shows that no empty set is in force. */
    private static Optional<StandbySet> synchronousStandbys(StepContext step, Lead goal) {
        var persisted = step.persisted.waiver().map(Waiver::standbys).filter(set -> !set.isEmpty());
        if (!step.sync.known()) {
            return persisted;
        }
        return step.sync
                .recordedFor(goal.epoch())
                .map(StoredStandbys::record)
                .filter(record -> !record.inForce().contains(StandbySet.NONE))
                .map(record -> step.sync.isApplied(goal.epoch(), record.current())
                        ? record.current()
                        : persisted.orElse(record.current()));
    }

    private static Optional<Lead> goal(PersistedState persisted) {
        return persisted.assignment().orElse(null) instanceof Lead lead
                        && lead.upstream().isEmpty()
                ? Optional.of(lead)
                : Optional.empty();
    }

    private static void setPrimaryOf(StepContext step, Optional<Epoch> epoch) {
        var own = step.server.deadline();
        ServerViewUpdater.deadlineChanged(step, own.withPrimaryOf(epoch));
    }

    private static void setArmed(StepContext step, boolean armed, Optional<Waiver> lastWaiver) {
        var own = step.server.deadline();
        ServerViewUpdater.deadlineChanged(
                step, own.with().armed(armed).lastWaiver(lastWaiver).build());
    }
}
