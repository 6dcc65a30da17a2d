package io.matriarch.agent.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * WAL that the last primary had not archived when it stopped. Its successor has received it, but a standby marks each
 * complete file as archived, because PostgreSQL leaves archiving to the server that wrote it. Without these files,
 * existing backups could not be recovered to any later point.
 *
 * @see <a href="https://www.postgresql.org/docs/15/warm-standby.html#CONTINUOUS-ARCHIVING-IN-STANDBY">Continuous
 *     Archiving in Standby</a>
 */
public final class UnarchivedWal {

    private static final String READY = ".ready";

    private UnarchivedWal() {}

    /** Queues a file again that is marked as archived; false if pg_wal no longer has it. */
    static boolean archiveAgain(Path data, String name) throws IOException {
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

    /**
     * The files that are still to be archived, oldest first. A standby archives nothing by itself, not even what it
     * wrote as primary.
     */
    public static List<Path> pending(Path data) throws IOException {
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

    /** Marks the file as archived. */
    public static void markArchived(Path file) throws IOException {
        var marks = file.resolveSibling("archive_status");
        Files.move(
                marks.resolve(file.getFileName() + READY),
                marks.resolve(file.getFileName() + ".done"),
                StandardCopyOption.ATOMIC_MOVE);
    }
}
