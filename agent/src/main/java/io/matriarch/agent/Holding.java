package io.matriarch.agent;

import io.matriarch.agent.deadman.Vigil;
import io.matriarch.lease.LeaderLease.LeaseHandle;
import io.matriarch.protocol.Withers;
import io.matriarch.protocol.id.Epoch;
import java.time.Duration;
import java.util.Optional;

/**
 * The hold on the leader key. Calls to etcd are made one at a time, so that a keepalive of an old lease and the taking of a
 * new one cannot overtake each other.
 *
 * @param handle the lease, as long as the key is not known to be gone
 * @param unanswered by which the key may have been taken, for etcd did not answer
 * @param confirmed false while it is only what a predecessor left behind, or is being given back although its instance is to lead
 * @param untilNanos when authority ends: the last successful call was sent ttl - margin before
 * @param graceNanos until when a server that a predecessor left running may go on without proof of authority
 * @param call the call under way
 * @param calledNanos when the last call was sent that keeps the lease; one that only changes the record of standbys holds no keepalive up
 * @param acquireNotBefore when taking the key may be tried again
 * @param releaseNotBefore when giving it back may be tried again
 * @param recordNotBefore when recording other standbys may be tried again
 * @param refusal why the key could not be had
 */
@Withers
record Holding(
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
        implements HoldingBuilder.With {

    /**
     * A server that a predecessor left running as primary gets this long to be proven ours, and is killed then; less, when the
     * deadman says that less was left. It is longer than the first call to etcd takes in a JVM that has just started on a busy
     * machine.
     */
    static final Duration GRACE = Duration.ofSeconds(4);

    /**
     * What it gets when its agent held the key and nobody knows what was left of it, because the deadman is gone, too: time to
     * look whether it runs, and for one answer of etcd.
     */
    static final Duration UNWATCHED_GRACE = Duration.ofSeconds(1);

    /**
     * What a server gets whose agent neither held the key nor was to lead. If it turns out to accept writes it is stopped at once; this only
     * keeps an agent that is slow to start from killing a standby before it has looked at it.
     */
    static final Duration STANDBY_GRACE = Duration.ofSeconds(30);

    record CallUnderWay(long id, LeaseCall call, long sinceNanos) {}

    /**
     * @param vigil what the predecessor's deadman says
     */
    static Holding found(Pledge pledge, Vigil vigil, long now) {
        var left = pledge.lease();
        // As if the last call had been long ago: the first attempt to resume is made at once.
        var called = now - GRACE.toNanos();
        return new Holding(
                left,
                Optional.empty(),
                false,
                now,
                now + grace(pledge, vigil, now).toNanos(),
                Optional.empty(),
                called,
                now,
                now,
                now,
                Optional.empty());
    }

    private static Duration grace(Pledge pledge, Vigil vigil, long now) {
        var held = pledge.lease().isPresent();
        var usual = !held && pledge.assignment().isPresent() && !pledge.isToLead() ? STANDBY_GRACE : GRACE;
        return switch (vigil) {
            case Vigil.Guard(var until, var _) -> Duration.ofNanos(Math.min(until - now, GRACE.toNanos()));
            case Vigil.Rest _ -> usual;
            case Vigil.Unwatched _ -> held ? UNWATCHED_GRACE : usual;
        };
    }

    /** Whether the server may accept writes at {@code now}. */
    boolean isValidAt(long now) {
        return handle.isPresent() && confirmed && now - untilNanos < 0;
    }

    /** Whether it may do so for {@code epoch}. */
    boolean isFor(Epoch epoch, long now) {
        return isValidAt(now) && handle.filter(h -> h.epoch().equals(epoch)).isPresent();
    }

    /** The last moment at which a writable server may still run. Grace is for what is not proven; proof may end before it. */
    long deadlineNanos() {
        return handle.isPresent() && confirmed ? untilNanos : graceNanos;
    }

    Holding calling(long id, LeaseCall what, long now) {
        return with().call(Optional.of(new CallUnderWay(id, what, now)))
                .calledNanos(
                        what instanceof LeaseCall.RecordStandbys || what instanceof LeaseCall.RecordLag
                                ? calledNanos
                                : now)
                .build();
    }

    /** No call is under way any more. */
    Holding idle() {
        return withCall(Optional.empty());
    }

    Holding taken(LeaseHandle lease, long until) {
        return with().handle(Optional.of(lease))
                .unanswered(Optional.empty())
                .confirmed(true)
                .untilNanos(until)
                .refusal(Optional.empty())
                .build();
    }

    /** A keepalive never shortens authority. */
    Holding renewed(long until, long calledNotBefore) {
        var later = confirmed && untilNanos - until > 0 ? untilNanos : until;
        return with().confirmed(true)
                .untilNanos(later)
                .calledNanos(calledNanos - calledNotBefore < 0 ? calledNotBefore : calledNanos)
                .refusal(Optional.empty())
                .build();
    }

    /** The key is another's, or nobody's; whatever grace there was ends. */
    Holding lost(long now) {
        return with().handle(Optional.empty())
                .unanswered(Optional.empty())
                .confirmed(false)
                .untilNanos(now)
                .graceNanos(now - graceNanos < 0 ? now : graceNanos)
                .build();
    }

    Holding refused(String why, long notBefore) {
        return with().acquireNotBefore(notBefore).refusal(Optional.of(why)).build();
    }

    /** Perhaps the key is ours all the same. */
    Holding unanswered(LeaseHandle lease) {
        return withUnanswered(Optional.of(lease));
    }

    /** Only etcd can say by now whether the key is still ours. */
    Holding unproven() {
        return withConfirmed(false);
    }
}
