package io.matriarch.agent.logs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32;

/**
 * Reads the new lines of a log. Logs are rotated to {@code <name>.1}, by renaming or by copying and truncating, so a
 * file is identified by its first bytes and not by its name or inode.
 */
final class LogTail {

    /** The size of one read, and so of the longest line. */
    static final int MOST_BYTES = 256 << 10;

    /** More than the time in a log's first line. */
    static final int BEGINNING_BYTES = 256;

    private LogTail() {}

    /**
     * How far a log was read.
     *
     * @param offset in bytes, at least 1
     * @param beginning checksum of the file's first bytes, but of none after {@code offset}
     */
    record Place(long offset, long beginning) {}

    /**
     * Whole lines that follow one another.
     *
     * @param next the position after them; empty when there is nothing new
     * @param more whether the log goes on
     */
    record Piece(List<String> lines, Optional<Place> next, boolean more) {}

    /** The lines after a position. The rest of a file that was rotated meanwhile comes first. */
    static Piece read(Path log, Optional<Place> after) throws IOException {
        var rotated = rotated(log);
        try (var channel = FileChannel.open(log)) {
            var offset = offset(channel, after);
            if (offset.isEmpty() && Files.exists(rotated)) {
                var rest = readRotated(rotated, after);
                if (rest.next().isPresent()) {
                    return new Piece(rest.lines(), rest.next(), true);
                }
            }
            return read(channel, offset.orElse(0), false);
        }
    }

    static Path rotated(Path log) {
        return log.resolveSibling(log.getFileName() + ".1");
    }

    private static Piece readRotated(Path rotated, Optional<Place> after) throws IOException {
        try (var channel = FileChannel.open(rotated)) {
            return read(channel, offset(channel, after).orElse(0), true);
        }
    }

    /** Where to continue in this file; empty if the position is in another file. */
    private static OptionalLong offset(FileChannel channel, Optional<Place> after) throws IOException {
        return after.isPresent()
                        && channel.size() >= after.get().offset()
                        && beginning(channel, after.get().offset())
                                == after.get().beginning()
                ? OptionalLong.of(after.get().offset())
                : OptionalLong.empty();
    }

    /**
     * The next lines of one file.
     *
     * @param ended whether the file is no longer written, so that its last line is complete without a line break
     */
    private static Piece read(FileChannel channel, long offset, boolean ended) throws IOException {
        var bytes = read(channel, offset, MOST_BYTES);
        var length = ended ? bytes.length : wholeLines(bytes);
        if (length == 0) {
            return new Piece(List.of(), Optional.empty(), false);
        }
        var next = offset + length;
        return new Piece(
                new String(bytes, 0, length, StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> !line.isBlank())
                        .toList(),
                Optional.of(new Place(next, beginning(channel, next))),
                bytes.length == MOST_BYTES);
    }

    static byte[] read(FileChannel channel, long offset, int most) throws IOException {
        var bytes = new byte[Math.clamp(channel.size() - offset, 0, most)];
        var buffer = ByteBuffer.wrap(bytes);
        while (buffer.hasRemaining() && channel.read(buffer, offset + buffer.position()) > 0) {
            // Until it is full.
        }
        return buffer.hasRemaining() ? Arrays.copyOf(bytes, buffer.position()) : bytes;
    }

    private static long beginning(FileChannel channel, long offset) throws IOException {
        return beginning(read(channel, 0, BEGINNING_BYTES), offset);
    }

    /** What a {@link Place} at that offset holds of a file with these first bytes. */
    static long beginning(byte[] first, long offset) {
        var checksum = new CRC32();
        checksum.update(first, 0, Math.clamp(offset, 0, first.length));
        return checksum.getValue();
    }

    /** Up to the last line's end. A line that is longer than all that is read at once is cut. */
    private static int wholeLines(byte[] bytes) {
        for (var end = bytes.length; end > 0; end--) {
            if (bytes[end - 1] == '\n') {
                return end;
            }
        }
        return bytes.length == MOST_BYTES ? MOST_BYTES : 0;
    }
}
