package io.matriarch.agent.postgres.internal.backup;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.agent.postgres.Commands;
import io.matriarch.agent.postgres.internal.server.ProgramRunner;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.internal.backup.Catalog;
import io.matriarch.protocol.internal.backup.SystemArchive;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One stanza in one repository, through a configuration file that names no other. */
public final class BackrestRepository {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String name;
    private final Path configuration;
    private final ClusterName cluster;
    private final ProgramRunner commands;
    private final SortedMap<String, WalListing> listings = new TreeMap<>();

    BackrestRepository(String name, Path configuration, ClusterName cluster, ProgramRunner commands) {
        this.name = name;
        this.configuration = configuration;
        this.cluster = cluster;
        this.commands = commands;
    }

    public String name() {
        return name;
    }

    Path configuration() {
        return configuration;
    }

    /** 1 or 2, of one that is declared. */
    int number() {
        return name.equals("repo2") ? 2 : 1;
    }

    List<String> command(List<String> words) {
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
    String ask(String... words) throws IOException {
        return run(
                TIMEOUT,
                Stream.concat(Stream.of("--io-timeout=15"), Stream.of(words)).toList());
    }

    String run(Duration timeout, List<String> words) throws IOException {
        return outputOf(commands.run(command(words), timeout));
    }

    static String outputOf(Commands.Ran ran) throws IOException {
        return switch (ran) {
            case Commands.Ran.Exited exited when exited.succeeded() -> exited.output();
            case Commands.Ran.Exited exited -> throw new IOException(BackrestInfo.errors(exited));
            case Commands.Ran.TimedOut _ -> throw new IOException("the backup repository timed out");
            case Commands.Ran.NotStarted(var why) -> throw new IOException(why);
        };
    }

    /** Its backups, without the ranges of WAL. */
    public Stanza info() {
        try {
            return BackrestInfo.parse(ask("--output=json", "info"));
        } catch (IOException | IllegalArgumentException unreadable) {
            return Stanza.troubled(String.valueOf(unreadable.getMessage()));
        }
    }

    /** Its backups and WAL. After the rollback of an upgrade a system has several archive directories, and recovery reads all of them. */
    synchronized Catalog.Repository read() {
        var stanza = info();
        var bySystem = stanza.archives().stream()
                .collect(Collectors.groupingBy(Stanza.Archive::system, LinkedHashMap::new, Collectors.toList()));
        var archives = new ArrayList<SystemArchive>();
        try {
            for (var parts : bySystem.values()) {
                var described =
                        parts.stream().filter(part -> !part.backups().isEmpty()).findFirst();
                if (described.isPresent()) {
                    archives.add(read(described.get(), parts));
                }
            }
            return new Catalog.Repository(name, archives, stanza.trouble());
        } catch (IOException | IllegalArgumentException unreadable) {
            return new Catalog.Repository(name, List.of(), Optional.of(String.valueOf(unreadable.getMessage())));
        }
    }

    private SystemArchive read(Stanza.Archive described, List<Stanza.Archive> parts) throws IOException {
        var forks = new ArrayList<SystemArchive.Fork>();
        var wal = new ArrayList<SystemArchive.WalRun>();
        for (var part : parts.reversed()) {
            var listing = listings.computeIfAbsent(
                    part.name() + described.system(),
                    _ -> new WalListing(
                            this, "archive/%s/%s".formatted(cluster, part.name()), described.segmentBytes()));
            listing.refresh();
            forks.addAll(listing.forks());
            wal.addAll(listing.runs());
        }
        return new SystemArchive(
                described.system(),
                described.major(),
                described.segmentBytes(),
                parts.stream().flatMap(part -> part.backups().stream()).toList(),
                forks,
                WalListing.joined(wal));
    }

    /** The locations of a backup's tablespaces, by OID. */
    public SortedMap<String, Path> tablespacesOf(String label) throws IOException {
        var backup = new ObjectMapper()
                .readTree(ask("--output=json", "--set=" + label, "info"))
                .path(0)
                .path("backup")
                .valueStream()
                .filter(one -> one.path("label").asText().equals(label) && one.has("tablespace"))
                .findFirst()
                .orElseThrow(() -> new IOException("cannot read the manifest of backup " + label));
        var tablespaces = new TreeMap<String, Path>();
        backup.path("tablespace")
                .forEach(space -> tablespaces.put(
                        space.path("oid").asText(),
                        Path.of(space.path("destination").asText())));
        return tablespaces;
    }
}
