package io.matriarch.protocol.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The backups and the WAL of one system identifier in one repository.
 *
 * @param backups oldest first
 * @param forks from the timeline history files
 * @param wal by timeline, then by segment
 * @param unreadableHistory the highest timeline whose history file is there and cannot be read
 */
public record SystemArchive(
        SystemIdentifier system,
        int major,
        long segmentBytes,
        List<StoredBackup> backups,
        List<Fork> forks,
        List<WalRun> wal,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Timeline> unreadableHistory) {

    public SystemArchive {
        backups = List.copyOf(backups);
        forks = List.copyOf(forks);
        wal = List.copyOf(wal);
    }

    /** Of an archive whose history files are all readable. */
    public SystemArchive(
            SystemIdentifier system,
            int major,
            long segmentBytes,
            List<StoredBackup> backups,
            List<Fork> forks,
            List<WalRun> wal) {
        this(system, major, segmentBytes, backups, forks, wal, Optional.empty());
    }

    /**
     * A backup.
     *
     * @param damaged whether pgBackRest has found pages with a wrong checksum in it
     * @param source the instance whose files were copied, where the backup names it
     * @param whyNoStandby why the primary was copied although a standby is declared
     * @param unusable why recovery cannot start from it; its timeline and positions then mean nothing
     */
    public record StoredBackup(
            ArchiveReport.Backup backup,
            Timeline timeline,
            boolean damaged,
            Optional<String> source,
            Optional<String> whyNoStandby,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> unusable) {

        public StoredBackup(
                ArchiveReport.Backup backup,
                Timeline timeline,
                boolean damaged,
                Optional<String> source,
                Optional<String> whyNoStandby) {
            this(backup, timeline, damaged, source, whyNoStandby, Optional.empty());
        }

        public boolean sound() {
            return !damaged && unusable.isEmpty();
        }
    }

    /** Where a timeline has left its parent. */
    public record Fork(Timeline timeline, Timeline parent, Lsn at) {}

    /** Consecutive segments of one timeline, by number. The times are those of the repository's clock, in whole seconds. */
    public record WalRun(Timeline timeline, long first, long last, Instant firstArchivedAt, Instant lastArchivedAt) {}

    /** The number of the segment that has that position. */
    public long segmentOf(Lsn position) {
        return position.value() / segmentBytes;
    }

    /** The name of a WAL file. */
    public String segmentName(Timeline timeline, long segment) {
        var perId = (1L << 32) / segmentBytes;
        return "%08X%08X%08X".formatted(timeline.value(), segment / perId, segment % perId);
    }

    /** The same by another timeline history. */
    public SystemArchive withForks(List<Fork> others) {
        return new SystemArchive(system, major, segmentBytes, backups, others, wal, unreadableHistory);
    }
}
