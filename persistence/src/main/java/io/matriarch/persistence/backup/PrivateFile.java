package io.matriarch.persistence.backup;

import io.matriarch.persistence.journal.JournalException;
import java.io.IOException;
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
import java.util.Objects;

/**
 * A file with mode 0600 that gets its name only when it is complete and on disk.
 *
 * @param what it holds, for messages
 */
public record PrivateFile(Path path, String what) {

    /** Reads the file before it gets its name. */
    @FunctionalInterface
    public interface Check<T> {
        T of(Path part) throws IOException;
    }

    /** @throws JournalException with a message that names the file; an existing file is then unchanged */
    public <T> T write(BackupFile.Source source, boolean overwrite, Check<T> check) {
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
                var checked = check.of(part);
                publish(part, directory, overwrite);
                return checked;
            } finally {
                Files.deleteIfExists(part);
            }
        } catch (NoSuchFileException missing) {
            throw failure("the directory %s does not exist".formatted(directory));
        } catch (IOException failed) {
            throw failure("no %s was written: %s".formatted(what, reason(failed)));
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

    static String reason(IOException failed) {
        return switch (failed) {
            case AccessDeniedException _ -> "permission denied";
            case FileAlreadyExistsException _ -> "the file exists";
            default -> Objects.requireNonNullElse(failed.getMessage(), failed.toString());
        };
    }

    JournalException failure(String rule) {
        return new JournalException(path + ": " + rule);
    }
}
