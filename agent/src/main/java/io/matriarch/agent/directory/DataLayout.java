package io.matriarch.agent.directory;

import io.matriarch.agent.system.MountPoints;
import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The links and mount points of a data directory, as they are now: an operator can change them at any time. */
public record DataLayout(Path data, ServerFiles files) {

    /** The directories that initdb makes, but for pg_wal. */
    public static final List<String> MADE_BY_INITDB = List.of(
            "base",
            "global",
            "pg_commit_ts",
            "pg_dynshmem",
            "pg_logical",
            "pg_multixact",
            "pg_notify",
            "pg_replslot",
            "pg_serial",
            "pg_snapshots",
            "pg_stat",
            "pg_stat_tmp",
            "pg_subtrans",
            "pg_tblspc",
            "pg_twophase",
            "pg_xact");

    /** What would keep a clone or restore from working, each with its remedy. */
    public List<String> problems() throws IOException {
        var problems = new ArrayList<>(obstacle().stream().toList());
        for (var name : MADE_BY_INITDB) {
            if (Files.isSymbolicLink(data.resolve(name)) && !isEmptyInBackups(name)) {
                problems.add("%s is a symbolic link, which pg_basebackup skips; move it back and use a tablespace"
                        .formatted(data.resolve(name)));
            }
        }
        return problems;
    }

    private static boolean isEmptyInBackups(String name) {
        return name.matches("pg_(dynshmem|notify|replslot|serial|snapshots|stat_tmp|subtrans)");
    }

    /** A data directory is replaced by renaming. A mount point cannot be renamed, and one inside would stay with the old directory. */
    private Optional<String> obstacle() throws IOException {
        if (!Files.exists(data)) {
            return Optional.empty();
        }
        var real = data.toRealPath();
        var isLink = Files.isSymbolicLink(data);
        if (isLink && Mounts.isEmpty(real)) {
            return Optional.empty();
        }
        var refused = "clones and restores are refused, because ";
        var mount = MountPoints.all().stream()
                .filter(point -> point.startsWith(real))
                .findFirst();
        if (mount.isPresent()) {
            return Optional.of(refused + mount.get()
                    + " is a mount point; use a symbolic link to a subdirectory of that volume instead");
        }
        return isLink && !files.mayRename(real)
                ? Optional.of(refused + "the PostgreSQL user cannot create directories beside " + real)
                : Optional.empty();
    }

    /**
     * Before the next data directory is built in {@code fresh}. If the present one is a link, that becomes a link to the same volume.
     *
     * @throws IOException if it could not take the place of the present one
     */
    public void prepare(Path fresh) throws IOException {
        if (Files.isSymbolicLink(fresh)) {
            return;
        }
        var obstacle = obstacle();
        if (obstacle.isPresent()) {
            throw new IOException(obstacle.get());
        }
        var present =
                Files.exists(data, LinkOption.NOFOLLOW_LINKS) ? data : new DataReplacement(data, files).lastUsed();
        if (Files.isSymbolicLink(present)) {
            var place = onVolumeOf(
                    present, "matriarch-%08x-%s".formatted(data.toString().hashCode(), fresh.getFileName()));
            files.link(fresh, place);
            files.directory(place);
        }
    }

    /** A path beside the target of {@code link}; inside it, if it is a mount point or its parent is not writable. */
    Path onVolumeOf(Path link, String name) throws IOException {
        if (!Files.exists(link)) {
            throw new IOException("%s points to %s, which does not exist; mount or create that, or remove the link"
                    .formatted(link, Files.readSymbolicLink(link)));
        }
        var real = link.toRealPath();
        return files.mayRename(real) ? real.resolveSibling(name) : real.resolve(name);
    }

    /** Links to directories that are not PostgreSQL's, such as {@code log}, by name. pg_basebackup and pg_rewind drop them. */
    public Map<String, Path> foreignLinks() throws IOException {
        var links = new TreeMap<String, Path>();
        if (Files.isDirectory(data)) {
            try (var entries =
                    Files.newDirectoryStream(data, entry -> Files.isSymbolicLink(entry) && Files.isDirectory(entry))) {
                for (var entry : entries) {
                    var name = entry.getFileName().toString();
                    if (!name.equals("pg_wal")
                            && !MADE_BY_INITDB.contains(name)
                            && !entry.toRealPath().startsWith(data.toRealPath())) {
                        links.put(name, entry.toRealPath());
                    }
                }
            }
        }
        return links;
    }

    /** Puts {@link #foreignLinks} in place of what was copied from another member or a backup. */
    public void relink(Map<String, Path> links) throws IOException {
        for (var link : links.entrySet()) {
            files.deleteTree(data.resolve(link.getKey()));
            files.link(data.resolve(link.getKey()), link.getValue());
        }
    }

    /** The major version in PG_VERSION; empty if there is no data directory. */
    public static Optional<Integer> majorVersion(Path directory) throws IOException {
        var file = directory.resolve("PG_VERSION");
        var text = Files.exists(file) ? Files.readString(file).strip() : "";
        return text.matches("\\d{1,3}") ? Optional.of(Integer.parseInt(text)) : Optional.empty();
    }
}
