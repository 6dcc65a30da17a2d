package io.matriarch.agent.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** On WAL as PostgreSQL writes it; {@link EndOfWalIT} has what it writes itself. */
class WalRecordsTest {

    private static final int SEGMENT_BYTES = 1 << 20;
    private static final int PAGE_BYTES = 8_192;
    private static final Timeline TIMELINE = new Timeline(3);
    private static final long FIRST = SEGMENT_BYTES;

    private Path directory;
    private ByteBuffer wal;
    private int magic = 0xD110;
    private int at;
    private long previous;

    @BeforeEach
    void begin(@TempDir Path empty) {
        directory = empty;
        wal = ByteBuffer.allocate(SEGMENT_BYTES).order(ByteOrder.nativeOrder());
        at = 0;
        previous = 0;
        page(0, 0);
        at = 40;
    }

    @Test
    void itEndsBehindTheLastWholeRecord() throws IOException {
        write(60, 0);
        write(20_000, 0);
        write(33, 0);
        var end = at;
        assertThat(end(FIRST)).contains(new Lsn(FIRST + end));
    }

    @Test
    void aRecordWithAnotherChecksumIsNone() throws IOException {
        write(60, 0);
        var end = at;
        write(9_000, 0);
        wal.put(PAGE_BYTES + 30, (byte) 1);
        assertThat(end(FIRST)).contains(new Lsn(FIRST + end));
    }

    @Test
    void whatIsLeftOfAnEarlierUseOfTheFileDoesNotFollow() throws IOException {
        write(60, 0);
        var end = at;
        previous = 8;
        write(60, 0);
        assertThat(end(FIRST)).contains(new Lsn(FIRST + end));
    }

    /** With the magic numbers of PostgreSQL 15, 18 and 19. */
    @ParameterizedTest
    @CsvSource({"0xD110, 0x0008", "0xD118, 0x0008", "0xD122, 0x0004"})
    void aRecordThatWasGivenUpIsPassedOver(int version, int flag) throws IOException {
        magic = version;
        page(0, 0);
        write(60, 0);
        var last = previous;
        write(9_000, 0);
        previous = last;
        page(PAGE_BYTES, flag);
        at = PAGE_BYTES + 24;
        write(60, 0);
        assertThat(end(FIRST)).contains(new Lsn(FIRST + PAGE_BYTES + 24 + 64));
    }

    @Test
    void beforePostgreSql19TheThirdFlagGivesNothingUp() throws IOException {
        magic = 0xD118;
        page(0, 0);
        write(9_000, 0);
        page(PAGE_BYTES, 0x0005);
        assertThat(end(FIRST)).contains(new Lsn(FIRST + at));
    }

    @Test
    void aSwitchFillsItsFile() throws IOException {
        write(60, 0);
        write(24, 0x40);
        assertThat(end(FIRST)).contains(new Lsn(FIRST + SEGMENT_BYTES));
    }

    @Test
    void readingBeginsWithTheFirstRecordOfAPage() throws IOException {
        write(20_000, 0);
        write(40, 0);
        assertThat(end(FIRST + PAGE_BYTES + 4_000)).contains(new Lsn(FIRST + at));
        assertThat(end(FIRST + at)).isEmpty();
        assertThat(end(FIRST + 5 * PAGE_BYTES)).isEmpty();
    }

    private Optional<Lsn> end(long start) throws IOException {
        Files.write(directory.resolve(WalFiles.fileName(TIMELINE, 1, SEGMENT_BYTES)), wal.array());
        try (var pages = new WalPages(directory, TIMELINE, SEGMENT_BYTES)) {
            return new WalRecords(pages).endAfter(new Lsn(start), Deadline.in(Duration.ofSeconds(10), Ticker.system()));
        }
    }

    private void page(int offset, int flags) {
        wal.putShort(offset, (short) magic).putShort(offset + 2, (short) flags);
        wal.putInt(offset + 4, 3).putLong(offset + 8, FIRST + offset);
    }

    /** A record of so many bytes in all; what is in it is its own length. */
    private void write(int length, int info) {
        var record = ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
        record.putInt(0, length).putLong(8, previous).put(16, (byte) info);
        for (var i = 24; i < length; i++) {
            record.put(i, (byte) length);
        }
        var sum = new CRC32C();
        sum.update(record.array(), 24, length - 24);
        sum.update(record.array(), 0, 20);
        record.putInt(20, (int) sum.getValue());
        previous = FIRST + at;
        while (record.hasRemaining()) {
            if (at % PAGE_BYTES == 0) {
                page(at, 0x0001);
                wal.putInt(at + 16, record.remaining());
                at += 24;
            }
            var here = Math.min(record.remaining(), PAGE_BYTES - at % PAGE_BYTES);
            wal.put(at, record.array(), record.position(), here);
            record.position(record.position() + here);
            at += here;
        }
        at = (at + 7) / 8 * 8;
    }
}
