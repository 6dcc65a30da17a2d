package io.matriarch.app.fuzz;

import io.matriarch.agent.directory.ControlFile;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.wal.ShutdownRecord;
import io.matriarch.agent.wal.WalEnd;
import io.matriarch.agent.wal.WalFiles;
import io.matriarch.agent.wal.WalRecords;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The end of intact WAL is found exactly, and damaged WAL gives some end or none, without an exception.
 *
 * <p>Random bytes would fail the first checksum, so the input describes the WAL: a count and the records' lengths (2 bytes each), a count
 * and the changes (2 bytes of offset, 4 of value), the timeline of a stray file (4 bytes), and then the text of the timeline history.
 */
public final class WalFuzzer {

    private static final int PAGE_BYTES = (int) WalEnd.PAGE_BYTES;
    private static final int SEGMENT_BYTES = 1 << 20;

    /** The WAL crosses into the next segment after this many bytes, and is twice as long at most. */
    private static final int HALF_BYTES = 4 * PAGE_BYTES;

    private static final long FIRST = 2L * SEGMENT_BYTES - HALF_BYTES;
    private static final Timeline TIMELINE = new Timeline(3);

    private final ByteBuffer wal = ByteBuffer.allocate(2 * HALF_BYTES).order(ByteOrder.nativeOrder());
    private long previous;

    private WalFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        var script = ByteBuffer.wrap(Arrays.copyOf(input, input.length + 256));
        var written = new WalFuzzer();
        for (var records = 1 + (script.get() & 15); records > 0; records--) {
            written.append(WalRecords.HEADER_BYTES + (script.getShort() & 0x3fff));
        }
        var changes = script.get() & 7;
        for (var i = 0; i < changes; i++) {
            written.wal.putInt(script.getShort() & 0xfffc, script.getInt());
        }
        var stray = script.getInt();
        var history = Arrays.copyOfRange(input, Math.min(script.position(), input.length), input.length);

        var end = written.endOnDisk(stray, history);

        var expected = new Lsn(FIRST + written.wal.position());
        if (changes == 0 && history.length == 0 && !end.equals(Optional.of(expected))) {
            throw new AssertionError("the WAL ends at %s, not at %s".formatted(expected, end));
        }
    }

    private void append(int length) {
        // Leaves room for the page headers.
        if (length + 256 > wal.remaining()) {
            return;
        }
        var record = ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
        var sum = new CRC32C();
        sum.update(record.putInt(0, length).putLong(8, previous).array(), 24, length - 24);
        sum.update(record.array(), 0, 20);
        record.putInt(20, (int) sum.getValue());
        while (record.hasRemaining()) {
            if (wal.position() % PAGE_BYTES == 0) {
                beginPage(record.position() == 0 ? 0 : record.remaining());
            }
            if (record.position() == 0) {
                previous = FIRST + wal.position();
            }
            var here = Math.min(record.remaining(), PAGE_BYTES - wal.position() % PAGE_BYTES);
            wal.put(record.array(), record.position(), here);
            record.position(record.position() + here);
        }
        wal.position((wal.position() + 7) & ~7);
    }

    private void beginPage(int continuedBytes) {
        var at = wal.position();
        wal.putShort((short) 0xD110).putShort((short) Math.min(continuedBytes, 1));
        wal.putInt(TIMELINE.value()).putLong(FIRST + at).putInt(continuedBytes);
        wal.position(at + (at == HALF_BYTES ? 40 : 24));
    }

    private Optional<Lsn> endOnDisk(int stray, byte[] history) throws IOException {
        var data = Files.createTempDirectory("wal-fuzzer-");
        var directory = Files.createDirectory(data.resolve("pg_wal"));
        try {
            Files.createFile(directory.resolve("%08X%016X".formatted(stray, 9)));
            Files.write(directory.resolve(TimelineHistory.fileName(TIMELINE)), history);
            try (var first = new RandomAccessFile(segment(directory, 1).toFile(), "rw")) {
                first.seek(SEGMENT_BYTES - HALF_BYTES);
                first.write(wal.array(), 0, HALF_BYTES);
            }
            Files.write(segment(directory, 2), Arrays.copyOfRange(wal.array(), HALF_BYTES, 2 * HALF_BYTES));
            var start = new Lsn(FIRST + 24);
            var control = new ControlFile(
                    new SystemIdentifier("1"),
                    "shut down",
                    start,
                    start,
                    TIMELINE,
                    Optional.empty(),
                    Optional.empty(),
                    SEGMENT_BYTES,
                    new TreeMap<>());
            if (ShutdownRecord.end(data, control)
                    .filter(end -> !end.isAtLeast(start))
                    .isPresent()) {
                throw new AssertionError("the shutdown checkpoint ends before it begins");
            }
            return new WalFiles(data).end(control, Lsn.ZERO, Deadline.in(Duration.ofHours(1), Ticker.system()));
        } finally {
            try (var files = Files.newDirectoryStream(directory)) {
                for (var file : files) {
                    Files.delete(file);
                }
            }
            Files.delete(directory);
            Files.delete(data);
        }
    }

    private static Path segment(Path directory, long number) {
        return directory.resolve(WalFiles.fileName(TIMELINE, number, SEGMENT_BYTES));
    }
}
