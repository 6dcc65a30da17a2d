package io.matriarch.agent.wal;

import io.matriarch.protocol.id.Lsn;
import java.util.Optional;

/**
 * Caches the end of a stopped server's WAL. A result is ignored if the server was started while it was computed,
 * because there may be more WAL by then. For any thread.
 */
final class CachedWalEnd {

    private Optional<Lsn> end = Optional.empty();
    private long growths;

    synchronized Optional<Lsn> known() {
        return end;
    }

    /** Read this before searching for the end. */
    synchronized long growths() {
        return growths;
    }

    /**
     * Caches the end that was found.
     *
     * @param before the value of {@link #growths} before the search
     */
    synchronized void settle(Optional<Lsn> found, long before) {
        if (before == growths) {
            end = found;
        }
    }

    /** Called when WAL may be written, or has been replaced. */
    synchronized void grow() {
        growths++;
        end = Optional.empty();
    }
}
