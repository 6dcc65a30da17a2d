package io.matriarch.persistence.journal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the way back to the version that wrote a journal last. That version is the comment of the table of events, so it stays with the file, and
 * backups do not carry it.
 */
record UpgradeBackup(JournalConfig config, String version) {

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeBackup.class);

    /** Follows the version of a command such as {@code journal backup}, which replaces no agent, where it has found an old journal. */
    private static final String STILL_OLD = ", last served before 0.5.0";

    /** 0.4.0 brought it, and was the first release to record its version. */
    private static final int FIRST_SCHEMA_WITH_VERSION = 5;

    static UpgradeBackup of(JournalConfig config) {
        var version = UpgradeBackup.class.getPackage().getImplementationVersion();
        return new UpgradeBackup(config, Objects.requireNonNullElse(version, "development"));
    }

    /** Whether the journal exists, and another version has opened it last. */
    boolean isDue(DataSource database) {
        return lastVersion(database)
                .filter(last -> !last.equals(version) && !last.equals(version + STILL_OLD))
                .isPresent();
    }

    /** Whether the journal exists, and its last orchestrator was of a release before 0.5.0. */
    boolean isOld(DataSource database) {
        return lastVersion(database)
                .filter(last -> last.isEmpty()
                        // A copy of a later journal can lack the comment too, as after pg_restore --no-comments.
                        ? Schema.isBefore(database, config.kind(), FIRST_SCHEMA_WITH_VERSION)
                        : last.startsWith("0.4.") || last.endsWith(STILL_OLD))
                .isPresent();
    }

    private Optional<String> lastVersion(DataSource database) {
        return new Transactions(database).run("read the version of the journal", this::comment);
    }

    private Optional<String> comment(Connection connection) throws SQLException {
        try (var tables = connection.getMetaData().getTables(null, connection.getSchema(), "event_journal", null)) {
            return tables.next()
                    ? Optional.of(Objects.requireNonNullElse(tables.getString("REMARKS"), ""))
                    : Optional.empty();
        }
    }

    /** Copies an H2 file, which this process must have closed. An earlier copy is never replaced. */
    void take() {
        if (config.file().isEmpty()) {
            LOG.warn(
                    "another version of Matriarch has written this journal, and may not open it after {}; the way back needs a backup from before"
                            + " this start, by that version's `matriarch journal backup` or by pg_dump",
                    version);
            return;
        }
        var file = Path.of(config.file().get() + ".mv.db");
        var partial = Path.of(file + ".partial");
        var copy = IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> Path.of("%s.before-%s%s".formatted(file, version, number == 1 ? "" : "." + number)))
                .filter(Files::notExists)
                .findFirst()
                .orElseThrow();
        try {
            try {
                copy(file, partial);
                Files.move(partial, copy, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(partial);
            }
            try (var directory = FileChannel.open(Objects.requireNonNull(file.getParent()))) {
                directory.force(true);
            }
        } catch (IOException failed) {
            throw new JournalException(
                    "cannot copy the journal to %s before version %s writes to it: %s; nothing was changed"
                            .formatted(copy, version, failed.getMessage()),
                    failed);
        }
        LOG.info("copied the journal of the previous version to {}; delete it once you will not go back", copy);
    }

    private static void copy(Path file, Path copy) throws IOException {
        var options = Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING);
        var ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        try (var from = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
                var lock = from.tryLock();
                var to = FileChannel.open(copy, options, ownerOnly)) {
            if (lock == null) {
                throw new IOException("another process has opened it");
            }
            while (to.position() < from.size()) {
                from.transferTo(to.position(), from.size(), to);
            }
            to.force(true);
        }
    }

    /**
     * Notes that this version has opened the journal.
     *
     * @param staysOld whether it {@link #isOld} afterwards, unless an orchestrator of this version has opened it meanwhile
     */
    void record(DataSource database, boolean staysOld) {
        var text = staysOld ? version + STILL_OLD : version;
        new Transactions(database).run("record the version of the journal", connection -> {
            var last = comment(connection).orElse("");
            if (!last.equals(version) && !last.equals(text)) {
                Statements.update(
                        connection, "COMMENT ON TABLE \"event_journal\" IS '%s'".formatted(text.replace("'", "''")));
            }
            return text;
        });
    }
}
