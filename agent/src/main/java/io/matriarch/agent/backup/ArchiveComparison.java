package io.matriarch.agent.backup;

import io.matriarch.agent.directory.Tablespaces;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.postgres.Timelines;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.wal.HistoryFiles;
import io.matriarch.core.recovery.WalPath;
import io.matriarch.protocol.backup.ArchiveHealth;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.SystemArchive;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares one repository with the primary's WAL position, and archives again what it lacks and pg_wal still has. */
final class ArchiveComparison {

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveComparison.class);
    private static final int MAX_GAPS = 4;

    /** The archive's queue would drop more than this again. */
    private static final int MAX_OFFERED = 128;

    private final Path data;
    private final ServerFiles files;
    private final BackrestRepository repository;

    /**
     * The first of the files that were last queued again. If it is still missing once PostgreSQL is past it, queuing
     * has not helped.
     */
    private String offered = "";

    /** The timeline for which the WAL since the last backup has been compared. */
    private Optional<Timeline> caughtUp = Optional.empty();

    /** The tablespaces that a backup is known to have, and so every later one. */
    private Set<Path> backedUp = Set.of();

    /** @param backupNeeded why what is committed now cannot be restored from this repository */
    record Result(
            List<ArchiveHealth.Gap> gaps,
            Optional<String> backupNeeded,
            List<ArchiveHealth.DamagedBackup> damagedBackups,
            boolean archives) {}

    private List<ArchiveHealth.Gap> known = List.of();

    /** The gap to report if the backups of that system vanish. */
    private Optional<Map.Entry<SystemIdentifier, String>> oldestWal = Optional.empty();

    private Optional<String> emptiedFrom = Optional.empty();

    ArchiveComparison(Path data, ServerFiles files, BackrestRepository repository) {
        this.data = data;
        this.files = files;
        this.repository = repository;
    }

    /**
     * Expiry deletes WAL while it is listed, so a new gap counts only if a second reading has it too.
     *
     * @param archiver the archiver's state before this call
     * @param archives whether WAL reaches the repository now
     */
    synchronized Result compare(
            SystemIdentifier system, Archiver.Status archiver, boolean archives, BackupSpec declared)
            throws IOException {
        var history = new HistoryFiles(data, files).read(archiver.timeline());
        var archive = read(system);
        if (archive.filter(first -> !known.containsAll(gaps(pathOf(first, history), archiver)))
                .isPresent()) {
            archive = read(system);
        }
        if (archive.isEmpty()) {
            emptiedFrom = oldestWal.filter(seen -> seen.getKey().equals(system)).map(Map.Entry::getValue);
            return new Result(
                    emptied(true).toList(),
                    Optional.of(repository.name() + " has no backup")
                            .filter(_ -> declared.takesFirstBackup() || emptiedFrom.isPresent()),
                    List.of(),
                    archives);
        }
        var found = archive.get();
        oldestWal = found.backups().stream()
                .filter(stored -> stored.unusable().isEmpty())
                .findFirst()
                .map(first -> Map.entry(
                        system,
                        found.segmentName(
                                first.timeline(), found.segmentOf(first.backup().from()))));
        return compare(
                archive.get(),
                history,
                archiver,
                archives,
                !BackrestOptions.repository(declared, repository.number()).containsKey("path")
                        && !BackrestOptions.mirrored(declared).equals(Optional.of(repository.number())));
    }

    /** A checkpoint would remove what the former primary has not archived while a large archive is listed for the first time. */
    synchronized void archiveRecentAgain(SystemIdentifier system, Archiver.Status archiver) {
        if (caughtUp.equals(Optional.of(archiver.timeline()))) {
            return;
        }
        try {
            var current = repository
                    .info()
                    .current()
                    .filter(archive -> archive.system().equals(system));
            if (current.isPresent()) {
                archiveRecentAgain(current.get(), new HistoryFiles(data, files).read(archiver.timeline()), archiver);
                caughtUp = Optional.of(archiver.timeline());
            }
        } catch (IOException e) {
            LOG.info("cannot compare the recent WAL with {}: {}", repository.name(), e.getMessage());
        }
    }

    private void archiveRecentAgain(Stanza.Archive current, TimelineHistory history, Archiver.Status archiver)
            throws IOException {
        Function<List<SystemArchive.WalRun>, WalPath> path = wal -> pathOf(
                new SystemArchive(
                        current.system(), current.major(), current.segmentBytes(), current.backups(), List.of(), wal),
                history);
        var sound = soundOn(path.apply(List.of()));
        if (!sound.isEmpty()) {
            var recent = path.apply(repository
                    .listing(current)
                    .runsFrom(sound.getLast().backup().from().value() / current.segmentBytes()));
            archiveAgain(recent, recent.reach(sound.getLast()).end(), archiver.nextSegment(current.segmentBytes()));
            offered = "";
        }
    }

    /** Recovery beside a running server does not replay CREATE TABLESPACE. */
    private Optional<String> newTablespace(List<SystemArchive.StoredBackup> sound) throws IOException {
        var links = Tablespaces.links(data).keySet();
        if (sound.isEmpty() || backedUp.containsAll(links)) {
            return Optional.empty();
        }
        try {
            if (!repository
                    .manifestOf(sound.getLast().backup().label())
                    .lacks(data)
                    .isEmpty()) {
                return Optional.of("a tablespace was created after the last backup in " + repository.name());
            }
        } catch (IOException unreadable) {
            return Optional.of(String.valueOf(unreadable.getMessage()));
        }
        backedUp = links;
        return Optional.empty();
    }

    private Stream<ArchiveHealth.Gap> emptied(boolean open) {
        return emptiedFrom.map(segment -> new ArchiveHealth.Gap(repository.name(), segment, open)).stream();
    }

    /**
     * @param isPerHost whether each host has its own repository; then other primaries' timelines are in theirs, and are
     *     no gap
     */
    private Result compare(
            SystemArchive archive,
            TimelineHistory history,
            Archiver.Status archiver,
            boolean archives,
            boolean isPerHost)
            throws IOException {
        var path = pathOf(archive, history);
        if (archives && !archive.forks().containsAll(Timelines.forks(Timelines.of(path)))) {
            var name = TimelineHistory.fileName(history.current());
            if (!UnarchivedWal.archiveAgain(data, name)) {
                files.touch(data.resolve("pg_wal/archive_status").resolve(name + ".ready"));
            }
        }
        var sound = soundOn(path);
        var isRepaired = archives
                && !sound.isEmpty()
                && archiveAgain(path, path.reach(sound.getLast()).end(), archiver.nextSegment(archive.segmentBytes()));
        known = gaps(path, archiver);
        var gaps = known.stream().filter(gap -> !(gap.open() && isRepaired)).toList();
        var damaged = archive.backups().reversed().stream()
                .takeWhile(SystemArchive.StoredBackup::damaged)
                .limit(3)
                .map(ArchiveHealth.DamagedBackup::of)
                .toList();
        var needed = gaps.stream()
                .filter(ArchiveHealth.Gap::open)
                .findFirst()
                .map(gap -> "the WAL archive in %s has a gap from %s".formatted(gap.repository(), gap.segment()))
                .or(() -> Optional.of(repository.name() + " has no backup on the primary's timeline history")
                        .filter(_ -> sound.isEmpty()))
                .or(() -> Optional.of("the last backup in %s has checksum errors".formatted(repository.name()))
                        .filter(_ -> !damaged.isEmpty()));
        var written = Stream.concat(
                        Stream.of(history.current()), archive.wal().stream().map(SystemArchive.WalRun::timeline))
                .map(timeline -> "%08X".formatted(timeline.value()))
                .toList();
        var own = gaps.stream().filter(gap -> !isPerHost || written.stream().anyMatch(gap.segment()::startsWith));
        return new Result(
                Stream.concat(emptied(false), own).toList(),
                needed.isPresent() ? needed : newTablespace(sound),
                damaged,
                archives);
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
        return WalPath.to(history.current(), archive.withForks(Timelines.forks(history)));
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
                .limit(MAX_GAPS)
                .map(end -> new ArchiveHealth.Gap(repository.name(), path.nameOf(end), end.equals(ends.getLast())))
                .toList()
                .reversed();
    }

    /**
     * A standby marks what it receives as archived, so this is also how a new primary archives what the old one had not.
     *
     * @return whether pg_wal has all that is missing
     */
    private boolean archiveAgain(WalPath path, long first, long limit) throws IOException {
        if (first >= limit || offered.equals(path.nameOf(first))) {
            offered = first >= limit && !offered.equals(path.nameOf(first)) ? "" : offered;
            return false;
        }
        offered = path.nameOf(first);
        var missing = LongStream.range(first, limit)
                .filter(segment -> !path.has(segment))
                .limit(MAX_OFFERED)
                .mapToObj(path::nameOf)
                .toList();
        for (var name : missing) {
            if (!UnarchivedWal.archiveAgain(data, name)) {
                return false;
            }
        }
        LOG.info("archiving {} WAL files again that {} lacks, from {}", missing.size(), repository.name(), offered);
        return LongStream.range(first, limit)
                .allMatch(segment ->
                        path.has(segment) || Files.exists(data.resolve("pg_wal").resolve(path.nameOf(segment))));
    }
}
