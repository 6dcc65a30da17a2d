package io.matriarch.agent.wal;

import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.wal.WalPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads WAL record by record, up to where PostgreSQL's recovery would end. It checks only each record's length, its
 * link to the previous one, and its checksum.
 *
 * @see <a
 *     href="https://github.com/postgres/postgres/blob/REL_15_STABLE/src/include/access/xlogrecord.h">xlogrecord.h</a>
 */
public final class WalRecords {

    public static final int HEADER_BYTES = 24;

    private static final int PREVIOUS = 8;
    private static final int INFO = 16;
    private static final int MANAGER = 17;
    private static final int CHECKSUM = 20;
    private static final int KIND = 0xF0;
    /** XLOG_SWITCH of the manager XLOG: what is left of its file is empty. */
    private static final int SWITCH = 0x40;

    /** Reading the clock takes longer than reading a record. */
    private static final int RECORDS_PER_DEADLINE_CHECK = 1_024;

    /** How much of a record's body a visitor gets. */
    private static final int VISITED_BYTES = 64;

    private static final int XID = 4;

    private final WalPages pages;
    private final @Nullable Visitor visitor;

    WalRecords(WalPages pages) {
        this(pages, null);
    }

    public WalRecords(WalPages pages, @Nullable Visitor visitor) {
        this.pages = pages;
        this.visitor = visitor;
    }

    /** Sees each whole record, from the first on the page where reading begins. */
    @FunctionalInterface
    interface Visitor {
        /** @param body the first bytes after the record's header */
        void visit(Lsn start, long xid, int manager, int info, ByteBuffer body) throws IOException;
    }

    /** What was found at a position. */
    private sealed interface Found {
        record Whole(long end, int checksum) implements Found {}

        /** The record was aborted, and the next one is on that page. */
        record Aborted(long page) implements Found {}

        record Nothing() implements Found {}
    }

    /** The end of the last whole record; empty when none begins at {@code start} or later, or the deadline passes before the end is found. */
    public Optional<Lsn> endAfter(Lsn start, Deadline deadline) throws IOException {
        var position = firstNear(start.value());
        var previous = -1L;
        var end = Optional.<Lsn>empty();
        for (var count = 1; position >= 0; count++) {
            if (count % RECORDS_PER_DEADLINE_CHECK == 0 && deadline.hasPassed()) {
                return Optional.empty();
            }
            var record = behindHeader(position);
            switch (read(record, previous)) {
                case Found.Whole(var behind, var _) -> {
                    previous = record;
                    position = behind;
                    if (record >= start.value()) {
                        end = Optional.of(new Lsn(behind));
                    }
                }
                case Found.Aborted(var page) -> position = page;
                case Found.Nothing() -> position = -1;
            }
        }
        return end;
    }

    /**
     * An unbroken run of records.
     *
     * @param end of the last whole one
     * @param split the last page boundary inside the record after it, as far as its pages are there; {@code end} if there is none
     * @param skipsRecords whether it ends at a page with a wrong timeline ID. Recovery drops the records that it has read by then and goes on
     *     after them, so that server must not get past this place
     */
    public record Run(Lsn end, Lsn split, boolean skipsRecords) {
        /** Whether every record that ends at or before {@code position} is whole. */
        public boolean covers(Lsn position) {
            return end.isAtLeast(position) || (WalPosition.maySplitRecord(position) && split.isAtLeast(position));
        }
    }

    /** Reads from the record at {@code start} until one ends at or after {@code limit}, or is unreadable. */
    Run from(Lsn start, Lsn limit) throws IOException {
        var end = start;
        var position = start.value();
        var previous = -1L;
        while (!end.isAtLeast(limit)) {
            var record = behindHeader(position);
            switch (read(record, previous)) {
                case Found.Whole(var behind, var _) -> {
                    previous = record;
                    position = behind;
                    end = new Lsn(behind);
                }
                case Found.Aborted(var page) -> position = page;
                case Found.Nothing() -> {
                    return new Run(
                            end, new Lsn(lastSplit(record, previous).orElse(position)), pages.sawUnknownTimeline());
                }
            }
        }
        return new Run(end, end, false);
    }

    /** The checksum of the record to which {@code position} or its padding belongs; empty unless all from the one at {@code start} are whole. */
    Optional<Integer> checksumAt(long start, long position) throws IOException {
        var next = start;
        while (read(behindHeader(next), -1) instanceof Found.Whole(var behind, var checksum)) {
            if (behind > position) {
                return Optional.of(checksum);
            }
            next = behind;
        }
        return Optional.empty();
    }

    private Optional<Long> lastSplit(long start, long previous) throws IOException {
        var first = pages.at(start);
        var offset = (int) (start % WalEnd.PAGE_BYTES);
        var restOfPage = WalEnd.PAGE_BYTES - offset;
        if (first.isEmpty()
                || (restOfPage >= INFO
                        && !mayFollow(first.get().bytes().getLong(offset + PREVIOUS), start, previous))) {
            return Optional.empty();
        }
        var split = Optional.<Long>empty();
        var left = first.get().bytes().getInt(offset) - restOfPage;
        for (var boundary = start + restOfPage; left > 0; boundary += WalEnd.PAGE_BYTES) {
            split = Optional.of(boundary);
            var next = pages.at(boundary);
            if (next.isEmpty() || next.get().continuedBytes() != left) {
                break;
            }
            left -= WalEnd.PAGE_BYTES - next.get().headerBytes();
        }
        return split;
    }

    private static boolean mayFollow(long before, long start, long previous) {
        return previous < 0 ? before < start : before == previous;
    }

    /**
     * The first record that begins on the page of {@code start}, or on a later page if that one only continues a
     * record; -1 for none.
     */
    private long firstNear(long start) throws IOException {
        for (var page = pages.at(start);
                page.isPresent();
                page = pages.at(page.get().position() + WalEnd.PAGE_BYTES)) {
            var behind = page.get().headerBytes() + WalEnd.aligned(page.get().continuedBytes());
            if (behind < WalEnd.PAGE_BYTES) {
                return page.get().position() + behind;
            }
        }
        return -1;
    }

    private long behindHeader(long position) {
        return position % WalEnd.PAGE_BYTES == 0
                ? position + WalEnd.headerBytes(position, pages.segmentBytes())
                : position;
    }

    /** @param previous where the record before begins; -1 when that is not known */
    private Found read(long start, long previous) throws IOException {
        var first = pages.at(start);
        if (first.isEmpty()) {
            return new Found.Nothing();
        }
        var offset = (int) (start % WalEnd.PAGE_BYTES);
        var length = first.get().bytes().getInt(offset);
        if (length < HEADER_BYTES
                || (offset == first.get().headerBytes() && first.get().continuedBytes() > 0)) {
            return new Found.Nothing();
        }
        var header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.nativeOrder());
        var sum = new CRC32C();
        var body = visitor == null ? null : ByteBuffer.allocate(VISITED_BYTES);
        var page = first.get();
        var left = length;
        while (true) {
            var here = (int) Math.min(left, WalEnd.PAGE_BYTES - offset);
            var ofHeader = Math.min(here, header.remaining());
            header.put(page.bytes().slice(offset, ofHeader));
            sum.update(page.bytes().slice(offset + ofHeader, here - ofHeader));
            if (body != null) {
                body.put(page.bytes().slice(offset + ofHeader, Math.min(here - ofHeader, body.remaining())));
            }
            left -= here;
            if (left == 0) {
                break;
            }
            var next = pages.at(page.position() + WalEnd.PAGE_BYTES);
            if (next.filter(WalPages.Page::beginsAnew).isPresent()) {
                return new Found.Aborted(next.get().position());
            }
            if (next.isEmpty() || next.get().continuedBytes() != left) {
                return new Found.Nothing();
            }
            page = next.get();
            offset = page.headerBytes();
        }
        sum.update(header.array(), 0, CHECKSUM);
        if (!mayFollow(header.getLong(PREVIOUS), start, previous) || (int) sum.getValue() != header.getInt(CHECKSUM)) {
            return new Found.Nothing();
        }
        if (visitor != null && body != null) {
            visitor.visit(
                    new Lsn(start),
                    Integer.toUnsignedLong(header.getInt(XID)),
                    Byte.toUnsignedInt(header.get(MANAGER)),
                    Byte.toUnsignedInt(header.get(INFO)),
                    body.flip());
        }
        return new Found.Whole(behind(start, length, header), header.getInt(CHECKSUM));
    }

    private long behind(long start, int length, ByteBuffer header) {
        var isSwitch = header.get(MANAGER) == 0 && (header.get(INFO) & KIND) == SWITCH;
        var end = WalEnd.after(new Lsn(start), length, pages.segmentBytes()).value();
        return isSwitch ? Math.ceilDiv(end, pages.segmentBytes()) * pages.segmentBytes() : end;
    }
}
