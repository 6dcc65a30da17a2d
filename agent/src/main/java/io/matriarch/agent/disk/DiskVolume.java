package io.matriarch.agent.disk;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postmaster.ServerLog;
import io.matriarch.agent.system.DiskSpace;
import io.matriarch.agent.system.Inodes;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.disk.DiskCause;
import io.matriarch.core.disk.DiskPolicy;
import io.matriarch.protocol.disk.DiskLimits;
import io.matriarch.protocol.disk.DiskReport;
import io.matriarch.protocol.report.ResourceHeadroom.Disk;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A file system that the server writes to.
 *
 * @param lacksInodes whether the free bytes of {@code disk} stand for its last inodes
 * @param directories the server's directories on it, links resolved, by {@link DiskReport.Volume#name}
 */
record DiskVolume(Home home, Object device, Disk disk, boolean lacksInodes, Map<String, Path> directories) {

    private static final String TABLESPACE = "tablespace ";
    private static final String DEFAULT_TABLESPACE_OID = "1663";

    /** pg_basebackup, pg_rewind and pgBackRest copy no file whose name begins so. */
    private static final String TEMPORARY = "pgsql_tmp";

    /** The server's volumes as they are linked and mounted now; none without a data directory. */
    static List<DiskVolume> of(Home home) throws IOException {
        var links = home.data().resolve("pg_tblspc");
        if (!Files.isDirectory(links)) {
            return List.of();
        }
        var all = new LinkedHashMap<String, Path>();
        all.put(DiskReport.Volume.DATA, home.data());
        all.put(DiskReport.Volume.WAL, home.data().resolve("pg_wal"));
        list(links, "\\d+").forEach(link -> all.put(TABLESPACE + link.getFileName(), link));
        var volumes = new LinkedHashMap<Object, DiskVolume>();
        for (var entry : all.entrySet()) {
            var disk = DiskSpace.at(entry.getValue()).filter(found -> found.totalBytes() > 0);
            if (disk.isPresent()) {
                var path = entry.getValue().toRealPath();
                var usable = new Disk(
                        Math.min(disk.get().freeBytes(), inodesAsBytes(path, disk.get())),
                        disk.get().totalBytes());
                volumes.computeIfAbsent(
                                Files.getAttribute(path, "unix:dev"),
                                device -> new DiskVolume(
                                        home, device, usable, !usable.equals(disk.get()), new LinkedHashMap<>()))
                        .directories()
                        .put(entry.getKey(), path);
            }
        }
        return List.copyOf(volumes.values());
    }

    private static long inodesAsBytes(Path directory, Disk disk) {
        return Inodes.at(directory)
                .map(inodes -> inodes.asBytes(disk.totalBytes()))
                .orElse(Long.MAX_VALUE);
    }

    String name() {
        return directories.keySet().iterator().next();
    }

    DiskLimits limits() {
        return new DiskLimits(disk.totalBytes());
    }

    /** Whether it is gone, or its free space differs from {@link #disk} by a thousandth or more. */
    boolean hasChanged() {
        var directory = directories.values().iterator().next();
        var free = Math.min(directory.toFile().getUsableSpace(), inodesAsBytes(directory, disk));
        return Math.abs(free - disk.freeBytes()) >= disk.freeBytes() / 1_000;
    }

    boolean holdsWal() {
        return directories.containsKey(DiskReport.Volume.WAL);
    }

    List<String> tablespaceOids() {
        return directories.keySet().stream()
                .filter(name -> !name.equals(DiskReport.Volume.WAL))
                .map(name -> name.startsWith(TABLESPACE) ? name.substring(TABLESPACE.length()) : DEFAULT_TABLESPACE_OID)
                .toList();
    }

    DiskPolicy.Reserve reserve() {
        if (name().startsWith(TABLESPACE)) {
            return DiskPolicy.Reserve.NOT_NEEDED;
        }
        return Files.exists(reserveFile()) ? DiskPolicy.Reserve.PRESENT : DiskPolicy.Reserve.MISSING;
    }

    /** Outside PostgreSQL's directories, where the file system has such a place. */
    Path reserveFile() {
        var inside = directories.values().iterator().next();
        var name = home.directory().getFileName() + ".reserve";
        return Stream.of(home.directory(), inside.resolve("..").normalize())
                .filter(directory -> holds(directory) && Files.isWritable(directory))
                .findFirst()
                .map(directory -> directory.resolve(name))
                .orElse(inside.resolve(TEMPORARY + "." + name));
    }

    /** Writes random bytes, which a file system cannot compress. */
    void createReserve(ServerFiles files) throws IOException {
        var unfinished = Path.of(reserveFile() + ".new");
        var random = new SplittableRandom(0);
        var block = new byte[64 << 10];
        try {
            files.touch(unfinished);
            try (var out = Files.newOutputStream(unfinished)) {
                for (var left = limits().reserve(); left >= block.length; left -= block.length) {
                    random.nextBytes(block);
                    out.write(block);
                }
            }
            Files.move(unfinished, reserveFile());
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    /** Deletes the logs that the agent has rotated. */
    void deleteRotatedLogs() throws IOException {
        for (var directory : list(home.directory(), "(?!(pg)?data).*")) {
            if (Files.isDirectory(directory) && Files.isWritable(directory) && holds(directory)) {
                for (var log : list(directory, "(.*\\.log|postgresql.*\\.(csv|json))\\.1")) {
                    Files.deleteIfExists(log);
                }
            }
        }
    }

    /** Reads the size of every file, which can take minutes. */
    Map<DiskCause, Long> measure() throws IOException {
        var roots = new HashMap<Path, DiskCause>();
        var logs = Stream.concat(
                Stream.of(home.logs()),
                ServerLog.collectorFiles(home.data()).stream().map(Path::getParent));
        for (var directory : logs.filter(this::holds).toList()) {
            roots.put(directory.toRealPath(), DiskCause.LOGS);
        }
        if (holds(home.quarantine())) {
            roots.put(home.quarantine().toRealPath(), DiskCause.QUARANTINE);
        }
        for (var entry : directories.entrySet()) {
            var own =
                    entry.getKey().startsWith(TABLESPACE) ? list(entry.getValue(), "PG_.*") : List.of(entry.getValue());
            own.forEach(path ->
                    roots.put(path, entry.getKey().equals(DiskReport.Volume.WAL) ? DiskCause.WAL : DiskCause.DATA));
        }
        var sizes = new EnumMap<DiskCause, Long>(DiskCause.class);
        var reserve = reserveFile();
        for (var root : roots.entrySet()) {
            Files.walkFileTree(root.getKey(), new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                    var isOwn = directory.equals(root.getKey()) || (!roots.containsKey(directory) && holds(directory));
                    return isOwn ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
                }

                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    var cause = file.toString().contains("/" + TEMPORARY + "/") ? DiskCause.TEMPORARY : root.getValue();
                    sizes.merge(cause, file.equals(reserve) ? 0 : attributes.size(), Long::sum);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException goneOrForeign) {
                    return FileVisitResult.CONTINUE;
                }
            });
        }
        var known = sizes.values().stream().mapToLong(Long::longValue).sum()
                + reserve.toFile().length();
        sizes.put(DiskCause.OTHER, disk.totalBytes() - disk.freeBytes() - known);
        return sizes;
    }

    private boolean holds(Path path) {
        try {
            return Files.getAttribute(path, "unix:dev").equals(device);
        } catch (IOException gone) {
            return false;
        }
    }

    private static List<Path> list(Path directory, String names) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.filter(entry -> entry.getFileName().toString().matches(names))
                    .sorted()
                    .toList();
        }
    }
}
