package io.matriarch.agent.wal;

import io.matriarch.agent.directory.ControlFile;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.postgres.Timelines;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.id.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;

/**
 * Replaces unreadable WAL by another server's copy. That is downloaded and its records are verified first; it is then written in place, because
 * PostgreSQL has the files open. Readable records are only ever overwritten with the same bytes, so an interruption does no harm.
 */
public final class WalPatch {
    private static final int PART_BYTES = 1 << 20;

    private final Path wal;
    private final Path staging;
    private final ServerFiles files;
    private final ControlFile control;
    private final TimelineHistory history;
    private final long segmentBytes;

    public WalPatch(Home home, ServerFiles files, ControlFile control, TimelineHistory history) {
        this.wal = home.data().resolve("pg_wal");
        this.staging = home.directory().resolve("wal-repair");
        this.files = files;
        this.control = control;
        this.history = history;
        this.segmentBytes = control.segmentBytes();
    }

    /**
     * Copies the records from the one at {@code from} to about the end of its segment.
     *
     * @param limit up to where the source has the same history, and WAL is wanted
     * @return where the copy ends; empty if the source cannot read that record either, or has other WAL
     */
    public Optional<Lsn> copy(UpstreamSession source, TimelineHistory theirs, Lsn from, Lsn limit, Deadline deadline)
            throws IOException {
        files.deleteTree(staging);
        files.directory(staging);
        try {
            for (var segment = from.value() / segmentBytes;
                    download(source, theirs, segment, limit, deadline);
                    segment++) {
                WalRecords.Run run;
                try (var pages = new WalPages(staging, history, control)) {
                    run = new WalRecords(pages).from(from, limit);
                }
                var end = run.covers(limit) ? limit : run.end();
                if (!from.isAtLeast(end)) {
                    if (contradictsReadableWal(from, end)) {
                        break;
                    }
                    write(from.value(), end.value());
                    return Optional.of(end);
                }
                if (run.split().value() < (segment + 1) * segmentBytes) {
                    break;
                }
            }
            return Optional.empty();
        } finally {
            files.deleteTree(staging);
        }
    }

    private boolean download(UpstreamSession source, TimelineHistory theirs, long segment, Lsn limit, Deadline deadline)
            throws IOException {
        var wanted = Math.min(segmentBytes, limit.value() - segment * segmentBytes);
        for (var offset = 0L; offset < wanted; offset += PART_BYTES) {
            var part = source.read(
                    name(theirs, segment), offset, PART_BYTES, deadline.leftOrAtLeast(Duration.ofMillis(1)));
            if (part.isEmpty() || part.get().length != PART_BYTES) {
                return offset > 0;
            }
            Files.write(
                    staging.resolve(name(history, segment)),
                    part.get(),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
        return wanted > 0;
    }

    /** Two forks can have the same timeline ID. Then whole records here differ from the bytes of the copy. */
    private boolean contradictsReadableWal(Lsn from, Lsn end) throws IOException {
        try (var ours = new WalPages(wal, history, control);
                var theirs = new WalPages(staging, history, control)) {
            var first = Math.max(
                    from.value() / segmentBytes * segmentBytes,
                    (from.value() / WalEnd.PAGE_BYTES - 1) * WalEnd.PAGE_BYTES);
            for (var position = first; position < end.value(); position += WalEnd.PAGE_BYTES) {
                var page = ours.at(position);
                var copy = theirs.at(position);
                if (page.isPresent() && copy.isPresent() && differs(page.get(), copy.get(), ours, end)) {
                    return true;
                }
            }
            return false;
        }
    }

    private static boolean differs(WalPages.Page page, WalPages.Page copy, WalPages ours, Lsn end) throws IOException {
        var offset = page.headerBytes() + WalEnd.aligned(page.continuedBytes());
        var limit = end.min(new Lsn(page.position() + WalEnd.PAGE_BYTES));
        var start = new Lsn(page.position() + offset);
        var length =
                (int) new WalRecords(ours).from(start, limit).end().min(limit).bytesAheadOf(start);
        return length > 0
                && !page.bytes().slice((int) offset, length).equals(copy.bytes().slice((int) offset, length));
    }

    private void write(long from, long to) throws IOException {
        for (var segment = from / segmentBytes; segment * segmentBytes < to; segment++) {
            var base = segment * segmentBytes;
            var page = Math.max(base, from / WalEnd.PAGE_BYTES * WalEnd.PAGE_BYTES);
            long begin;
            try (var pages = new WalPages(wal, history, control)) {
                // Without a valid header, what precedes the record in that page or file is unreadable too.
                begin = pages.at(base).isEmpty() ? base : pages.at(page).isEmpty() ? page : Math.max(base, from);
            }
            var name = name(history, segment);
            files.touch(wal.resolve(name));
            try (var copy = FileChannel.open(staging.resolve(name));
                    var file = FileChannel.open(wal.resolve(name), StandardOpenOption.WRITE)) {
                if (file.size() < segmentBytes) {
                    file.write(ByteBuffer.allocate(1), segmentBytes - 1);
                }
                var end = Math.min(copy.size(), to - base);
                for (file.position(begin - base); file.position() < end; ) {
                    copy.transferTo(file.position(), end - file.position(), file);
                }
                file.force(true);
            }
        }
        ServerFiles.sync(wal);
    }

    private String name(TimelineHistory of, long segment) {
        return WalFiles.fileName(Timelines.timelineOfSegment(of, segment, segmentBytes), segment, segmentBytes);
    }
}
