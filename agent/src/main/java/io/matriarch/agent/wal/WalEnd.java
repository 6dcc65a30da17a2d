package io.matriarch.agent.wal;

import io.matriarch.protocol.id.Lsn;

/**
 * Where a record of WAL ends. Pure arithmetic of WAL pages.
 *
 * @see <a href="https://www.postgresql.org/docs/15/wal-internals.html">WAL internals</a>
 */
public final class WalEnd {

    public static final long PAGE_BYTES = 8_192;
    private static final int SHORT_HEADER_BYTES = 24;
    private static final int LONG_HEADER_BYTES = 40;
    private static final long ALIGNMENT_BYTES = 8;

    private WalEnd() {}

    /** The header size of the page at {@code position}. The first page of a segment has a longer header. */
    static int headerBytes(long position, long segmentBytes) {
        return position % segmentBytes == 0 ? LONG_HEADER_BYTES : SHORT_HEADER_BYTES;
    }

    /** Records begin at multiples of eight. */
    static long aligned(long position) {
        return (position + ALIGNMENT_BYTES - 1) / ALIGNMENT_BYTES * ALIGNMENT_BYTES;
    }

    /** The position behind a record of {@code length} bytes at {@code start}, page headers and alignment counted. */
    static Lsn after(Lsn start, long length, long segmentBytes) {
        var position = start.value();
        var left = length;
        while (true) {
            var restOfPage = PAGE_BYTES - position % PAGE_BYTES;
            if (left <= restOfPage) {
                position += left;
                break;
            }
            left -= restOfPage;
            position += restOfPage;
            position += headerBytes(position, segmentBytes);
        }
        return new Lsn(aligned(position));
    }
}
