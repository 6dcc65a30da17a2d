package io.matriarch.agent.backup;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.backup.SystemArchive;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.job.SideJob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The repositories that this host can read. Each has a copy of pgbackrest.conf that names no other one, so that what is restored is known to
 * come from there. The copies of the last few that are no longer declared stay, for restores to the time before the change.
 */
public final class Repositories {

    private static final Pattern OPTION = Pattern.compile("repo(\\d)-(.*)", Pattern.DOTALL);
    private static final Pattern LOCATION =
            Pattern.compile("repo1-(type|path|\\w+-(bucket|container|endpoint|account|host|port))=.*");
    private static final int MAX_FORMER = 3;
    private static final Duration LONGEST_CATCH_UP = Duration.ofMinutes(10);
    private static final Duration FORMER_TIMEOUT = Duration.ofSeconds(30);

    /** The agent has one instance for clones and one for all else. */
    private static final Object WRITING = new Object();

    private final Home home;
    private final BackrestFiles backrest;
    private final ServerFiles files;
    private final ProgramRunner commands;
    private final Ticker ticker;
    private final Map<String, BackrestRepository> opened = new ConcurrentHashMap<>();
    private final Map<BackrestRepository, FutureTask<BackupCatalog.Repository>> overdue = new ConcurrentHashMap<>();

    private volatile Consumer<Duration> beforeReading = _ -> {};

    public Repositories(Home home, OsAccount account, Ticker ticker) {
        this.home = home;
        this.ticker = ticker;
        backrest = new BackrestFiles(home);
        files = new ServerFiles(account);
        commands = new ProgramRunner(account, home.directory());
    }

    public List<BackrestRepository> declared(ClusterName cluster) throws IOException {
        return all(cluster).stream().filter(Repositories::isDeclared).toList();
    }

    /** The repositories that a drill or a branch may restore from; without a job, those of a restore. */
    public List<BackrestRepository> of(ServerSettings settings, Optional<SideJob.Work> job) throws IOException {
        var cluster = settings.instance().cluster();
        return switch (job.orElse(null)) {
            case SideJob.Drill drill ->
                List.of(declared(cluster).stream()
                        .skip(drill.repository() - 1L)
                        .findFirst()
                        .orElseThrow(() -> new IOException("this host has no repository " + drill.repository())));
            case SideJob.Branch branch when branch.restoration().isEmpty() -> declared(cluster);
            case SideJob.Branch _ -> withOtherSite(settings);
            case null, default -> all(cluster);
        };
    }

    private List<BackrestRepository> withOtherSite(ServerSettings settings) throws IOException {
        var cluster = settings.instance().cluster();
        var all = new ArrayList<>(all(cluster));
        for (var own : declared(cluster)) {
            BackrestFiles.stanzas(settings).stream()
                    .filter(stanza -> !stanza.equals(cluster))
                    .forEach(peer -> all.add(opened.computeIfAbsent(
                            "%s %s %s".formatted(own.configuration(), own.name(), peer),
                            _ -> new BackrestRepository("peer-" + own.name(), own.configuration(), peer, commands))));
        }
        return all;
    }

    private static boolean isDeclared(BackrestRepository repository) {
        return repository.name().startsWith("repo");
    }

    /** All repositories, the declared ones first. */
    public List<BackrestRepository> all(ClusterName cluster) throws IOException {
        synchronized (WRITING) {
            if (!Files.exists(backrest.configuration())) {
                throw new IOException("pgBackRest is not configured on this host yet");
            }
            var directory = backrest.directory().resolve("repositories");
            files.directory(directory);
            var names = new LinkedHashMap<Path, String>();
            var lines = Files.readAllLines(backrest.configuration());
            for (var number : lines.stream()
                    .map(OPTION::matcher)
                    .filter(Matcher::matches)
                    .map(option -> option.group(1))
                    .distinct()
                    .sorted()
                    .toList()) {
                var own = linesOf(number, lines);
                var file = fileOf(backrest, own);
                files.update(file, String.join("\n", own) + "\n");
                Files.setLastModifiedTime(file, Files.getLastModifiedTime(backrest.configuration()));
                names.put(file, "repo" + number);
            }
            addFormer(directory, names);
            return names.entrySet().stream()
                    .map(entry -> opened.computeIfAbsent(
                            entry + " " + cluster,
                            _ -> new BackrestRepository(entry.getValue(), entry.getKey(), cluster, commands)))
                    .toList();
        }
    }

    /** Makes the stanza that has been moved from that repository to {@code root} a former repository. */
    public void addFormer(BackrestRepository repository, Path root) throws IOException {
        var lines = movedTo(repository, root);
        files.write(fileOf(backrest, lines), String.join("\n", lines) + "\n");
    }

    public void removeFormer(BackrestRepository repository, Path root) throws IOException {
        Files.deleteIfExists(fileOf(backrest, movedTo(repository, root)));
    }

    private static List<String> movedTo(BackrestRepository repository, Path root) throws IOException {
        return Files.readAllLines(repository.configuration()).stream()
                .map(line -> line.startsWith(BackrestRepository.PATH) ? BackrestRepository.PATH + root : line)
                .toList();
    }

    /** {@code action} is given a time limit, and brings a mirror up to date before each {@link #read}. */
    public void beforeReading(Consumer<Duration> action) {
        beforeReading = action;
    }

    /** The lines of pgbackrest.conf with only that repository, as repository 1. */
    static List<String> linesOf(String number, List<String> lines) {
        return lines.stream().flatMap(line -> asOnly(number, line)).toList();
    }

    /** The file for those lines, which is named by the location of their repository. */
    static Path fileOf(BackrestFiles backrest, List<String> lines) {
        var location =
                lines.stream().filter(LOCATION.asMatchPredicate()).sorted().toList();
        return backrest.directory().resolve("repositories/%08x.conf".formatted(location.hashCode()));
    }

    private static Stream<String> asOnly(String number, String line) {
        var option = OPTION.matcher(line);
        return option.matches()
                ? Stream.of("repo1-" + option.group(2))
                        .filter(_ -> option.group(1).equals(number))
                : Stream.of(line);
    }

    private static void addFormer(Path directory, Map<Path, String> names) throws IOException {
        var most = names.size() + MAX_FORMER;
        try (var entries = Files.list(directory)) {
            for (var file : entries.filter(file -> file.toString().endsWith(".conf") && !names.containsKey(file))
                    .sorted(Comparator.comparingLong(file -> -file.toFile().lastModified()))
                    .toList()) {
                if (names.size() < most) {
                    names.put(file, "former-" + file.getFileName().toString().replace(".conf", ""));
                } else {
                    Files.deleteIfExists(ArchiveGate.ownerFile(file));
                    Files.delete(file);
                }
            }
        }
    }

    /**
     * Reads the repositories concurrently. A reading that takes too long goes on, so that a later call finds its
     * listing cached.
     */
    public BackupCatalog read(List<BackrestRepository> repositories, Optional<RestoreSpec> wanted, Duration timeout) {
        var deadline = Deadline.in(timeout, ticker);
        beforeReading.accept(Collections.min(List.of(timeout.dividedBy(3), LONGEST_CATCH_UP)));
        var ofFormer = Deadline.in(Collections.min(List.of(timeout, FORMER_TIMEOUT)), ticker);
        var tasks = repositories.stream()
                .map(repository -> startReading(repository, wanted))
                .toList();
        var read = IntStream.range(0, tasks.size())
                .mapToObj(i -> await(
                        repositories.get(i),
                        tasks.get(i),
                        repositories.get(i).name().startsWith("former-") ? ofFormer : deadline))
                .toList();
        var installed = read.stream()
                .flatMap(repository -> repository.archives().stream())
                .map(SystemArchive::major)
                .distinct()
                .filter(major ->
                        Programs.find(home.binDirectories(), Optional.of(major)) instanceof Programs.Search.Found)
                .toList();
        return new BackupCatalog(read, installed, Optional.empty());
    }

    private FutureTask<BackupCatalog.Repository> startReading(
            BackrestRepository repository, Optional<RestoreSpec> wanted) {
        var running = overdue.get(repository);
        if (running != null && !running.isDone() && wanted.isEmpty()) {
            return running;
        }
        var task = new FutureTask<>(() -> repository.read(wanted));
        Thread.ofVirtual().name("catalog").start(task);
        return task;
    }

    private BackupCatalog.Repository await(
            BackrestRepository repository, FutureTask<BackupCatalog.Repository> task, Deadline deadline) {
        var why = BackupCatalog.Repository.STILL_LISTED;
        try {
            return task.get(deadline.leftOrAtLeast(Duration.ZERO).toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException slow) {
            overdue.put(repository, task);
        } catch (ExecutionException bug) {
            why = String.valueOf(bug.getCause());
        }
        return new BackupCatalog.Repository(repository.name(), List.of(), Optional.of(why));
    }
}
