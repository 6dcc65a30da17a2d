package io.matriarch.agent;

import io.matriarch.agent.Action.Count;
import io.matriarch.failover.WalProgress;
import io.matriarch.protocol.Withers;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import java.util.Optional;

/**
 * Small transactions that the agent of a primary commits, to see whether commits get through. Times are monotonic nanoseconds.
 *
 * @param plain those that wait for the local disk alone
 * @param counted those that wait for standbys, too
 * @param vouch the authority that others have given: standbys by the last counted one, or all members by their consent ({@link Failsafe})
 * @param flushed the end of the server's WAL when it last answered
 * @param acknowledgedIn the last epoch in which one was acknowledged as a client's commit would be
 */
@Withers
record Canary(Line plain, Line counted, Optional<Vouch> vouch, Optional<Lsn> flushed, Epoch acknowledgedIn)
        implements CanaryBuilder.With {

    /** A transaction under way. */
    record Flight(long id, Optional<Count> count) {}

    /** Nobody led in a later epoch when they were asked, and nobody will until then. */
    record Vouch(Epoch epoch, long untilNanos) {}

    /**
     * Transactions of one kind, one at a time.
     *
     * @param notBefore when the next may be sent
     * @param silentSince when the first was sent of those to which nothing was said, in a row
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

        /** So much of the silence does not count. */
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

    /** Of a server that has ended: nothing comes back any more, and what standbys said still holds. */
    Canary ended(long now) {
        var nothing = silent(now);
        return new Canary(nothing.plain, nothing.counted, vouch, Optional.empty(), acknowledgedIn);
    }

    /** While the server makes progress, a commit that is late does not hang. */
    Canary flushedTo(Lsn end, long now) {
        return with().plain(WalProgress.isMade(flushed, end) ? plain.silentFrom(now) : plain)
                .flushed(Optional.of(end))
                .build();
    }

    /** One that was sent later may have come back earlier. */
    Canary vouching(Epoch epoch, long until) {
        var longer = vouch.filter(v -> v.epoch().equals(epoch) && v.untilNanos() - until > 0);
        return withVouch(longer.isPresent() ? longer : Optional.of(new Vouch(epoch, until)));
    }

    Canary vouchedForNoMore() {
        return withVouch(Optional.empty());
    }

    /** Until when others vouch for a leader of {@code epoch}. */
    Optional<Long> vouchesUntil(Epoch epoch) {
        return vouch.isPresent() && vouch.get().epoch().equals(epoch)
                ? Optional.of(vouch.get().untilNanos())
                : Optional.empty();
    }
}
