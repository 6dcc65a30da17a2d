package io.matriarch.persistence.backup;

import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.audit.JdbcEventLog;
import io.matriarch.persistence.audit.UnreadableEventException;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.journal.JournalDatabase;
import io.matriarch.persistence.journal.JournalException;
import io.matriarch.persistence.secret.KeyTransfer;
import io.matriarch.persistence.token.JdbcTokenStore;
import io.matriarch.persistence.token.StoredToken;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.id.ClusterName;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.sql.DataSource;

/** Backup, restore and migration. Calls block, hold a few hundred rows in memory, and may throw {@link JournalException}. */
public final class JournalCopy {

    private static final String UNCHANGED = "; nothing was changed";
    private static final Attribution BY_RESTORE = new Attribution(
            "journal restore", Optional.empty(), Optional.of("it may have been revoked after the backup"));

    private JournalCopy() {}

    /**
     * What a journal holds after a restore or a migration.
     *
     * @param rows that were copied, by table
     * @param events of each cluster; all of them have been replayed
     * @param key what was done about the key of its secrets
     * @param revokedTokens the names of the API tokens that were active in the source, and are not in the copy
     */
    public record Copied(
            SortedMap<String, Long> rows,
            SortedMap<ClusterName, Long> events,
            KeyTransfer.Result key,
            List<String> revokedTokens) {}

    /** Writes the journal as of one moment, while others go on writing to it. Leaves {@code out} open. */
    public static void backup(DataSource journal, OutputStream out, Progress progress) throws IOException {
        try (var connection = journal.getConnection()) {
            Tables.snapshot(connection)
                    .copyTo(BackupFormat.writer(out)
                            .and(new ReadableEvents())
                            .and(new ProgressSink("rows written", 0, progress)));
            connection.rollback();
        } catch (SQLException failed) {
            throw new JournalException("cannot read the journal: " + failed.getMessage(), failed);
        }
    }

    /** The same from a database that this process has not opened. An H2 file must not be in use. */
    public static void backup(JournalConfig journal, OutputStream out, Progress progress) throws IOException {
        try (var database = openExisting(journal)) {
            backup(database.dataSource(), out, progress);
        }
    }

    /**
     * Loads a backup into an empty journal, completely or not at all, and makes the secrets readable with the target's key file. The file is
     * checked before the database is opened.
     *
     * @param revokeTokensAt the present time, or empty to keep the API tokens; a backup cannot know which of them were revoked after it
     */
    public static Copied restore(
            BackupFile file,
            JournalConfig target,
            KeyTransfer key,
            Optional<Instant> revokeTokensAt,
            Progress progress) {
        var census = file.census(progress);
        try {
            return load(
                    BackupFormat.rows(file.path()), census, Optional.empty(), target, key, revokeTokensAt, progress);
        } catch (IOException failed) {
            throw new JournalException("%s: %s%s".formatted(file.path(), failed.getMessage(), UNCHANGED), failed);
        }
    }

    /**
     * Copies a journal into an empty one, and makes the secrets readable with the target's key file. Commits only if every cluster replays to
     * the same state in both.
     */
    public static Copied migrate(JournalConfig source, JournalConfig target, KeyTransfer key, Progress progress) {
        if (source.url().equals(target.url())) {
            throw new JournalException("source and target are the same journal, " + source.url());
        }
        try (var database = openExisting(source);
                var connection = database.dataSource().getConnection()) {
            var tables = Tables.snapshot(connection);
            var census = new RowDigests();
            tables.copyTo(census.and(new ProgressSink("rows read", 0, progress)));
            return load(
                    tables,
                    census,
                    Optional.of(new JdbcEventLog(OpenTransaction.of(connection))),
                    target,
                    key,
                    Optional.empty(),
                    progress);
        } catch (IOException | SQLException failed) {
            throw new JournalException(
                    "cannot read the journal at %s: %s".formatted(source.url(), failed.getMessage()), failed);
        }
    }

    /** Opens it, unless that would create an empty H2 journal. */
    public static JournalDatabase openExisting(JournalConfig journal) {
        h2File(journal).filter(Files::notExists).ifPresent(missing -> {
            throw new JournalException("there is no journal at %s; check matriarch.journal.url".formatted(missing));
        });
        return JournalDatabase.open(journal);
    }

    private static Optional<Path> h2File(JournalConfig journal) {
        return journal.file().map(name -> Path.of(name + ".mv.db"));
    }

    private static Copied load(
            Rows rows,
            RowDigests expected,
            Optional<EventLog> original,
            JournalConfig target,
            KeyTransfer key,
            Optional<Instant> revokeTokensAt,
            Progress progress)
            throws IOException {
        var created = h2File(target).filter(Files::notExists);
        try (var database = JournalDatabase.open(target);
                var connection = database.dataSource().getConnection()) {
            if (created.isPresent()) {
                Files.setPosixFilePermissions(created.get(), PosixFilePermissions.fromString("rw-------"));
            }
            connection.setAutoCommit(false);
            try {
                var tables = new Tables(connection);
                prepare(tables, expected);
                try (var inserts = new Inserts(connection, tables)) {
                    rows.copyTo(inserts.and(new ProgressSink("rows copied", expected.rows(), progress)));
                }
                compare(tables, expected, progress);
                var events = replay(new JdbcEventLog(OpenTransaction.of(connection)), original, progress);
                var revoked =
                        revokeTokensAt.map(now -> revokeTokens(connection, now)).orElse(List.of());
                var transferred = key.run(connection);
                connection.commit();
                return new Copied(expected.rowsByTable(), events, transferred, revoked);
            } catch (JournalException | UnreadableEventException | IllegalArgumentException refused) {
                throw new JournalException(
                        "%s: %s%s".formatted(target.url(), refused.getMessage(), UNCHANGED), refused);
            } finally {
                connection.rollback();
            }
        } catch (SQLException failed) {
            throw new JournalException(
                    "cannot copy the journal to %s: %s".formatted(target.url(), failed.getMessage()), failed);
        }
    }

    private static List<String> revokeTokens(Connection connection, Instant now) {
        var tokens = new JdbcTokenStore(OpenTransaction.of(connection));
        var active = tokens.list().stream()
                .filter(token -> token.state(now) == StoredToken.State.ACTIVE)
                .map(StoredToken::name)
                .toList();
        active.forEach(name -> tokens.revoke(name, now, BY_RESTORE));
        return active;
    }

    /** Sequences are advanced before any row is inserted, because H2 commits when it does that. */
    private static void prepare(Tables tables, RowDigests expected) throws SQLException {
        if (expected.schemaVersion() > tables.schemaVersion()) {
            throw new JournalException(
                    "the source has schema version %d and this version of Matriarch knows %d; use the version that wrote it"
                            .formatted(expected.schemaVersion(), tables.schemaVersion()));
        }
        tables.lock();
        var names = tables.names();
        for (var name : names) {
            var count = tables.count(name);
            if (count > 0) {
                throw new JournalException(
                        "the journal is not empty (rows in %s: %d), and data is never overwritten; use a new database or move the H2 file away"
                                .formatted(name, count));
            }
        }
        for (var table : expected.tables().entrySet()) {
            if (!names.contains(table.getKey())) {
                throw new JournalException(
                        "the source has a table %s, which is not part of a journal".formatted(table.getKey()));
            }
            for (var column : tables.columns(table.getKey())) {
                var highest = table.getValue().highest(column.name());
                if (column.generated() && highest > 0) {
                    tables.continueAfter(table.getKey(), column.name(), highest);
                }
            }
        }
    }

    private static void compare(Tables tables, RowDigests expected, Progress progress)
            throws IOException, SQLException {
        var actual = new RowDigests();
        tables.copyTo(actual.and(new ProgressSink("rows compared", expected.rows(), progress)));
        expected.tables().forEach((name, table) -> {
            var copy = actual.tables().get(name);
            if (copy == null || !copy.hasTheRowsOf(table)) {
                throw new JournalException("table %s differs from the source after the copy".formatted(name));
            }
        });
    }

    private static SortedMap<ClusterName, Long> replay(EventLog copy, Optional<EventLog> original, Progress progress) {
        var events = new TreeMap<ClusterName, Long>();
        var clusters = copy.clusters();
        for (var cluster : clusters) {
            var replayed = copy.at(cluster, Long.MAX_VALUE);
            if (original.filter(log -> !log.at(cluster, Long.MAX_VALUE).equals(replayed))
                    .isPresent()) {
                throw new JournalException("cluster %s replays to another state than in the source".formatted(cluster));
            }
            events.put(cluster, replayed.sequence());
            progress.at("clusters replayed", events.size(), clusters.size());
        }
        return events;
    }
}
