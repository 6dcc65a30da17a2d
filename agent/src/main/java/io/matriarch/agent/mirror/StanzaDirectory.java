package io.matriarch.agent.mirror;

import io.matriarch.agent.system.DiskSpace;
import io.matriarch.agent.system.Inodes;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.text.Amounts;
import io.matriarch.protocol.disk.DiskLimits;
import io.matriarch.protocol.id.ClusterName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** This cluster's part of a repository on this host. Paths are those of a {@link Peer.Entry}. */
record StanzaDirectory(Path root, ClusterName cluster, ServerFiles files) {

    static final Pattern LABEL = Pattern.compile("\\d{8}-\\d{6}F(_\\d{8}-\\d{6}[DI])?");
    static final Pattern ARCHIVE_ID = Pattern.compile("[\\d.]+-\\d+");
    static final Pattern WAL_DIRECTORY = Pattern.compile("[0-9A-F]{16}");
    static final Pattern WAL_FILE = Pattern.compile("[0-9A-F]{24}[-.].*(?<!\\.tmp)");
    static final Pattern HISTORY = Pattern.compile("[0-9A-F]{8}\\.history");
    static final String ARCHIVE_INFO = "archive/archive.info";

    /** pgBackRest writes it last, and deletes it first. */
    static final String MANIFEST = "backup.manifest";

    /** The disk has too little free space. */
    static final class Full extends IOException {

        private static final long serialVersionUID = 1;

        Full(String message) {
            super(message);
        }
    }

    Path resolve(String path) throws IOException {
        var parts = path.split("/", 2);
        var top = root.resolve(parts[0]).resolve(cluster.value());
        var file = parts.length == 1 ? top : top.resolve(parts[1]).normalize();
        if (!file.startsWith(top)) {
            throw new IOException(path + " is outside the stanza");
        }
        return file;
    }

    boolean has(String path) throws IOException {
        return Files.exists(resolve(path));
    }

    /** Sorted; none if the directory does not exist. */
    List<String> names(String directory, Pattern pattern) throws IOException {
        try (var entries = Files.list(resolve(directory))) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(pattern.asMatchPredicate())
                    .sorted()
                    .toList();
        } catch (NoSuchFileException none) {
            return List.of();
        }
    }

    /** The directories of WAL, such as {@code archive/15-1/0000000100000000}. */
    List<String> walDirectories() throws IOException {
        var directories = new ArrayList<String>();
        for (var id : names("archive", ARCHIVE_ID)) {
            names("archive/" + id, WAL_DIRECTORY).forEach(name -> directories.add("archive/%s/%s".formatted(id, name)));
        }
        return directories;
    }

    /** The name of the last segment of the last system. */
    Optional<String> newestWal() throws IOException {
        var last = walDirectories().stream()
                .max(Comparator.comparingInt((String path) -> Integer.parseInt(path.replaceAll(".*-|/.*", "")))
                        .thenComparing(Comparator.naturalOrder()));
        return last.isEmpty()
                ? Optional.empty()
                : names(last.get(), WAL_FILE).reversed().stream()
                        .filter(name -> name.charAt(ExpiryRecord.WAL_NAME) == '-')
                        .map(name -> name.substring(0, ExpiryRecord.WAL_NAME))
                        .findFirst();
    }

    /** Creates a directory with its parents, all owned by the server's account. */
    void create(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            var parent = Objects.requireNonNull(directory.getParent());
            create(parent);
            files.directory(directory);
            ServerFiles.sync(parent);
        }
    }

    void createEmpty(Path file) throws IOException {
        Files.deleteIfExists(file);
        files.touch(file);
    }

    /**
     * With less free space a member would raise a warning, and could not take over from a primary whose disk is full.
     */
    void requireSpace(long bytes) throws Full {
        var disk = DiskSpace.at(root);
        if (disk.isPresent()) {
            var kept = new DiskLimits(disk.get().totalBytes()).takeOver();
            if (disk.get().freeBytes() - bytes < kept) {
                throw new Full(
                        "not enough disk space in %s: the mirror leaves %s free".formatted(root, Amounts.bytes(kept)));
            }
        }
        if (Inodes.at(root).filter(inodes -> inodes.spare() <= 0).isPresent()) {
            throw new Full("not enough inodes in " + root);
        }
    }
}
