package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.protocol.agent.ArchiveReport;
import io.matriarch.protocol.agent.Supplies.Disk;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.spec.BackupSpec;
import io.matriarch.protocol.spec.BackupType;
import io.matriarch.protocol.spec.Restoration;
import io.matriarch.protocol.spec.S3Spec;
import io.matriarch.runtime.Deadline;
import io.matriarch.runtime.Ticker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Backups by the program pgBackRest, which also archives the WAL ({@link BackrestFiles#archiveCommand}). */
public final class Backrest implements Backups {

    private static final Logger LOG = LoggerFactory.getLogger(Backrest.class);

    private static final Duration LONGEST_LOOK = Duration.ofMinutes(2);
    private static final Duration LONGEST_HANDOVER = Duration.ofSeconds(10);
    private static final Duration ANSWER = Duration.ofSeconds(3);
    private static final Pattern PERCENT = Pattern.compile("(?:backup|restore) file .*, (\\d+(?:\\.\\d+)?)%\\)");

    /** WAL that could not be archived, as its server sees it. */
    private static final String WAITING = """
            SELECT pg_catalog.current_setting('archive_mode') = 'off',
                   last_failed_time > coalesce(last_archived_time, '-infinity'),
                   (SELECT pg_catalog.count(*) FROM pg_catalog.pg_ls_archive_statusdir() WHERE name LIKE '%.ready')
              FROM pg_catalog.pg_stat_archiver""";

    private final Home home;
    private final BackrestFiles files;
    private final Commands commands;
    private final Ticker ticker;
    private final DataInspection inspection;
    private final BackrestRestore restore;
    private final RepositoryRoom room;
    private final BackrestBackup backup;

    /** The repository that was made ready for a leader; one that is declared later is not yet. */
    private volatile Optional<BackupSpec> ready = Optional.empty();

    /** Set while the archive has a gap that no backup was taken after. */
    private volatile Optional<String> goesOnFrom = Optional.empty();

    public Backrest(Home home, OsAccount account, Ticker ticker) {
        this(home, account, ticker, DiskSpace::at);
    }

    /** @param disks how much is free where */
    Backrest(Home home, OsAccount account, Ticker ticker, Function<Path, Optional<Disk>> disks) {
        this.home = home;
        this.ticker = ticker;
        files = new BackrestFiles(home);
        commands = new Commands(account, home.directory());
        inspection = DataInspection.of(home, account);
        restore = new BackrestRestore(home, account, inspection);
        room = new RepositoryRoom(home, disks);
        backup = new BackrestBackup(home, account, ticker);
    }

    @Override
    public ArchiveReport look(ServerSettings settings, boolean leads) {
        var lack = lack(settings, 0);
        hold(lack.isPresent());
        var takesOver = leads && !isReady(settings);
        var obstacle = lack.isEmpty() && takesOver ? makeReady(settings) : lack.filter(_ -> leads);
        if (!leads && lack.isEmpty() && !isShared(settings) && streams(settings)) {
            archiveOwed(settings);
        }
        var found = stanza(commands, files, settings.instance().cluster()).report(inspection.system());
        var done = leads && obstacle.isEmpty() && found.trouble().isEmpty();
        ready = settings.cluster().around().backups().filter(_ -> done);
        if (takesOver && done) {
            found.archivedUpTo().ifPresent(this::archiveAfter);
        }
        var trouble = obstacle.or(found::trouble)
                .map(said -> lacking(settings).orElse(said))
                .or(() -> leads ? waiting(settings) : Optional.empty());
        return new ArchiveReport(found.backups(), found.archivedUpTo(), trouble, goesOnFrom.filter(_ -> leads));
    }

    private Optional<String> lack(ServerSettings settings, long bytes) {
        return settings.cluster().around().backups().flatMap(backups -> room.lack(backups, bytes));
    }

    /** Whether WAL is let go. Once there is room again the archive is gone on with as by a new leader, who looks for what is missing. */
    private void hold(boolean isFull) {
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

    /** What a backup adds to the repository, by the last full one; the first may be as large as the data. */
    private long expectedBytes(ServerSettings settings, BackupType type) {
        var before =
                stanza(commands, files, settings.instance().cluster()).report(inspection.system()).backups().stream()
                        .filter(backup -> backup.type() == BackupType.FULL)
                        .reduce((_, newer) -> newer);
        if (before.isPresent()) {
            return type == BackupType.FULL ? before.get().storedBytes() : 0;
        }
        return ServerFiles.size(home.data());
    }

    /** What pgBackRest does not name. */
    private static Optional<String> lacking(ServerSettings settings) {
        return settings.cluster()
                .around()
                .backups()
                .flatMap(BackupSpec::s3)
                .flatMap(S3Spec::authorities)
                .filter(file -> !Files.isReadable(Path.of(file)))
                .map("cannot reach the backup repository: %s (storage_ca_file) does not exist on this host"::formatted);
    }

    private boolean isReady(ServerSettings settings) {
        return ready.isPresent() && ready.equals(settings.cluster().around().backups());
    }

    /** What the repository has of a cluster. */
    static Stanza stanza(Commands commands, BackrestFiles files, ClusterName cluster) {
        var words = files.command(cluster, "--output=json", "--log-level-console=off", "info");
        return switch (commands.run(words, LONGEST_LOOK)) {
            case Commands.Ran.Exited exited when exited.succeeded() -> parsed(exited.output());
            case Commands.Ran.Exited exited -> Stanza.troubled(errors(exited));
            case Commands.Ran.TimedOut _ -> Stanza.troubled("the backup repository timed out");
            case Commands.Ran.NotStarted(var why) -> Stanza.troubled(why);
        };
    }

    /** Does nothing where it was done before. */
    private Optional<String> makeReady(ServerSettings settings) {
        var obstacle = run(settings, "stanza-create");
        return obstacle.isEmpty()
                ? obstacle
                : owner(settings).map(other -> takeOver(settings, other)).orElse(obstacle);
    }

    /** The other system of the same name whose WAL the repository expects. */
    private Optional<SystemIdentifier> owner(ServerSettings settings) {
        return inspection
                .system()
                .flatMap(ours -> stanza(commands, files, settings.instance().cluster())
                        .current()
                        .map(Stanza.Archive::system)
                        .filter(system -> !system.equals(ours)));
    }

    /** What the other one has there stays, but it can archive nothing any more: so it has to be gone, and not only elsewhere. */
    private Optional<String> takeOver(ServerSettings settings, SystemIdentifier other) {
        if (settings.former().filter(other::equals).isPresent()) {
            LOG.info("the repository has backups of an earlier cluster with this name; they are kept");
            return run(settings, "stanza-upgrade");
        }
        return Optional.of(
                "the repository belongs to another cluster named %s (system identifier %s); if that cluster no longer exists, run on this host (its backups are kept): %s"
                        .formatted(
                                settings.instance().cluster(),
                                other,
                                String.join(" ", files.command(settings, "stanza-upgrade"))));
    }

    /** What is in the way of a command; empty when it did its work. */
    private Optional<String> run(ServerSettings settings, String command) {
        var words = files.command(settings, "--log-level-console=off", command);
        return switch (commands.run(words, LONGEST_LOOK)) {
            case Commands.Ran.Exited exited when exited.succeeded() -> Optional.empty();
            case Commands.Ran.Exited exited -> Optional.of(errors(exited));
            case Commands.Ran.TimedOut _ -> Optional.of("the backup repository timed out");
            case Commands.Ran.NotStarted(var why) -> Optional.of(why);
        };
    }

    /** Then whoever leads next hands in what is owed. */
    private static boolean isShared(ServerSettings settings) {
        return settings.cluster().around().backups().flatMap(BackupSpec::s3).isPresent();
    }

    /** By that it is known that the WAL of this server is the cluster's. */
    private boolean streams(ServerSettings settings) {
        try (var sql = new Sql(() -> Sql.Target.superuser(home, settings), ticker)) {
            return sql.ask(ANSWER, Backrest::streams).toOptional().orElse(false);
        }
    }

    private static boolean streams(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(
                        "SELECT FROM pg_catalog.pg_stat_wal_receiver WHERE status = 'streaming'")) {
            return rows.next();
        }
    }

    /** Whoever has led did not wait for the archive when another took over. What takes longer is gone on with at the next look. */
    private void archiveOwed(ServerSettings settings) {
        var deadline = Deadline.in(LONGEST_HANDOVER, ticker);
        try {
            for (var file : UnarchivedWal.owed(home.data())) {
                if (deadline.hasPassed()) {
                    return;
                }
                var words = files.command(settings, "--log-level-console=off", "archive-push", file.toString());
                if (!(commands.run(words, LONGEST_LOOK) instanceof Commands.Ran.Exited exited) || !exited.succeeded()) {
                    LOG.info("{} is not in the archive yet", file.getFileName());
                    return;
                }
                UnarchivedWal.isArchived(file);
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("cannot archive the WAL left from this server's time as primary: {}", e.toString());
        }
    }

    private void archiveAfter(String newest) {
        try {
            goesOnFrom = UnarchivedWal.afterGap(home.data(), newest);
            goesOnFrom.ifPresent(first -> LOG.warn(
                    "WAL between {} and {} was removed before it was archived, so recovery cannot pass this gap: take a new backup",
                    newest,
                    first));
            var owed = UnarchivedWal.handIn(home.data(), newest);
            if (!owed.isEmpty()) {
                LOG.info("{} WAL files starting at {} may not be archived yet", owed.size(), owed.getFirst());
            }
        } catch (IOException | UncheckedIOException unreadable) {
            LOG.warn("cannot find the WAL that the previous primary left unarchived: {}", unreadable.toString());
        }
    }

    private static Stanza parsed(String output) {
        try {
            return BackrestInfo.parse(output);
        } catch (IllegalArgumentException unreadable) {
            return Stanza.troubled(String.valueOf(unreadable.getMessage()));
        }
    }

    private Optional<String> waiting(ServerSettings settings) {
        try (var sql = new Sql(() -> Sql.Target.superuser(home, settings), ticker)) {
            return sql.ask(ANSWER, Backrest::waiting).toOptional().flatMap(trouble -> trouble);
        }
    }

    private static Optional<String> waiting(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery(WAITING)) {
            row.next();
            if (row.getBoolean(1)) {
                return Optional.of("WAL is not archived until PostgreSQL is restarted (archive_mode)");
            }
            return row.getBoolean(2)
                    ? Optional.of("WAL archiving is failing: %d files are pending".formatted(row.getLong(3)))
                    : Optional.empty();
        }
    }

    @Override
    public Outcome take(ServerSettings settings, BackupType type, Consumer<Progress> progress) {
        if (!isReady(settings)) {
            var obstacle = makeReady(settings);
            if (obstacle.isPresent()) {
                return new Outcome.Failed(obstacle.get());
            }
        }
        var lack = lack(settings, expectedBytes(settings, type));
        if (lack.isPresent()) {
            return new Outcome.Failed(lack.get());
        }
        var outcome = backup.take(settings, type, progress);
        if (outcome instanceof Outcome.Done) {
            goesOnFrom = Optional.empty();
        }
        return outcome;
    }

    @Override
    public Outcome restore(
            ServerSettings settings, OperationId operation, Restoration restoration, Consumer<Progress> progress) {
        archiveLatest(settings);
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

    /**
     * A target of a moment ago lies in a WAL file that is not full yet. A leader has it archived now; where that does not work, or there is
     * none, what was archived before is all there is.
     */
    private void archiveLatest(ServerSettings settings) {
        var ran = commands.run(files.command(settings, "--log-level-console=off", "check"), LONGEST_LOOK);
        if (!(ran instanceof Commands.Ran.Exited exited)) {
            LOG.info(
                    "the latest WAL was not archived before the restore: {}",
                    ran instanceof Commands.Ran.NotStarted(var why) ? why : "pgbackrest check timed out");
        } else if (!exited.succeeded()) {
            LOG.info("the latest WAL was not archived before the restore: {}", errors(exited));
        }
    }

    /** How much is copied, of 1, by a line such as {@code DETAIL: backup file /data/base/5/1255 (768KB, 3.42%) checksum ...}. */
    static Optional<Double> share(String line) {
        var match = PERCENT.matcher(line);
        return match.find() ? Optional.of(Double.parseDouble(match.group(1)) / 100) : Optional.empty();
    }

    /** What pgBackRest says went wrong, on one line. */
    static String errors(Commands.Ran.Exited exited) {
        if (exited.errors().contains("failed to execute") || exited.code() == 127) {
            return "pgbackrest is not installed (Debian: apt-get install pgbackrest): nothing is archived";
        }
        var said = BackrestInfo.brief(exited.errors()
                .lines()
                .dropWhile(line -> !line.contains("ERROR:"))
                .collect(Collectors.joining("\n")));
        return "pgBackRest: " + (said.isEmpty() ? "exit code " + exited.code() : said);
    }
}
