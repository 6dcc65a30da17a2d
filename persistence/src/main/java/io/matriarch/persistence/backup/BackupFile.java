package io.matriarch.persistence.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;
import java.util.SortedMap;

/** A backup on disk. Every method may throw {@code JournalException}, whose message names the file. */
public record BackupFile(Path path) {

    /** The source of a backup: a database, or an orchestrator's response. */
    public interface Source {
        void writeTo(OutputStream out) throws IOException;
    }

    /**
     * What a backup holds.
     *
     * @param rows by table
     * @param keyId of the key that its secrets are encrypted with, which it does not hold
     */
    public record Contents(SortedMap<String, Long> rows, Optional<String> keyId) {}

    /** Writes the file with mode 0600. It gets its name only when it is on disk and has been read back. */
    public Contents create(Source source, boolean overwrite, Progress progress) {
        var census = file().write(source, overwrite, part -> census(part, progress));
        return new Contents(census.rowsByTable(), census.keyId());
    }

    /** Checks the whole file. */
    RowDigests census(Progress progress) {
        if (!Files.isRegularFile(path)) {
            throw file().failure("not found, or not a regular file");
        }
        try {
            return census(path, progress);
        } catch (IOException failed) {
            throw file().failure(PrivateFile.reason(failed));
        }
    }

    private static RowDigests census(Path file, Progress progress) throws IOException {
        BackupFormat.check(file);
        var census = new RowDigests();
        try {
            BackupFormat.rows(file).copyTo(census.and(new ProgressSink("rows checked", 0, progress)));
        } catch (SQLException impossible) {
            throw new IllegalStateException("a census uses no database", impossible);
        }
        return census;
    }

    private PrivateFile file() {
        return new PrivateFile(path, "backup");
    }
}
