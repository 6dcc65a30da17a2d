package io.matriarch.agent.postgres.internal.wal;

import io.matriarch.protocol.id.Lsn;
import java.util.Optional;

/**
 * Where the WAL of a server ends that does not run. What was found out while the server was being started is forgotten, whenever it is told:
 * by then there may be more. For any thread.
 */
final class SettledEnd {

    private Optional<Lsn> end = Optional.empty();
    private long growths;

    synchronized Optional<Lsn> known() {
        return end;
    }

    /** Has to be asked before the end is looked for. */
    synchronized long growths() {
        return growths;
    }

    /**
     * It ends there.
     *
     * @param before the growths before that was looked for
     */
    synchronized void settle(Optional<Lsn> found, long before) {
        if (before == growths) {
            end = found;
        }
    }

    /** WAL is written, or other WAL is there now. */
    synchronized void grow() {
        growths++;
        end = Optional.empty();
    }
}
