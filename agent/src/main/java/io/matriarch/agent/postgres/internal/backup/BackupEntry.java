package io.matriarch.agent.postgres.internal.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.agent.postgres.internal.wal.Quarantine;
import io.matriarch.protocol.agent.ArchiveReport;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.backup.SystemArchive;
import io.matriarch.protocol.spec.BackupType;
import io.matriarch.protocol.spec.RecoveryTarget;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** One backup as {@code backup.info} describes it. */
record BackupEntry(String label, JsonNode fields) {

    private static final long DEFAULT_SEGMENT_BYTES = 16L << 20;
    private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");

    int system() {
        return fields.path("db-id").asInt();
    }

    boolean isFull() {
        return label.endsWith("F");
    }

    boolean isSound() {
        return hasWal() && !fields.path("backup-error").asBoolean();
    }

    Stream<StanzaOwner> owners() {
        return Stream.of(StanzaOwner.TAKEN_BY, StanzaOwner.TAKEN_OVER_BY)
                .flatMap(key -> annotation(key).flatMap(value -> StanzaOwner.parse(key, value)).stream());
    }

    /** False for a target whose place only replay shows. */
    boolean endsBefore(RecoveryTarget target) {
        return target instanceof RecoveryTarget.Moment(var at)
                ? time("stop").isBefore(at)
                : target instanceof RecoveryTarget.Position(var lsn)
                        && lsn.isAtLeast(stored(DEFAULT_SEGMENT_BYTES).backup().to());
    }

    /** Before 2.38 pgBackRest recorded only the names of the first and the last segment, so both count as a whole. */
    SystemArchive.StoredBackup stored(long segmentBytes) {
        var backup = new ArchiveReport.Backup(
                label,
                isFull() ? BackupType.FULL : label.endsWith("D") ? BackupType.DIFF : BackupType.INCR,
                time("start"),
                time("stop"),
                fields.path("backup-info-size").asLong(),
                fields.path("backup-info-repo-size-delta").asLong(),
                lsn("start").orElseGet(() -> boundary(segment("start"), 0, segmentBytes)),
                lsn("stop").orElseGet(() -> boundary(segment("stop"), 1, segmentBytes)));
        return new SystemArchive.StoredBackup(
                backup,
                timeline(),
                fields.path("backup-error").asBoolean(),
                annotation(BackrestBackup.INSTANCE),
                annotation(BackrestBackup.FALLBACK),
                Optional.of(
                                "it names no WAL, like any backup that was taken offline; only pgbackrest itself restores it")
                        .filter(_ -> !hasWal()));
    }

    /** pgBackRest does not list the segment size. It is the one by which each backup's first position lies in its first WAL file. */
    static long segmentBytes(List<BackupEntry> entries) {
        return LongStream.concat(
                        LongStream.of(DEFAULT_SEGMENT_BYTES),
                        LongStream.rangeClosed(20, 30).map(bits -> 1L << bits))
                .filter(bytes -> entries.stream()
                        .allMatch(entry -> entry.lsn("start")
                                .map(start -> Quarantine.segmentName(entry.timeline(), start, bytes)
                                        .equals(entry.segment("start")))
                                .orElse(true)))
                .findFirst()
                .orElse(DEFAULT_SEGMENT_BYTES);
    }

    private boolean hasWal() {
        return SEGMENT.matcher(segment("start")).matches()
                && SEGMENT.matcher(segment("stop")).matches();
    }

    private Timeline timeline() {
        return new Timeline(hasWal() ? Integer.parseInt(segment("stop"), 0, 8, 16) : 1);
    }

    private Lsn boundary(String name, int segmentsLater, long segmentBytes) {
        return hasWal()
                ? new Lsn((Long.parseLong(name, 8, 16, 16) << 32)
                        + (Long.parseLong(name, 16, 24, 16) + segmentsLater) * segmentBytes)
                : Lsn.ZERO;
    }

    private String segment(String end) {
        return fields.path("backup-archive-" + end).asText();
    }

    private Optional<Lsn> lsn(String end) {
        return Optional.ofNullable(fields.path("backup-lsn-" + end).textValue()).map(Lsn::parse);
    }

    private Instant time(String end) {
        return Instant.ofEpochSecond(fields.path("backup-timestamp-" + end).asLong());
    }

    private Optional<String> annotation(String key) {
        return Optional.ofNullable(fields.path("backup-annotation").path(key).textValue());
    }
}
