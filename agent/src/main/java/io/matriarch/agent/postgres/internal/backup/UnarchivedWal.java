package io.matriarch.agent.postgres.internal.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * WAL that the last leader had not archived when it ended. Whoever leads next has received it, but PostgreSQL leaves archiving to who
 * wrote it: a standby marks each file as done once it is complete. Without these files nothing later could be restored from the
 * backups that are there.
 *
 * @see <a href="https://www.postgresql.org/docs/15/warm-standby.html#CONTINUOUS-ARCHIVING-IN-STANDBY">Continuous Archiving in
 *     Standby</a>
 */
public final class UnarchivedWal {

    private static final String READY = ".ready";

    private UnarchivedWal() {}

    /** Has PostgreSQL archive a file that it takes for archived; false if pg_wal no longer has it. */
    static boolean offerAgain(Path data, String name) throws IOException {
        var wal = data.resolve("pg_wal");
        var ready = wal.resolve("archive_status").resolve(name + READY);
        if (!Files.exists(wal.resolve(name))) {
            return false;
        }
        try {
            Files.move(ready.resolveSibling(name + ".done"), ready, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (NoSuchFileException notDone) {
            return Files.exists(ready);
        }
    }

    /** What a server owes to the archive, oldest first. One that follows another hands nothing in by itself, even what it wrote as a leader. */
    public static List<Path> owed(Path data) throws IOException {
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
    public static void isArchived(Path file) throws IOException {
        var marks = file.resolveSibling("archive_status");
        Files.move(
                marks.resolve(file.getFileName() + READY),
                marks.resolve(file.getFileName() + ".done"),
                StandardCopyOption.ATOMIC_MOVE);
    }
}
