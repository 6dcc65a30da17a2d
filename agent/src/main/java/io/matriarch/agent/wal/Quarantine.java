package io.matriarch.agent.wal;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the WAL that a rewind discards, with the transactions that only the old primary had. */
public final class Quarantine {

    private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);

    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmssSSS'Z'").withZone(ZoneOffset.UTC);

    /** Left free on the disk beyond the copy. */
    private static final long SPARE_BYTES = 64L * 1024 * 1024;

    /** At the beginning of the name of a WAL file. */
    public static final int TIMELINE_DIGITS = 8;

    public static final Duration AGE_STEP = Duration.ofHours(1);

    private final Path directory;
    private final ServerFiles files;

    public Quarantine(Path directory, ServerFiles files) {
        this.directory = directory;
        this.files = files;
    }

    public static String stamp(Instant now) {
        return STAMP.format(now);
    }

    /**
     * Copies the WAL from {@code fork} on, and the history file of {@code timeline}. It fails if the disk has too
     * little free space.
     *
     * @param end of the WAL, if it was read without damage: then preallocated segments are left out
     */
    public Outcome saveTail(Path data, Timeline timeline, Lsn fork, Optional<Lsn> end, long segmentBytes, Instant now) {
        try {
            var tail = new ArrayList<>(tail(data.resolve("pg_wal"), timeline, fork, segmentBytes));
            while (end.isPresent()
                    && !tail.isEmpty()
                    && isPreallocated(tail.getLast(), timeline, end.get(), segmentBytes)) {
                tail.removeLast();
            }
            files.directory(directory);
            var needed = SPARE_BYTES;
            for (var file : tail) {
                needed += Files.size(file);
            }
            var free = Files.getFileStore(directory).getUsableSpace();
            if (free < needed) {
                return new Outcome.Failed("not enough disk space to quarantine the diverged WAL: " + needed
                        + " bytes needed, " + free + " free in " + directory);
            }
            var kept = placeOf(timeline, now);
            files.directory(kept);
            for (var segment : tail) {
                var copy = kept.resolve(segment.getFileName().toString());
                Files.copy(segment, copy);
                ServerFiles.sync(copy);
            }
            ServerFiles.sync(kept);
            return new Outcome.Done();
        } catch (IOException e) {
            return new Outcome.Failed("cannot quarantine the diverged WAL: " + e.getMessage());
        }
    }

    /** The directory that {@link #saveTail} makes at that time. */
    public Path placeOf(Timeline timeline, Instant now) {
        return directory.resolve(stamp(now) + "-tl" + timeline);
    }

    /**
     * To be called after each {@link #AGE_STEP}: adds it to the age of all quarantined WAL, and deletes what is older
     * than {@code retention}. The wall clock is not used, because it can jump by years.
     */
    public void age(Duration retention) {
        try (var entries = Files.newDirectoryStream(directory, "[0-9]*T[0-9]*Z-tl*")) {
            for (var kept : entries) {
                try {
                    age(kept, retention);
                } catch (IOException e) {
                    LOG.warn("cannot count the age of {}: {}", kept, e.toString());
                }
            }
        } catch (NoSuchFileException nothingWasKept) {
            // There was no rewind yet.
        } catch (IOException e) {
            LOG.warn("cannot delete old quarantined WAL: {}", e.toString());
        }
    }

    private void age(Path kept, Duration retention) throws IOException {
        var file = kept.resolve("hours");
        var text = Files.exists(file)
                ? Files.readString(file, StandardCharsets.ISO_8859_1).strip()
                : "";
        var steps = text.matches("\\d{1,9}") ? Long.parseLong(text) + 1 : 0;
        if (AGE_STEP.multipliedBy(steps).compareTo(retention) >= 0) {
            LOG.info("deleting the quarantined WAL in {}: it is older than pg_quarantine_retention", kept);
            files.deleteTree(kept);
        } else {
            files.write(file, steps + "\n");
        }
    }

    /** The segment after the one with the end is always kept: its first page may be the write that was lost. */
    private static boolean isPreallocated(Path file, Timeline timeline, Lsn end, long segmentBytes) throws IOException {
        var name = file.getFileName().toString();
        long segment = WalFiles.segmentOf(name, segmentBytes).orElse(0L);
        try (var pages = new WalPages(Objects.requireNonNull(file.getParent()), timeline, segmentBytes)) {
            return segment > end.value() / segmentBytes + 1
                    && name.equals(WalFiles.fileName(timeline, segment, segmentBytes))
                    && pages.at(segment * segmentBytes).isEmpty();
        }
    }

    private static List<Path> tail(Path wal, Timeline timeline, Lsn fork, long segmentBytes) throws IOException {
        var first = segmentName(timeline, fork, segmentBytes).substring(TIMELINE_DIGITS);
        var history = TimelineHistory.fileName(timeline);
        var ended = timelinesEndedBefore(fork, wal.resolve(history), timeline);
        var tail = new ArrayList<Path>();
        try (var entries = Files.newDirectoryStream(wal)) {
            for (var entry : entries) {
                var name = entry.getFileName().toString();
                var isSegment = name.matches("[0-9A-F]{24}(\\.partial)?");
                if (name.equals(history)
                        || (isSegment
                                && name.substring(TIMELINE_DIGITS).compareTo(first) >= 0
                                && !ended.contains(name.substring(0, TIMELINE_DIGITS)))) {
                    tail.add(entry);
                }
            }
        }
        return tail.stream().sorted().toList();
    }

    /**
     * The ancestors that have no WAL from {@code fork} on, as they are written in file names. Each promotion copies the current segment to the new
     * timeline, so all of them may have a file for the segment of the fork. None if the history cannot be read.
     */
    private static List<String> timelinesEndedBefore(Lsn fork, Path history, Timeline timeline) {
        try {
            return TimelineHistory.parse(timeline, Files.readString(history)).ancestors().stream()
                    .filter(ancestor -> !ancestor.leftAt().isAtLeast(fork))
                    .map(ancestor -> "%08X".formatted(ancestor.timeline().value()))
                    .toList();
        } catch (IOException | IllegalArgumentException missingOrDamaged) {
            return List.of();
        }
    }

    /** The name of the WAL file that holds a position. */
    public static String segmentName(Timeline timeline, Lsn position, long segmentBytes) {
        return WalFiles.fileName(timeline, Long.divideUnsigned(position.value(), segmentBytes), segmentBytes);
    }
}
