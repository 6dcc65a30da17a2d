package io.matriarch.agent.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.agent.system.PlainJson;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.backup.SystemArchive;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One stanza in one repository, through a configuration file that names no other. */
public final class BackrestRepository {

    static final String PATH = "repo1-path=";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String IO_TIMEOUT = "--io-timeout=15";

    /** A smaller backup.info can be written twice within one second, the resolution of its modification time. */
    private static final long CACHED_FROM_BYTES = 256 << 10;

    private final String name;
    private final Path configuration;
    private final ClusterName cluster;
    private final ProgramRunner commands;
    private final SortedMap<String, WalListing> listings = new TreeMap<>();
    private final StanzaCache cache = new StanzaCache();
    private volatile Optional<Map.Entry<String, BackupManifest>> lastManifest = Optional.empty();

    BackrestRepository(String name, Path configuration, ClusterName cluster, ProgramRunner commands) {
        this.name = name;
        this.configuration = configuration;
        this.cluster = cluster;
        this.commands = commands;
    }

    public String name() {
        return name;
    }

    public Path configuration() {
        return configuration;
    }

    /** 1 or 2, for a declared repository. */
    public int number() {
        return name.equals("repo2") ? 2 : 1;
    }

    public ClusterName cluster() {
        return cluster;
    }

    /** Empty for a repository of another type than posix. */
    public Optional<Path> directory() throws IOException {
        var lines = Files.readAllLines(configuration);
        return lines.stream()
                .filter(line ->
                        line.startsWith(PATH) && lines.stream().noneMatch(other -> other.startsWith("repo1-type=")))
                .map(line -> Path.of(line.substring(PATH.length())))
                .findFirst();
    }

    /** The text of archive.info in a directory that has this repository's passphrase. It can hold a key. */
    public String archiveInfoIn(Path root) throws IOException {
        return ask("--" + PATH + root, "repo-get", "archive/%s/archive.info".formatted(cluster));
    }

    /** Makes backup.info list the backups that are there. {@code expire} does that first, and without a retention nothing else. */
    public void listBackupsAgain(ServerFiles files) throws IOException {
        var copy = Path.of(configuration + ".listing");
        files.updateWithoutSync(
                copy,
                Files.readAllLines(configuration).stream()
                        .filter(line -> !line.startsWith("repo1-retention-"))
                        .collect(Collectors.joining("\n", "", "\n")));
        try {
            new BackrestRepository(name, copy, cluster, commands)
                    .run(List.of("--log-level-file=off", "--log-level-stderr=error", "expire"));
        } finally {
            Files.delete(copy);
        }
    }

    public List<String> command(List<String> words) {
        return Stream.concat(
                        Stream.of(
                                BackrestFiles.PROGRAM,
                                "--config=" + configuration,
                                "--stanza=" + cluster,
                                "--log-level-console=off"),
                        words.stream())
                .toList();
    }

    /** The output of a short command. pgBackRest retries a store that is down until its I/O timeout, so that is short too. */
    public String ask(String... words) throws IOException {
        return outputOf(commands.run(withIoTimeout(words), TIMEOUT));
    }

    /** The same for output that grows with the repository. */
    void stream(ProgramRunner.OutputReader reader, String... words) throws IOException {
        outputOf(commands.stream(withIoTimeout(words), Map.of(), TIMEOUT, reader, _ -> {}));
    }

    private List<String> withIoTimeout(String... words) {
        return command(Stream.concat(Stream.of(IO_TIMEOUT), Stream.of(words)).toList());
    }

    /** The entries of a directory, by name; a file is its own entry ".". */
    JsonNode list(String path) throws IOException {
        return PlainJson.MAPPER.readTree(ask("--output=json", "repo-ls", path));
    }

    /** A command that takes longer the more backups there are. */
    void run(List<String> words) throws IOException {
        outputOf(commands.runWhileActive(command(words), BackrestFiles.IDLE, _ -> {}));
    }

    public static String outputOf(ProgramRunner.Result ran) throws IOException {
        return switch (ran) {
            case ProgramRunner.Result.Exited exited when exited.succeeded() -> exited.output();
            case ProgramRunner.Result.Exited exited -> throw new IOException(BackrestInfo.errors(exited));
            case ProgramRunner.Result.TimedOut _ -> throw new IOException("the backup repository timed out");
            case ProgramRunner.Result.NotStarted(var why) -> throw new IOException(why);
        };
    }

    /** The stanza with its backups, but without the ranges of WAL. */
    public Stanza info() {
        try {
            var stanza = backups(Optional.empty());
            return stanza.current().isEmpty()
                    ? stanza
                    : stanza.withNewestWal(listing(stanza.current().get()).newest());
        } catch (IOException | IllegalArgumentException unreadable) {
            return Stanza.unreadable(String.valueOf(unreadable.getMessage()));
        }
    }

    private Stanza backups(Optional<RestoreSpec> wanted) throws IOException {
        var path = "backup/%s/backup.info".formatted(cluster);
        var file = list(path).path(".");
        if (file.path("size").asLong() >= CACHED_FROM_BYTES) {
            return cache.get(
                    file + " " + Files.getLastModifiedTime(configuration), wanted, selected -> load(path, selected));
        }
        try {
            return load(path, wanted);
        } catch (IOException unreadable) {
            // pgBackRest tells a stanza that does not exist yet from a damaged one, and explains a wrong passphrase.
            var problem = BackrestInfo.problem(ask("--output=json", "info"));
            if (problem.isEmpty() && file.has("size")) {
                throw unreadable;
            }
            return new Stanza(List.of(), problem, Optional.empty(), 0, 0);
        }
    }

    private Stanza load(String path, Optional<RestoreSpec> wanted) throws IOException {
        return get(path, () -> new BackupInfoFile(wanted), info -> info::read).stanza();
    }

    /** Reads a file of which pgBackRest keeps a copy, or else that copy. */
    private <T> T get(String path, Supplier<T> fresh, Function<T, ProgramRunner.OutputReader> reader)
            throws IOException {
        var result = fresh.get();
        try {
            stream(reader.apply(result), "repo-get", path);
        } catch (IOException unreadable) {
            result = fresh.get();
            stream(reader.apply(result), "repo-get", path + ".copy");
        }
        return result;
    }

    /** A new listing with an empty cache. */
    WalListing listing(Stanza.Archive archive) {
        return listing(archive, archive.segmentBytes());
    }

    private WalListing listing(Stanza.Archive archive, long segmentBytes) {
        return new WalListing(this, "archive/%s/%s".formatted(cluster, archive.name()), segmentBytes);
    }

    /** Its backups and WAL. After the rollback of an upgrade a system has several archive directories, and recovery reads all of them. */
    BackupCatalog.Repository read(Optional<RestoreSpec> wanted) {
        try {
            var stanza = backups(wanted);
            var bySystem = stanza.archives().stream()
                    .collect(Collectors.groupingBy(Stanza.Archive::system, LinkedHashMap::new, Collectors.toList()));
            var archives = new ArrayList<SystemArchive>();
            for (var parts : bySystem.values()) {
                var described =
                        parts.stream().filter(part -> !part.backups().isEmpty()).findFirst();
                if (described.isPresent()) {
                    archives.add(read(described.get(), parts));
                }
            }
            return new BackupCatalog.Repository(
                    name,
                    archives,
                    stanza.problem(),
                    Optional.of(stanza.omitted()).filter(some -> some > 0));
        } catch (IOException | IllegalArgumentException unreadable) {
            return new BackupCatalog.Repository(name, List.of(), Optional.of(String.valueOf(unreadable.getMessage())));
        }
    }

    public BackupCatalog.Repository read() {
        return read(Optional.empty());
    }

    private synchronized SystemArchive read(Stanza.Archive described, List<Stanza.Archive> parts) throws IOException {
        var forks = new ArrayList<SystemArchive.Fork>();
        var wal = new ArrayList<SystemArchive.WalRun>();
        var unreadable = new ArrayList<Timeline>();
        for (var part : parts.reversed()) {
            var listing = listings.computeIfAbsent(
                    part.name() + described.system() + " " + described.segmentBytes(),
                    _ -> listing(part, described.segmentBytes()));
            listing.refresh();
            forks.addAll(listing.forks());
            wal.addAll(listing.runs());
            unreadable.addAll(listing.unreadableHistories());
        }
        return new SystemArchive(
                described.system(),
                described.major(),
                described.segmentBytes(),
                parts.stream().flatMap(part -> part.backups().stream()).toList(),
                forks,
                WalListing.joined(wal),
                unreadable.stream().max(Timeline::compareTo));
    }

    /** The last one is kept, because a plan and its restore both ask. */
    public BackupManifest manifestOf(String label) throws IOException {
        var known = lastManifest.filter(last -> last.getKey().equals(label));
        if (known.isPresent()) {
            return known.get().getValue();
        }
        try {
            var manifest = get(
                    "backup/%s/%s/backup.manifest".formatted(cluster, label),
                    BackupManifest::new,
                    fresh -> fresh::read);
            lastManifest = Optional.of(Map.entry(label, manifest));
            return manifest;
        } catch (IOException e) {
            throw new IOException("cannot read the manifest of backup %s: %s".formatted(label, e.getMessage()), e);
        }
    }
}
