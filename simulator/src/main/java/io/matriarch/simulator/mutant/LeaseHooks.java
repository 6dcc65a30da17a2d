package io.matriarch.simulator.mutant;

import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.agent.state.LeaseAnswer;
import io.matriarch.etcd.lease.LeaderLease.Renewal;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Handover;
import java.time.Duration;
import java.util.Optional;

/** Hooks that plant bugs in the lease and the write deadline. */
public final class LeaseHooks {

    private static final long ONE_TTL_NANOS = Duration.ofSeconds(8).toNanos();
    private static final long FOR_GOOD_NANOS = Duration.ofHours(1).toNanos();

    private static final long SINCE_1970_NANOS = Duration.ofDays(20_000).toNanos();

    private LeaseHooks() {}

    /** When the answer came, instead of when the call was sent. */
    public static long whenAnswered(long sentNanos, Object step) {
        return PrivateAccess.longField(step, "now");
    }

    /** Treats a timeout as a renewal. */
    public static Renewal silenceIsConsent(LeaseAnswer.Renewed answer) {
        return answer.renewal() instanceof Renewal.Unknown
                ? new Renewal.Renewed(Duration.ofSeconds(10))
                : answer.renewal();
    }

    /** Treats a timeout as the loss of the lease. */
    public static Renewal silenceIsRefusal(LeaseAnswer.Renewed answer) {
        return answer.renewal() instanceof Renewal.Unknown(var why) ? new Renewal.Lost(why) : answer.renewal();
    }

    /** Treats an unchecked lease as confirmed. */
    public static boolean confirmed(boolean confirmed) {
        return true;
    }

    /** A write deadline as if a keepalive had just been sent. */
    public static long aLeaseFromNow(long nowNanos) {
        return nowNanos + ONE_TTL_NANOS;
    }

    /** The same from the time of the current step, whatever the argument is. */
    public static long aLeaseFromThen(long untilNanos, Object step) {
        return aLeaseFromNow(PrivateAccess.longField(step, "now"));
    }

    /** Converts to nanoseconds since 1970, which a monotonic clock never reaches. */
    public static Optional<Long> byTheWallClock(Optional<Long> monotonicNanos) {
        return monotonicNanos.map(nanos -> nanos + SINCE_1970_NANOS);
    }

    /** Converts such a deadline back when the watchdog acknowledges it. */
    public static long fromTheWallClock(long nanos) {
        return nanos - SINCE_1970_NANOS;
    }

    /** Whether the deadline equals or precedes the last one that the watchdog was given. */
    public static boolean isNoLater(Optional<?> deadline, Object told) {
        return deadline.equals(told)
                || (deadline.isPresent()
                        && told instanceof Optional<?> last
                        && last.isPresent()
                        && (Long) deadline.get() - (Long) last.get() < 0);
    }

    /** An end of WAL that lacks the last half page. */
    public static Optional<Lsn> aLittleLess(Optional<Lsn> end) {
        return end.map(lsn -> new Lsn(lsn.value() - 4_096));
    }

    /** Extends the deadline that the previous agent has left. */
    public static long muchLater(WatchdogDeadline.Armed left) {
        return left.untilNanos() + FOR_GOOD_NANOS;
    }

    /** Extends a grace period beyond the end of any trial. */
    public static long forGood(long nanos) {
        return nanos + FOR_GOOD_NANOS;
    }

    /** Ignores the event. */
    public static boolean unnoticed(boolean happened) {
        return false;
    }

    /** Assumes that the watchdog has no deadline, whatever it reports. */
    public static WatchdogDeadline resting(WatchdogDeadline found) {
        return new WatchdogDeadline.Disarmed();
    }

    /** A release is not taken for a handover. */
    public static Optional<Handover> onlyAnAdoption(ClusterState state) {
        return state.handover().filter(handover -> handover.kind().adopts());
    }
}
