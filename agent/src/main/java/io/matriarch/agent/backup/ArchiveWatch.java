package io.matriarch.agent.backup;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.Waiting;
import io.matriarch.agent.wal.DataInspection;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.backup.ArchiveHealth;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.SystemArchive;
import io.matriarch.protocol.state.SitePair;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The agent's regular check of its repositories: it prepares them for a primary, and finds what they lack. */
public final class ArchiveWatch {

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveWatch.class);
    private static final Duration LONGEST_HANDOVER = Duration.ofSeconds(10);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

    private final Home home;
    private final ServerFiles files;
    private final Ticker ticker;
    private final Archiver archiver;
    private final DataInspection inspection;
    private final PageDamage damage;
    private final StanzaOwnership ownership;
    private final BackupRetries retries;
    private final Map<BackrestRepository, ArchiveComparison> comparisons = new ConcurrentHashMap<>();
    private volatile String owedAndArchived = "";
    private volatile Optional<Observed> observed = Optional.empty();

    private record Observed(ArchiveHealth health, long generation) {}

    public ArchiveWatch(
            Home home, OsAccount account, Waiting waiting, BackupRetries retries, StanzaOwnership ownership) {
        this.home = home;
        this.retries = retries;
        this.ownership = ownership;
        ticker = waiting.ticker();
        files = new ServerFiles(account);
        archiver = new Archiver(home, waiting);
        inspection = DataInspection.of(home, account);
        damage = new PageDamage(home, files);
    }

    /** As of the last check as primary. */
    public Optional<ArchiveHealth> health() {
        return observed.map(last -> new ArchiveHealth(
                last.health().gaps(),
                last.health().backupNeeded().filter(_ -> retries.mayAsk(last.generation())),
                last.health().damagedBackups(),
                last.health().archivedAt()));
    }

    /** @param hasSpace whether WAL may be written to repository 1 or 2 */
    public ArchiveReport asStandby(
            ServerSettings settings, BackupSpec backups, List<BackrestRepository> repositories, IntPredicate hasSpace)
            throws IOException {
        observed = Optional.empty();
        var reports = new ArrayList<ArchiveReport>();
        for (var repository : repositories) {
            // A standby has to know whether it may archive before it is promoted.
            var stanza = repository.info();
            reports.add(
                    ownership.owns(settings, repository, stanza)
                            ? report(settings, stanza)
                            : stanza.report(inspection.system()));
        }
        // The successor at the other site archives to another stanza.
        var isDemoted = SitePair.isIn(settings.cluster())
                && settings.cluster().databaseSettings().upstream().isPresent();
        var local = repositories.stream()
                .filter(one -> (isDemoted || !backups.isRemote(one.number())) && hasSpace.test(one.number()))
                .filter(ownership::mayPush)
                .toList();
        return !local.isEmpty() && archiveLeftoverWal(settings, local, isDemoted)
                ? report(settings, repositories.getFirst().info())
                : reports.getFirst();
    }

    public ArchiveReport asPrimary(
            ServerSettings settings, BackupSpec backups, List<BackrestRepository> repositories, IntPredicate hasSpace) {
        var generation = retries.generation();
        var status = archiver.status(settings);
        var system = inspection.system();
        var problems = new ArrayList<String>();
        var reports = new ArrayList<ArchiveReport>();
        var results = new ArrayList<ArchiveComparison.Result>();
        // With two, PostgreSQL also fails for the one that is down, while the other gets its WAL.
        var archives = status.filter(known -> !known.off() && (!known.failing() || repositories.size() > 1))
                .isPresent();
        var unarchived = 0;
        comparisons.keySet().retainAll(repositories);
        repositories.stream()
                .filter(one -> archives && system.isPresent() && hasSpace.test(one.number()) && ownership.mayPush(one))
                .forEach(one -> comparisonOf(one).archiveRecentAgain(system.orElseThrow(), status.orElseThrow()));
        for (var repository : repositories) {
            var isWritable = hasSpace.test(repository.number());
            try {
                var stanza = isWritable || !ownership.mayPush(repository)
                        ? ownership.makeReady(settings, repository)
                        : repository.info();
                reports.add(report(settings, stanza));
                if (status.filter(known -> StanzaOwnership.awaitsWal(stanza, known.timeline()))
                        .isPresent()) {
                    unarchived++;
                }
                if (status.isPresent() && system.isPresent()) {
                    results.add(comparisonOf(repository)
                            .compare(system.get(), status.get(), archives && isWritable, backups));
                }
            } catch (IOException e) {
                problems.add((repositories.size() > 1 ? repository.name() + ": " : "") + e.getMessage());
                if (e instanceof StanzaOwnership.NotOwned || !ownership.mayPush(repository)) {
                    unarchived++;
                }
            }
        }
        status.ifPresent(known -> note(results, known, generation));
        if (results.size() == repositories.size()
                && results.stream().allMatch(result -> result.backupNeeded().isEmpty())) {
            retries.satisfied(generation);
        }
        var first = reports.stream().findFirst();
        return new ArchiveReport(
                first.map(ArchiveReport::backups).orElse(List.of()),
                first.flatMap(ArchiveReport::archivedUpTo),
                problems.isEmpty()
                        ? status.flatMap(known -> known.problem(backups.archiveTimeout()))
                        : Optional.of(String.join("; ", problems)),
                Optional.empty(),
                Optional.of(unarchived == repositories.size()),
                Optional.empty(),
                first.flatMap(ArchiveReport::unsound));
    }

    private ArchiveComparison comparisonOf(BackrestRepository repository) {
        return comparisons.computeIfAbsent(repository, _ -> new ArchiveComparison(home.data(), files, repository));
    }

    /** No backup is requested while the data are damaged, because it would be damaged too. */
    private void note(List<ArchiveComparison.Result> results, Archiver.Status status, long generation) {
        var needed = results.stream()
                .filter(result -> result.archives()
                        && (result.damagedBackups().isEmpty() || damage.read().isEmpty()))
                .flatMap(result -> result.backupNeeded().stream())
                .findFirst();
        observed = Optional.of(new Observed(
                new ArchiveHealth(
                        results.stream()
                                .flatMap(result -> result.gaps().stream())
                                .toList(),
                        needed,
                        results.stream()
                                .flatMap(result -> result.damagedBackups().stream())
                                .toList(),
                        status.archivedAt()),
                generation));
    }

    /** An incremental backup would inherit the errors of the last one for each file that has not changed. */
    public boolean needsFull(Stanza stanza) {
        return stanza.newest().filter(stored -> !stored.sound()).isPresent()
                && damage.read().isEmpty();
    }

    /** Also marks this instance as damaged if a backup of its files is. */
    public ArchiveReport report(ServerSettings settings, Stanza stanza) {
        var system = inspection.system();
        stanza.archives().stream()
                .filter(archive -> system.equals(Optional.of(archive.system())))
                .flatMap(archive -> archive.backups().stream())
                .filter(SystemArchive.StoredBackup::damaged)
                .map(ArchiveHealth.DamagedBackup::of)
                .filter(backup -> backup.isOf(settings.instance()))
                .forEach(damage::note);
        return stanza.report(system);
    }

    /** A demoted primary has not waited for its archiver, and only this host may have its repository. Streaming shows that its WAL is the cluster's. Returns whether there was any. */
    private boolean archiveLeftoverWal(
            ServerSettings settings, List<BackrestRepository> repositories, boolean isOnlyWriter) {
        var deadline = Deadline.in(LONGEST_HANDOVER, ticker);
        try (var sql = new Sql(() -> Sql.Target.superuser(home, settings), ticker)) {
            var owed = UnarchivedWal.pending(home.data());
            if (owed.isEmpty()
                    || sql.values(QUERY_TIMEOUT, "SELECT pid FROM pg_stat_wal_receiver WHERE status = 'streaming'")
                            .isEmpty()) {
                return false;
            }
            if (!isOnlyWriter && !isLeftToThisHost(repositories, owed.getFirst())) {
                return false;
            }
            for (var file : owed) {
                if (deadline.hasPassed()) {
                    break;
                }
                if (Files.exists(file) && Files.size(file) > 0) {
                    for (var repository : repositories) {
                        repository.ask("--no-archive-async", "archive-push", file.toString());
                    }
                }
                UnarchivedWal.markArchived(file);
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.info("cannot yet archive the WAL left from this server's time as primary: {}", e.getMessage());
        }
        return true;
    }

    /**
     * A declared path may be shared. The new primary then pushes the same files, and two writers of one file would
     * damage it. So this host waits until the WAL of that timeline is unchanged between two checks.
     */
    private boolean isLeftToThisHost(List<BackrestRepository> repositories, Path firstOwed) throws IOException {
        var name = firstOwed.getFileName().toString();
        var runs = new ArrayList<SystemArchive.WalRun>();
        var mayBeShared = false;
        for (var repository : repositories) {
            var current = repository.info().current();
            if (current.isPresent() && !new ArchiveGate(home, files).isPrivate(repository)) {
                mayBeShared = true;
                var position = name.endsWith(".history") ? Long.MAX_VALUE : Long.parseLong(name, 8, 16, 16) << 32;
                runs.addAll(repository
                        .listing(current.get())
                        .runsFrom(position / current.get().segmentBytes()));
            }
        }
        runs.removeIf(run -> run.timeline().value() != Integer.parseInt(name, 0, 8, 16));
        var before = owedAndArchived;
        owedAndArchived = name + runs;
        return !mayBeShared || before.equals(owedAndArchived);
    }
}
