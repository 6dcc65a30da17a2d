package io.matriarch.agent;

import io.matriarch.protocol.Withers;
import io.matriarch.agent.deadman.Vigil;
import io.matriarch.agent.internal.deadman.Waiver;
import io.matriarch.failover.Timings;
import io.matriarch.lease.LeaderLease.LeaseHandle;
import io.matriarch.lease.StoredStandbys;
import io.matriarch.protocol.agent.AgentConfig;
import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.internal.site.SitePair;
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
record WriteDeadline(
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
    static WriteDeadline found(Pledge pledge, Vigil vigil, long now) {
        var freezes = vigil instanceof Vigil.Guard guard && guard.freezeNanos() > 0;
        var primaryOf = goal(pledge)
                .flatMap(goal -> pledge.lease()
                        .map(LeaseHandle::epoch)
                        .or(() -> pledge.waiver().map(Waiver::epoch))
                        .or(() -> Optional.of(goal.epoch()).filter(_ -> freezes)));
        Optional<Long> frozenSince = switch (vigil) {
            case Vigil.Guard guard -> Optional.of(guard.untilNanos()).filter(until -> now - until >= 0);
            case Vigil.Rest _ -> Optional.empty();
            case Vigil.Unwatched _ ->
                Optional.of(now)
                        .filter(_ -> primaryOf.equals(Optional.of(pledge.accepted()))
                                && pledge.waiver().isEmpty());
        };
        // The previous agent may have died between removing its waiver and arming the watchdog.
        var lastWaiver = pledge.waiver()
                .or(() -> primaryOf
                        .filter(_ -> vigil instanceof Vigil.Rest)
                        .map(epoch -> new Waiver(epoch, StandbySet.NONE)));
        return new WriteDeadline(primaryOf, frozenSince, false, lastWaiver, now, 0);
    }

    boolean isFrozen() {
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

    static void agentWoke(Turn turn) {
        var own = turn.server.deadline();
        ServerNews.deadlineChanged(
                turn,
                own.withAwakeSince(turn.now));
        if (own.isFrozen()) {
            SiteLink.askAgain(turn);
        }
    }

    static void acknowledged(Turn turn) {
        setArmed(turn, true, turn.server.deadline().lastWaiver);
    }

    /** The server is killed instead of frozen from now on, and is never thawed. */
    static void leadershipEnded(Turn turn) {
        setPrimaryOf(turn, Optional.empty());
    }

    /** Runs in every step before anything is asked of etcd or done to the server, and again afterwards. */
    static void update(Turn turn) {
        if (!turn.server.mayWrite()) {
            ServerNews.deadlineChanged(turn, turn.server.deadline().withoutServer());
        }
        if (turn.server.seen().isWritable()
                && !turn.server.deadline().isFrozen()
                && turn.duty.kill().isEmpty()
                && turn.hasAuthorityFor(turn.pledge.accepted())) {
            setPrimaryOf(turn, Optional.of(turn.pledge.accepted()));
        }
        updateWaiver(turn);
        if (turn.server.deadline().isFrozen()) {
            if (mayThaw(turn)) {
                thaw(turn);
            }
        } else if (turn.server.mayWrite() && (hasPassed(turn) || endsWhileFrozenEarly(turn))) {
            freeze(turn);
        }
        var own = turn.server.deadline();
        var freezeNanos = mayFreeze(turn) ? longestFreeze(turn.config).toNanos() : 0;
        ServerNews.deadlineChanged(
                turn,
                own.withFreezeNanos(freezeNanos));
    }

    // Freezing

    /** W2: under a waiver, an agent that has just started or woken tries a heartbeat write first. */
    private static boolean hasPassed(Turn turn) {
        if (!turn.isWatchdogResting()) {
            return turn.isDue(turn.deadlineNanos());
        }
        return !isOnlyMember(turn) && turn.isDue(latestNanos(turn));
    }

    /** The deadline under a waiver. Any other is no later. */
    static long latestNanos(Turn turn) {
        var deadline = turn.deadlineNanos();
        var afterWaking = LeaseKeeping.authorityOf(
                turn, turn.server.deadline().awakeSince, turn.config.lease().ttl());
        return afterWaking - deadline > 0 ? afterWaking : deadline;
    }

    /** W5 holds for an early freeze too: a server that cannot go on in its epoch is killed without a thaw. */
    private static boolean endsWhileFrozenEarly(Turn turn) {
        return turn.isolation.isFrozen() && !mayFreeze(turn);
    }

    /** Only a primary that could go on in its epoch is worth keeping. A shutdown would send it SIGCONT. */
    static boolean mayFreeze(Turn turn) {
        return turn.server.mayWrite()
                && !turn.server.doomed()
                && !turn.duty.isStopping()
                && goal(turn.pledge).isPresent()
                && turn.server.deadline().primaryOf.equals(Optional.of(turn.pledge.accepted()));
    }

    /** Clients of a frozen server hang, so it is killed {@code pg_rto} after the last renewal. */
    private static Duration longestFreeze(AgentConfig config) {
        var lease = Timings.of(config.settings()).lease();
        return config.paused().orElse(false) || config.keepsHandsOff()
                ? UNLIMITED
                : config.settings().rto().minus(lease.ttl()).plus(lease.margin());
    }

    static boolean isTimeToKill(Turn turn) {
        var own = turn.server.deadline();
        return own.frozenSince
                .filter(since -> turn.isDue(since + own.freezeNanos))
                .isPresent();
    }

    private static void freeze(Turn turn) {
        var own = turn.server.deadline();
        var since = turn.deadlinePassed();
        ServerNews.deadlineChanged(
                turn,
                own.with().frozenSince(Optional.of(since)).armed(false).build());
        updateWaiver(turn);
        if (mayFreeze(turn)) {
            ServerNews.frozen(turn);
            SiteLink.askAgain(turn);
        }
    }

    /** W5: the checks of a start. A watchdog continues only a server that it has frozen, so it has to have acknowledged the freeze. */
    private static boolean mayThaw(Turn turn) {
        return mayFreeze(turn)
                && turn.server.deadline().armed
                && turn.hasAuthorityFor(turn.pledge.accepted())
                && SiteLink.allowsThaw(turn);
    }

    private static void thaw(Turn turn) {
        var own = turn.server.deadline();
        ServerNews.deadlineChanged(
                turn,
                own.with().frozenSince(Optional.empty()).armed(false).awakeSince(turn.now).build());
        turn.restartDeadline();
        ServerNews.thawed(turn);
        Singing.discardFreeze(turn);
    }

    /** W6: whether the server runs although it may have been replaced. */
    static boolean isUnproven(Turn turn) {
        return hasOutlivedItsProof(turn) || (reliesOnStandbys(turn) && Singing.awaitsStandbys(turn));
    }

    static boolean hasOutlivedItsProof(Turn turn) {
        return turn.server.deadline().isFrozen()
                || (reliesOnStandbys(turn) && !turn.hasAuthorityFor(turn.pledge.accepted()));
    }

    private static boolean reliesOnStandbys(Turn turn) {
        return turn.pledge.waiver().isPresent() && !isOnlyMember(turn);
    }

    // The waiver

    static boolean isOnlyMember(Turn turn) {
        return turn.pledge
                .waiver()
                .filter(waiver -> waiver.standbys().isEmpty())
                .isPresent();
    }

    /** W3: while this holds, nothing is done that makes others rely on the lease. */
    static boolean isBeingArmed(Turn turn) {
        return turn.pledge.waiver().isEmpty()
                && turn.server.deadline().lastWaiver.isPresent();
    }

    /** W3: no other member joins while the agent reports this. */
    static boolean mayRunAsOnlyMember(Turn turn) {
        return turn.server
                .deadline()
                .lastWaiver
                .filter(waiver -> waiver.standbys().isEmpty())
                .isPresent();
    }

    private static void updateWaiver(Turn turn) {
        if (isBeingArmed(turn)) {
            var mayBeOnDisk = turn.saved.waiver().isPresent()
                    || turn.watch
                            .saving()
                            .flatMap(saving -> saving.pledge().waiver())
                            .isPresent();
            var armed = turn.server.deadline().armed;
            if (mayBeOnDisk || (turn.server.mayWrite() && !armed)) {
                return;
            }
            setArmed(turn, armed, Optional.empty());
        }
        var before = turn.pledge.waiver();
        var next = waiver(turn);
        if (!next.equals(before)) {
            if (isOnlyMember(turn)) {
                Singing.failsafeWithdrawn(turn);
            }
            PersistentState.waiverChanged(turn, next);
            // A watchdog that has not rested yet is still armed.
            setArmed(turn, turn.hasDeadline() && turn.server.deadline().armed, next.or(() -> before));
        }
    }

    /** W1. A waiver begins under the leader key, and does not turn from one kind into the other. */
    private static Optional<Waiver> waiver(Turn turn) {
        var goal = goal(turn.pledge).filter(lead -> lead.waiver().isPresent()).orElse(null);
        if (goal == null
                || !mayFreeze(turn)
                || turn.server.deadline().isFrozen()
                || SitePair.isIn(turn.config.settings())) {
            return Optional.empty();
        }
        var present = turn.pledge.waiver();
        var mayBegin = turn.server.deadline().armed
                && turn.server.seen().isWritable()
                && turn.holding.isFor(goal.epoch(), turn.now);
        var standbys = switch (goal.waiver().orElseThrow()) {
            case ONLY_MEMBER ->
                Optional.of(StandbySet.NONE)
                        .filter(_ -> turn.config.members().stream()
                                .allMatch(member -> member.instance().equals(turn.config.instance())));
            case SYNCHRONOUS_STANDBYS -> synchronousStandbys(turn, goal);
        };
        return standbys.filter(set -> present.map(old -> old.epoch().equals(goal.epoch())
                                && old.standbys().isEmpty() == set.isEmpty())
                        .orElse(mayBegin))
                .map(set -> new Waiver(goal.epoch(), set));
    }

    /** Until etcd has answered, the persisted waiver shows that no empty set is in force. */
    private static Optional<StandbySet> synchronousStandbys(Turn turn, Lead goal) {
        var persisted = turn.pledge.waiver().map(Waiver::standbys).filter(set -> !set.isEmpty());
        if (!turn.acknowledging.known()) {
            return persisted;
        }
        return turn.acknowledging
                .recordedFor(goal.epoch())
                .map(StoredStandbys::record)
                .filter(record -> !record.inForce().contains(StandbySet.NONE))
                .map(record -> turn.acknowledging.counts(goal.epoch(), record.current())
                        ? record.current()
                        : persisted.orElse(record.current()));
    }

    private static Optional<Lead> goal(Pledge pledge) {
        return pledge.assignment().orElse(null) instanceof Lead lead
                        && lead.upstream().isEmpty()
                ? Optional.of(lead)
                : Optional.empty();
    }

    private static void setPrimaryOf(Turn turn, Optional<Epoch> epoch) {
        var own = turn.server.deadline();
        ServerNews.deadlineChanged(
                turn,
                own.withPrimaryOf(epoch));
    }

    private static void setArmed(Turn turn, boolean armed, Optional<Waiver> lastWaiver) {
        var own = turn.server.deadline();
        ServerNews.deadlineChanged(
                turn,
                own.with().armed(armed).lastWaiver(lastWaiver).build());
    }
}
