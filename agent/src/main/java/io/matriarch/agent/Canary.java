package io.matriarch.agent;

import io.matriarch.agent.Action.Count;
import io.matriarch.failover.WalProgress;
import io.matriarch.protocol.Withers;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import java.util.Optional;

/**
 * The state of the primary's heartbeat writes, which show whether commits succeed. Times are monotonic nanoseconds.
 *
 * @param plain the writes that wait only for the local disk
 * @param counted the writes that also wait for synchronous standbys
 * @param vouch the write deadline that the last synchronous write, or the failsafe acknowledgements of all members,
 *     allow
 * @param flushed the end of the server's WAL at the last poll
 * @param acknowledgedIn the last epoch in which a heartbeat write was acknowledged as a client's commit would be
 */
@Withers
record Canary(Line plain, Line counted, Optional<Vouch> vouch, Optional<Lsn> flushed, Epoch acknowledgedIn)
        implements CanaryBuilder.With {

    /** A transaction under way. */
    record Flight(long id, Optional<Count> count) {}

    /** No later epoch had a primary when the other members were asked, and none will before {@code untilNanos}. */
    record Vouch(Epoch epoch, long untilNanos) {}

    /**
     * Transactions of one kind, one at a time.
     *
     * @param notBefore when the next may be sent
     * @param silentSince when the first of the consecutive unanswered writes was sent
     */
    record Line(Optional<Flight> flight, long notBefore, Optional<Long> silentSince) {

        Line sent(Flight next, long now, long again) {
            return new Line(Optional.of(next), again, silentSince.or(() -> Optional.of(now)));
        }

        Line landed(boolean answered) {
            return new Line(Optional.empty(), notBefore, answered ? Optional.empty() : silentSince);
        }

        /** The silence counts from {@code moment}, if it began earlier. */
        Line silentFrom(long moment) {
            return new Line(flight, notBefore, silentSince.map(since -> moment - since > 0 ? moment : since));
        }

        /** Takes that much off the silence. */
        Line shortenedBy(long nanos) {
            return new Line(flight, notBefore, silentSince.map(since -> since + nanos));
        }

        boolean has(long id) {
            return flight.filter(f -> f.id() == id).isPresent();
        }

        boolean mayHaveMore() {
            return flight.isEmpty();
        }
    }

    static Canary silent(long now) {
        var nothing = new Line(Optional.empty(), now, Optional.empty());
        return new Canary(nothing, nothing, Optional.empty(), Optional.empty(), Epoch.NONE);
    }

    /** The server has stopped: no write returns any more, but an extension still holds. */
    Canary ended(long now) {
        var nothing = silent(now);
        return new Canary(nothing.plain, nothing.counted, vouch, Optional.empty(), acknowledgedIn);
    }

    /** While the server flushes WAL, a late commit does not count as hanging. */
    Canary flushedTo(Lsn end, long now) {
        return with().plain(WalProgress.isMade(flushed, end) ? plain.silentFrom(now) : plain)
                .flushed(Optional.of(end))
                .build();
    }

    /** Writes can return out of order, so an extension is never shortened. */
    Canary vouching(Epoch epoch, long until) {
        var longer = vouch.filter(v -> v.epoch().equals(epoch) && v.untilNanos() - until > 0);
        return withVouch(longer.isPresent() ? longer : Optional.of(new Vouch(epoch, until)));
    }

    Canary vouchedForNoMore() {
        return withVouch(Optional.empty());
    }

    /** The extended write deadline of the primary of {@code epoch}. */
    Optional<Long> vouchesUntil(Epoch epoch) {
        return vouch.isPresent() && vouch.get().epoch().equals(epoch)
                ? Optional.of(vouch.get().untilNanos())
                : Optional.empty();
    }
}
