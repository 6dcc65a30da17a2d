package io.matriarch.agent.wal;

import io.matriarch.agent.directory.ControlFile;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.postgres.Timelines;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads the WAL files of a data directory, and finds the end of WAL. */
public final class WalFiles {

    /** Reading begins this far before a known position, so that it covers at least one complete record. */
    private static final long RUN_UP_BYTES = 256 * 1024;

    private static final Pattern LABEL_START = Pattern.compile("START WAL LOCATION: ([0-9A-F]+/[0-9A-F]+)");

    private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");

    /** A limit both for the files listed in pg_wal and for the timelines by which pg_control could lag. */
    private static final int MANY = 1_000;

    private final Path data;

    public WalFiles(Path data) {
        this.data = data;
    }

    /**
     * The end of the last whole record; empty when it cannot be told, or not in time.
     *
     * @param seen a position that the WAL is known to have reached, or 0/0; the closer to the end, the faster the
     *     search
     */
    public Optional<Lsn> end(ControlFile control, Lsn seen, Deadline deadline) {
        try {
            var history = historyOnDisk(data, control.timeline());
            var safe = control.redo().max(history.begin());
            var start = new Lsn(Math.max(0, seen.value() - RUN_UP_BYTES)).max(safe);
            var end = endAfter(start, history.current(), control, deadline);
            if (end.isEmpty() && !start.equals(safe)) {
                end = endAfter(safe, history.current(), control, deadline);
            }
            // No complete record follows the switch point, so the WAL ends where the timeline begins.
            return end.isPresent() || !safe.equals(history.begin()) || deadline.hasPassed()
                    ? end
                    : Optional.of(history.begin());
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    Optional<Lsn> endAfter(Lsn start, Timeline timeline, ControlFile control, Deadline deadline) throws IOException {
        try (var pages = new WalPages(data.resolve("pg_wal"), timeline, control.segmentBytes())) {
            return new WalRecords(pages).endAfter(start, deadline);
        }
    }

    /** The records from the one at {@code start} to {@code limit}, as far as recovery could read them. */
    public WalRecords.Run read(ControlFile control, Lsn start, Lsn limit) throws IOException {
        try (var pages = new WalPages(data.resolve("pg_wal"), historyOnDisk(data, control.timeline()), control)) {
            return new WalRecords(pages).from(start, limit);
        }
    }

    /** Fills the truncated segments that recovery needs up with zeros. A WAL receiver writes into such a file, and recovery then cannot read its last page. */
    public void extendTruncated(ControlFile control) throws IOException {
        var segmentBytes = control.segmentBytes();
        var first = recoveryStart(data, control).value() / segmentBytes;
        var directory = data.resolve("pg_wal");
        for (var name : segmentsFrom(first, directory, segmentBytes).keySet()) {
            if (directory.resolve(name).toFile().length() < segmentBytes) {
                try (var file = FileChannel.open(directory.resolve(name), StandardOpenOption.WRITE)) {
                    file.write(ByteBuffer.allocate(1), segmentBytes - 1);
                } catch (NoSuchFileException recycled) {
                    // A restartpoint has removed it meanwhile.
                }
            }
        }
    }

    /** The name of a file of WAL by its number, counted from the beginning of all WAL. */
    public static String fileName(Timeline timeline, long segment, long segmentBytes) {
        var perGroup = (1L << 32) / segmentBytes;
        return String.format(Locale.ROOT, "%08X%08X%08X", timeline.value(), segment / perGroup, segment % perGroup);
    }

    /** The number of a WAL segment by the name of its file; empty for any other name. */
    public static Optional<Long> segmentOf(String name, long segmentBytes) {
        return isSegment(name)
                ? Optional.of(Long.parseLong(name, 8, 16, 16) * ((1L << 32) / segmentBytes)
                        + Long.parseLong(name, 16, 24, 16))
                : Optional.empty();
    }

    /** The WAL segments in a directory from {@code first} on, by name, with their numbers. A slot may retain any number of older ones. */
    public static SortedMap<String, Long> segmentsFrom(long first, Path directory, long segmentBytes)
            throws IOException {
        var segments = new TreeMap<String, Long>();
        try (var entries = Files.newDirectoryStream(directory)) {
            for (var entry : entries) {
                var name = entry.getFileName().toString();
                segmentOf(name, segmentBytes)
                        .filter(number -> number >= first)
                        .ifPresent(number -> segments.put(name, number));
            }
        }
        return segments;
    }

    /** Where recovery begins: after a base backup or a rewind the backup label says so, and pg_control does not. */
    public static Lsn recoveryStart(Path data, ControlFile control) throws IOException {
        try {
            var start = LABEL_START.matcher(Files.readString(data.resolve("backup_label")));
            return start.find() ? Lsn.parse(start.group(1)) : control.redo();
        } catch (NoSuchFileException noLabel) {
            return control.redo();
        }
    }

    /** The timeline history of a data directory. Without a history file there are no ancestors, as in PostgreSQL. */
    static TimelineHistory historyOnDisk(Path data, Timeline byControl) throws IOException {
        var newest = newestOnDisk(data, byControl);
        var file = historyOf(data, newest);
        try {
            return TimelineHistory.parse(newest, Files.exists(file) ? Files.readString(file) : "");
        } catch (IllegalArgumentException damaged) {
            throw new IOException(file + ": " + damaged.getMessage(), damaged);
        }
    }

    /**
     * The timeline on which the WAL of a data directory ends. pg_control may lag behind a promotion, and behind what a
     * standby has received; the WAL files do not. A segment whose timeline has no history file is ignored: its
     * promotion was interrupted.
     */
    static Timeline newestOnDisk(Path data, Timeline byControl) throws IOException {
        var timelines = new TreeSet<String>();
        var listed = 0;
        try (var entries = Files.newDirectoryStream(data.resolve("pg_wal"))) {
            for (var entry : entries) {
                var name = entry.getFileName().toString();
                if (isSegment(name)) {
                    timelines.add(name.substring(0, 8));
                }
                // Writes wait for this, and a slot may retain any number of segments.
                if (++listed == MANY
                        && IntStream.rangeClosed(1, MANY)
                                .noneMatch(later -> historyOf(data, new Timeline(byControl.value() + later))
                                                .toFile()
                                                .length()
                                        > 0)) {
                    break;
                }
            }
        }
        return timelines.reversed().stream()
                .flatMap(hex -> Timelines.timelineOfHex(hex).stream())
                .filter(timeline -> timeline.compareTo(byControl) > 0
                        && historyOf(data, timeline).toFile().length() > 0)
                .findFirst()
                .orElse(byControl);
    }

    private static boolean isSegment(String name) {
        return SEGMENT.matcher(name).matches();
    }

    private static Path historyOf(Path data, Timeline timeline) {
        return data.resolve("pg_wal").resolve(TimelineHistory.fileName(timeline));
    }

    /** Whether every record is whole from the first that begins in {@code segment} to {@code limit}. */
    public boolean isWhole(ControlFile control, long segment, Lsn limit) {
        try (var pages = new WalPages(data.resolve("pg_wal"), historyOnDisk(data, control.timeline()), control)) {
            for (var position = segment * control.segmentBytes();
                    position < limit.value();
                    position += WalEnd.PAGE_BYTES) {
                var page = pages.at(position);
                var first = page.flatMap(WalPages.Page::firstRecord);
                if (page.isEmpty() || first.isPresent()) {
                    return first.isPresent()
                            && new WalRecords(pages)
                                    .from(new Lsn(first.get()), limit)
                                    .end()
                                    .isAtLeast(limit);
                }
            }
            return true;
        } catch (IOException unreadable) {
            return false;
        }
    }
}
