package io.matriarch.agent.directory;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Replaces a data directory by a new one. The previous one is kept beside it: as {@code data.replaced-...} until the
 * new one streams, as {@code data.unusable-...} for ever if it could not be identified, and after a restore as {@code
 * data.before-restore-...} until an operator deletes it, because it has newer data.
 */
public final class DataReplacement {

    private static final String NEW = ".new-";
    public static final String REPLACED = ".replaced-";
    private static final String UNUSABLE = ".unusable-";
    private static final String BEFORE_RESTORE = ".before-restore-";

    public static final String UPGRADE_INFIX = ".upgrade-";

    private static final String ROLLED_BACK = UPGRADE_INFIX + "rolled-back-";

    private final Path data;
    private final ServerFiles files;
    private final Tablespaces tablespaces;

    public DataReplacement(Path data, ServerFiles files) {
        this.data = data;
        this.files = files;
        this.tablespaces = new Tablespaces(files);
    }

    /** A name for a directory to build in; earlier attempts that did not get finished are deleted. */
    public Path fresh(String stamp) throws IOException {
        deleteUnfinished();
        return unfinished(stamp);
    }

    /** The name that {@link #fresh} gives. */
    public Path unfinished(String stamp) {
        return sibling(NEW, stamp);
    }

    public void deleteUnfinished() throws IOException {
        for (var unfinished : ServerFiles.siblings(data, NEW)) {
            delete(unfinished);
        }
    }

    /** Moves what is there aside and {@code fresh} into its place. */
    public void replaceBy(Path fresh, DataDirectory there, String stamp) throws IOException {
        replaceBy(fresh, there, sibling(REPLACED, stamp), stamp);
    }

    /** The same for restored data. Returns where the previous directory is kept. */
    public Path restore(Path restored, DataDirectory there, String stamp) throws IOException {
        var kept = sibling(BEFORE_RESTORE, stamp);
        replaceBy(restored, there, kept, stamp);
        return kept;
    }

    private void replaceBy(Path fresh, DataDirectory there, Path kept, String stamp) throws IOException {
        new DataLayout(fresh, files).relink(new DataLayout(lastUsed(), files).foreignLinks());
        switch (there) {
            case DataDirectory.Absent() -> Files.deleteIfExists(data);
            case DataDirectory.Present present -> files.rename(data, kept);
            case DataDirectory.Unusable unusable -> files.rename(data, sibling(UNUSABLE, stamp));
        }
        for (var other : others()) {
            tablespaces.detach(other);
        }
        tablespaces.attach(fresh);
        files.rename(fresh, data);
    }

    /** The replaced data directories, oldest first. */
    List<Path> replaced() throws IOException {
        return ServerFiles.siblings(data, REPLACED);
    }

    public void discardReplaced() throws IOException {
        for (var old : replaced()) {
            delete(old);
        }
    }

    /** Deletes the data directory, and all earlier and unfinished ones beside it. */
    public void deleteAll() throws IOException {
        for (var directory : all()) {
            delete(directory);
        }
    }

    /** Deletes a data directory with its WAL and its files in tablespaces. */
    public void delete(Path directory) throws IOException {
        tablespaces.delete(directory);
        new WalVolume(data, files).delete(directory);
        if (Files.isSymbolicLink(directory) && Files.exists(directory)) {
            deleteTarget(directory);
        }
        files.deleteTree(directory);
    }

    /**
     * Deletes the target only if it is a data directory, or was created for one, and does not contain the one in use.
     */
    private void deleteTarget(Path link) throws IOException {
        var real = link.toRealPath();
        var isData = Files.exists(real.resolve("PG_VERSION")) || real.toString().endsWith("-" + link.getFileName());
        var isInUse = !link.equals(data) && holdsLiveFiles(real);
        if (isData && !isInUse && files.mayRename(real)) {
            files.deleteTree(real);
        }
    }

    private boolean holdsLiveFiles(Path directory) throws IOException {
        var live = new ArrayList<>(List.of(data, data.resolve("pg_wal")));
        live.addAll(Tablespaces.links(data).keySet());
        for (var path : live) {
            if (Files.exists(path) && path.toRealPath().startsWith(directory)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the data that the rollback of a major upgrade has put aside are still there. */
    public boolean keepsRolledBackData() throws IOException {
        return !ServerFiles.siblings(data, ROLLED_BACK).isEmpty();
    }

    /** The data directory; while a major upgrade or an interrupted replacement leaves none, the one that was put aside. */
    Path lastUsed() throws IOException {
        var candidates = new ArrayList<>(List.of(data));
        for (var infix : List.of(UPGRADE_INFIX + "old-", REPLACED, ROLLED_BACK)) {
            candidates.addAll(ServerFiles.siblings(data, infix).reversed());
        }
        return candidates.stream().filter(Files::exists).findFirst().orElse(data);
    }

    /**
     * Prepares the place and the tablespaces of a data directory that is to be built in {@code fresh}. A tablespace that an operator
     * has moved on this host stays where it is.
     *
     * @param locations on the source, by OID
     * @return by location, where it has to put their files
     */
    public SortedMap<Path, Path> holdingDirectories(Path fresh, Map<String, Path> locations, int major)
            throws IOException {
        new DataLayout(data, files).prepare(fresh);
        if (Files.exists(data.resolveSibling(data.getFileName() + Tablespaces.REWINDING))) {
            synchronized (Tablespaces.REWIND_LOCK) {
                tablespaces.attach(data);
            }
        }
        var holdingDirectories = new TreeMap<Path, Path>();
        for (var own : onThisHost(data, locations).entrySet()) {
            tablespaces.requireUsable(own.getValue(), major, all());
            holdingDirectories.put(locations.get(own.getKey()), tablespaces.leaseState(own.getValue(), fresh));
        }
        return holdingDirectories;
    }

    /** Where the tablespaces that have those locations on their source lie here, by OID. */
    public static Map<String, Path> onThisHost(Path data, Map<String, Path> locations) throws IOException {
        var links = Tablespaces.links(data);
        var here = new TreeMap<>(locations);
        here.replaceAll((oid, source) -> Optional.ofNullable(
                        links.get(data.resolve("pg_tblspc").resolve(oid)))
                .filter(own -> own.isAbsolute() && Files.isDirectory(own) && !locations.containsValue(own))
                .orElse(source));
        return here;
    }

    /** Whether a data directory was put aside, or is being built. */
    public boolean hasOthers() throws IOException {
        return !others().isEmpty();
    }

    private List<Path> all() throws IOException {
        var all = new ArrayList<>(List.of(data));
        all.addAll(others());
        return all;
    }

    private List<Path> others() throws IOException {
        var others = new ArrayList<Path>();
        for (var infix : List.of(
                NEW, REPLACED, UNUSABLE, BEFORE_RESTORE, RestoredData.MADE, RestoredData.BEING_MADE, UPGRADE_INFIX)) {
            others.addAll(ServerFiles.siblings(data, infix));
        }
        return others;
    }

    private Path sibling(String infix, String stamp) {
        return data.resolveSibling(data.getFileName() + infix + stamp);
    }
}
