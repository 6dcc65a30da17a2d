package io.matriarch.agent.state;

import io.matriarch.agent.state.Action.SyncStandbys;
import io.matriarch.core.failover.WalProgress;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.value.Withers;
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
public record HeartbeatState(
        Series local, Series synchronous, Optional<Extension> extension, Optional<Lsn> flushed, Epoch acknowledgedIn)
        implements HeartbeatStateBuilder.With {

    /** A transaction under way. */
    public record Write(long id, Optional<SyncStandbys> count) {}

    /** No later epoch had a primary when the other members were asked, and none will before {@code untilNanos}. */
    record Extension(Epoch epoch, long untilNanos) {}

    /**
     * Transactions of one kind, one at a time.
     *
     * @param notBefore when the next may be sent
     * @param silentSince when the first of the consecutive unanswered writes was sent
     */
    public record Series(Optional<Write> pending, long notBefore, Optional<Long> silentSince) {

        public Series sent(Write next, long now, long again) {
            return new Series(Optional.of(next), again, silentSince.or(() -> Optional.of(now)));
        }

        public Series returned(boolean answered) {
            return new Series(Optional.empty(), notBefore, answered ? Optional.empty() : silentSince);
        }

        /** The silence counts from {@code moment}, if it began earlier. */
        public Series silentFrom(long moment) {
            return new Series(pending, notBefore, silentSince.map(since -> moment - since > 0 ? moment : since));
        }

        /** Takes that much off the silence. */
        public Series shortenedBy(long nanos) {
            return new Series(pending, notBefore, silentSince.map(since -> since + nanos));
        }

        public boolean has(long id) {
            return pending.filter(f -> f.id() == id).isPresent();
        }

        public boolean isIdle() {
            return pending.isEmpty();
        }
    }

    public static HeartbeatState silent(long now) {
        var nothing = new Series(Optional.empty(), now, Optional.empty());
        return new HeartbeatState(nothing, nothing, Optional.empty(), Optional.empty(), Epoch.NONE);
    }

    /** The server has stopped: no write returns any more, but an extension still holds. */
    public HeartbeatState ended(long now) {
        var nothing = silent(now);
        return new HeartbeatState(nothing.local, nothing.synchronous, extension, Optional.empty(), acknowledgedIn);
    }

    /** While the server flushes WAL, a late commit does not count as hanging. */
    public HeartbeatState flushedTo(Lsn end, long now) {
        return with().local(WalProgress.hasAdvanced(flushed, end) ? local.silentFrom(now) : local)
                .flushed(Optional.of(end))
                .build();
    }

    /** Writes can return out of order, so an extension is never shortened. */
    public HeartbeatState extending(Epoch epoch, long until) {
        var longer = extension.filter(v -> v.epoch().equals(epoch) && v.untilNanos() - until > 0);
        return withExtension(longer.isPresent() ? longer : Optional.of(new Extension(epoch, until)));
    }

    public HeartbeatState withoutExtension() {
        return withExtension(Optional.empty());
    }

    /** The extended write deadline of the primary of {@code epoch}. */
    public Optional<Long> extendedUntil(Epoch epoch) {
        return extension.isPresent() && extension.get().epoch().equals(epoch)
                ? Optional.of(extension.get().untilNanos())
                : Optional.empty();
    }
}
