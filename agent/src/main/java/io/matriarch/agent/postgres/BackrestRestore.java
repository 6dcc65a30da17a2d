package io.matriarch.agent.postgres;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.protocol.agent.ArchiveReport.Backup;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.RecoveryTarget;
import io.matriarch.protocol.spec.Restoration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a data directory of another time. Recovery is left to PostgreSQL without a postmaster: it applies the WAL up to the target, begins a
 * timeline, and ends. Nobody can connect to it, so it needs no authority, and the server in use goes on beside it.
 */
final class BackrestRestore {

    private static final Logger LOG = LoggerFactory.getLogger(BackrestRestore.class);

    /** What PostgreSQL says then. */
    private static final String MISSED = "recovery ended before configured recovery target was reached";

    private static final Duration LONGEST = Duration.ofDays(2);
    private static final Duration QUESTION = Duration.ofMinutes(10);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSSSx");

    /** Beyond the backup: WAL comes and goes while it is applied. */
    private static final long SPARE_BYTES = 512L << 20;

    /**
     * Its own settings are those of the backup. What only matters to a server in use is kept small, and a hot standby would insist on the
     * connections that its primary had.
     */
    private static final List<String> ALONE = List.of(
            "listen_addresses=",
            "unix_socket_directories=",
            "shared_buffers=128MB",
            "huge_pages=off",
            "hot_standby=off",
            // The certificate of the instance that was backed up is on another host.
            "ssl=off",
            "synchronous_standby_names=",
            // Whoever cannot be given the password makes a server that nobody could log in to.
            "exit_on_error=on",
            "log_destination=stderr",
            // What it says may end up in the journal, and it is told a password.
            "log_statement=none",
            "log_min_error_statement=panic",
            "log_min_duration_statement=-1",
            "logging_collector=off");

    private final Home home;
    private final BackrestFiles backrest;
    private final ServerFiles files;
    private final Commands commands;
    private final DataInspection inspection;
    private final DataReplacement replacement;

    /** @param inspection of the data in use */
    BackrestRestore(Home home, OsAccount account, DataInspection inspection) {
        this.home = home;
        this.inspection = inspection;
        backrest = new BackrestFiles(home);
        files = new ServerFiles(account);
        commands = new Commands(account, home.directory());
        replacement = new DataReplacement(home.data(), files);
    }

    /**
     * Makes the data where {@link RestoredData#of} says. What earlier restores have made and nobody has taken is deleted.
     *
     * @param cluster whose backup
     * @param settings the superuser's password is theirs afterwards, whatever it was then
     */
    Outcome make(
            ServerSettings settings,
            ClusterName cluster,
            OperationId operation,
            Restoration restoration,
            Consumer<Progress> progress) {
        var stanza = Backrest.stanza(commands, backrest, cluster);
        if (stanza.archives().isEmpty() && stanza.trouble().isPresent()) {
            return new Outcome.Failed(stanza.trouble().get());
        }
        var histories = new ArchivedHistory(commands, backrest, cluster);
        var inVain = new ArrayList<String>();
        var missed = Optional.<Outcome>empty();
        while (true) {
            var choice = BackupChoice.of(
                    cluster,
                    stanza,
                    inspection.system(),
                    restoration,
                    archive -> histories.of(archive, restoration.timeline()),
                    inVain);
            if (choice instanceof BackupChoice.None(var why)) {
                return missed.orElseGet(() -> new Outcome.Failed(why));
            }
            var backup = ((BackupChoice.Found) choice).backup();
            var outcome = make(settings, cluster, operation, restoration, backup, progress);
            if (!isMissed(outcome) || !mayLieBefore(backup, restoration)) {
                return outcome;
            }
            LOG.info(
                    "recovery target {} was not reached from backup {}: trying the previous backup",
                    restoration.target().sentence(),
                    backup.label());
            inVain.add(backup.label());
            missed = Optional.of(outcome);
        }
    }

    /** Without a data directory the restored data were about to take its place, so they stay. */
    void discard(OperationId operation) throws IOException {
        for (var attempt : ServerFiles.siblings(home.data(), RestoredData.BEING_MADE + operation + "-")) {
            replacement.delete(attempt);
        }
        if (Files.exists(home.data())) {
            replacement.delete(RestoredData.of(home.data(), operation));
        }
    }

    /** Whether the WAL ended before the target came. */
    private static boolean isMissed(Outcome outcome) {
        return outcome instanceof Outcome.Failed(var why) && why.contains(MISSED);
    }

    /** No backup says which restore points and transactions came before it. */
    private static boolean mayLieBefore(Backup backup, Restoration restoration) {
        return restoration.backup().filter(backup.label()::equals).isEmpty()
                && (restoration.target() instanceof RecoveryTarget.RestorePoint
                        || restoration.target() instanceof RecoveryTarget.Transaction);
    }

    private Outcome make(
            ServerSettings settings,
            ClusterName cluster,
            OperationId operation,
            Restoration restoration,
            Backup backup,
            Consumer<Progress> progress) {
        // What an agent has begun that was killed since may still be written to: never in the same place.
        var attempt = operation + "-" + ProcessHandle.current().pid();
        var target = home.data().resolveSibling(home.data().getFileName() + RestoredData.BEING_MADE + attempt);
        try {
            for (var infix : List.of(RestoredData.BEING_MADE, RestoredData.MADE)) {
                for (var earlier : ServerFiles.siblings(home.data(), infix)) {
                    replacement.delete(earlier);
                }
            }
            var parent = Objects.requireNonNull(home.data().getParent());
            var free = Files.getFileStore(parent).getUsableSpace();
            if (free < backup.bytes() + SPARE_BYTES) {
                return new Outcome.Failed(
                        "not enough disk space to restore next to the current data directory: %d bytes needed, %d free in %s"
                                .formatted(backup.bytes() + SPARE_BYTES, free, parent));
            }
            var contents = contents(cluster, backup);
            var younger = Tablespaces.links(home.data()).entrySet().stream()
                    .filter(link -> !contents.tablespaces()
                            .containsKey(link.getKey().getFileName().toString()))
                    .findFirst();
            if (younger.isPresent() && !(restoration.target() instanceof RecoveryTarget.EndOfBackup)) {
                return new Outcome.Failed(
                        ("the tablespace in %s was created after backup %s, and replaying that would overwrite its files, which are in use:"
                                        + " restore from a later backup, or into a new cluster on other hosts (pg_pitr)")
                                .formatted(younger.get().getValue(), backup.label()));
            }
            var outcome = copy(cluster, options(restoration), target, backup, contents, progress);
            if (outcome instanceof Outcome.Done) {
                outcome = recover(settings, target);
            }
            if (outcome instanceof Outcome.Done) {
                new WalVolume(files)
                        .moveOut(
                                target,
                                settings,
                                attempt + "-"
                                        + Long.toHexString(Files.getLastModifiedTime(target)
                                                .toMillis()));
                RestoredData.mark(files, target, operation);
                files.rename(target, RestoredData.of(home.data(), operation));
            } else {
                replacement.delete(target);
            }
            return outcome;
        } catch (IOException e) {
            return new Outcome.Failed("cannot write the restored data: " + e.getMessage());
        }
    }

    /**
     * Makes in {@code fresh} what pg_basebackup would: the newest backup on the way to {@code leader}, with the WAL that makes it consistent.
     */
    Outcome asReplica(ClusterName cluster, Fitness.Past leader, Path fresh, Consumer<Progress> progress)
            throws IOException {
        var newest = Backrest.stanza(commands, backrest, cluster)
                .current()
                .filter(archive -> archive.system().equals(leader.system()))
                .stream()
                .flatMap(archive -> archive.backups().reversed().stream())
                .filter(kept ->
                        leader.history().passes(kept.timeline(), kept.backup().to()))
                .findFirst();
        if (newest.isEmpty()) {
            return new Outcome.Failed("the repository has no backup in the primary's timeline history");
        }
        var backup = newest.get().backup();
        var timeline = newest.get().timeline();
        var outcome = copy(cluster, List.of("--type=none"), fresh, backup, contents(cluster, backup), progress);
        if (!(outcome instanceof Outcome.Done)) {
            return outcome;
        }
        var segmentBytes = ControlBytes.read(fresh.resolve("global/pg_control"))
                .orElseThrow(() -> new IOException("cannot read the backup's pg_control"))
                .segmentBytes();
        var names = new ArrayList<String>();
        for (var segment = backup.from().value() / segmentBytes;
                segment <= (backup.to().value() - 1) / segmentBytes;
                segment++) {
            names.add(Quarantine.segmentName(timeline, new Lsn(segment * segmentBytes), segmentBytes));
        }
        if (timeline.value() > 1) {
            names.add(TimelineHistory.fileName(timeline));
        }
        for (var name : names) {
            var words = backrest.command(
                    cluster,
                    "--pg1-path=" + fresh,
                    "archive-get",
                    name,
                    fresh.resolve("pg_wal").resolve(name).toString());
            if (!(commands.run(words, QUESTION) instanceof Commands.Ran.Exited exited && exited.succeeded())) {
                return new Outcome.Failed(
                        "cannot fetch %s of backup %s from the archive".formatted(name, backup.label()));
            }
        }
        LOG.info("restored backup {} as a replica", backup.label());
        return outcome;
    }

    /** @param tablespaces their locations by oid */
    private record Contents(int major, SortedMap<String, Path> tablespaces) {}

    private Contents contents(ClusterName cluster, Backup backup) throws IOException {
        var words = backrest.command(
                cluster, "--output=json", "--log-level-console=off", "--set=" + backup.label(), "info");
        if (!(commands.run(words, QUESTION) instanceof Commands.Ran.Exited exited && exited.succeeded())) {
            throw new IOException("cannot read the manifest of backup %s".formatted(backup.label()));
        }
        var stanza = new ObjectMapper().readTree(exited.output()).path(0);
        var major = 0;
        var tablespaces = new TreeMap<String, Path>();
        for (var one : stanza.path("backup")) {
            if (one.path("label").asText().equals(backup.label())) {
                one.path("tablespace")
                        .forEach(space -> tablespaces.put(
                                space.path("oid").asText(),
                                Path.of(space.path("destination").asText())));
                for (var system : stanza.path("db")) {
                    major = system.path("id").equals(one.path("database").path("id"))
                            ? system.path("version").asInt()
                            : major;
                }
            }
        }
        return new Contents(major, tablespaces);
    }

    private Outcome copy(
            ClusterName cluster,
            List<String> options,
            Path target,
            Backup backup,
            Contents contents,
            Consumer<Progress> progress)
            throws IOException {
        var words = new ArrayList<>(List.of(
                "--pg1-path=" + target,
                "--set=" + backup.label(),
                "--log-level-console=off",
                "--log-level-stderr=detail",
                "--no-log-timestamp"));
        words.addAll(options);
        var holdings = replacement.holdings(target, contents.tablespaces().values(), contents.major());
        contents.tablespaces()
                .forEach((oid, location) -> words.add("--tablespace-map=" + oid + "=" + holdings.get(location)));
        words.add("restore");
        var ran = commands.run(
                backrest.command(cluster, words.toArray(String[]::new)),
                Map.of(),
                LONGEST,
                line -> Backrest.share(line)
                        .ifPresent(share -> progress.accept(
                                new Progress((long) (share * backup.bytes()), Optional.of(backup.bytes())))));
        return switch (ran) {
            case Commands.Ran.Exited exited when exited.succeeded() -> new Outcome.Done();
            case Commands.Ran.Exited exited -> new Outcome.Failed(Backrest.errors(exited));
            case Commands.Ran.TimedOut _ ->
                new Outcome.Failed("pgbackrest restore took more than " + Durations.text(LONGEST));
            case Commands.Ran.NotStarted(var why) -> new Outcome.Failed(why);
        };
    }

    /** Those of pgBackRest that say up to where. */
    static List<String> options(Restoration restoration) {
        var options = new ArrayList<String>();
        restoration.timeline().ifPresent(timeline -> options.add("--target-timeline=" + timeline));
        if (restoration.exclusive()) {
            options.add("--target-exclusive");
        }
        options.addAll(
                switch (restoration.target()) {
                    case RecoveryTarget.Moment(var at) -> to("time", TIME.format(at.atOffset(ZoneOffset.UTC)));
                    case RecoveryTarget.Position(var lsn) -> to("lsn", lsn.toString());
                    case RecoveryTarget.Transaction(var xid) -> to("xid", Long.toString(xid));
                    case RecoveryTarget.RestorePoint(var name) -> to("name", name);
                    case RecoveryTarget.EndOfBackup() -> List.of("--type=immediate", "--target-action=promote");
                    case RecoveryTarget.EndOfWal() -> List.of("--type=default");
                });
        return options;
    }

    private static List<String> to(String type, String target) {
        return List.of("--type=" + type, "--target=" + target, "--target-action=promote");
    }

    private Outcome recover(ServerSettings settings, Path target) throws IOException {
        var version =
                Integer.parseInt(Files.readString(target.resolve("PG_VERSION")).strip());
        if (!(Programs.find(home.binDirectories(), Optional.of(version))
                instanceof Programs.Search.Found(var programs))) {
            return new Outcome.Failed(
                    "the backup needs PostgreSQL %d, which is not installed on this host".formatted(version));
        }
        var words = new ArrayList<>(List.of(programs.of("postgres").toString(), "--single", "-D", target.toString()));
        ALONE.forEach(setting -> words.addAll(List.of("-c", setting)));
        words.add("template1");
        var input = home.secrets().resolve("restore.sql");
        files.directory(home.secrets());
        files.write(
                input,
                "ALTER ROLE %s PASSWORD %s\n"
                        .formatted(
                                Configuration.SUPERUSER,
                                Quoting.literal(ScramVerifier.of(
                                        settings.postgresPassword().value()))));
        try {
            return recovered(commands.run(words, input, LONGEST), target);
        } finally {
            Files.deleteIfExists(input);
        }
    }

    private static Outcome recovered(Commands.Ran ran, Path target) {
        return switch (ran) {
            case Commands.Ran.Exited exited
            when exited.succeeded() && !Files.exists(target.resolve("recovery.signal")) -> new Outcome.Done();
            case Commands.Ran.Exited exited -> new Outcome.Failed(whyNotRecovered(exited));
            case Commands.Ran.TimedOut _ -> new Outcome.Failed("recovery took more than " + Durations.text(LONGEST));
            case Commands.Ran.NotStarted(var why) -> new Outcome.Failed(why);
        };
    }

    private static String whyNotRecovered(Commands.Ran.Exited exited) {
        var fatal = exited.errors()
                .lines()
                .filter(line -> line.contains("FATAL:") || line.contains("PANIC:"))
                .map(line -> line.replaceFirst(".*(FATAL|PANIC): *", ""))
                .collect(Collectors.joining("; "));
        return "PostgreSQL could not recover the backup: " + (fatal.isEmpty() ? "exit code " + exited.code() : fatal);
    }
}
