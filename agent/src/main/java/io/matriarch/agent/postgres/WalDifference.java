package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;

/** Tells a fork from damage, where two servers have different bytes at the same WAL position: in a fork both have whole records there. */
record WalDifference(Home home, WalPiece ours, ByteBuffer theirs, long segmentBytes) {
    private static final int PART_BYTES = 1 << 20;

    /** Empty if the upstream's segment cannot be fetched. */
    Optional<Boolean> isFork(LeaderHistory upstream, Timeline upstreamTimeline) throws IOException {
        var staging = Files.createTempDirectory(home.directory(), "wal-compare-");
        var copy = staging.resolve(ours.file());
        try {
            if (!download(upstream, ours.file(), copy) && !download(upstream, ours.fileOn(upstreamTimeline), copy)) {
                return Optional.empty();
            }
            var start = WalFiles.segmentOf(ours.file(), segmentBytes).orElseThrow() * segmentBytes + ours.offset();
            var differing = IntStream.range(
                            0, Math.min(theirs.limit(), ours.bytes().limit()))
                    .filter(at -> theirs.get(at) != ours.bytes().get(at))
                    .summaryStatistics();
            return Optional.of(differing.getCount() > 0
                    && (areBothWhole(start + differing.getMin(), staging)
                            || areBothWhole(start + differing.getMax(), staging)));
        } finally {
            Files.deleteIfExists(copy);
            Files.delete(staging);
        }
    }

    private boolean download(LeaderHistory upstream, String name, Path copy) throws IOException {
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

    private boolean areBothWhole(long position, Path staging) throws IOException {
        return isInWholeRecord(position, home.data().resolve("pg_wal")) && isInWholeRecord(position, staging);
    }

    /** A record that lies partly in another segment counts as whole if its pages in this one are there. */
    private boolean isInWholeRecord(long position, Path directory) throws IOException {
        var timeline = TimelineHistory.timelineOfHex(ours.file().substring(0, Quarantine.TIMELINE_DIGITS))
                .orElseThrow();
        var base = position / segmentBytes * segmentBytes;
        try (var pages = new WalPages(directory, timeline, segmentBytes)) {
            for (var at = position; at >= base; at -= WalEnd.PAGE_BYTES) {
                var first = pages.at(at).flatMap(WalPages.Page::firstRecord).filter(record -> record <= position);
                if (first.isPresent()) {
                    var run = new WalRecords(pages).from(new Lsn(first.get()), new Lsn(position + 1));
                    return run.end().value() > position || run.split().value() >= base + segmentBytes;
                }
            }
            return pages.at(position).filter(page -> page.continuedBytes() > 0).isPresent()
                    && pages.at(base).isPresent();
        }
    }
}
