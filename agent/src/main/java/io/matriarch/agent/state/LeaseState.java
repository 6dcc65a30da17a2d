package io.matriarch.agent.state;

import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.util.Optional;

/**
 * The lease on the leader key. Calls to etcd are made one at a time, so that the renewal of an old lease and the
 * acquisition of a new one cannot overtake each other.
 *
 * @param handle the lease, as long as the key is not known to be gone
 * @param unanswered a lease with which the key may have been acquired, because etcd did not answer
 * @param confirmed false for the previous agent's lease until it is resumed, and for one that is being released while
 *     the instance is still assigned as primary
 * @param untilNanos the write deadline by the lease: ttl - margin after the last successful call was sent
 * @param graceNanos until when a server that the previous agent left running may go on without a confirmed lease
 * @param call the call under way
 * @param calledNanos when the last call that renews the lease was sent; a call that only changes a record delays no
 *     renewal
 * @param acquireNotBefore when acquiring the key may be tried again
 * @param releaseNotBefore when releasing it may be tried again
 * @param recordNotBefore when recording other standbys may be tried again
 * @param refusal why the key could not be acquired
 */
@Withers
public record LeaseState(
        Optional<LeaseHandle> handle,
        Optional<LeaseHandle> unanswered,
        boolean confirmed,
        long untilNanos,
        long graceNanos,
        Optional<CallUnderWay> call,
        long calledNanos,
        long acquireNotBefore,
        long releaseNotBefore,
        long recordNotBefore,
        Optional<String> refusal)
        implements LeaseStateBuilder.With {

    /**
     * How long a new agent has to confirm the lease of a running primary before that is fenced; less if the watchdog's
     * deadline is earlier. It is longer than the first call to etcd takes in a new JVM on a busy machine.
     */
    static final Duration GRACE = Duration.ofSeconds(4);

    /**
     * The grace if the previous agent held the key and the watchdog is gone too, so that the remaining time is unknown.
     * It is enough for one poll and one answer of etcd.
     */
    static final Duration GRACE_WITHOUT_WATCHDOG = Duration.ofSeconds(1);

    /**
     * The grace if the previous agent neither held the key nor was assigned as primary. A server that turns out to
     * accept writes is stopped at once; this only keeps a slow agent from killing a standby before its first poll.
     */
    static final Duration STANDBY_GRACE = Duration.ofSeconds(30);

    public record CallUnderWay(long id, LeaseCall call, long sinceNanos) {}

    /** @param watchdogDeadline the previous agent's last order to the watchdog */
    public static LeaseState atStart(PersistedState persisted, WatchdogDeadline watchdogDeadline, long now) {
        var left = persisted.lease();
        // As if the last call had been long ago: the first attempt to resume is made at once.
        var called = now - GRACE.toNanos();
        return new LeaseState(
                left,
                Optional.empty(),
                false,
                now,
                now + grace(persisted, watchdogDeadline, now).toNanos(),
                Optional.empty(),
                called,
                now,
                now,
                now,
                Optional.empty());
    }

    private static Duration grace(PersistedState persisted, WatchdogDeadline watchdogDeadline, long now) {
        var held = persisted.lease().isPresent();
        var usual = !held && persisted.assignment().isPresent() && !persisted.isToLead() ? STANDBY_GRACE : GRACE;
        return switch (watchdogDeadline) {
            case WatchdogDeadline.Armed(var until, var _) -> Duration.ofNanos(Math.min(until - now, GRACE.toNanos()));
            case WatchdogDeadline.Disarmed _ -> usual;
            case WatchdogDeadline.NoWatchdog _ -> held ? GRACE_WITHOUT_WATCHDOG : usual;
        };
    }

    /** Whether the server may accept writes at {@code now}. */
    public boolean isValidAt(long now) {
        return handle.isPresent() && confirmed && now - untilNanos < 0;
    }

    /** Whether it may do so for {@code epoch}. */
    public boolean isFor(Epoch epoch, long now) {
        return isValidAt(now) && handle.filter(h -> h.epoch().equals(epoch)).isPresent();
    }

    /**
     * The last moment at which a writable server may run. A confirmed lease replaces the grace, also if it ends
     * earlier.
     */
    public long deadlineNanos() {
        return handle.isPresent() && confirmed ? untilNanos : graceNanos;
    }

    public LeaseState calling(long id, LeaseCall what, long now) {
        return with().call(Optional.of(new CallUnderWay(id, what, now)))
                .calledNanos(
                        what instanceof LeaseCall.RecordStandbys || what instanceof LeaseCall.RecordLag
                                ? calledNanos
                                : now)
                .build();
    }

    /** No call is under way any more. */
    public LeaseState idle() {
        return withCall(Optional.empty());
    }

    public LeaseState taken(LeaseHandle lease, long until) {
        return with().handle(Optional.of(lease))
                .unanswered(Optional.empty())
                .confirmed(true)
                .untilNanos(until)
                .refusal(Optional.empty())
                .build();
    }

    /** A renewal never shortens the deadline. */
    public LeaseState renewed(long until, long calledNotBefore) {
        var later = confirmed && untilNanos - until > 0 ? untilNanos : until;
        return with().confirmed(true)
                .untilNanos(later)
                .calledNanos(calledNanos - calledNotBefore < 0 ? calledNotBefore : calledNanos)
                .refusal(Optional.empty())
                .build();
    }

    /** The key is lost, which also ends the grace. */
    public LeaseState lost(long now) {
        return with().handle(Optional.empty())
                .unanswered(Optional.empty())
                .confirmed(false)
                .untilNanos(now)
                .graceNanos(now - graceNanos < 0 ? now : graceNanos)
                .build();
    }

    public LeaseState refused(String why, long notBefore) {
        return with().acquireNotBefore(notBefore).refusal(Optional.of(why)).build();
    }

    /** The key may have been acquired although etcd did not answer. */
    public LeaseState unanswered(LeaseHandle lease) {
        return withUnanswered(Optional.of(lease));
    }

    /** From now on only etcd can confirm that the key is still held. */
    public LeaseState unproven() {
        return withConfirmed(false);
    }
}
