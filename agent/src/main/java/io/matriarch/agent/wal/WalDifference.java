package io.matriarch.agent.wal;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.Timelines;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells a fork from damage, where two servers have different bytes at the same WAL position: in a fork they have different whole records there. */
public record WalDifference(Home home, WalSample ours, ByteBuffer theirs, long segmentBytes) {
    private static final Logger LOG = LoggerFactory.getLogger(WalDifference.class);
    private static final int PART_BYTES = 1 << 20;

    /** Empty if the upstream's segment cannot be fetched or stored. */
    public Optional<Boolean> isFork(UpstreamSession upstream, Timeline upstreamTimeline) {
        try {
            return compare(upstream, upstreamTimeline);
        } catch (IOException e) {
            LOG.warn("cannot compare the WAL segment {}: {}", ours.file(), e.toString());
            return Optional.empty();
        }
    }

    private Optional<Boolean> compare(UpstreamSession upstream, Timeline upstreamTimeline) throws IOException {
        var staging = Files.createTempDirectory(home.directory(), "wal-compare-");
        var copy = staging.resolve(ours.file());
        try {
            if (!download(upstream, ours.file(), copy) && !download(upstream, ours.fileOn(upstreamTimeline), copy)) {
                return Optional.empty();
            }
            var start = WalFiles.segmentOf(ours.file(), segmentBytes).orElseThrow() * segmentBytes + ours.offset();
            var differing = IntStream.range(
                            0, Math.min(theirs.limit(), ours.bytes().limit()))
                    .filter(at -> theirs.get(at) != ours.bytes().get(at) && !isInPageHeader(start + at))
                    .summaryStatistics();
            return Optional.of(differing.getCount() > 0
                    && (haveOtherRecords(start + differing.getMin(), staging)
                            || haveOtherRecords(start + differing.getMax(), staging)));
        } finally {
            Files.deleteIfExists(copy);
            Files.delete(staging);
        }
    }

    private boolean download(UpstreamSession upstream, String name, Path copy) throws IOException {
        try (var out = Files.newOutputStream(copy)) {
            for (var offset = 0L; offset < segmentBytes; offset += PART_BYTES) {
                var part = upstream.read(name, offset, PART_BYTES);
                if (part.isEmpty()) {
                    return false;
                }
                out.write(part.get());
            }
            return true;
        }
    }

    private boolean haveOtherRecords(long position, Path staging) throws IOException {
        var timeline = Timelines.timelineOfHex(ours.file().substring(0, Quarantine.TIMELINE_DIGITS))
                .orElseThrow();
        try (var own = new WalPages(home.data().resolve("pg_wal"), timeline, segmentBytes);
                var copy = new WalPages(staging, timeline, segmentBytes)) {
            var checksum = checksumAt(position, own);
            return isInWholeRecord(position, own)
                    && isInWholeRecord(position, copy)
                    && (checksum.isEmpty() || !checksum.equals(checksumAt(position, copy)));
        }
    }

    private boolean isInPageHeader(long position) {
        var offset = position % WalEnd.PAGE_BYTES;
        return offset < WalEnd.headerBytes(position - offset, segmentBytes);
    }

    private Optional<Integer> checksumAt(long position, WalPages pages) throws IOException {
        var first = recordBefore(position, pages);
        return first.isEmpty() ? Optional.empty() : new WalRecords(pages).checksumAt(first.get(), position);
    }

    /** The nearest earlier record that is the first of its page, in the same segment. */
    private Optional<Long> recordBefore(long position, WalPages pages) throws IOException {
        for (var at = position; at >= position / segmentBytes * segmentBytes; at -= WalEnd.PAGE_BYTES) {
            var first = pages.at(at).flatMap(WalPages.Page::firstRecord).filter(record -> record <= position);
            if (first.isPresent()) {
                return first;
            }
        }
        return Optional.empty();
    }

    /** A record that lies partly in another segment counts as whole if its pages in this one are there. */
    private boolean isInWholeRecord(long position, WalPages pages) throws IOException {
        var base = position / segmentBytes * segmentBytes;
        var first = recordBefore(position, pages);
        if (first.isEmpty()) {
            return pages.at(position).filter(page -> page.continuedBytes() > 0).isPresent()
                    && pages.at(base).isPresent();
        }
        var run = new WalRecords(pages).from(new Lsn(first.get()), new Lsn(position + 1));
        return run.end().value() > position || run.split().value() >= base + segmentBytes;
    }
}
