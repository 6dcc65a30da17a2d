package io.matriarch.agent;

import io.matriarch.agent.Action.SyncStandbys;
import io.matriarch.failover.WalProgress;
import io.matriarch.protocol.Withers;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import java.util.Optional;

/**
 * The state of the primary's heartbeat writes, which show whether commits succeed. Times are monotonic nanoseconds.
 *
 * @param local the writes that wait only for the local disk
 * @param synchronous the writes that also wait for synchronous standbys
 * @param extension the write deadline that the last synchronous write, or the failsafe acknowledgements of all members,
 *     allow
 * @param flushed the end of the server's WAL at the last poll
 * @param acknowledgedIn the last epoch in which a heartbeat write was acknowledged as a client's commit would be
 */
@Withers
record HeartbeatState(Series local, Series synchronous, Optional<Extension> extension, Optional<Lsn> flushed, Epoch acknowledgedIn)
        implements HeartbeatStateBuilder.With {

    /** A transaction under way. */
    record Write(long id, Optional<SyncStandbys> count) {}

    /** No later epoch had a primary when the other members were asked, and none will before {@code untilNanos}. */
    record Extension(Epoch epoch, long untilNanos) {}

    /**
     * Transactions of one kind, one at a time.
     *
     * @param notBefore when the next may be sent
     * @param silentSince when the first of the consecutive unanswered writes was sent
     */
    record Series(Optional<Write> pending, long notBefore, Optional<Long> silentSince) {

        Series sent(Write next, long now, long again) {
            return new Series(Optional.of(next), again, silentSince.or(() -> Optional.of(now)));
        }

        Series returned(boolean answered) {
            return new Series(Optional.empty(), notBefore, answered ? Optional.empty() : silentSince);
        }

        /** The silence counts from {@code moment}, if it began earlier. */
        Series silentFrom(long moment) {
            return new Series(pending, notBefore, silentSince.map(since -> moment - since > 0 ? moment : since));
        }

        /** Takes that much off the silence. */
        Series shortenedBy(long nanos) {
            return new Series(pending, notBefore, silentSince.map(since -> since + nanos));
        }

        boolean has(long id) {
            return pending.filter(f -> f.id() == id).isPresent();
        }

        boolean isIdle() {
            return pending.isEmpty();
        }
    }

    static HeartbeatState silent(long now) {
        var nothing = new Series(Optional.empty(), now, Optional.empty());
        return new HeartbeatState(nothing, nothing, Optional.empty(), Optional.empty(), Epoch.NONE);
    }

    /** The server has stopped: no write returns any more, but an extension still holds. */
    HeartbeatState ended(long now) {
        var nothing = silent(now);
        return new HeartbeatState(nothing.local, nothing.synchronous, extension, Optional.empty(), acknowledgedIn);
    }

    /** While the server flushes WAL, a late commit does not count as hanging. */
    HeartbeatState flushedTo(Lsn end, long now) {
        return with().local(WalProgress.hasAdvanced(flushed, end) ? local.silentFrom(now) : local)
                .flushed(Optional.of(end))
                .build();
    }

    /** Writes can return out of order, so an extension is never shortened. */
    HeartbeatState extending(Epoch epoch, long until) {
        var longer = extension.filter(v -> v.epoch().equals(epoch) && v.untilNanos() - until > 0);
        return withExtension(longer.isPresent() ? longer : Optional.of(new Extension(epoch, until)));
    }

    HeartbeatState withoutExtension() {
        return withExtension(Optional.empty());
    }

    /** The extended write deadline of the primary of {@code epoch}. */
    Optional<Long> extendedUntil(Epoch epoch) {
        return extension.isPresent() && extension.get().epoch().equals(epoch)
                ? Optional.of(extension.get().untilNanos())
                : Optional.empty();
    }
}
