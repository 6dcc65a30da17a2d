package io.matriarch.agent.server;

import io.matriarch.agent.backup.ArchiveQueue;
import io.matriarch.agent.backup.ArchiveWatch;
import io.matriarch.agent.backup.BackrestBackup;
import io.matriarch.agent.backup.BackrestFiles;
import io.matriarch.agent.backup.BackrestRepository;
import io.matriarch.agent.backup.BackupExpiry;
import io.matriarch.agent.backup.BackupRetries;
import io.matriarch.agent.backup.Repositories;
import io.matriarch.agent.backup.RepositorySpace;
import io.matriarch.agent.backup.Stanza;
import io.matriarch.agent.backup.StanzaOwnership;
import io.matriarch.agent.job.JobHost;
import io.matriarch.agent.job.LocalIntegrity;
import io.matriarch.agent.mirror.Mirror;
import io.matriarch.agent.mirror.MirrorHost;
import io.matriarch.agent.postgres.Backups;
import io.matriarch.agent.postgres.IntegrityWork;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.recovery.BackrestRestore;
import io.matriarch.agent.recovery.RestoreSources;
import io.matriarch.agent.system.DiskSpace;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.Waiting;
import io.matriarch.agent.wal.DataInspection;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.backup.S3Spec;
import io.matriarch.protocol.backup.SystemArchive;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.ResourceHeadroom.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Backups by pgBackRest, which also archives the WAL ({@link BackrestFiles#archiveCommand}). */
public final class Backrest implements Backups {

    private static final Logger LOG = LoggerFactory.getLogger(Backrest.class);

    /** A standby's check waits this long for its mirror, so that the report is usually up to date. */
    private static final Duration MIRROR_WAIT = Duration.ofSeconds(2);

    private static final Duration ARCHIVING_TIMEOUT = Duration.ofMinutes(1);

    private final Home home;
    private final BackrestFiles files;
    private final DataInspection inspection;
    private final Repositories repositories;
    private final BackrestRestore restore;
    private final RepositorySpace space;
    private final BackrestBackup backup;
    private final BackupRetries retries;
    private final BackupExpiry expiry;
    private final ArchiveWatch watch;
    private final StanzaOwnership ownership;
    private final LocalIntegrity integrity;
    private final Mirror mirror;
    private final ArchiveQueue queue;

    public Backrest(Home home, OsAccount account, Ticker ticker) {
        this(home, account, ticker, DiskSpace::at);
    }

    /** @param disks measures the free space of a path's file system */
    Backrest(Home home, OsAccount account, Ticker ticker, Function<Path, Optional<Disk>> disks) {
        this.home = home;
        var waiting = new Waiting(ticker, Pause.real());
        files = new BackrestFiles(home);
        inspection = DataInspection.of(home, account);
        repositories = new Repositories(home, account, ticker);
        restore = new BackrestRestore(home, account, new RestoreSources(repositories, inspection));
        space = new RepositorySpace(home, disks);
        backup = new BackrestBackup(home, account, ticker);
        retries = new BackupRetries(ticker);
        // pgBackRest fails a backup, an expiry or a change of the stanza while another one runs, in either repository.
        var stanzaLock = new ReentrantLock();
        ownership = new StanzaOwnership(home, account, stanzaLock);
        mirror = new Mirror(new MirrorHost(
                home, account, ticker, InstantSource.system(), repositories, ownership, stanzaLock, this::holdsExpiry));
        repositories.beforeReading(mirror::catchUp);
        expiry = new BackupExpiry(ticker, InstantSource.system(), stanzaLock, mirror::record);
        queue = new ArchiveQueue(home, new ServerFiles(account));
        watch = new ArchiveWatch(home, account, waiting, retries, ownership);
        integrity = new LocalIntegrity(
                new JobHost(
                        home, account, waiting, InstantSource.system(), new RestoreSources(repositories, inspection)),
                watch,
                expiry);
    }

    private boolean holdsExpiry() {
        return expiry.isHeld();
    }

    @Override
    public Optional<IntegrityWork> integrity() {
        return Optional.of(integrity);
    }

    @Override
    public ArchiveReport inspect(ServerSettings settings, boolean leads) {
        var backups = settings.cluster().sidecars().backups().orElse(BackupSpec.LOCAL);
        var spaceShortage = spaceShortage(settings, 0);
        IntPredicate hasSpace = number -> space.takesWal(backups, number);
        suspendArchiving(spaceShortage.isPresent()
                && !IntStream.rangeClosed(1, backups.repositories()).allMatch(hasSpace));
        queue.limit(backups);
        if (!leads) {
            mirror.follow(settings, false);
            mirror.catchUp(MIRROR_WAIT);
        }
        try {
            var declared = repositories.declared(settings.instance().cluster());
            var found = leads
                    ? watch.asPrimary(settings, backups, declared, hasSpace)
                    : watch.asStandby(settings, backups, declared, hasSpace);
            if (leads) {
                // Only now: a new primary has to archive the WAL that it has kept before anything else.
                mirror.follow(settings, true);
            }
            expiry.resume(
                    declared.stream()
                            .filter(repository -> leads && ownership.mayPush(repository))
                            .toList(),
                    backups);
            return new ArchiveReport(
                    found.backups(),
                    found.archivedUpTo(),
                    spaceShortage
                            .filter(_ -> leads)
                            .or(found::trouble)
                            .map(said -> missingCaFile(settings).orElse(said))
                            .or(() -> expiry.failure().filter(_ -> leads)),
                    Optional.empty(),
                    found.unarchived(),
                    mirror.status(),
                    found.unsound());
        } catch (IOException e) {
            return new ArchiveReport(List.of(), Optional.empty(), Optional.of(String.valueOf(e.getMessage())));
        }
    }

    private Optional<String> spaceShortage(ServerSettings settings, long bytes) {
        return settings.cluster().sidecars().backups().flatMap(backups -> space.shortage(backups, bytes));
    }

    /**
     * Suspends or resumes archiving. While it is suspended, WAL is dropped; afterwards the gap is found and filled as
     * after a promotion.
     */
    private void suspendArchiving(boolean isFull) {
        try {
            if (isFull) {
                Files.createDirectories(files.directory());
                Files.write(files.full(), new byte[0]);
            } else {
                Files.deleteIfExists(files.full());
            }
        } catch (IOException e) {
            LOG.warn("cannot suspend or resume WAL archiving: {}", e.toString());
        }
    }

    /** Estimates the size of a backup from the last full one. The first may be as large as the data directory. */
    private long expectedBytes(Stanza stanza, BackupType type) {
        var before = stanza.report(inspection.system()).backups().stream()
                .filter(backup -> backup.type() == BackupType.FULL)
                .reduce((_, newer) -> newer);
        if (before.isPresent()) {
            return type == BackupType.FULL ? before.get().storedBytes() : 0;
        }
        return ServerFiles.size(home.data());
    }

    /** Explains a missing CA file, which pgBackRest's own error does not name. */
    private static Optional<String> missingCaFile(ServerSettings settings) {
        return settings.cluster()
                .sidecars()
                .backups()
                .flatMap(BackupSpec::s3)
                .flatMap(S3Spec::authorities)
                .filter(file -> !Files.isReadable(Path.of(file)))
                .map("cannot reach the backup repository: %s (storage_ca_file) does not exist on this host"::formatted);
    }

    @Override
    public Outcome take(ServerSettings settings, BackupType type, Consumer<Progress> progress) {
        return take(settings, type, false, progress);
    }

    @Override
    public Outcome takeOver(ServerSettings settings, Consumer<Progress> progress) {
        return take(settings, BackupType.FULL, true, progress);
    }

    private Outcome take(ServerSettings settings, BackupType type, boolean takesOver, Consumer<Progress> progress) {
        retries.begun();
        try {
            return expiry.after(() -> takeAndCheck(settings, type, takesOver, progress));
        } finally {
            retries.ended();
        }
    }

    private Outcome takeAndCheck(
            ServerSettings settings, BackupType asked, boolean takesOver, Consumer<Progress> progress) {
        try {
            var declared = repositories.declared(settings.instance().cluster());
            var before = new LinkedHashMap<BackrestRepository, Stanza>();
            var targets = new ArrayList<BackrestBackup.Target>();
            // One of two repositories may be down or another cluster's; the backup then says so.
            for (var repository : declared) {
                try {
                    if (takesOver) {
                        ownership.takeOver(settings, repository);
                    }
                    var stanza = ownership.makeReady(settings, repository);
                    before.put(repository, stanza);
                    targets.add(new BackrestBackup.Target.Ready(ownership.ofNextBackup(stanza)));
                } catch (IOException e) {
                    targets.add(new BackrestBackup.Target.Unusable(String.valueOf(e.getMessage())));
                }
            }
            var type = before.values().stream().anyMatch(watch::needsFull) ? BackupType.FULL : asked;
            var spaceShortage = before.values().stream()
                    .filter(_ -> declared.size() == 1)
                    .findFirst()
                    .flatMap(stanza -> spaceShortage(settings, expectedBytes(stanza, type)));
            if (spaceShortage.isPresent()) {
                return new Outcome.Failed(spaceShortage.get());
            }
            var outcome = backup.take(settings, targets, type, progress);
            var damage = before.entrySet().stream()
                    .flatMap(known -> check(settings, known.getKey(), known.getValue(), !takesOver).stream())
                    .toList();
            return damage.isEmpty() ? outcome : new Outcome.Failed(String.join("; ", damage));
        } catch (IOException e) {
            return new Outcome.Failed(String.valueOf(e.getMessage()));
        }
    }

    /** pgBackRest copies a page with a wrong checksum and reports success. */
    private Optional<String> check(
            ServerSettings settings, BackrestRepository repository, Stanza before, boolean expires) {
        var after = repository.info();
        watch.report(settings, after);
        var taken = after.newest().filter(_ -> !after.newest().equals(before.newest()));
        taken.filter(stored -> expires && !stored.damaged())
                .ifPresent(_ -> expiry.allow(
                        repository,
                        after,
                        settings.cluster().sidecars().backups().orElse(BackupSpec.LOCAL),
                        () -> ownership.owns(settings, repository, repository.info())));
        return taken.filter(SystemArchive.StoredBackup::damaged)
                .map(stored ->
                        "backup %s has pages with checksum errors, so it replaces no older one; `matriarch check %s %s` names the relations"
                                .formatted(
                                        stored.backup().label(),
                                        settings.instance().cluster(),
                                        stored.source()
                                                .orElse(settings.instance().value())));
    }

    @Override
    public Outcome restore(
            ServerSettings settings, OperationId operation, RestoreSpec restoration, Consumer<Progress> progress) {
        // The orchestrator names the source only after it has had the WAL archived.
        if (restoration.source().isEmpty()) {
            integrity.archiveLatest(settings, ARCHIVING_TIMEOUT);
        }
        return restore.make(settings, settings.instance().cluster(), operation, restoration, progress);
    }

    @Override
    public void discard(OperationId operation) {
        try {
            restore.discard(operation);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("cannot delete the data of the cancelled restore {}: {}", operation, e.toString());
        }
    }
}
