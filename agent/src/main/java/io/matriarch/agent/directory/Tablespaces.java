package io.matriarch.agent.directory;

import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Only the data directory in use has its files in a tablespace's location. Every other one, being built or replaced, has them in a holding
 * directory on the same file system: {@code <location>.matriarch-<tag>}, or {@code <location>/pgsql_tmp.matriarch-<tag>} where the location is a mount
 * point. Each step can be repeated after a crash.
 */
public final class Tablespaces {

    private static final String HOLDING = ".matriarch-";

    /** pg_rewind copies all else in a location to the standbys. Earlier versions used no prefix. */
    private static final String NOT_COPIED = "pgsql_tmp";

    /**
     * The suffix of the marker beside a data directory whose rewind has not ended. Its tablespaces may still be
     * isolated.
     */
    public static final String REWINDING = ".rewinding";

    /** Held during a rewind. A restore may begin beside it. */
    public static final Object REWIND_LOCK = new Object();

    private final ServerFiles files;

    public Tablespaces(ServerFiles files) {
        this.files = files;
    }

    /** Where the data directory {@code other}, which is not the one in use, holds the files of that location. */
    public Path leaseState(Path location, Path other) throws IOException {
        var name = HOLDING + other.getFileName();
        return files.mayRename(location)
                ? location.resolveSibling(location.getFileName() + name)
                : location.resolve(Files.exists(location.resolve(name)) ? name : NOT_COPIED + name);
    }

    /**
     * Makes the location if it is missing.
     *
     * @param ours the data directory in use, and all others of this instance
     * @throws IOException if it has files of this major version that are of none of them
     */
    public void requireUsable(Path location, int major, List<Path> ours) throws IOException {
        var data = ours.getFirst();
        if (location.startsWith(data)
                || (Files.exists(data)
                        && Files.exists(location)
                        && location.toRealPath().startsWith(data.toRealPath()))) {
            throw new IOException(
                    "the tablespace in %s lies inside the data directory; move it out".formatted(location));
        }
        try {
            files.directory(location);
        } catch (IOException denied) {
            throw new IOException(
                    "the tablespace directory %s is missing and cannot be created; create it, owned by the PostgreSQL user"
                            .formatted(location),
                    denied);
        }
        var isOurs = false;
        for (var directory : ours) {
            isOurs |= links(directory).containsValue(location);
        }
        if (!isOurs && !versions(location, major).isEmpty()) {
            throw new IOException("the tablespace directory %s has files of another server".formatted(location));
        }
    }

    /** Moves the files of {@code other} out of their locations. */
    public void detach(Path other) throws IOException {
        for (var link : links(other).entrySet()) {
            if (locationOf(link.getValue()).isEmpty() && Files.isDirectory(link.getValue())) {
                var leaseState = leaseState(link.getValue(), other);
                files.directory(leaseState);
                move(link.getValue(), leaseState, other);
                files.link(link.getKey(), leaseState);
            }
        }
    }

    /**
     * pg_rewind deletes all in a location that its source lacks. So where other data directories have holding directories there, the one in
     * use moves into its own, until {@link #attach}. The link comes first, so that {@code attach} also repairs a crash.
     */
    public void isolate(Path data) throws IOException {
        for (var link : links(data).entrySet()) {
            var location = link.getValue();
            if (location.isAbsolute() && Files.isDirectory(location) && hasHoldings(location)) {
                var leaseState = location.resolve(NOT_COPIED + HOLDING + data.getFileName());
                files.directory(leaseState);
                files.link(link.getKey(), leaseState);
                move(location, leaseState, data);
            }
        }
    }

    private static boolean hasHoldings(Path location) throws IOException {
        try (var found = Files.newDirectoryStream(location, "*" + HOLDING + "*")) {
            return found.iterator().hasNext();
        }
    }

    /** Moves the files of {@code next} into their locations, which have to be free. */
    public void attach(Path next) throws IOException {
        for (var link : links(next).entrySet()) {
            var location = locationOf(link.getValue());
            if (location.isPresent()) {
                move(link.getValue(), location.get(), next);
                files.link(link.getKey(), location.get());
                files.deleteTree(link.getValue());
            }
        }
    }

    /** Deletes the files of that data directory in all its tablespaces; the locations stay. */
    public void delete(Path directory) throws IOException {
        freeze(directory, false);
        for (var target : links(directory).values()) {
            for (var own : locationOf(target).isPresent() ? List.of(target) : versions(target, major(directory))) {
                files.deleteTree(own);
            }
        }
    }

    private void move(Path from, Path to, Path data) throws IOException {
        for (var version : versions(from, major(data))) {
            files.rename(version, to.resolve(version.getFileName()));
        }
    }

    /** While it is frozen, PostgreSQL can neither add nor remove a link. */
    public static void freeze(Path data, boolean frozen) throws IOException {
        var links = data.resolve("pg_tblspc");
        if (Files.isDirectory(links)) {
            Files.setPosixFilePermissions(links, PosixFilePermissions.fromString(frozen ? "r-x------" : "rwx------"));
        }
    }

    /** Finishes each DROP TABLESPACE that was replayed while it was frozen. */
    public static void unlinkDropped(Path data) throws IOException {
        for (var link : links(data).entrySet()) {
            if (versions(link.getValue(), major(data)).isEmpty()) {
                Files.delete(link.getKey());
            }
        }
    }

    /** By link, where the tablespaces of a data directory lie. */
    public static SortedMap<Path, Path> links(Path data) throws IOException {
        var links = new TreeMap<Path, Path>();
        var directory = data.resolve("pg_tblspc");
        if (Files.isDirectory(directory)) {
            try (var entries = Files.newDirectoryStream(directory, "[0-9]*")) {
                for (var link : entries) {
                    if (Files.isSymbolicLink(link)) {
                        links.put(link, Files.readSymbolicLink(link));
                    }
                }
            }
        }
        return links;
    }

    /** Empty unless it is a holding directory. */
    private static Optional<Path> locationOf(Path leaseState) {
        var name = leaseState.getFileName().toString();
        var at = name.indexOf(HOLDING);
        if (at < 0) {
            return Optional.empty();
        }
        return Optional.of(
                at == 0 || name.startsWith(NOT_COPIED + HOLDING)
                        ? Objects.requireNonNull(leaseState.getParent())
                        : leaseState.resolveSibling(name.substring(0, at)));
    }

    /** An unfinished copy may not say its version yet; it has written to holding directories only. */
    private static int major(Path data) throws IOException {
        return DataLayout.majorVersion(data).orElse(0);
    }

    private static List<Path> versions(Path location, int major) throws IOException {
        return ServerFiles.siblings(location.resolve("PG_" + major), "_");
    }
}
