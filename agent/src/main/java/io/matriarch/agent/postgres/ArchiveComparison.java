package io.matriarch.agent.postgres;

import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.internal.backup.ArchiveHealth;
import io.matriarch.protocol.internal.backup.SystemArchive;
import io.matriarch.recovery.internal.WalPath;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares one repository with the primary's WAL position, and archives again what it lacks and pg_wal still has. */
final class ArchiveComparison {

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveComparison.class);
    private static final int MOST_GAPS = 4;

    /** Beyond that much the archive's queue would drop them again. */
    private static final int MOST_OFFERED = 128;

    private final Path data;
    private final ServerFiles files;
    private final BackrestRepository repository;

    /** The first of the files that were last offered again. If it is still missing once PostgreSQL is past it, that has not helped. */
    private String offered = "";

    /** @param backupNeeded why what is committed now cannot be restored from this repository */
    record Result(List<ArchiveHealth.Gap> gaps, Optional<String> backupNeeded, List<String> damagedBackups) {
        static final Result UNKNOWN = new Result(List.of(), Optional.empty(), List.of());
    }

    private Result last = Result.UNKNOWN;

    ArchiveComparison(Path data, ServerFiles files, BackrestRepository repository) {
        this.data = data;
        this.files = files;
        this.repository = repository;
    }

    /**
     * Expiry deletes WAL while it is listed, so a new gap counts only if a second reading has it too.
     *
     * @param archiver as it was before this call
     * @param archives whether WAL reaches the repository now
     */
    synchronized Result compare(SystemIdentifier system, Archiver.Status archiver, boolean archives, boolean wantsFirst)
            throws IOException {
        var history = new HistoryFiles(data, files).read(archiver.timeline());
        var archive = read(system);
        if (archive.filter(found -> !last.gaps().containsAll(gaps(pathOf(found, history), archiver)))
                .isPresent()) {
            archive = read(system);
        }
        last = archive.isEmpty()
                ? new Result(
                        List.of(),
                        Optional.of(repository.name() + " has no backup").filter(_ -> wantsFirst),
                        List.of())
                : compare(archive.get(), history, archiver, archives);
        return last;
    }

    private Result compare(SystemArchive archive, TimelineHistory history, Archiver.Status archiver, boolean archives)
            throws IOException {
        var path = pathOf(archive, history);
        if (archives && !archive.forks().containsAll(TimelineHistory.of(path).forks())) {
            var name = TimelineHistory.fileName(history.current());
            if (!UnarchivedWal.offerAgain(data, name)) {
                files.touch(data.resolve("pg_wal/archive_status").resolve(name + ".ready"));
            }
        }
        var sound = soundOn(path);
        var isRepaired = archives
                && !sound.isEmpty()
                && offerAgain(path, path.reach(sound.getLast()).end(), archiver.nextSegment(archive.segmentBytes()));
        var gaps = gaps(path, archiver).stream()
                .filter(gap -> !(gap.open() && isRepaired))
                .toList();
        var damaged = archive.backups().reversed().stream()
                .takeWhile(SystemArchive.StoredBackup::damaged)
                .limit(3)
                .map(stored -> stored.backup().label())
                .toList();
        var needed = gaps.stream()
                .filter(ArchiveHealth.Gap::open)
                .findFirst()
                .map(gap -> "the WAL archive in %s has a gap from %s".formatted(gap.repository(), gap.segment()))
                .or(() -> Optional.of(repository.name() + " has no backup on the primary's timeline history")
                        .filter(_ -> sound.isEmpty()))
                .or(() -> Optional.of("the last backup in %s has checksum errors".formatted(repository.name()))
                        .filter(_ -> !damaged.isEmpty()));
        return new Result(gaps, needed, damaged);
    }

    private Optional<SystemArchive> read(SystemIdentifier system) throws IOException {
        var read = repository.read();
        if (read.problem().isPresent()) {
            throw new IOException(read.problem().get());
        }
        return read.archives().stream()
                .filter(archive -> archive.system().equals(system))
                .findFirst();
    }

    private static WalPath pathOf(SystemArchive archive, TimelineHistory history) {
        return WalPath.to(history.current(), archive.withForks(history.forks()));
    }

    private static List<SystemArchive.StoredBackup> soundOn(WalPath path) {
        return path.archive().backups().stream()
                .filter(stored -> !stored.damaged() && path.passes(stored))
                .toList();
    }

    private List<ArchiveHealth.Gap> gaps(WalPath path, Archiver.Status archiver) {
        var ends = soundOn(path).stream()
                .map(stored -> path.reach(stored).end())
                .distinct()
                .toList();
        return ends.reversed().stream()
                .filter(end -> end < archiver.nextSegment(path.archive().segmentBytes()))
                .limit(MOST_GAPS)
                .map(end -> new ArchiveHealth.Gap(repository.name(), path.nameOf(end), end.equals(ends.getLast())))
                .toList()
                .reversed();
    }

    /** A standby marks what it receives as archived, so this is also how a new primary archives what the old one had not. */
    private boolean offerAgain(WalPath path, long first, long limit) throws IOException {
        if (first >= limit || offered.equals(path.nameOf(first))) {
            offered = first >= limit && !offered.equals(path.nameOf(first)) ? "" : offered;
            return false;
        }
        offered = path.nameOf(first);
        var missing = LongStream.range(first, limit)
                .filter(segment -> !path.has(segment))
                .limit(MOST_OFFERED)
                .mapToObj(path::nameOf)
                .toList();
        for (var name : missing) {
            if (!UnarchivedWal.offerAgain(data, name)) {
                return !name.equals(offered);
            }
        }
        LOG.info("archiving {} WAL files again that {} lacks, from {}", missing.size(), repository.name(), offered);
        return true;
    }
}
