package io.matriarch.agent.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.agent.wal.Quarantine;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.SystemArchive;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * One backup as {@code backup.info} describes it. It is small, because the agent's heap grows with what survives a collection.
 *
 * @param listed with 0/0 for a position that is not recorded
 * @param firstWal the name of its first segment; empty if it has none
 */
record BackupEntry(SystemArchive.StoredBackup listed, String firstWal, String lastWal) {

    private static final long DEFAULT_SEGMENT_BYTES = 16L << 20;
    private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");

    static BackupEntry of(String label, JsonNode fields) {
        var first = fields.path("backup-archive-start").asText();
        var last = fields.path("backup-archive-stop").asText();
        var hasWal = SEGMENT.matcher(first).matches() && SEGMENT.matcher(last).matches();
        var backup = new ArchiveReport.Backup(
                label,
                label.endsWith("F") ? BackupType.FULL : label.endsWith("D") ? BackupType.DIFF : BackupType.INCR,
                Instant.ofEpochSecond(fields.path("backup-timestamp-start").asLong()),
                Instant.ofEpochSecond(fields.path("backup-timestamp-stop").asLong()),
                fields.path("backup-info-size").asLong(),
                fields.path("backup-info-repo-size-delta").asLong(),
                Lsn.parse(fields.path("backup-lsn-start").asText("0/0")),
                Lsn.parse(fields.path("backup-lsn-stop").asText("0/0")));
        var listed = new SystemArchive.StoredBackup(
                backup,
                new Timeline(hasWal ? Integer.parseInt(last, 0, 8, 16) : 1),
                fields.path("backup-error").asBoolean(),
                annotation(fields, BackrestBackup.INSTANCE),
                annotation(fields, BackrestBackup.FALLBACK),
                Optional.of(
                                "it names no WAL, like any backup that was taken offline; only pgbackrest itself restores it")
                        .filter(_ -> !hasWal));
        return new BackupEntry(listed, hasWal ? first : "", last);
    }

    static Stream<StanzaOwner> owners(JsonNode fields) {
        return Stream.of(StanzaOwner.TAKEN_BY, StanzaOwner.TAKEN_OVER_BY)
                .flatMap(key -> annotation(fields, key).flatMap(value -> StanzaOwner.parse(key, value)).stream());
    }

    String label() {
        return listed.backup().label();
    }

    boolean isFull() {
        return listed.backup().type() == BackupType.FULL;
    }

    boolean isSound() {
        return listed.sound();
    }

    /** False for a target whose place only replay shows. */
    boolean endsBefore(RecoveryTarget target) {
        return target instanceof RecoveryTarget.Moment(var at)
                ? listed.backup().endedAt().isBefore(at)
                : target instanceof RecoveryTarget.Position(var lsn)
                        && lsn.isAtLeast(stored(DEFAULT_SEGMENT_BYTES).backup().to());
    }

    /** Before 2.38 pgBackRest recorded only the names of the first and the last segment, so both count as a whole. */
    SystemArchive.StoredBackup stored(long segmentBytes) {
        if (hasPositions() || firstWal.isEmpty()) {
            return listed;
        }
        var known = listed.backup();
        var backup = known.with()
                .from(boundary(firstWal, 0, segmentBytes))
                .to(boundary(lastWal, 1, segmentBytes))
                .build();
        return new SystemArchive.StoredBackup(
                backup, listed.timeline(), listed.damaged(), listed.source(), listed.whyNoStandby());
    }

    /** pgBackRest does not list the segment size. It is the one by which each backup's first position lies in its first WAL file. */
    static long segmentBytes(List<BackupEntry> entries) {
        return LongStream.concat(
                        LongStream.of(DEFAULT_SEGMENT_BYTES),
                        LongStream.rangeClosed(20, 30).map(bits -> 1L << bits))
                .filter(bytes -> entries.stream()
                        .filter(BackupEntry::hasPositions)
                        .allMatch(entry -> Quarantine.segmentName(
                                        entry.listed.timeline(),
                                        entry.listed.backup().from(),
                                        bytes)
                                .equals(entry.firstWal)))
                .findFirst()
                .orElse(DEFAULT_SEGMENT_BYTES);
    }

    private boolean hasPositions() {
        return !listed.backup().to().equals(Lsn.ZERO);
    }

    private static Lsn boundary(String name, int segmentsLater, long segmentBytes) {
        return new Lsn((Long.parseLong(name, 8, 16, 16) << 32)
                + (Long.parseLong(name, 16, 24, 16) + segmentsLater) * segmentBytes);
    }

    private static Optional<String> annotation(JsonNode fields, String key) {
        return Optional.ofNullable(fields.path("backup-annotation").path(key).textValue());
    }
}
