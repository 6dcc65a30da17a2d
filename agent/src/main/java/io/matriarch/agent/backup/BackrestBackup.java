package io.matriarch.agent.backup;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.system.DiskSpace;
import io.matriarch.agent.system.Durations;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackrestVersion;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.id.InstanceId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@code pgbackrest backup} for each repository. */
public final class BackrestBackup {

    /** The annotation that names the instance whose files a backup has copied. */
    static final String INSTANCE = "instance";

    /** The annotation that says why a backup was not taken from a standby, although that is declared. */
    static final String FALLBACK = "standby-fallback";

    private static final Logger LOG = LoggerFactory.getLogger(BackrestBackup.class);
    private static final Duration SHORT_COMMAND = Duration.ofSeconds(30);

    private final Home home;
    private final BackrestFiles files;
    private final ProgramRunner commands;
    private final BackupStandby standby;
    private final RepositorySpace space;

    public BackrestBackup(Home home, OsAccount account, Ticker ticker) {
        this.home = home;
        files = new BackrestFiles(home);
        commands = new ProgramRunner(account, home.directory());
        standby = new BackupStandby(home, commands, ticker);
        space = new RepositorySpace(home, DiskSpace::at);
    }

    /** Whether a repository can take a backup. */
    public sealed interface Target {
        record Ready(StanzaOwner owner) implements Target {}

        record Unusable(String why) implements Target {}
    }

    /** @param share receives the copied fraction, from 0 to 1 */
    private record Job(
            ServerSettings settings,
            BackupSpec backups,
            int repository,
            Target target,
            BackupType type,
            Consumer<Double> share) {}

    /** Fails unless every repository has the backup. */
    public Outcome take(ServerSettings settings, List<Target> targets, BackupType type, Consumer<Progress> progress) {
        var backups = settings.cluster().sidecars().backups().orElse(BackupSpec.LOCAL);
        var bytes = ServerFiles.size(home.data());
        var total = Optional.of(bytes * backups.repositories());
        var jobs = IntStream.rangeClosed(1, Math.min(backups.repositories(), targets.size()))
                .mapToObj(repository -> new Job(
                        settings,
                        backups,
                        repository,
                        targets.get(repository - 1),
                        type,
                        share -> progress.accept(new Progress((long) ((repository - 1 + share) * bytes), total))))
                .toList();
        return jobs.size() == 1 ? take(jobs.getFirst()) : takeEach(jobs);
    }

    private Outcome takeEach(List<Job> jobs) {
        var results = new ArrayList<String>();
        var failed = false;
        for (var job : jobs) {
            var failure = obstacle(job).or(() -> failure(take(job)));
            if (Thread.currentThread().isInterrupted()) {
                return new Outcome.Failed("cancelled");
            }
            results.add("repository %d: %s".formatted(job.repository(), failure.orElse("completed")));
            failed |= failure.isPresent();
        }
        return failed ? new Outcome.Failed(String.join("; ", results)) : new Outcome.Done();
    }

    private Optional<String> obstacle(Job job) {
        return space.shortage(job.backups(), job.repository(), expectedBytes(job));
    }

    /**
     * Estimates the size of a backup in a directory from the last full one there. The first may be as large as the data
     * directory.
     */
    private long expectedBytes(Job job) {
        if (job.backups().isRemote(job.repository())) {
            return 0;
        }
        var path = Optional.ofNullable(BackrestOptions.repository(job.backups(), job.repository())
                        .get("path"))
                .map(Path::of)
                .orElse(home.directory().resolve("backup"));
        try (var labels =
                Files.list(path.resolve("backup/" + job.settings().instance().cluster()))) {
            return labels.filter(
                            label -> label.toString().endsWith("F") && Files.exists(label.resolve("backup.manifest")))
                    .max(Comparator.naturalOrder())
                    .map(full -> job.type() == BackupType.FULL ? ServerFiles.size(full) : 0)
                    .orElseGet(() -> ServerFiles.size(home.data()));
        } catch (IOException | UncheckedIOException noStanza) {
            return ServerFiles.size(home.data());
        }
    }

    private Outcome take(Job job) {
        return switch (job.target()) {
            case Target.Ready(var owner) -> take(job, owner);
            case Target.Unusable(var why) -> new Outcome.Failed(why);
        };
    }

    private Outcome take(Job job, StanzaOwner owner) {
        var port = job.backups().options().standbyPort();
        if (port.isEmpty()) {
            return copy(job, owner, job.settings().instance(), List.of());
        }
        return switch (standby.choose(job.settings(), port.get())) {
            case BackupStandby.Choice.None(var why) -> fallBack(job, owner, why);
            case BackupStandby.Choice.Found(var instance, var arguments) -> {
                var outcome = copy(job, owner, instance, arguments);
                yield outcome instanceof Outcome.Failed(var why)
                        ? fallBack(job, owner, instance + ": " + why)
                        : outcome;
            }
        };
    }

    private Outcome fallBack(Job job, StanzaOwner owner, String why) {
        LOG.warn("taking the backup from the primary instead of a standby: {}", why);
        return copy(job, owner, job.settings().instance(), List.of(annotation(FALLBACK, why)));
    }

    private Outcome copy(Job job, StanzaOwner owner, InstanceId source, List<String> arguments) {
        var words = new ArrayList<>(files.commandIn(
                job.repository(),
                job.settings(),
                "--repo=" + job.repository(),
                "--type=" + job.type().word(),
                annotation(INSTANCE, source.value()),
                owner.annotation(),
                "--log-level-console=off",
                "--log-level-stderr=detail",
                "--no-log-timestamp",
                "--no-expire-auto"));
        words.addAll(arguments);
        if (job.backups().options().standbyPort().isPresent()) {
            // The files of an aborted backup may be another instance's.
            words.add("--no-resume");
        }
        if (usesBlocks(job)) {
            words.add("--" + BackrestOptions.prefix(job.repository()) + "block");
        }
        words.add("backup");
        var ran = commands.runWhileActive(
                words,
                Map.of("TZ", labelZone(job)),
                BackrestFiles.IDLE,
                line -> BackrestInfo.progressFraction(line).ifPresent(job.share()));
        var outcome = outcome(ran);
        if (outcome instanceof Outcome.Done) {
            LOG.info("completed {} backup of {} in repository {}", job.type().word(), source, job.repository());
        }
        return outcome;
    }

    /** The directories are listed, because pgBackRest also counts the label of an aborted backup. */
    private String labelZone(Job job) {
        var zone = new LabelZone(InstantSource.system().instant());
        var listed = commands.run(
                files.commandIn(
                        job.repository(),
                        job.settings(),
                        "--repo=" + job.repository(),
                        "--filter=" + zone.laterLabels(),
                        "repo-ls",
                        "backup/" + job.settings().instance().cluster()),
                SHORT_COMMAND);
        return zone.after(listed instanceof ProgramRunner.Result.Exited exited ? exited.output() : "");
    }

    private boolean usesBlocks(Job job) {
        if (BackrestOptions.wantsBlocks(job.backups(), job.repository())
                && commands.run(List.of(BackrestFiles.PROGRAM, "version"), SHORT_COMMAND)
                        instanceof ProgramRunner.Result.Exited exited) {
            var version = BackrestVersion.parse(exited.output());
            version.flatMap(installed -> installed.limitation(job.backups())).ifPresent(LOG::warn);
            return version.filter(BackrestVersion::hasBlocks).isPresent();
        }
        return false;
    }

    private static String annotation(String key, String value) {
        return "--annotation=" + key + "=" + value;
    }

    private static Outcome outcome(ProgramRunner.Result ran) {
        return switch (ran) {
            case ProgramRunner.Result.Exited exited when exited.succeeded() -> new Outcome.Done();
            case ProgramRunner.Result.Exited exited -> new Outcome.Failed(BackrestInfo.errors(exited));
            case ProgramRunner.Result.TimedOut _ ->
                new Outcome.TimedOut(
                        "the backup was cancelled, or did nothing for " + Durations.text(BackrestFiles.IDLE));
            case ProgramRunner.Result.NotStarted(var why) -> new Outcome.Failed(why);
        };
    }

    private static Optional<String> failure(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done _ -> Optional.empty();
            case Outcome.Failed(var why) -> Optional.of(why);
            case Outcome.TimedOut(var why) -> Optional.of(why);
        };
    }
}
