package io.matriarch.agent.wal;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The last bytes of WAL before a position. A standby's WAL equals its upstream's byte for byte, whether it was
 * streamed, rewound or cloned. Two servers that write their own WAL differ within a few records, because these contain
 * timestamps.
 *
 * @param file its name below {@code pg_wal}
 * @param offset in the file
 */
public record WalSample(String file, long offset, ByteBuffer bytes) {

    /** Even an idle server writes less than that between two checkpoints. */
    private static final int MAX_BYTES = 16 * 1024;

    /**
     * The piece before {@code end}, of the newest timeline up to {@code newest} of which there is such a file; empty when there is
     * none, since it was removed.
     */
    static Optional<WalSample> before(Lsn end, Path wal, Timeline newest, long segmentBytes) throws IOException {
        if (end.equals(Lsn.ZERO)) {
            return Optional.empty();
        }
        var inSegment = (end.value() - 1) / segmentBytes * segmentBytes;
        var offset = Math.max(inSegment, end.value() - MAX_BYTES) - inSegment;
        var length = (int) (end.value() - inSegment - offset);
        for (var timeline = newest.value(); timeline > 0; timeline--) {
            var name = Quarantine.segmentName(new Timeline(timeline), new Lsn(inSegment), segmentBytes);
            if (Files.exists(wal.resolve(name))) {
                if (Files.size(wal.resolve(name)) < offset + length) {
                    return Optional.empty();
                }
                try (var file = new RandomAccessFile(wal.resolve(name).toFile(), "r")) {
                    var bytes = new byte[length];
                    file.seek(offset);
                    file.readFully(bytes);
                    return Optional.of(new WalSample(name, offset, ByteBuffer.wrap(bytes)));
                }
            }
        }
        return Optional.empty();
    }

    /** The name of the same segment on another timeline. */
    String fileOn(Timeline timeline) {
        return "%08X".formatted(timeline.value()) + file.substring(Quarantine.TIMELINE_DIGITS);
    }
}
