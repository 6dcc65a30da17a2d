package io.matriarch.protocol.logs;

import io.matriarch.protocol.value.Require;
import java.time.Instant;
import java.util.List;

/**
 * How far a member's logs were read. It comes back from a client, so it holds only numbers: it can select among the
 * member's logs, and cannot name a file.
 *
 * @param horizon a log without a mark is read from this time on
 */
public record LogBookmark(Instant horizon, List<Mark> marks) {

    public static final int MOST_MARKS = 64;

    public LogBookmark {
        Require.that(marks.size() <= MOST_MARKS, "%s marks exceed the maximum of %s", marks.size(), MOST_MARKS);
        marks = List.copyOf(marks);
    }

    /**
     * The position in one log.
     *
     * @param log the hash of its name
     * @param offset in bytes
     * @param beginning the checksum of the file's first bytes, by which it is found after a rotation
     */
    public record Mark(int log, long offset, int beginning) {}
}
