package io.matriarch.agent.logs;

import io.matriarch.agent.logs.InstanceLogs.Log;
import io.matriarch.agent.logs.LogFormat.Message;
import io.matriarch.protocol.logs.LogBookmark.Mark;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** One file of a log, as long as it was when it was found. It is read a block at a time, in either direction. */
final class LogSegment {

    private static final int BLOCK = LogTail.MOST_BYTES;

    /** Of a message that is longer than a block, at least about this much is read. */
    static final int LEAST_BYTES = BLOCK / 2;

    /** After this time a last line is complete without its line break. */
    private static final Duration SETTLED = Duration.ofSeconds(5);

    private final Log log;
    private final Path path;
    private final Instant modified;
    private final byte[] first;
    private final long length;

    /** Without a message that is still being written. */
    private final long size;

    /** The file was rotated after it was found. */
    static final class Rotated extends IOException {
        private static final long serialVersionUID = 1L;
    }

    /**
     * Messages that follow one another.
     *
     * @param rest where the next read in the same direction begins
     */
    record Block(List<Message> messages, long rest) {}

    private LogSegment(Log log, Path path, Instant modified, byte[] first, long length, long size) {
        this.log = log;
        this.path = path;
        this.modified = modified;
        this.first = first;
        this.length = length;
        this.size = size;
    }

    /** The files of a log that are not empty, the rotated one first. */
    static List<LogSegment> of(Log log, Instant now) throws IOException {
        // In this order, a rotation in between fails the first read of the current file, and hides nothing.
        var current = find(log, log.path(), now);
        var segments = new ArrayList<LogSegment>();
        find(log, LogTail.rotated(log.path()), now)
                .filter(rotated -> current.filter(rotated::isCopyOf).isEmpty())
                .ifPresent(segments::add);
        current.ifPresent(segments::add);
        return segments;
    }

    private static Optional<LogSegment> find(Log log, Path path, Instant now) throws IOException {
        if (!Files.isRegularFile(path)) {
            return Optional.empty();
        }
        try (var channel = FileChannel.open(path)) {
            var first = LogTail.read(channel, 0, LogTail.BEGINNING_BYTES);
            var length = first.length < LogTail.BEGINNING_BYTES ? first.length : channel.size();
            var modified = Files.getLastModifiedTime(path).toInstant();
            var size = length;
            if (path.equals(log.path()) && modified.plus(SETTLED).isAfter(now)) {
                var from = Math.max(0, length - BLOCK);
                size -= log.format().unfinished(LogTail.read(channel, from, (int) (length - from)));
            }
            return size == 0 ? Optional.empty() : Optional.of(new LogSegment(log, path, modified, first, length, size));
        } catch (NoSuchFileException deleted) {
            return Optional.empty();
        }
    }

    /** A log is copied before it is truncated. */
    private boolean isCopyOf(LogSegment other) {
        return first.length == LogTail.BEGINNING_BYTES && Arrays.equals(first, other.first) && length <= other.length;
    }

    Log log() {
        return log;
    }

    String name() {
        return path.equals(log.path()) ? log.name() : log.name() + ".1";
    }

    Instant modified() {
        return modified;
    }

    long size() {
        return size;
    }

    Mark mark(long offset) {
        return new Mark(log.key(), offset, (int) LogTail.beginning(first, offset));
    }

    boolean has(Mark mark) {
        return mark.offset() > 0 && mark.offset() <= length && mark.equals(mark(mark.offset()));
    }

    /**
     * The last messages that begin before {@code end}; none within a huge one.
     *
     * @param next the time of what follows them
     */
    Block before(long end, Instant next) throws IOException {
        var from = Math.max(0, end - BLOCK);
        var messages = read(from, end, from == 0, next);
        return new Block(messages, messages.isEmpty() && from > 0 ? from + LEAST_BYTES : start(messages));
    }

    private static long start(List<Message> messages) {
        return messages.isEmpty() ? 0 : messages.getFirst().start();
    }

    /** At least one message, the first of which begins at {@code start}. */
    List<Message> from(long start) throws IOException {
        var end = Math.min(size, start + BLOCK);
        var messages = read(start, end, true, modified);
        if (end == size) {
            return messages;
        }
        if (messages.size() > 1) {
            return messages.subList(0, messages.size() - 1);
        }
        var huge = messages.getFirst();
        return List.of(new Message(start, startAfter(end - LEAST_BYTES), huge.time(), huge.estimated(), huge.raw()));
    }

    /** Where a message begins that has only earlier ones before it. */
    long startFor(Instant since) throws IOException {
        var low = bisect(times -> !times.isEmpty() && times.stream().allMatch(since::isAfter));
        return low == 0 ? 0 : startAfter(low);
    }

    /** An offset that has only later messages after it. */
    long endFor(Instant until) throws IOException {
        if (!modified.isAfter(until)) {
            return size;
        }
        var oldest = log.format().split(first, 0, true, modified, modified).getFirst();
        if (!oldest.estimated() && oldest.time().isAfter(until.plus(SETTLED))) {
            return 0;
        }
        var low = bisect(times -> times.isEmpty() || !times.stream().allMatch(until::isBefore));
        return Math.min(size, low + 3L * BLOCK);
    }

    /**
     * Finds the last block whose timestamps pass, give or take a block. Both callers leave out a part of the file only
     * if all timestamps of a block agree, so a forged one can only make them read more.
     */
    private long bisect(Predicate<List<Instant>> isEarly) throws IOException {
        var low = 0L;
        var high = size;
        while (high - low > BLOCK) {
            var middle = low + (high - low) / 2;
            var times = read(middle, Math.min(size, middle + BLOCK), false, modified).stream()
                    .filter(message -> !message.estimated())
                    .map(Message::time)
                    .toList();
            if (isEarly.test(times)) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private long startAfter(long offset) throws IOException {
        for (var from = offset; from < size; from += LEAST_BYTES) {
            var messages = read(from, Math.min(size, from + BLOCK), false, modified);
            if (!messages.isEmpty()) {
                return start(messages);
            }
        }
        return size;
    }

    private List<Message> read(long from, long to, boolean aligned, Instant next) throws IOException {
        try (var channel = FileChannel.open(path)) {
            var bytes = LogTail.read(channel, from, (int) (to - from));
            if (bytes.length < to - from || !Arrays.equals(first, LogTail.read(channel, 0, first.length))) {
                throw new Rotated();
            }
            return log.format().split(bytes, from, aligned, modified, next);
        } catch (NoSuchFileException renamed) {
            throw new Rotated();
        }
    }
}
