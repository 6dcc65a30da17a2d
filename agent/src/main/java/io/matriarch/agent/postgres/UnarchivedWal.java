package io.matriarch.agent.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * WAL that the last leader had not archived when it ended. Whoever leads next has received it, but PostgreSQL leaves archiving to who
 * wrote it: a standby marks each file as done once it is complete. Without these files nothing later could be restored from the
 * backups that are there.
 *
 * @see <a href="https://www.postgresql.org/docs/15/warm-standby.html#CONTINUOUS-ARCHIVING-IN-STANDBY">Continuous Archiving in
 *     Standby</a>
 */
final class UnarchivedWal {

    private static final Pattern DONE = Pattern.compile("([0-9A-F]{24})\\.done");

    private static final String READY = ".ready";
    private static final Pattern WAL_FILE = Pattern.compile("[0-9A-F]{24}");
    private static final int TIMELINE_DIGITS = 8;

    /** Of WAL whose files have the same eight digits in the middle of their names. */
    private static final long FILE_ID_BYTES = 0x1_0000_0000L;

    private UnarchivedWal() {}

    /**
     * Has PostgreSQL archive what may not be in the archive: what is newer than the newest file there, and all of other timelines, for the
     * newest may be one that the new leader wrote. Whatever is there after all is the same, which pgBackRest finds out.
     *
     * @return the names of the files
     */
    static List<String> handIn(Path data, String newestArchived) throws IOException {
        var marks = data.resolve("pg_wal").resolve("archive_status");
        try (var files = Files.list(marks)) {
            var owed = files.map(file -> DONE.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> name.group(1))
                    .filter(name -> name.compareTo(newestArchived) > 0
                            || !timeline(name).equals(timeline(newestArchived)))
                    .sorted()
                    .toList();
            for (var name : owed) {
                Files.move(
                        marks.resolve(name + ".done"), marks.resolve(name + ".ready"), StandardCopyOption.ATOMIC_MOVE);
            }
            return owed;
        }
    }

    /** What a server owes to the archive, oldest first. One that follows another hands nothing in by itself, even what it wrote as a leader. */
    static List<Path> owed(Path data) throws IOException {
        var wal = data.resolve("pg_wal");
        var marks = wal.resolve("archive_status");
        if (!Files.isDirectory(marks)) {
            return List.of();
        }
        try (var files = Files.list(marks)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(READY))
                    .map(name -> name.substring(0, name.length() - READY.length()))
                    .sorted()
                    .map(wal::resolve)
                    .toList();
        }
    }

    /** It is in the archive now. */
    static void isArchived(Path file) throws IOException {
        var marks = file.resolveSibling("archive_status");
        Files.move(
                marks.resolve(file.getFileName() + READY),
                marks.resolve(file.getFileName() + ".done"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * The oldest WAL file that is still here, where some between it and the newest in the archive is gone: the last leader had not archived
     * it, and this server needed it no longer.
     */
    static Optional<String> afterGap(Path data, String newestArchived) throws IOException {
        var wal = data.resolve("pg_wal");
        try (var files = Files.list(wal)) {
            var oldest = files.map(file -> file.getFileName().toString())
                    .filter(name -> WAL_FILE.matcher(name).matches())
                    .min(Comparator.comparing(name -> name.substring(TIMELINE_DIGITS)));
            if (oldest.isEmpty()) {
                return Optional.empty();
            }
            var filesPerId = FILE_ID_BYTES / Files.size(wal.resolve(oldest.get()));
            return oldest.filter(name -> number(name, filesPerId) > number(newestArchived, filesPerId) + 1);
        }
    }

    /** How many come before it, on whichever timeline. */
    private static long number(String walFile, long filesPerId) {
        var id = Long.parseLong(walFile, TIMELINE_DIGITS, 2 * TIMELINE_DIGITS, 16);
        return id * filesPerId + Long.parseLong(walFile, 2 * TIMELINE_DIGITS, walFile.length(), 16);
    }

    private static String timeline(String walFile) {
        return walFile.substring(0, TIMELINE_DIGITS);
    }
}
