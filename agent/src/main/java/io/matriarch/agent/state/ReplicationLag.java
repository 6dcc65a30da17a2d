package io.matriarch.agent.state;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.value.Withers;
import java.util.Optional;

/**
 * How far an asynchronous primary is ahead of its best promotable standby, and what has been done about it. Owned by {@code RpoGuard}; times
 * are monotonic nanoseconds.
 *
 * @param measured the last check
 * @param recorded what the key {@code ahead} in etcd says; empty while that is not certain
 * @param exposedSince since when it is ahead without that being on record
 * @param recordNotBefore when etcd may be asked again
 * @param holdNotBefore when PostgreSQL may be told again to hold commits
 */
@Withers
public record ReplicationLag(
        Optional<Check> measured,
        Optional<Boolean> recorded,
        Optional<Long> exposedSince,
        long recordNotBefore,
        long holdNotBefore)
        implements ReplicationLagBuilder.With {

    /**
     * One comparison of the positions in a {@code PostgresReport}.
     *
     * @param replicated what the best promotable standby has flushed; before one is seen, the primary's own position at the first check
     * @param standbySeen whether such a standby is connected
     * @param ahead whether the lag nears or exceeds {@code pg_rpo}
     */
    public record Check(Lsn position, Lsn replicated, boolean standbySeen, boolean ahead) {

        /**
         * Half of {@code pg_rpo} is left for what is written until commits are held. A standby that has reached the primary's position of the
         * previous check keeps up, so with it the lag may use all of {@code pg_rpo}.
         */
        public static Check after(Optional<Check> previous, Lsn position, Optional<Lsn> flushed, long rpoBytes) {
            var replicated = flushed.or(() -> previous.map(Check::replicated)).orElse(position);
            var keepsUp = previous.filter(last -> !last.ahead() && replicated.isAtLeast(last.position()))
                    .isPresent();
            var limit = keepsUp ? rpoBytes : rpoBytes / 2;
            return new Check(position, replicated, flushed.isPresent(), position.bytesAheadOf(replicated) > limit);
        }
    }

    public static ReplicationLag unknown(long now) {
        return new ReplicationLag(Optional.empty(), Optional.empty(), Optional.empty(), now, now);
    }

    boolean isAhead() {
        return measured.filter(Check::ahead).isPresent();
    }

    public boolean hasCaughtUp() {
        return measured.filter(Check::standbySeen).isPresent() && !isAhead();
    }

    public boolean isOnRecord() {
        return recorded.orElse(false);
    }

    /** What etcd has to say. The record is cleared only on the evidence of a standby. */
    public Optional<Boolean> toRecord() {
        return measured.filter(check -> check.ahead() || check.standbySeen()).map(Check::ahead);
    }

    public ReplicationLag checked(Check check, long now) {
        return with(Optional.of(check), recorded, now, recordNotBefore);
    }

    public ReplicationLag recorded(Optional<Boolean> value, long now, long notBefore) {
        return with(measured, value, now, notBefore);
    }

    public ReplicationLag holdAgain(long notBefore) {
        return withHoldNotBefore(notBefore);
    }

    private ReplicationLag with(Optional<Check> check, Optional<Boolean> value, long now, long notBefore) {
        var exposed = check.filter(Check::ahead).isPresent() && !value.orElse(false);
        return new ReplicationLag(
                check,
                value,
                exposed ? Optional.of(exposedSince.orElse(now)) : Optional.empty(),
                notBefore,
                holdNotBefore);
    }
}
