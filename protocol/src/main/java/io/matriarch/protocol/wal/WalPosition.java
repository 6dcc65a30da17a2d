package io.matriarch.protocol.wal;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;

/** The end of a server's WAL, with the timeline that it is on. */
public record WalPosition(Timeline timeline, Lsn lsn) {

    private static final long PAGE_BYTES = 8_192;

    /**
     * Whether a flushed or received position can lie inside a record: PostgreSQL splits a record only between two pages.
     *
     * @see <a href="https://www.postgresql.org/docs/15/protocol-replication.html">XLogData</a>
     */
    public static boolean maySplitRecord(Lsn position) {
        return position.value() % PAGE_BYTES == 0;
    }

    /** Whether a server that was at {@code earlier} has less WAL here. At a switch point either timeline names the same position. */
    public boolean isBehind(WalPosition earlier) {
        var timelines = timeline.compareTo(earlier.timeline);
        return timelines == 0 ? !lsn.isAtLeast(earlier.lsn) : timelines < 0 && !lsn.equals(earlier.lsn);
    }

    @Override
    public String toString() {
        return lsn + " on timeline " + timeline;
    }
}
