package io.matriarch.persistence.backup;

import io.matriarch.persistence.journal.JournalException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;

/** A backup on disk. Every method may throw {@link JournalException}, whose message names the file. */
public record BackupFile(Path path) {

    /** Whatever writes a backup: a database, or a response from an orchestrator. */
    public interface Source {
        void writeTo(OutputStream out) throws IOException;
    }

    /**
     * Writes the file with mode 0600. It gets its name only when it is on disk and has been read back.
     *
     * @return the number of rows in each table
     */
    public SortedMap<String, Long> write(Source source, boolean overwrite, Progress progress) {
        return create(source, overwrite, progress).rows();
    }

    /**
     * What a backup holds.
     *
     * @param rows by table
     * @param keyId of the key that its secrets are encrypted with, which it does not hold
     */
    public record Contents(SortedMap<String, Long> rows, Optional<String> keyId) {}

    /** As {@link #write}. */
    public Contents create(Source source, boolean overwrite, Progress progress) {
        if (Files.isDirectory(path)) {
            throw failure("is a directory; expected the name of a file");
        }
        if (!overwrite && Files.exists(path)) {
            throw failure("the file exists; choose another name or pass --overwrite");
        }
        var directory = Objects.requireNonNull(path.toAbsolutePath().getParent());
        try {
            var part = Files.createTempFile(
                    directory,
                    ".journal-",
                    ".part",
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            part.toFile().deleteOnExit();
            try {
                try (var channel = FileChannel.open(part, StandardOpenOption.WRITE)) {
                    source.writeTo(Channels.newOutputStream(channel));
                    channel.force(true);
                }
                var census = census(part, progress);
                publish(part, directory, overwrite);
                return new Contents(census.rowsByTable(), census.keyId());
            } finally {
                Files.deleteIfExists(part);
            }
        } catch (NoSuchFileException missing) {
            throw failure("the directory %s does not exist".formatted(directory));
        } catch (IOException failed) {
            throw failure("no backup was written: " + reason(failed));
        }
    }

    private void publish(Path part, Path directory, boolean overwrite) throws IOException {
        if (overwrite) {
            Files.move(part, path, StandardCopyOption.ATOMIC_MOVE);
        } else {
            Files.move(part, path);
        }
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Checks the whole file. */
    Census census(Progress progress) {
        if (!Files.isRegularFile(path)) {
            throw failure("not found, or not a regular file");
        }
        try {
            return census(path, progress);
        } catch (IOException failed) {
            throw failure(reason(failed));
        }
    }

    private static Census census(Path file, Progress progress) throws IOException {
        BackupFormat.check(file);
        var census = new Census();
        try {
            BackupFormat.rows(file).copyTo(census.and(new Counting("rows checked", 0, progress)));
        } catch (SQLException impossible) {
            throw new IllegalStateException("a census uses no database", impossible);
        }
        return census;
    }

    private static String reason(IOException failed) {
        return switch (failed) {
            case AccessDeniedException _ -> "permission denied";
            case FileAlreadyExistsException _ -> "the file exists";
            default -> Objects.requireNonNullElse(failed.getMessage(), failed.toString());
        };
    }

    private JournalException failure(String rule) {
        return new JournalException(path + ": " + rule);
    }
}
