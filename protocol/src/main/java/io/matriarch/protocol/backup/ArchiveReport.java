package io.matriarch.protocol.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.value.Withers;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A backup repository as an agent sees it.
 *
 * @param backups the newest sound ones, oldest first; at most {@link #MOST_BACKUPS}
 * @param archivedUpTo the newest WAL file in the archive, which limits any restore
 * @param trouble why backups or WAL archiving may be failing
 * @param goesOnFrom the first WAL file after a gap that cannot be filled; later commits can be restored only from a new
 *     backup
 * @param unarchived true if a primary owns none of its repositories, or has taken them over and archived no WAL yet;
 *     absent otherwise
 * @param mirror absent unless this host mirrors a repository
 * @param unsound the damaged and unusable backups, limited like {@code backups}, which omits them; absent if there is none
 */
@Withers
public record ArchiveReport(
        List<Backup> backups,
        Optional<String> archivedUpTo,
        Optional<String> trouble,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> goesOnFrom,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> unarchived,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Mirror> mirror,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<Backup>> unsound)
        implements ArchiveReportBuilder.With {

    /** Keeps the frequent reports small. */
    public static final int MOST_BACKUPS = 50;

    public ArchiveReport {
        backups = newest(backups);
        unsound = unsound.filter(some -> !some.isEmpty()).map(ArchiveReport::newest);
        unarchived = unarchived.filter(Boolean::booleanValue);
    }

    /** For an archive without a gap. */
    public ArchiveReport(List<Backup> backups, Optional<String> archivedUpTo, Optional<String> trouble) {
        this(backups, archivedUpTo, trouble, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    private static List<Backup> newest(List<Backup> all) {
        return List.copyOf(all.subList(Math.max(0, all.size() - MOST_BACKUPS), all.size()));
    }

    /**
     * How far a host's repository has what the primary's has.
     *
     * @param completeAt of one that is behind: when it last had everything, by its host's clock; absent if it never had
     * @param trouble why it is behind; absent while it copies
     */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Mirror(State state, Optional<Instant> completeAt, Optional<String> trouble) {

        public enum State {
            /** It had everything within the last 75 s. */
            CURRENT,
            BEHIND,
            /** Other members use the same directory, so nothing is copied. */
            SHARED
        }
    }

    /**
     * One backup.
     *
     * @param label by which pgBackRest knows it
     * @param bytes of the database
     * @param storedBytes what this backup has added to the repository
     * @param from where the WAL begins that is needed to restore it
     * @param to where it ends: nothing earlier can be restored from it
     */
    @Withers
    public record Backup(
            String label,
            BackupType type,
            Instant startedAt,
            Instant endedAt,
            long bytes,
            long storedBytes,
            Lsn from,
            Lsn to)
            implements ArchiveReportBackupBuilder.With {}
}
