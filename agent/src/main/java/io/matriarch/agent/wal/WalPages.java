package io.matriarch.agent.wal;

import io.matriarch.agent.directory.ControlFile;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.postgres.Timelines;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The pages of WAL of one timeline, by their position.
 *
 * @see <a href="https://github.com/postgres/postgres/blob/REL_15_STABLE/src/include/access/xlog_internal.h">xlog_internal.h</a>
 */
public final class WalPages implements AutoCloseable {

    private static final int MAGIC = 0;
    private static final int FLAGS = 2;
    private static final int TIMELINE = 4;
    private static final int ADDRESS = 8;
    private static final int CONTINUED_BYTES = 16;

    private static final int SYSTEM = 24;
    private static final int SEGMENT_BYTES = 32;
    private static final int BLOCK_BYTES = 36;
    private static final int LONG_HEADER = 0x0002;
    private static final int BEGINS_CONTINUED = 0x0001;
    /** XLP_FIRST_IS_OVERWRITE_CONTRECORD: a crash aborted the record that the previous page began. */
    private static final int BEGINS_ANEW = 0x0008;

    /** With this magic number, PostgreSQL 19 has dropped XLP_BKP_REMOVABLE and given its bit to that flag. */
    private static final int FIRST_MAGIC_WITH_THREE_FLAGS = 0xD11C;

    private static final int BEGINS_ANEW_OF_THREE = 0x0004;

    private final Path directory;
    private final LongFunction<Timeline> timelines;
    private final Optional<SystemIdentifier> system;
    private final long segmentBytes;
    private @Nullable FileChannel file;
    private long segment = -1;
    private Optional<Page> last = Optional.empty();
    private int magic;
    private boolean unknownTimeline;

    public WalPages(Path directory, Timeline timeline, long segmentBytes) {
        this(directory, _ -> timeline, Optional.empty(), segmentBytes);
    }

    /** The pages on the way to the current timeline of {@code history}, with all the checks that recovery makes of their headers. */
    public WalPages(Path directory, TimelineHistory history, ControlFile control) {
        this(
                directory,
                segment -> Timelines.timelineOfSegment(history, segment, control.segmentBytes()),
                Optional.of(control.system()),
                control.segmentBytes());
    }

    private WalPages(
            Path directory, LongFunction<Timeline> timelines, Optional<SystemIdentifier> system, long segmentBytes) {
        this.directory = directory;
        this.timelines = timelines;
        this.system = system;
        this.segmentBytes = segmentBytes;
    }

    /** @param bytes of the whole page, its header included */
    record Page(long position, int headerBytes, ByteBuffer bytes) {

        /** How many bytes of a record that began before are left; 0 when a record begins here. */
        int continuedBytes() {
            return (bytes.getShort(FLAGS) & BEGINS_CONTINUED) == 0 ? 0 : bytes.getInt(CONTINUED_BYTES);
        }

        /** Where the first record begins; empty if the whole page continues an earlier one. */
        Optional<Long> firstRecord() {
            return Optional.of(headerBytes + WalEnd.aligned(continuedBytes()))
                    .filter(offset -> offset < WalEnd.PAGE_BYTES)
                    .map(offset -> position + offset);
        }

        boolean beginsAnew() {
            return (bytes.getShort(FLAGS) & (hasThreeFlags() ? BEGINS_ANEW_OF_THREE : BEGINS_ANEW)) != 0;
        }

        private boolean hasOnlyKnownFlags() {
            return (bytes.getShort(FLAGS) & ~(hasThreeFlags() ? 0b111 : 0b1111)) == 0;
        }

        private boolean hasThreeFlags() {
            return Short.toUnsignedInt(bytes.getShort(MAGIC)) >= FIRST_MAGIC_WITH_THREE_FLAGS;
        }
    }

    /** Whether a page was rejected for its timeline ID. */
    boolean sawUnknownTimeline() {
        return unknownTimeline;
    }

    long segmentBytes() {
        return segmentBytes;
    }

    /** The page that contains {@code position}; empty if there is none, as in the stale part of a recycled segment. */
    Optional<Page> at(long position) throws IOException {
        var start = position / WalEnd.PAGE_BYTES * WalEnd.PAGE_BYTES;
        if (last.filter(page -> page.position() == start).isEmpty()) {
            last = read(start);
        }
        return last;
    }

    private Optional<Page> read(long start) throws IOException {
        var channel = fileOf(start / segmentBytes);
        if (channel == null) {
            return Optional.empty();
        }
        var bytes = ByteBuffer.allocate((int) WalEnd.PAGE_BYTES).order(ByteOrder.nativeOrder());
        var offset = start % segmentBytes;
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, offset + bytes.position()) < 0) {
                return Optional.empty();
            }
        }
        magic = magic == 0 ? bytes.getShort(MAGIC) : magic;
        return magic != 0 && bytes.getShort(MAGIC) == magic && bytes.getLong(ADDRESS) == start
                ? Optional.of(new Page(start, WalEnd.headerBytes(start, segmentBytes), bytes))
                        .filter(page -> page.continuedBytes() >= 0 && (system.isEmpty() || hasValidHeader(page)))
                : Optional.empty();
    }

    private boolean hasValidHeader(Page page) {
        var bytes = page.bytes();
        var flags = bytes.getShort(FLAGS);
        var isFirst = page.position() % segmentBytes == 0;
        var isKnown = bytes.getInt(TIMELINE) > 0
                && bytes.getInt(TIMELINE) <= timelines.apply(segment).value();
        unknownTimeline |= !isKnown;
        return page.hasOnlyKnownFlags()
                && ((flags & LONG_HEADER) != 0) == isFirst
                && isKnown
                && (!isFirst
                        || (bytes.getLong(SYSTEM)
                                        == new BigInteger(system.orElseThrow().value()).longValue()
                                && bytes.getInt(SEGMENT_BYTES) == segmentBytes
                                && bytes.getInt(BLOCK_BYTES) == WalEnd.PAGE_BYTES));
    }

    private @Nullable FileChannel fileOf(long wanted) throws IOException {
        if (wanted != segment) {
            close();
            segment = wanted;
            try {
                file = FileChannel.open(
                        directory.resolve(WalFiles.fileName(timelines.apply(wanted), wanted, segmentBytes)));
            } catch (NoSuchFileException end) {
                return null;
            }
            // Recovery checks the first page of each file that it opens.
            if (system.isPresent() && read(wanted * segmentBytes).isEmpty()) {
                close();
            }
        }
        return file;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
            file = null;
        }
    }
}
